# Three voters, and six observers that serve clients and never vote: more read capacity without a larger quorum.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 3
  observers:
    replicas: 6
    # They take most of the connections, so they get more resources than the voters.
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
