package hack_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

const clusterState = ".cache/zookeeper-operator/cluster/zookeeper-operator"

func TestUpAndDownOnAMac(t *testing.T) {
	t.Parallel()
	prereq.Slow(t, "runs make up with stand-ins")
	for _, engine := range []string{"docker", "podman"} {
		t.Run(engine, func(t *testing.T) {
			t.Parallel()
			m := newMac(t, engine)
			said := m.run(true, "up.sh", "MEMORY=2147483648")
			expectText(t, said, "member 1 read: written at", engine+" has only 2048 MiB", "!not found")
			expectPrintedPathHas(t, said, "kubectl", "kubectl-zk", "kubectl_complete-zk")
			expectText(t, m.calls(),
				"k8s.io/kubernetes/cmd/kubectl", "!cat /usr/bin/kubectl", // that of a node is for Linux
				"GOOS=linux GOARCH=arm64 go build", // for the nodes, although Go is for amd64
				"import --no-unpack --platform linux/arm64 -",
				"kubectl apply --filename -\n# Volumes of this class", "name: shared\n", "!name: standard\n")
			m.run(true, "cluster.sh down")
			if _, err := os.Stat(m.path(clusterState)); !os.IsNotExist(err) {
				t.Errorf("the cluster's folder remains: %v", err)
			}
		})
	}
}

// expectPrintedPathHas runs the export command in the output of make up, as its reader would.
func expectPrintedPathHas(t *testing.T, said string, programs ...string) {
	t.Helper()
	export := regexp.MustCompile(`export PATH=.*`).FindString(said)
	for _, program := range programs {
		if err := exec.CommandContext(t.Context(), "bash", "-c", "PATH=/nowhere; "+export+"; type -P "+program).Run(); err != nil {
			t.Errorf("%q does not provide %s: %v", export, program, err)
		}
	}
}

func TestAMacIsToldWhatItNeeds(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	expectText(t, m.run(false, "unit.sh"), "unit.sh needs Linux", "make up")
	require.NoError(t, os.RemoveAll(m.path("opt/flock")))
	expectText(t, m.run(false, "up.sh"), "brew install bash coreutils flock", "docs/local-cluster.md")
}

func TestUpSaysWhyItCannotCreateTheCluster(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ variables, want []string }{
		"outside the docker group": {
			[]string{"FAIL=* info", "ERROR=permission denied while trying to connect"},
			[]string{"docker: permission denied while trying to connect", "usermod --append --groups docker", "podman: permission denied"},
		},
		"a chosen engine is stopped": {
			[]string{"CLUSTER_ENGINE=podman", "FAIL=podman info", "ERROR=no machine"},
			[]string{"podman: no machine", "!docker"},
		},
		"docker is podman": {
			[]string{"DOCKER_VERSION=podman version 5.4.2", "FAIL=podman info", "ERROR=no machine"},
			[]string{"docker: it is an alias of podman"},
		},
		"an unknown engine": {[]string{"CLUSTER_ENGINE=lxc"}, []string{"Use docker or podman"}},
		"kind fails": {
			[]string{"FAIL=kind create *", "ERROR=requires cgroup v2"},
			[]string{"requires cgroup v2", "sudo sysctl fs.inotify.max_user_instances=1024"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMac(t, "docker", "podman")
			expectText(t, m.run(false, "cluster.sh up", c.variables...), c.want...)
		})
	}
}

func TestDownDeletesTheFilesOfPodsAndNeedsItsEngine(t *testing.T) {
	t.Parallel()
	m := newLinux(t, "docker")
	state := m.path(clusterState)
	require.NoError(t, os.MkdirAll(state, 0o700),
		os.WriteFile(state+"/way", []byte("published docker\n"), 0o600), os.WriteFile(state+"/image", []byte("node:1\n"), 0o600))
	expectText(t, m.run(false, "cluster.sh down", "FAIL=docker *", "ERROR=cannot connect"), "docker: cannot connect", "!is gone")

	m.standIn("bin/rm")
	m.run(true, "cluster.sh down", "FAIL=rm *shared-volumes", "ERROR=Permission denied")
	expectText(t, m.calls(), "--volume "+state+"/shared-volumes:/shared-volumes --entrypoint find node:1 /shared-volumes -mindepth 1 -delete")
}

func TestShellCheckIsPinnedWhereCondaWorks(t *testing.T) {
	t.Parallel()
	m := newLinux(t, "micromamba", "shellcheck")
	expectText(t, m.run(true, "lib/tool.sh shellcheck", "FAIL=micromamba *", "ERROR=offline"), m.path("bin/shellcheck"), "the host's ShellCheck")
	expectText(t, m.run(true, "lib/tool.sh shellcheck"), "/tools/shellcheck-0.11.0/env/bin/shellcheck")
}
