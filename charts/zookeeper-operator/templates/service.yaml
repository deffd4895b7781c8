{{- if and .Values.metrics.enabled .Values.metrics.service.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "zookeeper-operator.name" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
  {{- with .Values.metrics.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # Each Pod has numbers of its own, so nothing may balance among them.
  clusterIP: None
  selector:
    {{- include "zookeeper-operator.selector" . | nindent 4 }}
  ports:
    - name: metrics
      protocol: TCP
      port: {{ .Values.metrics.port }}
      targetPort: metrics
{{- end }}
