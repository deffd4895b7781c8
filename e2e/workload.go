package e2e

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/onsi/ginkgo/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

// workloadVariable passes the ensemble's workload to the probe. The default is light, because
// several specs share the processors.
func (e *Ensemble) workloadVariable() corev1.EnvVar {
	options := e.workload
	options.Seed = cmp.Or(options.Seed, uint64(ginkgo.GinkgoRandomSeed()))
	options.Clients, options.Rate = cmp.Or(options.Clients, 2), cmp.Or(options.Rate, 10)
	options.TTL = e.spec.Config["extendedTypesEnabled"] == "true"
	return corev1.EnvVar{Name: "PROBE_WORKLOAD", Value: string(got(json.Marshal(options)))}
}

// commandWorkload runs "probe workload", which has a longer timeout than other commands.
func (e *Ensemble) commandWorkload(ctx context.Context, args ...string) (lost []history.Entry, err error) {
	var out bytes.Buffer
	err = e.cluster.ExecTo(ctx, e.Namespace, probePod, probePod, nil, &out, append([]string{probePath, "workload"}, args...)...)
	if err == nil {
		err = json.Unmarshal(out.Bytes(), &lost)
	}
	return lost, err
}

// differences returns an entry for each of the members whose tree differs from the model.
func (e *Ensemble) differences(ctx context.Context, members ...string) ([]history.Entry, error) {
	lost, err := e.commandWorkload(ctx, append([]string{"check"}, e.addresses(members)...)...)
	if err != nil {
		return nil, fmt.Errorf("compare the members with the model: %w", err)
	}
	return lost, nil
}
