# Values of an application's chart, with the names of old releases of the ZooKeeper chart.
replicaCount: 9
zookeeper:
  enabled: true
  replicaCount: 3
  image: {tag: 3.6.2-debian-10-r58}
  allowAnonymousLogin: false
  auth: {enabled: true, serverUsers: app, serverPasswords: sesame}
  config: |
    dataDir=/bitnami/zookeeper/data
    syncLimit=4
    server.1={{ .Release.Name }}-0:2888:3888
  syncLimit: 8
  securityContext: {enabled: true, runAsUser: 0}
  resources:
    limits: {memory: 512Mi}
  persistence: {enabled: false}
  service:
    type: NodePort
    tls: {client_enable: true, quorum_enable: true, disable_base_client_port: true, client_keystore_password: sesame}
