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

{{- /* The ensemble in the cluster, as JSON. It is empty before the installation, and under helm template and Argo CD. */ -}}
{{- define "zkensemble.live" -}}
{{- $live := dict -}}
{{- if .Capabilities.APIVersions.Has "zkensemble.dev/v1alpha1/ZooKeeperEnsemble" -}}
{{- $live = lookup "zkensemble.dev/v1alpha1" "ZooKeeperEnsemble" .Release.Namespace (include "zkensemble.fullname" .) -}}
{{- end -}}
{{- toJson $live -}}
{{- end -}}

{{- /*
Prints something if a field of the live spec was set outside the release, such as by kubectl scale. The release's
field manager has different names in Helm and Flux, and is the one that owns the chart's label.
*/ -}}
{{- define "zkensemble.setOutside" -}}
{{- range dig "metadata" "managedFields" list .live -}}
{{- if and (hasKey (dig "fieldsV1" "f:spec" dict .) (print "f:" $.field)) (not (hasKey (dig "fieldsV1" "f:metadata" "f:labels" dict .) "f:helm.sh/chart")) -}}
true
{{- end -}}
{{- end -}}
{{- end -}}

{{- /*
The version of the values, or of their image's tag, or else appVersion. An existing ensemble only moves to a later
patch release, and only if the chart chose its version and its image.
*/ -}}
{{- define "zkensemble.version" -}}
{{- $image := .Values.spec.image | default "" -}}
{{- $tag := regexFind ":[^:/]+$" (splitList "@" $image | first) -}}
{{- $version := .Values.spec.version | default (regexFind "^:v?3[.][0-9]+[.][0-9]+" $tag | trimAll ":v") -}}
{{- if not $version -}}
{{- $live := include "zkensemble.live" . | fromJson -}}
{{- $version = dig "spec" "version" "" $live -}}
{{- if and $image (not $version) -}}
{{- fail (printf "the tag of spec.image %q names no ZooKeeper version. Set spec.version to the version that the image contains, such as %s." $image .Chart.AppVersion) -}}
{{- else if not $version -}}
{{- $version = .Chart.AppVersion -}}
{{- else if and (not $image) (semverCompare (print "~" $version) .Chart.AppVersion) (not (include "zkensemble.setOutside" (dict "live" $live "field" "version"))) -}}
{{- $version = .Chart.AppVersion -}}
{{- end -}}
{{- end -}}
{{- $version -}}
{{- end -}}

{{- /*
The number of voters to render, or nothing. The annotation zkensemble.dev/chart-replicas has the last value of spec.replicas:
a number, "unset", or "kept" if it is unset but rendered. Releases without it had the default 3, which --reuse-values keeps.

After kubectl scale, a release that has rendered a number renders the live one until the value changes. The old number would
conflict in a server-side apply, and a client-side one resets a field that is no longer rendered.
*/ -}}
{{- define "zkensemble.replicas" -}}
{{- $live := include "zkensemble.live" . | fromJson -}}
{{- $last := dig "metadata" "annotations" "zkensemble.dev/chart-replicas" "3" $live -}}
{{- $value := .Values.spec.replicas | default "" | toString -}}
{{- if and (ne $last "unset") (has $value (list "" $last)) (include "zkensemble.setOutside" (dict "live" $live "field" "replicas")) -}}
{{- $live.spec.replicas -}}
{{- else -}}
{{- $value -}}
{{- end -}}
{{- end -}}

{{- define "zkensemble.annotations" -}}
{{- $replicas := .Values.spec.replicas | default (empty (include "zkensemble.replicas" .) | ternary "unset" "kept") | toString -}}
{{- merge (dict "zkensemble.dev/chart-replicas" $replicas) (.Values.commonAnnotations | default dict) | toYaml -}}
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
{{- with include "zkensemble.replicas" . -}}
{{- $_ := set $spec "replicas" (int .) -}}
{{- end -}}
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
