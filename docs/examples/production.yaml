# Five voters over three zones: the ensemble survives the loss of any two voters, or of one zone. The transaction log has a
# fast volume of its own, so that snapshots do not slow down writes.
# It needs five nodes in three zones. Set your own StorageClasses before you apply it.
# Then check that the condition FaultTolerant is true, because the zone spread is only a preference.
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
  placement:
    antiAffinity: Required       # never two servers on one node
    zoneSpread: Preferred        # with Required, a restarted voter can stay Pending during a zone outage
  update:
    settleSeconds: 30            # healthy time before the next member restarts
  pod:
    resources:                   # limit equal to the request, so that no other Pod takes the server's memory
      requests: {cpu: "1", memory: 4Gi}
      limits: {memory: 4Gi}
