apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  config:
    maxClientCnxns: "500"
  profile: ClickHouse
  serverLines: WithClientPorts
  version: 3.9.7
  replicas: 3
  storage:
    data:
      size: 10Gi
