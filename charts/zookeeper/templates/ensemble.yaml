{{- if .Values.enabled }}
{{- include "zkensemble.checkValues" . }}
{{- include "zkensemble.checkName" . }}
{{- include "zkensemble.checkCRD" . }}
{{- include "zkensemble.checkUpgrade" . }}
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: {{ include "zkensemble.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "zkensemble.labels" . | nindent 4 }}
  annotations:
    {{- include "zkensemble.annotations" . | nindent 4 }}
spec:
  {{- include "zkensemble.spec" . | nindent 2 }}
{{- end }}
