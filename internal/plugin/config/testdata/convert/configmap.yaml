apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: coordination, namespace: data}
    data:
      java.env: |
        # JVMFLAGS="-Xmx9g"
        JVMFLAGS="-Xmx2g -Dzookeeper.extendedTypesEnabled=true -Djute.maxbuffer=8388608"
      log4j.properties: |
        zookeeper.root.logger=WARN, CONSOLE
      zoo.cfg: |
        tickTime=2000
        dataDir=/data
        clientPort=2181
        snapCount=50000
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: coordination, namespace: data}
spec:
  replicas: 5
  template:
    spec:
      volumes:
        - {name: config, configMap: {name: coordination}}
