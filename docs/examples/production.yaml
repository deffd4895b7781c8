# Five voters over three zones: the ensemble survives the loss of any two voters, or of one zone. The transaction log has a
# fast volume of its own, so that snapshots do not slow down writes.
# It needs five nodes in three zones. Set your own StorageClasses before you apply it.
# Client TLS, authentication and backups are off; production/complete.yaml adds them.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 5
  storage:
    data: {size: 20Gi, storageClassName: standard}
    log: {size: 20Gi, storageClassName: fast}    # prefer classes that allow volume expansion
  placement:                     # also limits the observers in one zone, unless you set observers.placement
    antiAffinity: Required       # never two servers on one node
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        maxSkew: 2               # the most voters in one zone: 1 for three voters, 3 for seven
                                 # raise it before you scale up, lower it after you scale down: see docs/operations/scaling.md
        minDomains: 5            # the number of voters, which makes maxSkew a fixed limit
  update:
    settleSeconds: 30            # healthy time before the next member restarts
  pod:
    resources:                   # limit equal to the request, so that no other Pod takes the server's memory
      requests: {cpu: "1", memory: 4Gi}
      limits: {memory: 4Gi}
