{{- if and (gt (int .Values.replicas) 1) (not .Values.leaderElection.enabled) }}
{{- fail "replicas is more than 1 without leader election: several operators would be active at the same time; set leaderElection.enabled" }}
{{- end }}
{{- if and .Values.strategy (ne (dig "type" "" (.Values.strategy | default dict)) "Recreate") (not .Values.leaderElection.enabled) }}
{{- fail "strategy is not Recreate without leader election: two operators would be active at the same time; remove strategy, or set leaderElection.enabled" }}
{{- end }}
{{- if eq (int .Values.metrics.port) 8081 }}
{{- fail "metrics.port is 8081, which is the health probe port; use another port" }}
{{- end }}
{{- range (.Values.pravega).namespaces }}
{{- if and $.Values.watchNamespaces (not (has . $.Values.watchNamespaces)) }}
{{- fail (printf "pravega.namespaces has %s, which the operator does not watch; add it to watchNamespaces" .) }}
{{- end }}
{{- end }}
{{- if and (.Values.pravega).namespaceSelector .Values.watchNamespaces }}
{{- fail "pravega.namespaceSelector needs an operator that watches all namespaces; remove watchNamespaces, or use pravega.namespaces" }}
{{- end }}
{{- $tls := .Values.metrics.tls }}
{{- if and $tls.requireClientCertificate (not $tls.secretName) }}
{{- fail "metrics.tls.requireClientCertificate needs TLS; set metrics.tls.secretName" }}
{{- end }}
{{- /* Rights, ports and the checks above follow from the values, so a flag must not say anything else. */}}
{{- $valueOf := dict "agent-image" "agentImage" "cluster-domain" "clusterDomain" "watch-namespaces" "watchNamespaces" "release" "the release's name"
  "host-aliases" "hostAliases.enabled" "pravega-namespaces" "pravega.namespaces" "pravega-namespace-selector" "pravega.namespaceSelector" "server-repository" "serverRepository"
  "take-over" "takeOver" "leader-elect" "leaderElection.enabled" "metrics-bind-address" "metrics.port" "health-probe-bind-address" "port 8081"
  "metrics-cert-dir" "metrics.tls" "metrics-client-ca" "metrics.tls" "zap-log-level" "log.level" "zap-encoder" "log.encoding" }}
{{- range $arg := .Values.extraArgs }}
{{- with get $valueOf ($arg | trimPrefix "--" | splitList "=" | first) }}
{{- fail (printf "extraArgs has %s, which the chart sets; use %s" $arg .) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "zookeeper-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "zookeeper-operator.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  {{- if not .Values.leaderElection.enabled }}
  strategy:
    type: Recreate
  {{- else if .Values.strategy }}
  strategy:
    {{- toYaml .Values.strategy | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "zookeeper-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $others := merge dict .Values.podLabels .Values.commonLabels .Values.global.commonLabels }}
        {{- print (include "zookeeper-operator.ownLabels" .) (include "zookeeper-operator.otherLabels" $others) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: operator
        {{- with omit .Values.podAnnotations "kubectl.kubernetes.io/default-container" }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "zookeeper-operator.serviceAccount" . }}
      {{- with include "zookeeper-operator.pullSecrets" . }}
      imagePullSecrets:
        {{- nindent 8 . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      {{- if eq .Values.hostUsers false }}
      hostUsers: false
      {{- end }}
      securityContext:
        {{- include "zookeeper-operator.podSecurityContext" . | nindent 8 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      containers:
        - name: operator
          image: {{ include "zookeeper-operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/zookeeper-operator"]
          args:
            - --agent-image={{ .Values.agentImage | default (include "zookeeper-operator.image" .) }}
            {{- with .Values.clusterDomain }}
            - --cluster-domain={{ . }}
            {{- end }}
            - --watch-namespaces={{ join "," .Values.watchNamespaces }}
            - --release={{ .Release.Name }}
            - --take-over={{ .Values.takeOver }}
            {{- if (.Values.hostAliases).enabled }}
            - --host-aliases
            {{- end }}
            {{- with (.Values.pravega).namespaces }}
            - --pravega-namespaces={{ join "," . }}
            {{- end }}
            {{- with (.Values.pravega).namespaceSelector }}
            - {{ printf "--pravega-namespace-selector=%s" . | quote }}
            {{- end }}
            {{- with .Values.serverRepository }}
            - --server-repository={{ . }}
            {{- end }}
            - --leader-elect={{ .Values.leaderElection.enabled }}
            - --metrics-bind-address={{ ternary (printf ":%d" (int .Values.metrics.port)) "0" .Values.metrics.enabled }}
            - --health-probe-bind-address=:8081
            - --zap-log-level={{ .Values.log.level }}
            - --zap-encoder={{ .Values.log.encoding }}
            {{- if $tls.secretName }}
            - --metrics-cert-dir=/metrics-tls
            {{- end }}
            {{- if $tls.requireClientCertificate }}
            - --metrics-client-ca=/metrics-tls/ca.crt
            {{- end }}
            {{- with .Values.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- if .Values.goMemoryLimit }}
            - name: GOMEMLIMIT
              value: {{ .Values.goMemoryLimit | quote }}
            {{- else if dig "limits" "memory" "" (.Values.resources | default dict) }}
            # Garbage is collected well before the limit ends the process.
            - name: MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if .Values.metrics.enabled }}
            - name: metrics
              containerPort: {{ .Values.metrics.port }}
              protocol: TCP
            {{- end }}
            - name: probes
              containerPort: 8081
              protocol: TCP
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
            periodSeconds: 5
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            {{- with .Values.livenessProbe }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- if or $tls.secretName .Values.volumeMounts }}
          volumeMounts:
            {{- if $tls.secretName }}
            - name: metrics-tls
              mountPath: /metrics-tls
              readOnly: true
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
      {{- if or $tls.secretName .Values.volumes }}
      volumes:
        {{- with $tls.secretName }}
        - name: metrics-tls
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
      {{- else if gt (int .Values.replicas) 1 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "zookeeper-operator.selector" . | nindent 14 }}
      {{- end }}
