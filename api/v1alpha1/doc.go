// Package v1alpha1 defines the ZooKeeperEnsemble, ZooKeeperBackup, ZooKeeperRestore and
// ZooKeeperZnode resources, and the names of their conditions and reasons.
//
// The package contains only types and constants, so it is cheap to import. Most defaults
// are applied by the operator, not by the schema, and are documented on each field.
// A field is optional unless it is marked as required.
//
// +kubebuilder:object:generate=true
// +groupName=zkensemble.dev
package v1alpha1

//go:generate go tool -modfile=../../go.tools.mod crd-ref-docs --log-level=WARN --max-depth=12 --source-path=. --config=../crd-ref-docs.yaml --renderer=markdown --output-path=../../docs/reference/api.md
//go:generate go run ../../hack/apiref
