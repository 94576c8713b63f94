{{- if lt (int .Values.replicas) 1 }}
{{- fail (printf "replicas must be a number of at least 1, not %v" .Values.replicas) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "millrace.name" . }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "millrace.name" . }}-brokers
  # A broker becomes ready only with a majority of the voters. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "millrace.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      {{- include "millrace.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 70
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "millrace.labels" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: broker
          {{- include "millrace.container" . | nindent 10 }}
          args: [bash, /etc/millrace/config/start.sh, {{ include "millrace.protocol" . }}, {{ include "millrace.domain" . }}]
          env:
            {{- include "millrace.clientEnv" . | nindent 12 }}
            - {name: MILLRACE_JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
            {{- if .Values.tls.secretName }}
            - name: MILLRACE_JOIN_KEY
              valueFrom: {secretKeyRef: {name: {{ include "millrace.credentials" . }}, key: cluster-key}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: metrics, containerPort: 9464}
          # Allows an hour for recovery, and for the other brokers to start.
          startupProbe:
            httpGet: {path: /health/live, port: metrics}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "millrace.mounts" . | nindent 12 }}
            - {name: data, mountPath: /var/lib/millrace}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
