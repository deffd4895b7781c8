apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.8
  replicas: 5
  config:
    maxClientCnxns: "200"
  storage:
    data:
      size: 10Gi
