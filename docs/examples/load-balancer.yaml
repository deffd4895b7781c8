# An address for clients outside of the cluster, from one network only. Port 2181 is plain text.
# To keep the address private, add your cloud's annotation from docs/operations/services.md.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 3
  services:
    client:
      type: LoadBalancer
      loadBalancerSourceRanges: [10.0.0.0/8]
      annotations:
        external-dns.alpha.kubernetes.io/hostname: zk.example.com
