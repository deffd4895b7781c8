# A change reaches one server first, and the others when someone has approved it:
#   kubectl zk approve zk
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 3
  update:
    canary: 1
    settleSeconds: 300
