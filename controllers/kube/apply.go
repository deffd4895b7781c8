package kube

import (
	"context"
	"crypto/sha256"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/drift"
)

// nonexistent is a resource version that no object ever has. An apply at that version
// creates an object, and is refused where there is one already: it may have been created,
// and have grown, since this one was decided.
const nonexistent = "1"

// Ensure makes an object what a draft says, by server-side apply, where the two differ.
// live is the object as it was read, nil where there is none. before is called right
// before a write, which its error prevents.
//
// It reports whether that took a write, however it ended, and warns of what an admission
// policy makes of the object.
func (c *Client) Ensure(
	ctx context.Context, d *Draft, live client.Object, before func(context.Context) error,
) (written bool, warning string, err error) {
	if live != nil {
		if _, known := matches.Get(matchOf(d, live)); known {
			return false, "", nil
		}
	}
	r, err := d.decode()
	if err != nil {
		return false, "", err
	}
	hash, err := r.mark()
	if err != nil {
		return false, "", err
	}
	if settled, warning, err := c.settled(r, live, hash); err != nil || settled {
		if settled && warning == "" {
			matches.Add(matchOf(d, live), nil)
		}
		return false, warning, err
	}
	if err := before(ctx); err != nil {
		return false, "", err
	}
	return true, "", c.apply(ctx, r, live, hash)
}

// match says that one version of an object is all that one draft asks for. Neither ever changes,
// so a match stays true.
type match struct {
	object  types.UID
	version string
	draft   [sha256.Size]byte
}

func matchOf(d *Draft, live client.Object) match {
	return match{live.GetUID(), live.GetResourceVersion(), sha256.Sum256(d.text)}
}

// matches are the latest ones: enough for the objects of some thousand ensembles.
var matches = lru.New(1 << 15)

// settled reports whether a write would change nothing of an object, and warns of what an
// admission policy has made of it.
func (c *Client) settled(r *request, live client.Object, hash string) (settled bool, warning string, err error) {
	if live == nil {
		return false, "", nil
	}
	difference, err := drift.Compare(live, r.desired, v1alpha1.FieldOwner)
	switch {
	case err != nil, !difference.Any():
		return err == nil, "", err
	case difference.Admitted() && live.GetAnnotations()[AppliedAnnotation] == hash, c.futile.contains(live, hash):
		kind, name := NameOf(r.desired)
		return true, ChangedByAdmission(kind, name, difference.Fields), nil
	default:
		return false, "", nil
	}
}

// apply creates what is missing and changes what is there, each only if it is still so:
// nothing is ever taken over that was created or changed meanwhile.
func (c *Client) apply(ctx context.Context, r *request, live client.Object, hash string) error {
	r.at(live)
	kind, name := NameOf(r.desired)
	err := c.Apply(ctx, r.desired, client.FieldOwner(v1alpha1.FieldOwner), client.ForceOwnership)
	if err != nil || live == nil {
		return Refused(kind, name, err)
	}
	return c.futile.noteApplied(live, hash, r.desired)
}

// at lets a request be applied to one version of an object only, or where there is none.
func (r *request) at(live client.Object) {
	version, id := nonexistent, types.UID("")
	if live != nil {
		version, id = live.GetResourceVersion(), live.GetUID()
	}
	r.only(version, id)
}

// DryRun has the API server do everything but store a draft.
func (c *Client) DryRun(ctx context.Context, d *Draft, live client.Object) error {
	r, err := d.decode()
	if err != nil {
		return err
	}
	r.at(live)
	return c.Apply(ctx, r.desired, client.FieldOwner(v1alpha1.FieldOwner), client.ForceOwnership, client.DryRunAll)
}
