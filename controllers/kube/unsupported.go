package kube

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// gatedFields are fields that the operator writes, and that older API servers drop without an
// error. Each has the first version that enables it by default.
var gatedFields = map[string]Version{
	"trafficDistribution":       31,
	"supplementalGroupsPolicy":  33,
	"seLinuxChangePolicy":       33,
	"volumeAttributesClassName": 34,
}

// explainDropped is a sentence to append for each field that an older API server drops.
func explainDropped(fields []string) string {
	var text strings.Builder
	for _, path := range fields {
		name := path[strings.LastIndex(path, ".")+1:]
		if since, gated := gatedFields[name]; gated {
			fmt.Fprintf(&text, ". Kubernetes before 1.%d drops %s unless its feature gate is enabled, so the field has no effect. "+
				"Fix: Remove it from the spec, or upgrade Kubernetes", since, name)
		}
	}
	return text.String()
}

// nowSupports reports whether the API server has a field that an earlier version may have dropped from a Service. Fields
// of a Pod template wait for its next change, because writing them restarts the members.
func (c *Client) nowSupports(fields []string) bool {
	const name = "trafficDistribution"
	return c.Kubernetes() >= gatedFields[name] && slices.Contains(fields, ".spec."+name)
}

// notStored warns of fields of which the API server may have dropped some.
func notStored(kind, name string, fields []string, dropped string) string {
	return fmt.Sprintf("%s %s: the API server or an admission policy did not store %s%s.", kind, name, strings.Join(fields, ", "), dropped)
}

// undeclared matches how server-side apply rejects a field that is newer than the API server. That
// error has the code 500 and no details.
var undeclared = regexp.MustCompile(`\.(\S+): field not declared in schema`)

// UnknownFields are the fields for which a server-side apply failed because this version of
// Kubernetes does not have them, each with the reason.
func UnknownFields(err error) []string {
	if err == nil {
		return nil
	}
	matches := undeclared.FindAllStringSubmatch(err.Error(), -1)
	found := make([]string, 0, len(matches))
	for _, match := range matches {
		found = append(found, match[1]+": this version of Kubernetes does not have the field")
	}
	return found
}
