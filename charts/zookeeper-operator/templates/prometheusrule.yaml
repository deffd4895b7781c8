{{- if .Values.metrics.prometheusRule.enabled }}
{{- $alerts := .Files.Get "files/alerts.yaml" | fromYaml }}
{{- range $name := .Values.metrics.prometheusRule.disabled | default list | uniq }}
{{- $found := false }}
{{- range $group := $alerts.groups }}
{{- range $group.rules }}
{{- if eq (get . "alert") $name }}
{{- $found = true }}
{{- $_ := set $group "rules" (without $group.rules .) }}
{{- end }}
{{- end }}
{{- end }}
{{- if not $found }}
{{- fail (printf "metrics.prometheusRule.disabled has %s, and there is no such alert; use an alert name from files/alerts.yaml" $name) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "zookeeper-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
    {{- with .Values.metrics.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- toYaml $alerts | nindent 2 }}
{{- end }}
