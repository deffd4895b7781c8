{{- /* Template names are shared with parent charts, which often define "zookeeper.*" themselves. */ -}}

{{- /* The name of the ensemble and of its client Service. It is not truncated, because parent charts compute it too. */ -}}
{{- define "zkensemble.fullname" -}}
{{- $name := .Values.nameOverride | default .Chart.Name -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name)) -}}
{{- end -}}

{{- /* The port for clients: the plain one, unless TLS is required. */ -}}
{{- define "zkensemble.port" -}}
{{- ternary 2281 2181 (eq (dig "tls" "client" "mode" "" .Values.spec) "Required") -}}
{{- end -}}

{{- define "zkensemble.connectString" -}}
{{ include "zkensemble.fullname" . }}.{{ .Release.Namespace }}.svc:{{ include "zkensemble.port" . }}
{{- end -}}

{{/* The same string as ZOOKEEPER_CONNECTION in the discovery ConfigMap. */}}
{{- define "zkensemble.connection" -}}
{{- $service := include "zkensemble.connectString" . -}}
{{- join "," (list $service $service $service) -}}
{{- end -}}

{{- define "zkensemble.labels" -}}
{{- $own := dict "app.kubernetes.io/name" "zookeeper" "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service
  "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63) -}}
{{- toYaml (merge $own (.Values.commonLabels | default dict) (.Values.global.commonLabels | default dict)) -}}
{{- end -}}

{{- /*
The version of the values, or else of the existing ensemble. Only an ensemble that is known to be new gets appVersion.
Without a cluster, lookup returns nothing, not even an empty list. The ensemble may then exist with 3.9.5, the first
default of this chart, and a custom image may contain that version. So that fallback must never change.
*/ -}}
{{- define "zkensemble.version" -}}
{{- $version := .Values.spec.version -}}
{{- if and (not $version) (.Capabilities.APIVersions.Has "zkensemble.dev/v1alpha1/ZooKeeperEnsemble") -}}
{{- with lookup "zkensemble.dev/v1alpha1" "ZooKeeperEnsemble" .Release.Namespace "" -}}
{{- if not $.Values.spec.image -}}
{{- $version = $.Chart.AppVersion -}}
{{- end -}}
{{- range .items -}}
{{- if eq .metadata.name (include "zkensemble.fullname" $) -}}
{{- $version = .spec.version -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $version | default "3.9.5" -}}
{{- end -}}

{{- define "zkensemble.image" -}}
{{- $image := .Values.spec.image | default (printf "docker.io/library/zookeeper:%s" (include "zkensemble.version" .)) -}}
{{- with .Values.global.imageRegistry -}}
{{- /* The first part of a name is a registry if it has a dot or a port, or is localhost. */ -}}
{{- $image = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $image "") -}}
{{- end -}}
{{- $image -}}
{{- end -}}

{{- /* The spec of the values, with the global values applied. */ -}}
{{- define "zkensemble.spec" -}}
{{- $spec := set (deepCopy .Values.spec) "version" (include "zkensemble.version" .) -}}
{{- $global := .Values.global -}}
{{- if $global.imageRegistry -}}
{{- $_ := set $spec "image" (include "zkensemble.image" .) -}}
{{- end -}}

{{- with $global.imagePullSecrets -}}
{{- $secrets := dig "pod" "imagePullSecrets" list $spec -}}
{{- range . -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- $_ := set $spec "pod" (set ($spec.pod | default dict) "imagePullSecrets" (uniq $secrets)) -}}
{{- end -}}

{{- with $class := $global.storageClass | default $global.defaultStorageClass -}}
{{- $storage := $spec.storage | default dict -}}
{{- $_ := set $spec "storage" (set $storage "data" ($storage.data | default dict)) -}}
{{- range $volume := pick $storage "data" "log" -}}
{{- if not (hasKey $volume "storageClassName") -}}
{{- $_ := set $volume "storageClassName" (ternary "" $class (eq $class "-")) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The API takes properties as strings only, and --set makes numbers and booleans. */ -}}
{{- range $key, $value := $spec.config -}}
{{- if kindIs "invalid" $value -}}
{{- $_ := unset $spec.config $key -}}
{{- else if or (kindIs "map" $value) (kindIs "slice" $value) -}}
{{- fail (printf "spec.config.%s must be a single value. Write a property with dots as one key; with --set, escape its dots: 'spec.config.autopurge\\.purgeInterval=1'" $key) -}}
{{- else if not (kindIs "string" $value) -}}
{{- $_ := set $spec.config $key (toJson $value) -}}
{{- end -}}
{{- end -}}
{{- toYaml $spec -}}
{{- end -}}
