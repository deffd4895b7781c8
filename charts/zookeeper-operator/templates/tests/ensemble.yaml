{{- if and .Values.test.enabled .Values.test.ensemble.enabled }}
{{- /* Helm deletes whatever has the name of a hook, so it is one that no person would give to an ensemble. */}}
{{- $name := printf "helm-test-%s" (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 10) }}
{{- $namespace := .Values.watchNamespaces | default list | first | default .Release.Namespace }}
{{- $spec := .Values.test.ensemble.spec }}
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: {{ $name }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- toYaml $spec | nindent 2 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-client
  namespace: {{ $namespace | quote }}
  {{- include "zookeeper-operator.testPodMetadata" . | nindent 2 }}
    helm.sh/hook: test
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  automountServiceAccountToken: false
  # It ends by itself when Helm has given up.
  activeDeadlineSeconds: 900
  restartPolicy: Never
  {{- with dig "pod" "imagePullSecrets" list $spec }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- /* The ZooKeeper image runs as root, so this Pod needs a user unless the platform assigns one. */}}
  {{- $context := include "zookeeper-operator.podSecurityContext" . | fromYaml }}
  {{- $withoutSCC := list "default" "kube-public" "kube-system" "openshift" "openshift-infra" "openshift-node" }}
  {{- $openShift := and (.Capabilities.APIVersions.Has "security.openshift.io/v1") (not (has $namespace $withoutSCC)) }}
  {{- $assigned := eq (dig "pod" "userIDs" (ternary "Platform" "Fixed" $openShift) $spec) "Platform" }}
  {{- if not (or $assigned (hasKey (.Values.podSecurityContext | default dict) "runAsUser")) }}
  {{- $context = merge $context (dict "runAsUser" 65532 "runAsGroup" 65532) }}
  {{- end }}
  securityContext:
    {{- toYaml $context | nindent 4 }}
  containers:
    - name: client
      image: {{ $spec.image | default (printf "%s:%s" (.Values.serverRepository | default "docker.io/library/zookeeper") $spec.version) }}
      command: [bash, -euc]
      # The Service appears when the ensemble has formed. Each call of zkCli.sh is a session of its own.
      args:
        - |
          until (: </dev/tcp/{{ $name }}/2181) 2>/dev/null; do sleep 1; done
          zkCli.sh -server {{ $name }}:2181 create /helm-test written-by-helm
          zkCli.sh -server {{ $name }}:2181 get /helm-test | grep -x written-by-helm
      resources:
        requests: {cpu: 50m, memory: 256Mi}
        limits: {memory: 256Mi}
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
