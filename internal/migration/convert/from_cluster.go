package convert

import (
	"fmt"

	"github.com/zkensemble/zookeeper-operator/internal/kubernetes/manifest"
)

const pravegaGroup, stackableGroup = "zookeeper.pravega.io", "zookeeper.stackable.tech"

// IsCluster reports whether an object is a ZookeeperCluster of Pravega's or Stackable's operator.
func IsCluster(object manifest.Object) bool {
	return object.Kind == "ZookeeperCluster" && (object.Group() == pravegaGroup || object.Group() == stackableGroup)
}

// readCluster reads a ZookeeperCluster.
func (t *translation) readCluster(object manifest.Object) error {
	v, err := t.parseObject(object)
	if err != nil {
		return fmt.Errorf("%s: %w", object, err)
	}
	if v.has("spec") && v.child("spec").fields == nil {
		return fmt.Errorf("%s: spec is not a mapping", object)
	}
	t.note("metadata.name", "The ensemble is named "+t.ensemble.Name+". In the source's namespace, it needs a name other than "+object.Name+": set it with --name.")
	if object.Group() == pravegaGroup {
		if _, isRelease := ParsePravegaTag(v.look("spec.image.tag")); isRelease && !t.fixedVersion {
			t.note("spec.image.tag", "It is Pravega's version, not ZooKeeper's, so spec.version is "+t.ensemble.Spec.Version+". Change it with --version.")
		}
		if !v.has("spec.image.tag") {
			t.noteUnknownVersion("spec.image.tag")
		}
		readPravega(v.child("spec"), object.Name)
	} else {
		readStackable(v.child("spec"), object.Name)
	}
	delete(v.at("metadata.annotations").fields, "kubectl.kubernetes.io/last-applied-configuration")
	for _, path := range []string{"metadata.labels", "metadata.annotations"} {
		if v.has(path) {
			t.omit(path, "They can belong to the tool that manages the source.")
		}
	}
	v.drop("apiVersion", "kind", "metadata", "spec", "status")
	v.omitRest(nil)
	return nil
}
