# An application that finds the ensemble "zk" of its namespace: here, zkCli.sh lists the root once.
apiVersion: batch/v1
kind: Job
metadata:
  name: zk-client
spec:
  template:
    metadata:
      # A mesh's sidecar would keep the Job from completing.
      labels: {zookeeper-client: "true", sidecar.istio.io/inject: "false"}
      annotations: {linkerd.io/inject: disabled}
    spec:
      restartPolicy: OnFailure
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000          # remove on OpenShift, which assigns the user
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: client
          image: docker.io/library/zookeeper:3.9.7
          command: [zkCli.sh, -server, $(ZOOKEEPER_CONNECTION), ls, /]
          envFrom:
            - configMapRef: {name: zk-discovery}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
