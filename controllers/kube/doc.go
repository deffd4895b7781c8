// Package kube has the API server helpers that all controllers share.
//
// Reads use the cache and fall back to the API server. An object is written only if it differs from the desired state and
// has not changed since it was read. Fields that an admission policy overrides are accepted and reported. Errors include the
// object's kind and name, and their text changes only with their cause.
//
// The package is not specific to any custom resource. Controllers import it instead of each other.
package kube
