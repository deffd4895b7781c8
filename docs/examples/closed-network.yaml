# Only Pods with the label zookeeper-client=true reach the clients' port, in this namespace and in "apps".
# It needs a network plugin that enforces policies.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 3
  network:
    clients:
      - podSelector:
          matchLabels: {zookeeper-client: "true"}
      - podSelector:
          matchLabels: {zookeeper-client: "true"}
        namespaceSelector:
          matchLabels: {kubernetes.io/metadata.name: apps}
