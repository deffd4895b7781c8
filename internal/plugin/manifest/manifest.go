// Package manifest finds ZooKeeperEnsembles in YAML and JSON manifests.
package manifest

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var (
	apiVersionLine = regexp.MustCompile(`(?m)^\x{FEFF}?[ \t{-]*"?apiVersion"?[ \t]*:[ \t]*\S`)
	kindLine       = regexp.MustCompile(`\bkind"?[ \t]*:[ \t]*\S`)
)

// Detect reports whether a text is a Kubernetes manifest. It is false for any zoo.cfg.
func Detect(text string) bool {
	return apiVersionLine.MatchString(text) && kindLine.MatchString(text)
}

// FindEnsembles returns the ZooKeeperEnsembles in all YAML documents of a text, including those in lists.
func FindEnsembles(text string) ([]*yamlv3.Node, error) {
	var found []*yamlv3.Node
	documents := yamlv3.NewDecoder(bytes.NewReader([]byte(text)))
	for {
		var document yamlv3.Node
		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		if err != nil {
			return nil, err
		}
		if len(document.Content) == 1 {
			found = append(found, ensemblesInNode(document.Content[0])...)
		}
	}
}

func ensemblesInNode(object *yamlv3.Node) []*yamlv3.Node {
	if _, items := Child(object, "items"); items != nil {
		found := make([]*yamlv3.Node, 0, len(items.Content))
		for _, item := range items.Content {
			found = append(found, ensemblesInNode(item)...)
		}
		return found
	}
	_, apiVersion := Child(object, "apiVersion")
	_, kind := Child(object, "kind")
	if apiVersion == nil || kind == nil || kind.Value != "ZooKeeperEnsemble" || !strings.HasPrefix(apiVersion.Value, v1alpha1.GroupVersion.Group+"/") {
		return nil
	}
	return []*yamlv3.Node{object}
}

// Child returns the key and the value of a field.
func Child(object *yamlv3.Node, name string) (key, value *yamlv3.Node) {
	if object.Kind == yamlv3.AliasNode {
		object = object.Alias
	}
	if object.Kind != yamlv3.MappingNode {
		return nil, nil
	}
	for i := 0; i+1 < len(object.Content); i += 2 {
		if object.Content[i].Value == name {
			return object.Content[i], object.Content[i+1]
		}
	}
	return nil, nil
}

// ToJSON converts an object to the JSON that kubectl would send.
func ToJSON(object *yamlv3.Node) ([]byte, error) {
	text, err := yamlv3.Marshal(object)
	if err != nil {
		return nil, err
	}
	return yaml.YAMLToJSONStrict(text)
}
