package kube

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Client reads and writes the objects of one controller. Its fields are set once, before
// it is used.
type Client struct {
	// Client reads from the cache and writes to the API server.
	client.Client
	// Live reads from the API server itself, for decisions that a stale cache must not
	// take.
	Live client.Reader

	futile futileWrites
}

// Find reads an object, from the cache or else live, and reports whether it exists. The object shares
// its maps and slices with the cache, so only a deep copy of it may be changed or read into.
func (c *Client) Find(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error) {
	err := c.Get(ctx, key, into, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		return c.FindLive(ctx, key, into)
	}
	return err == nil, err
}

// FindLive reads an object from the API server itself and reports whether it exists.
func (c *Client) FindLive(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error) {
	err := c.Live.Get(ctx, key, into)
	return err == nil, client.IgnoreNotFound(err)
}

// SortByName orders what the cache lists in another order each time, so that what is
// told of it stays the same.
func SortByName[T any, O interface {
	*T
	client.Object
}](items []T) {
	slices.SortFunc(items, func(a, b T) int { return cmp.Compare(O(&a).GetName(), O(&b).GetName()) })
}
