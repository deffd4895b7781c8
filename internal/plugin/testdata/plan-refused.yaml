apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 3
  config:
    syncLimt: "7"
  storage:
    data:
      size: 10Gi
