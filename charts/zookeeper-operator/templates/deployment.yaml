{{- if and (gt (int .Values.replicas) 1) (not .Values.leaderElection.enabled) }}
{{- fail "replicas is more than 1 without leader election: several operators would work at once; set leaderElection.enabled" }}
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
  {{- if not .Values.leaderElection.enabled }}
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      {{- include "zookeeper-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $others := merge dict .Values.podLabels .Values.commonLabels }}
        {{- print (include "zookeeper-operator.ownLabels" .) (include "zookeeper-operator.otherLabels" $others) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: operator
        {{- with omit .Values.podAnnotations "kubectl.kubernetes.io/default-container" }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "zookeeper-operator.serviceAccount" . }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      containers:
        - name: operator
          image: {{ include "zookeeper-operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/zookeeper-operator"]
          args:
            - --agent-image={{ .Values.agentImage | default (include "zookeeper-operator.image" .) }}
            - --cluster-domain={{ .Values.clusterDomain }}
            - --watch-namespaces={{ join "," .Values.watchNamespaces }}
            - --release={{ .Release.Name }}
            - --take-over={{ .Values.takeOver }}
            - --leader-elect={{ .Values.leaderElection.enabled }}
            - --metrics-bind-address={{ ternary (printf ":%d" (int .Values.metrics.port)) "0" .Values.metrics.enabled }}
            - --health-probe-bind-address=:8081
            - --zap-log-level={{ .Values.log.level }}
            - --zap-encoder={{ .Values.log.encoding }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- if .Values.goMemoryLimit }}
            - name: GOMEMLIMIT
              value: {{ .Values.goMemoryLimit | quote }}
            {{- else if dig "limits" "memory" "" (.Values.resources | default dict) }}
            # Garbage is collected before the limit ends the process.
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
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
            initialDelaySeconds: 10
            periodSeconds: 20
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
