// Package policylabels chooses the Pod labels that a NetworkPolicy can select with any network plugin.
package policylabels

import (
	"maps"
	"regexp"
)

// ignored matches the keys that Cilium leaves out of a Pod's identity by default. A selector with one matches nothing.
var ignored = regexp.MustCompile(`^(io\.kubernetes|kubernetes\.io|k8s\.io|.*beta\.kubernetes\.io|(statefulset|apps|batch|topology)\.kubernetes\.io|` +
	`pod-template-(generation|hash)|controller-(revision-hash|uid)|annotation|etcd_node)`)

// IsIgnored reports whether some network plugins cannot select Pods by a label.
func IsIgnored(key string) bool { return ignored.MatchString(key) }

// Shared returns the labels that all sets have, without the ignored ones.
func Shared(sets ...map[string]string) map[string]string {
	if len(sets) == 0 {
		return nil
	}
	shared := maps.Clone(sets[0])
	for _, set := range sets {
		maps.DeleteFunc(shared, func(key, value string) bool {
			other, has := set[key]
			return !has || other != value || IsIgnored(key)
		})
	}
	return shared
}
