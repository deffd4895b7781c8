apiVersion: v1
kind: ConfigMap
metadata:
  name: beside
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  config:
    ssl.keystore.password: hunter2
  pod:
    env:
      - name: TOKEN
        value: hunter2
  jvm:
    flags: ["-Dmy.password=hunter2"]
  storage:
    data:
      size: 10Gi
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: old
spec:
  version: 3.9.7
  replicas: 1
  storage:
    retention: Delete
    data:
      size: 10Gi
