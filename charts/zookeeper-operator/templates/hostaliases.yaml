{{- /* The Pravega adapter needs host aliases too, but only in its own namespaces. "" stands for all. */}}
{{- $namespaces := include "zookeeper-operator.pravegaNamespaces" . | fromJsonArray }}
{{- if (.Values.hostAliases).enabled }}
{{- $namespaces = .Values.watchNamespaces | default (list "") }}
{{- end }}
{{- if .Values.rbac.create }}
{{- $name := printf "%s-host-aliases" (include "zookeeper-operator.name" .) }}
{{- range $namespaces }}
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
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, patch, delete]
  # OpenShift requires this for addresses in the Service network.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices/restricted]
    verbs: [create]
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
{{- end }}
