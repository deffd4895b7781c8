{{- /* Names are those of the release, so that two releases of different names can live in one cluster. */ -}}
{{- define "zookeeper-operator.name" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- /*
The name of the main role and its binding, for the list (root, kind, namespace). Pravega's chart has the same name
as this one, so the release's name alone would collide. A role that this chart has installed keeps its name.
*/ -}}
{{- define "zookeeper-operator.role" -}}
{{- $name := include "zookeeper-operator.name" (first .) -}}
{{- $installed := lookup "rbac.authorization.k8s.io/v1" (index . 1) (last .) $name -}}
{{- if or (first .).Values.fullnameOverride (contains "zookeeperensembles" (toJson $installed.rules)) -}}
{{- $name -}}
{{- else -}}
{{- printf "%s.zkensemble.dev" $name -}}
{{- end -}}
{{- end -}}

{{- define "zookeeper-operator.selector" -}}
app.kubernetes.io/name: zookeeper-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "zookeeper-operator.labels" -}}
{{ include "zookeeper-operator.ownLabels" . }}{{ include "zookeeper-operator.otherLabels" (merge dict .Values.commonLabels .Values.global.commonLabels) }}
{{- end -}}

{{- define "zookeeper-operator.ownLabels" -}}
{{ include "zookeeper-operator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- /* Labels that a person adds, each on a line after the chart's own, which they cannot replace. */ -}}
{{- define "zookeeper-operator.otherLabels" -}}
{{- with omit . "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/version" "app.kubernetes.io/managed-by" "helm.sh/chart" }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "zookeeper-operator.image" -}}
{{- $repository := .Values.image.repository -}}
{{- with .Values.global.imageRegistry -}}
{{- /* The first part of a name is a registry if it has a dot or a port, or is localhost. */ -}}
{{- $repository = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $repository "") -}}
{{- end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{- /* Charts disagree on whether a global pull secret is a name or an object. */ -}}
{{- define "zookeeper-operator.pullSecrets" -}}
{{- $secrets := .Values.imagePullSecrets | default list -}}
{{- range .Values.global.imagePullSecrets -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- with $secrets }}{{ toYaml (uniq .) }}{{ end -}}
{{- end -}}

{{- /* Without a name, every Pod of the namespace that names none would get the operator's rights. */ -}}
{{- define "zookeeper-operator.serviceAccount" -}}
{{- if not (or .Values.serviceAccount.create .Values.serviceAccount.name) -}}
{{- fail "serviceAccount.create is false and there is no name: the operator's RBAC permissions would be granted to the default ServiceAccount; set serviceAccount.name" -}}
{{- end -}}
{{- .Values.serviceAccount.name | default (include "zookeeper-operator.name" .) -}}
{{- end -}}

{{- /* The rules that controller-gen wrote from the markers in the code. */ -}}
{{- define "zookeeper-operator.rules" -}}
{{- /* After "helm upgrade --reuse-values" from an older chart the value is missing. */ -}}
{{- $adoption := dig "adoption" true .Values.rbac -}}
{{- (.Files.Get "files/role.yaml" | fromYaml).rules | toYaml }}
{{- if $adoption }}
- apiGroups: [""]
  resources: [secrets]
  verbs: [delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [delete]
{{- end }}
{{- if .Values.certManager.enabled }}
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch{{ if $adoption }}, delete{{ end }}]
{{- end }}
{{- end -}}

{{- define "zookeeper-operator.subjects" -}}
- kind: ServiceAccount
  name: {{ include "zookeeper-operator.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
{{- end -}}

{{- /*
The namespaces in which the Pravega adapter gets a Role, as a JSON list. "" stands for all. An upgrade omits those that
are missing or terminating, because the API server would reject their Roles. It can tell only with a cluster.
*/ -}}
{{- define "zookeeper-operator.pravegaNamespaces" -}}
{{- $pravega := .Values.pravega | default dict -}}
{{- $namespaces := $pravega.namespaces | default list -}}
{{- if $pravega.namespaceSelector -}}
{{- $namespaces = list "" -}}
{{- else if and $namespaces .Values.rbac.create .Release.IsUpgrade (not .Values.watchNamespaces) (lookup "v1" "Namespace" "" .Release.Namespace) -}}
{{- range $pravega.namespaces -}}
{{- if ne (dig "status" "phase" "" (lookup "v1" "Namespace" "" .)) "Active" -}}
{{- $namespaces = without $namespaces . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $namespaces -}}
{{- end -}}

{{- /* The annotations of a CRD that neither Helm nor Flux nor Argo CD may delete. The user's sync options are kept. */ -}}
{{- define "zookeeper-operator.keepAnnotations" -}}
{{- $own := .Values.crds.annotations | default dict -}}
{{- $options := concat (get $own "argocd.argoproj.io/sync-options" | nospace | splitList ",") (list "Prune=false" "Delete=false") | compact | uniq | join "," -}}
{{- merge (dict "helm.sh/resource-policy" "keep" "kustomize.toolkit.fluxcd.io/prune" "disabled" "argocd.argoproj.io/sync-options" $options) $own | toYaml -}}
{{- end -}}
