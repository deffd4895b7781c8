apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  {{- range $name, $subchart := .Subcharts }}
  {{ $name }}: {{ include "zkensemble.connectString" $subchart }}
  {{ $name }}-connection: {{ include "zkensemble.connection" $subchart }}
  {{- end }}
