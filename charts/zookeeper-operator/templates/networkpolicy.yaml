{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "zookeeper-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "zookeeper-operator.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- if .Values.metrics.enabled }}
  # A kubelet reaches the Pods of its node under any policy, so probes need no rule.
  ingress:
    - ports:
        - {protocol: TCP, port: {{ .Values.metrics.port }}}
      {{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- end }}
  egress:
    # Some clusters tell their Pods the API server by name.
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
      {{- with .Values.networkPolicy.apiServerTo }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - {protocol: TCP, port: 2181}
        - {protocol: TCP, port: 8077}
        - {protocol: TCP, port: 8079}
      to:
        {{- /* Members, and archivers. */}}
        {{- range list "zkensemble.dev/ensemble" "zkensemble.dev/archive-of" }}
        - podSelector:
            matchExpressions:
              - {key: {{ . }}, operator: Exists}
          {{- with $.Values.watchNamespaces }}
          namespaceSelector:
            matchExpressions:
              - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
          {{- else }}
          namespaceSelector: {}
          {{- end }}
        {{- end }}
{{- end }}
