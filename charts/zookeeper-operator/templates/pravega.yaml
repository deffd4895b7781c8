{{- if .Values.rbac.create }}
{{- $name := printf "%s-pravega" (include "zookeeper-operator.name" .) }}
{{- range include "zookeeper-operator.pravegaNamespaces" . | fromJsonArray }}
{{- $kind := ternary "ClusterRole" "Role" (empty .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- with . }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "zookeeper-operator.labels" $ | nindent 4 }}
rules:
  - apiGroups: [zookeeper.pravega.io]
    resources: [zookeeperclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [zookeeper.pravega.io]
    resources: [zookeeperclusters/status, zookeeperclusters/finalizers]
    verbs: [update]
  - apiGroups: [zkensemble.dev]
    resources: [zookeeperensembles]
    verbs: [create, patch, delete]
  # The settings that are retained with the PVCs. Changing an owner reference can require delete.
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, create, update, delete]
  # Pravega's chart names a ServiceAccount that it leaves to the operator.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, create]
  {{- if empty . }}
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- with . }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "zookeeper-operator.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $name }}
subjects:
  {{- include "zookeeper-operator.subjects" $ | nindent 2 }}
{{- end }}
{{- if and (.Values.pravega).namespaces (not .Values.pravega.namespaceSelector) (not .Values.watchNamespaces) }}
---
# The deletion of a namespace can remove its Role before the operator has removed its finalizer.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-finalizer
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
rules:
  - apiGroups: [zookeeper.pravega.io]
    resources: [zookeeperclusters]
    verbs: [get, list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-finalizer
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-finalizer
subjects:
  {{- include "zookeeper-operator.subjects" . | nindent 2 }}
{{- end }}
{{- end }}
{{- if (.Values.pravega).installCRD }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: zookeeperclusters.zookeeper.pravega.io
  annotations:
    {{- include "zookeeper-operator.keepAnnotations" . | nindent 4 }}
spec:
  group: zookeeper.pravega.io
  scope: Namespaced
  names:
    kind: ZookeeperCluster
    plural: zookeeperclusters
    shortNames: [zk]
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Replicas, type: integer, jsonPath: .spec.replicas}
        - {name: Ready, type: integer, jsonPath: .status.readyReplicas}
        - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="PodsReady")].reason'}
        - {name: Ensemble, type: string, jsonPath: '.metadata.annotations.zkensemble\.dev/ensemble'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: ZookeeperCluster is the resource of Pravega's operator, served by a ZooKeeperEnsemble.
          type: object
          properties:
            spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
{{- end }}
