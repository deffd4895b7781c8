# The same servers with the same resources, under the operator and its defaults.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: ours
spec:
  version: 3.9.7
  replicas: 3
  storage:
    data: {size: 2Gi}
