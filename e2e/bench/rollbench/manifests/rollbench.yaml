# Where the benchmark runs: a Pod on a control-plane node if that can be, with the
# servers' image, which every node has. It gets its program by exec, so that
# nothing is built or loaded for it.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rollbench
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rollbench
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rollbench
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rollbench
subjects:
  - kind: ServiceAccount
    name: rollbench
---
apiVersion: v1
kind: Pod
metadata:
  name: rollbench
spec:
  serviceAccountName: rollbench
  restartPolicy: Never
  enableServiceLinks: false
  terminationGracePeriodSeconds: 0
  tolerations:
    - {key: node-role.kubernetes.io/control-plane, operator: Exists}
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          preference:
            matchExpressions:
              - {key: node-role.kubernetes.io/control-plane, operator: Exists}
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: rollbench
      image: docker.io/library/zookeeper:3.9.7
      command: [sleep, infinity]
      env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef: {fieldPath: metadata.namespace}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: program, mountPath: /program}
  volumes:
    - name: program
      emptyDir: {}
---
# For a client that resolves names only once: an address for each member that
# stays when its Pod is replaced. It is published for members that are not ready
# too, so that both ensembles are reached the same way.
apiVersion: v1
kind: Service
metadata:
  name: plain-0-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: plain-0}
  ports:
    - {port: 2181, name: client}
---
apiVersion: v1
kind: Service
metadata:
  name: plain-1-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: plain-1}
  ports:
    - {port: 2181, name: client}
---
apiVersion: v1
kind: Service
metadata:
  name: plain-2-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: plain-2}
  ports:
    - {port: 2181, name: client}
---
apiVersion: v1
kind: Service
metadata:
  name: ours-0-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: ours-0}
  ports:
    - {port: 2181, name: client}
---
apiVersion: v1
kind: Service
metadata:
  name: ours-1-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: ours-1}
  ports:
    - {port: 2181, name: client}
---
apiVersion: v1
kind: Service
metadata:
  name: ours-2-client
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: ours-2}
  ports:
    - {port: 2181, name: client}
