# Pull the ZooKeeper image from a private registry:
#   kubectl create secret docker-registry registry --docker-server=registry.example --docker-username=… --docker-password=…
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  image: registry.example/mirror/zookeeper:3.9.7
  replicas: 3
  pod:
    imagePullSecrets:
      - name: registry
