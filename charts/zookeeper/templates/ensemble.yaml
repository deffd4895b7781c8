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
  {{- with .Values.commonAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if not .Values.spec.version }}
  # The value spec.version is not set. This chart recommends {{ .Chart.AppVersion }}.
  {{- end }}
  {{- include "zkensemble.spec" . | nindent 2 }}
{{- end }}
