// Package kube is what every controller does to the API server, whatever kind of
// resource it keeps.
//
// An object is read from the cache, and from the API server itself where the cache has
// none. It is written only where it differs from what is wanted, and only as it was
// read: a write that was decided on an older version is refused. A field that an
// admission policy changes inside such a write is left to the policy, and named. A
// refusal is told with the kind and the name of the object, in words that stay the same
// for as long as the cause does.
//
// The package knows no kind of ours. Controllers import it and never one another.
package kube
