apiVersion: zookeeper.stackable.tech/v1alpha1
kind: ZookeeperCluster
metadata: {name: old}
spec:
  image: {productVersion: 3.9.3, stackableVersion: 25.3.0}
  clusterConfig:
    authentication:
      - authenticationClass: client-certificates
    tls: {quorumSecretClass: peers}
    vectorAggregatorConfigMapName: vector
  servers:
    roleConfig: {listenerClass: external-unstable}
    config:
      syncLimit: 3
      resources:
        memory: {limit: 1Gi}
        storage: {data: {capacity: 5Gi, storageClass: fast}}
      logging:
        enableVectorAgent: true
        containers:
          zookeeper:
            loggers:
              ROOT: {level: WARN}
              org.apache.zookeeper.audit: {level: NONE}
    configOverrides:
      zoo.cfg: {4lw.commands.whitelist: "srvr, stat", maxClientCnxns: "100"}
      security.properties: {networkaddress.cache.ttl: "5"}
    envOverrides: {TZ: UTC}
    roleGroups:
      east:
        replicas: 2
        config:
          myidOffset: 10
          resources: {memory: {limit: 2Gi}}
        configOverrides:
          zoo.cfg: {maxClientCnxns: "300"}
        jvmArgumentOverrides: {add: [-Djava.net.preferIPv4Stack=true]}
      west:
        replicas: 1
        config: {myidOffset: 20}
---
apiVersion: zookeeper.stackable.tech/v1alpha1
kind: ZookeeperZnode
metadata: {name: kafka}
spec:
  clusterRef: {name: old}
