# Kafka and Solr share one ensemble. Each gets a private chroot, and a Secret with its address
# and login: kafka-znode and solr-znode. The operator issues the certificate for port 2281.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  profile: Solr                  # its jute.maxbuffer of 10 MiB also covers Kafka's 4 MiB
  tls:
    client: {mode: Optional}
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperZnode
metadata:
  name: kafka
spec:
  ensemble: zk
  path: /kafka
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperZnode
metadata:
  name: solr
spec:
  ensemble: zk
  path: /solr
