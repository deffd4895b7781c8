package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/keyring"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agent/keys"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// quorumTLS requires TLS between servers, with a key that the operator generates.
func quorumTLS(folder string) (zkconfig.Properties, error) {
	ring, _, err := keyring.Ring{}.Turn(nil, keyring.Wish{}, time.Now(), keyring.NewKey)
	if err != nil {
		return nil, err
	}
	server := keys.Keys{Installed: folder}
	return server.Properties(zkconfig.QuorumOnly, true), writeAll(folder, ring.Data(nil))
}

// clientTLS enables TLS for clients, with the operator's properties.
func clientTLS(folder string) (zkconfig.Properties, error) {
	ca, err := certs.New("company")
	if err != nil {
		return nil, err
	}
	pair, err := ca.Issue("zookeeper", time.Hour)
	if err = errors.Join(err, writeAll(folder, map[string][]byte{agentapi.Certificate: pair.Certificate, agentapi.PrivateKey: pair.Key})); err != nil {
		return nil, err
	}
	if status := (&keys.Clients{Mounted: folder, Installed: folder}).Install(); status.Problem != "" {
		return nil, errors.New(status.Problem)
	}
	e := &v1alpha1.ZooKeeperEnsemble{Spec: v1alpha1.ZooKeeperEnsembleSpec{Version: "3.9.7"}}
	e.Spec.TLS.Client = &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSOptional}
	properties := zkconfig.Properties{{Key: "secureClientPortAddress"}} // each server fills in its own
	for _, p := range workload.ConfigOf(e).Properties {
		if p.Value != agentapi.DataDir {
			properties = append(properties, zkconfig.Property{Key: p.Key, Value: strings.Replace(p.Value, agentapi.TLSDir, folder, 1)})
		}
	}
	return properties, nil
}

func writeAll(folder string, files map[string][]byte) (err error) {
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), content, 0o600))
	}
	return err
}
