// Package backupspec is the copy of an ensemble's spec that is stored with its backups. It never reads a Secret.
package backupspec

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/contract"
)

// Record describes the ensemble that was backed up.
type Record struct {
	Namespace string                         `json:"namespace"`
	Name      string                         `json:"name"`
	Spec      v1alpha1.ZooKeeperEnsembleSpec `json:"spec"`
	// Omitted are the fields that were left out because they may contain a credential.
	Omitted []string `json:"omitted,omitempty"`
	contract.Protected
}

// Of returns the record of an ensemble, without the fields that describe an operation in progress.
func Of(e *v1alpha1.ZooKeeperEnsemble) *Record {
	r := &Record{Namespace: e.Namespace, Name: e.Name, Spec: *e.Spec.DeepCopy()}
	r.Spec.Bootstrap, r.Spec.Mode, r.Spec.Update.Paused = v1alpha1.Bootstrap{}, "", false
	r.Protections = inEffect(&e.Spec, e.ReportsOpenPorts())
	r.omitCredentials()
	return r
}

// Parse reads a record. It rejects unknown fields, because a restore would silently drop them.
func Parse(text []byte) (*Record, error) {
	r, decoder := &Record{}, json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(r); err != nil {
		return nil, fmt.Errorf("the stored spec cannot be read; if a newer version wrote it, upgrade kubectl zk: %w", err)
	}
	return r, nil
}
