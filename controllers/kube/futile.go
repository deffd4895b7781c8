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

// futileWrites remembers the writes that changed nothing of what they were to change,
// although something differs: what admission makes of the hash, or of the ownership of a
// field, is not seen in the object. The same write on the same object would change
// nothing again. Forgetting it, as a restarted operator does, costs one more write of
// each.
type futileWrites struct{ last sync.Map } // UID of the object → futile

// futile is on which version of an object which writes changed nothing. Whatever somebody
// else changes makes all of it forgotten.
type futile struct {
	version string
	hashes  []string
}

func (w *futileWrites) on(o client.Object) futile {
	known, _ := w.last.Load(o.GetUID())
	if last, ok := known.(futile); ok && last.version == o.GetResourceVersion() {
		return last
	}
	return futile{version: o.GetResourceVersion()}
}

// contains reports whether a write changed nothing of this very version of an object.
func (w *futileWrites) contains(o client.Object, hash string) bool {
	return slices.Contains(w.on(o).hashes, hash)
}

// note notes what came of a write on an object as it was: the version that it left, and
// whether it changed nothing. A write that changed nothing before does not now either.
func (w *futileWrites) note(was client.Object, hash, version string, changedNothing bool) {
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

// noteApplied notes an apply, of which the API server's answer is at hand.
func (w *futileWrites) noteApplied(live client.Object, hash string, answer runtime.ApplyConfiguration) error {
	text, err := json.Marshal(answer)
	if err != nil {
		return fmt.Errorf("encode %T: %w", answer, err)
	}
	now := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(text, now); err != nil {
		return fmt.Errorf("decode %T: %w", answer, err)
	}
	w.note(live, hash, now.ResourceVersion, now.ResourceVersion == live.GetResourceVersion())
	return nil
}
