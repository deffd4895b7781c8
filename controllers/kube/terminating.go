package kube

import (
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// An object that is being deleted is not written any more: Kubernetes takes no
// deletion back, so that whatever is written goes with it. It is told until it is
// gone, and then made anew. Nothing is made in a namespace that is being deleted.
var (
	ErrTerminating          = errors.New("is being deleted, and will be recreated afterwards")
	ErrNamespaceTerminating = errors.New("the namespace is being deleted: no objects can be created in it")
)

// IsTerminating reports whether an object is being deleted.
func IsTerminating(o client.Object) bool { return o.GetDeletionTimestamp() != nil }

// Terminating tells of an object that is being deleted, and of what holds it.
func Terminating(o client.Object) error {
	err := ErrTerminating
	if held := o.GetFinalizers(); len(held) > 0 {
		err = fmt.Errorf("%w; waiting for its finalizers: %s", ErrTerminating, strings.Join(held, ", "))
	}
	return Refused(KindOf(o), o.GetName(), err)
}

// IsWaiting reports whether all that is left of an error is that something has to be
// gone first. That takes as long as it takes, and trying again sooner is of no use.
func IsWaiting(err error) bool {
	for _, err := range Each(err) {
		if !errors.Is(err, ErrTerminating) && !errors.Is(err, ErrNamespaceTerminating) {
			return false
		}
	}
	return true
}

// isNamespaceTerminating reports whether the API server refused to create something
// because the namespace is being deleted.
func isNamespaceTerminating(err error) bool {
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}
