{{- if .Values.crds.enabled }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
{{- $crd := $.Files.Get $path }}
{{- with ternary (include "zookeeper-operator.keepAnnotations" $ | fromYaml) $.Values.crds.annotations $.Values.crds.keep }}
{{- /* As text: a round trip through YAML would turn large integers into floats. */ -}}
{{- $crd = $crd | replace "\n  annotations:\n" (printf "\n  annotations:%s\n" (toYaml . | nindent 4)) }}
{{- end }}
{{ $crd }}
{{- end }}
{{- end }}
