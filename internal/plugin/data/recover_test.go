package data

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

func TestOfferedRecoveryMustMatchTheZxidOfTheDisk(t *testing.T) {
	t.Parallel()
	for offer, want := range map[string]string{
		"0@0x2/life-1,lost=1.2":  "0@0x2/life-1,lost=1.2",
		"3@0x2/life-1,lost=1.2":  "0@0x2/life-1,lost=1.2", // both disks have the same data
		"0@0x21/life-1,lost=1.2": "",
		"":                       "",
	} {
		e := &v1alpha1.ZooKeeperEnsemble{}
		e.Name, e.Status.Recovery.From = "zk", offer
		found := comparison{ensemble: e}
		if got := found.offeredRecovery(dataCopy{name: "zk-0", zxid: 2}); got != want {
			t.Errorf("with the offer %q: got %q, want %q", offer, got, want)
		}
	}
}

// Users copy the label from docs/operations/pod-settings.md into their admission policies.
func TestReaderPodHasTheDocumentedLabel(t *testing.T) {
	t.Parallel()
	pod := recoverOptions{user: readerUser}.readerPod(&kube.Cluster{Namespace: "data"}, "data-zk-0")
	if _, ok := pod.Labels["zkensemble.dev/volume-reader"]; !ok {
		t.Errorf("got only the labels %v", pod.Labels)
	}
}
