package charts

import _ "embed" // for the definition

// CRD is the CustomResourceDefinition of ZooKeeperEnsemble that the chart installs, in YAML.
//
//go:embed zookeeper-operator/files/crds/zkensemble.dev_zookeeperensembles.yaml
var CRD string
