package kube

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Client reads and writes the objects of one controller. Set its fields before using it.
type Client struct {
	// Client reads from the cache and writes to the API server.
	client.Client
	// Live bypasses the cache, for decisions that are unsafe with stale data.
	Live client.Reader
	// Watched lists the only namespaces that the client may read. It is empty for all namespaces.
	Watched []string

	noops   noopWrites
	version atomic.Uint32 // see [Client.SetKubernetes]
}

// Find reads an object from the cache, or on a miss from the API server, and reports whether it exists. The object shares
// memory with the cache: deep-copy it before modifying it or decoding into it.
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

// SortByName sorts a list from the cache, whose order is random, so that messages are stable.
func SortByName[T any, O interface {
	*T
	client.Object
}](items []T) {
	slices.SortFunc(items, func(a, b T) int { return cmp.Compare(O(&a).GetName(), O(&b).GetName()) })
}
