package convert

import (
	"regexp"
	"strings"
)

var (
	versionInPravegaTag = regexp.MustCompile(`(?:^|[^\d.])(3\.\d+\.\d+)`)
	pravegaRelease      = regexp.MustCompile(`^v?0\.2\.\d+`)
)

// ParsePravegaTag returns the version of ZooKeeper in the image tag of a ZookeeperCluster, such as 3.8.4-0.2.15 or
// 3.8.3_v1. Without one, isRelease reports whether the tag names a release of Pravega instead. A digest is ignored.
func ParsePravegaTag(tag string) (version string, isRelease bool) {
	tag, _, _ = strings.Cut(tag, "@")
	if match := versionInPravegaTag.FindStringSubmatch(tag); match != nil {
		return match[1], false
	}
	return "", pravegaRelease.MatchString(tag)
}
