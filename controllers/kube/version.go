package kube

import (
	"cmp"
	"fmt"

	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

// Version is the minor version of Kubernetes: 30 for 1.30. The zero value stands for the newest.
type Version uint

// Before reports whether the version is older than another one.
func (v Version) Before(other Version) bool { return v != 0 && v < other }

// Kubernetes returns the version from [Client.SetKubernetes], or 0 if there is none.
func (c *Client) Kubernetes() Version { return Version(c.version.Load()) }

// SetKubernetes records the API server's current version. After a change, fields that the earlier version dropped from
// Services and PVCs are written again. It is safe for concurrent use.
func (c *Client) SetKubernetes(v Version) {
	if Version(c.version.Swap(uint32(v))) != v {
		c.noops.last.Clear()
	}
}

// ServerVersion asks the API server for its version.
func ServerVersion(config *rest.Config) (Version, error) {
	c, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return 0, fmt.Errorf("create a discovery client: %w", err)
	}
	info, err := c.ServerVersion()
	if err != nil {
		return 0, fmt.Errorf("read the version of the API server: %w", err)
	}
	return versionOf(info), nil
}

// versionOf prefers the emulated version, which decides what the server supports. Vendors append
// text to the minor version, as in "33+", and some leave it empty.
func versionOf(info *version.Info) Version {
	text := info.GitVersion
	if minor := cmp.Or(info.EmulationMinor, info.Minor); minor != "" {
		text = "1." + minor
	}
	parsed, err := utilversion.ParseGeneric(text)
	if err != nil {
		return 0
	}
	return Version(parsed.Minor())
}
