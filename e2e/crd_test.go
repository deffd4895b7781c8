//go:build e2e

package e2e

import (
	"context"
	"errors"
	"time"

	. "github.com/onsi/ginkgo/v2"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// awaitCRD waits until a CRD is established. kubectl wait fails if it reads one that has no conditions yet.
func awaitCRD(ctx context.Context, name string) {
	GinkgoHelper()
	Await(ctx, time.Minute, "the CRD "+name+" is established", func(ctx context.Context) error {
		var crd apiextensionsv1.CustomResourceDefinition
		err := cluster.Client.Get(ctx, client.ObjectKey{Name: name}, &crd)
		if err == nil && !apihelpers.IsCRDConditionTrue(&crd, apiextensionsv1.Established) {
			return errors.New("it is not established yet")
		}
		return err
	})
}
