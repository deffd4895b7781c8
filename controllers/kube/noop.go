package kube

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// noopWrites remembers writes that had no effect, so that they are not repeated. The object itself does not show this if
// admission changes the hash annotation or field ownership. After an operator restart, each is sent once more.
type noopWrites struct{ last sync.Map } // object UID → noops

// noops lists the writes that had no effect on one object version. A change by another client invalidates it.
type noops struct {
	version string
	hashes  []string
}

func (w *noopWrites) on(o client.Object) noops {
	known, _ := w.last.Load(o.GetUID())
	if last, ok := known.(noops); ok && last.version == o.GetResourceVersion() {
		return last
	}
	return noops{version: o.GetResourceVersion()}
}

// contains reports whether a write had no effect on this version of the object.
func (w *noopWrites) contains(o client.Object, hash string) bool {
	return slices.Contains(w.on(o).hashes, hash)
}

// record stores the result of a write to was. Earlier no-op writes carry over to the resulting version.
func (w *noopWrites) record(was client.Object, hash, version string, changedNothing bool) {
	now := w.on(was)
	now.version = version
	now.hashes = slices.DeleteFunc(slices.Clone(now.hashes), func(h string) bool { return h == hash })
	if changedNothing {
		now.hashes = append(now.hashes, hash)
	}
	if len(now.hashes) > 0 {
		w.last.Store(was.GetUID(), now)
	} else {
		w.last.Delete(was.GetUID())
	}
}

// recordApply records the result of an apply from the API server's response.
func (w *noopWrites) recordApply(live client.Object, hash string, answer runtime.ApplyConfiguration) error {
	text, err := json.Marshal(answer)
	if err != nil {
		return fmt.Errorf("encode %T: %w", answer, err)
	}
	now := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(text, now); err != nil {
		return fmt.Errorf("decode %T: %w", answer, err)
	}
	w.record(live, hash, now.ResourceVersion, now.ResourceVersion == live.GetResourceVersion())
	return nil
}
