a zoo.cfg admits all clients:
  input: "dataDir=/data\nclientPort=2181\n"
  spec: {network.clients: [{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}, {ipBlock: {cidr: "::/0"}}]}
  notes: [It admits all sources]
an open Bitnami policy admits all clients:
  input: "replicaCount: 3\nnetworkPolicy: {enabled: true, allowExternal: true}\n"
  spec: {network.clients: [{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}, {ipBlock: {cidr: "::/0"}}]}
a closed Bitnami policy keeps all its clients:
  input: |
    replicaCount: 3
    networkPolicy:
      allowExternal: false
      ingressNSMatchLabels: {team: a}
      ingressNSPodMatchLabels: {app: kafka}
      extraIngress:
        - {ports: [{port: 2181}], from: [{ipBlock: {cidr: 10.1.0.0/16}}]}
        - {ports: [{port: 9141}], from: [{ipBlock: {cidr: 10.2.0.0/16}}]}
        - {from: [{ipBlock: {cidr: 10.3.0.0/16}}]}
  spec:
    network.clients:
      - podSelector: {matchLabels: {zk-client: "true"}}
      - {namespaceSelector: {matchLabels: {team: a}}, podSelector: {matchLabels: {app: kafka}}}
      - ipBlock: {cidr: 10.1.0.0/16}
      - ipBlock: {cidr: 10.3.0.0/16}
  notes: ["extraIngress[1]: Not carried over"]
  never: [It admits all sources]
