package ensemble

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
)

// staleCache is what an operator sees of the API server. Without a source of chance it
// is the cache of all tests. With one, each kind of object stands still for a
// few turns at a time, as in a cache whose watch hangs.
type staleCache struct {
	namespace string
	chance    *rand.Rand
	kinds     map[string]*standing

	mu   sync.Mutex
	lent [][2]runtime.Object // what a real cache would share with its reader, and a copy of it
}

// lend notes an object that was read without a copy. A real cache leaves the kind of such a one empty.
func (v *staleCache) lend(o runtime.Object) {
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	shared := reflect.New(reflect.TypeOf(o).Elem())
	shared.Elem().Set(reflect.ValueOf(o).Elem())
	v.mu.Lock()
	defer v.mu.Unlock()
	v.lent = append(v.lent, [2]runtime.Object{shared.Interface().(runtime.Object), o.DeepCopyObject()})
}

// spoiled names what a reader has changed of the objects that were lent since the last call.
func (v *staleCache) spoiled() (names []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, o := range v.lent {
		if !equality.Semantic.DeepEqual(o[0], o[1]) {
			names = append(names, kindOf(o[1])+" "+o[1].(client.Object).GetName())
		}
	}
	v.lent = nil
	return names
}

// standing is one kind of object as it was some turns ago.
type standing struct {
	turns   int // for which it stays like that
	objects []client.Object
}

// longest is for how many turns a kind may stand still.
const longest = 8

// lag makes the view stale from now on, each time in another way, or fresh.
func (v *staleCache) lag(chance *rand.Rand) { v.chance, v.kinds = chance, map[string]*standing{} }

// freeze makes the view show permanently what there is now of some kinds.
func (v *staleCache) freeze(h *harness, kinds ...client.ObjectList) {
	h.Helper()
	v.lag(nil)
	for _, list := range kinds {
		v.stand(h, list, math.MaxInt)
	}
}

// turn lets time pass.
func (v *staleCache) turn(h *harness) {
	h.Helper()
	if v.chance == nil {
		return
	}
	for _, list := range lists() {
		kind := kindOf(list)
		if s := v.kinds[kind]; s != nil && s.turns > 0 {
			s.turns--
			continue
		}
		v.stand(h, list, v.chance.IntN(longest+1))
	}
}

// stand makes a kind stand still as it is now.
func (v *staleCache) stand(h *harness, list client.ObjectList, turns int) {
	h.Helper()
	s := &standing{turns: turns}
	v.kinds[kindOf(list)] = s
	if err := watched.List(h.Context(), list, client.InNamespace(v.namespace)); err != nil {
		h.Fatal(err)
	}
	if err := eachItem(list, func(o client.Object) { s.objects = append(s.objects, o.DeepCopyObject().(client.Object)) }); err != nil {
		h.Fatal(err)
	}
}

// lists are the kinds of objects that an operator watches.
func lists() []client.ObjectList { return append(parts(), &v1alpha1.ZooKeeperEnsembleList{}) }

// parts are those that an ensemble has.
func parts() []client.ObjectList {
	return []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{},
		&corev1.ServiceList{}, &policyv1.PodDisruptionBudgetList{},
	}
}

func kindOf(o runtime.Object) string { return strings.TrimSuffix(fmt.Sprintf("%T", o), "List") }

// Get reads an object as it stands.
func (v *staleCache) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	err := v.get(ctx, key, into)
	if err == nil && slices.Contains(opts, client.GetOption(client.UnsafeDisableDeepCopy)) {
		v.lend(into)
	}
	return err
}

func (v *staleCache) get(ctx context.Context, key client.ObjectKey, into client.Object) error {
	s, missing := v.kinds[kindOf(into)], apierrors.NewNotFound(schema.GroupResource{Resource: kindOf(into)}, key.Name)
	if s == nil {
		seen := into.DeepCopyObject().(client.Object)
		if err := watched.Get(ctx, key, seen); err != nil || !isCached(seen) {
			return cmp.Or(err, error(missing))
		}
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(asCached(seen)).Elem())
		return nil
	}
	for _, o := range s.objects {
		if client.ObjectKeyFromObject(o) == key && isCached(o) {
			reflect.ValueOf(into).Elem().Set(reflect.ValueOf(asCached(o.DeepCopyObject())).Elem())
			return nil
		}
	}
	return missing
}

// isCached reports whether the cache of an operator would hold an object.
func isCached(o client.Object) bool {
	for kind := range CacheOptions().ByObject {
		if kindOf(kind) == kindOf(o) {
			return observe.HasCacheLabel(o)
		}
	}
	return true
}

// asCached trims an object as the cache of an operator does, so that a pass which reads more fails here too.
func asCached(o runtime.Object) runtime.Object {
	trimmed, _ := trimObject(o)
	return trimmed.(runtime.Object)
}

// List reads the objects of a kind as they stand.
func (v *staleCache) List(ctx context.Context, into client.ObjectList, opts ...client.ListOption) error {
	options := (&client.ListOptions{}).ApplyOptions(opts)
	shares := ptr.Deref(options.UnsafeDisableDeepCopy, false)
	options.UnsafeDisableDeepCopy = nil // the cache of all tests is trimmed for nobody
	if err := v.list(ctx, into, options); err != nil || !shares {
		return err
	}
	return eachItem(into, func(o client.Object) { v.lend(o) })
}

func (v *staleCache) list(ctx context.Context, into client.ObjectList, options *client.ListOptions) error {
	s := v.kinds[kindOf(into)]
	if s == nil {
		if err := watched.List(ctx, into, options); err != nil {
			return err
		}
		return onlyCached(into)
	}
	if options.LabelSelector == nil {
		options.LabelSelector = labels.Everything()
	}
	var found []runtime.Object
	for _, o := range s.objects {
		if options.LabelSelector.Matches(labels.Set(o.GetLabels())) && isCached(o) {
			found = append(found, asCached(o.DeepCopyObject()))
		}
	}
	return meta.SetList(into, found)
}

// onlyCached leaves in a list what the cache of an operator would hold.
func onlyCached(list client.ObjectList) error {
	var found []runtime.Object
	err := meta.EachListItem(list, func(o runtime.Object) error {
		if isCached(o.(client.Object)) {
			found = append(found, asCached(o))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return meta.SetList(list, found)
}
