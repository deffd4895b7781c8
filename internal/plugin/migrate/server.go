package migrate

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkconfig/lint"
)

// Releases of ZooKeeper that decide what is possible.
var (
	firstOffline        = zkconfig.Version{Major: 3, Minor: 4}
	firstWithConfigNode = zkconfig.Version{Major: 3, Minor: 5}
	firstLive           = zkconfig.Version{Major: 3, Minor: 5, Patch: 10}
)

// server is the result of inspecting one Pod of the source.
type server struct {
	pod *corev1.Pod
	err error // if set, the other fields are incomplete

	container *corev1.Container
	process
	user user

	config          lint.Config
	settings        lint.Settings
	configWritable  bool
	dataDir, logDir string // the version-2 directories, without symbolic links
	login           login

	// These may be unknown if the server has no plaintext port.
	mode         string // as in srvr
	version      zkconfig.Version
	committed    zkconfig.Membership // empty if the server has none, or does not show it
	configHidden bool                // the ACL of /zookeeper/config denies reading
}

// readSettings interprets the configuration. The server has accepted it, so the findings do not matter. The
// version is not known before the client port is, and the newest one reads the settings of all.
func (s *server) readSettings() {
	s.settings, _ = lint.Read(s.config, zkconfig.Version{Major: 3, Minor: 9, Patch: 7})
}

// systemProperty returns the value of the last -D flag with a name.
func (s *server) systemProperty(name string) string {
	for _, flag := range slices.Backward(s.flags) {
		if value, ok := strings.CutPrefix(flag, "-D"+name+"="); ok {
			return value
		}
	}
	return ""
}

// property returns a setting that can be in zoo.cfg or in a flag. zoo.cfg overrides the flag.
func (s *server) property(key string) string {
	if value, ok := s.config.Static.Get(key); ok {
		return strings.TrimSpace(value)
	}
	return s.systemProperty("zookeeper." + key)
}

func (s *server) enabled(key string) bool { return strings.EqualFold(s.property(key), "true") }

func (s *server) requiresLogin() bool {
	return s.enabled("sessionRequireClientSASLAuth") || s.enabled("enforce.auth.enabled")
}

func (s *server) usesTLS() bool {
	return s.settings.SSLQuorum || s.settings.SecureClientPort != 0 || s.enabled("client.portUnification")
}

func isWeight(p zkconfig.Property) bool {
	return strings.HasPrefix(p.Key, "group.") || strings.HasPrefix(p.Key, "weight.")
}

func (s *server) weighted() bool {
	return slices.ContainsFunc(s.config.Static, isWeight) || slices.ContainsFunc(s.config.Dynamic, isWeight)
}

func (s *server) standalone() bool {
	return s.mode == "standalone" || s.mode == "" && !s.settings.Distributed()
}

// membership returns the server list that is in effect.
func (s *server) membership() zkconfig.Membership {
	if len(s.committed.Servers) > 0 {
		return s.committed
	}
	return s.settings.Membership
}

func (s *server) votes() bool { return s.standalone() || s.membership().Voter(s.settings.ServerID) }

// mountOf returns the mount that contains a path and its volume, or nil if the path is in the container's own
// file system.
func (s *server) mountOf(file string) (*corev1.VolumeMount, *corev1.Volume) {
	var found *corev1.VolumeMount
	for i := range s.container.VolumeMounts {
		mount := &s.container.VolumeMounts[i]
		dir := path.Clean(mount.MountPath)
		if (file == dir || strings.HasPrefix(file, dir+"/")) && (found == nil || len(dir) > len(path.Clean(found.MountPath))) {
			found = mount
		}
	}
	for i := range s.pod.Spec.Volumes {
		if found != nil && s.pod.Spec.Volumes[i].Name == found.Name {
			return found, &s.pod.Spec.Volumes[i]
		}
	}
	return nil, nil
}

// remembersReconfig reports whether the server can rewrite its configuration, and finds it again after a
// container restart.
func (s *server) remembersReconfig() bool {
	mount, volume := s.mountOf(s.configFile)
	if mount == nil || mount.ReadOnly || path.Clean(mount.MountPath) == s.configFile || !s.configWritable {
		return false
	}
	return volume.EmptyDir != nil || volume.PersistentVolumeClaim != nil || volume.Ephemeral != nil || volume.HostPath != nil
}

// locate returns where a directory is on a claim that another Pod can mount, or an empty location.
func (s *server) locate(dir string) location {
	mount, volume := s.mountOf(dir)
	if mount == nil || volume.PersistentVolumeClaim == nil || mount.SubPathExpr != "" {
		return location{}
	}
	below := strings.TrimPrefix(dir, path.Clean(mount.MountPath))
	return location{Claim: volume.PersistentVolumeClaim.ClaimName, SubPath: mount.SubPath, Dir: path.Join(".", below)}
}

// isBitnami reports whether the start script takes reconfigEnabled from [bitnamiReconfig].
func (s *server) isBitnami() bool {
	return strings.HasPrefix(s.configFile, "/opt/bitnami/") ||
		slices.ContainsFunc(s.container.Env, func(v corev1.EnvVar) bool { return v.Name == bitnamiReconfig })
}

const bitnamiReconfig = "ZOO_RECONFIG_ENABLED"

func (s *server) is34() bool { return s.version.Major == 3 && s.version.Minor == 4 }
