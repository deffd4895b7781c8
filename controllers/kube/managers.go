package kube

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// RootCertificates is a ConfigMap that the controllers of a cluster keep in every
	// namespace.
	RootCertificates = "kube-root-ca.crt"
	// ControllerManager is the field manager of those controllers nearly everywhere.
	ControllerManager = "kube-controller-manager"
)

// ManagerOf is the one field manager that wrote a field of an object itself, such as
// "f:data", "" where there is none or there are several.
func ManagerOf(o metav1.Object, field string) string {
	manager := ""
	for _, f := range o.GetManagedFields() {
		if f.Subresource != "" || f.FieldsV1 == nil || !strings.Contains(f.FieldsV1.GetRawString(), `"`+field+`"`) {
			continue
		}
		if manager != "" && manager != f.Manager {
			return ""
		}
		manager = f.Manager
	}
	return manager
}

// LastWritten is when somebody last wrote an object, to the second.
func LastWritten(o metav1.Object) time.Time {
	last := o.GetCreationTimestamp().Time
	for _, f := range o.GetManagedFields() {
		if f.Time != nil && f.Time.After(last) {
			last = f.Time.Time
		}
	}
	return last
}

// ControllerManagerOf is the field manager of the cluster's own controllers, that of
// StatefulSets among them. It is the name of their program, which is another one where
// several programs are one. The ConfigMap that they keep in every namespace tells it; an
// edit of that is put right by them.
func (c *Client) ControllerManagerOf(ctx context.Context, namespace string) (string, error) {
	kept := &corev1.ConfigMap{}
	err := c.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: RootCertificates}, kept)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return ControllerManager, nil
	}
	if err != nil {
		return "", err
	}
	return ManagerOf(kept, "f:ca.crt"), nil
}
