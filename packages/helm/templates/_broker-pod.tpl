{{/* The pod template of the brokers. Each change of it restarts them, so nothing here may depend on replicas. */}}
{{- define "millrace.brokerPod" -}}
{{- /* With --reuse-values, a release of an older chart lacks the value. */ -}}
{{- $stopWait := ternary .Values.stopWaitSeconds 120 (hasKey .Values "stopWaitSeconds") | int -}}
metadata:
  labels: {{- include "millrace.labels" . | nindent 4 }}
  annotations:
    checksum/config: {{ print (include "millrace.properties" .) (.Files.Glob "scripts/*").AsConfig | sha256sum }}
spec:
  {{- include "millrace.pod" . | nindent 2 }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  terminationGracePeriodSeconds: {{ if gt $stopWait 0 }}{{ add $stopWait 90 }}{{ else }}70{{ end }}
  topologySpreadConstraints:
    {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
    - topologyKey: {{ . }}
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{- include "millrace.labels" $ | nindent 10 }}
    {{- end }}
  containers:
    - name: broker
      {{- include "millrace.container" . | nindent 6 }}
      args:
        - bash
        - /etc/millrace/config/start.sh
        - {{ include "millrace.protocol" . }}
        - {{ include "millrace.domain" . }}
        {{- with .Values.external }}
        {{- if .type }}
        - {{ quote .host }}
        {{- if eq .type "NodePort" }}
        - {{ int .firstNodePort | quote }}
        {{- end }}
        {{- end }}
        {{- end }}
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - {name: MILLRACE_BOOTSTRAP, value: "$(POD_NAME).{{ include "millrace.domain" . }}:9092"}
        {{- include "millrace.loginEnv" . | nindent 8 }}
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
        {{- if (.Values.external).type }}
        - {name: external, containerPort: 9094}
        {{- end }}
        {{- if (.Values.schemaRegistry).enabled }}
        - {name: registry, containerPort: 8081}
        {{- end }}
        {{- if (.Values.http).enabled }}
        - {name: rest, containerPort: 8082}
        {{- end }}
        {{- if (.Values.console).publicUrl }}
        - {name: console, containerPort: 9080}
        {{- end }}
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
        exec: {command: [bash, /etc/millrace/config/ready.sh, {{ include "millrace.domain" . }}]}
        periodSeconds: 5
        timeoutSeconds: 5
      {{- if gt $stopWait 0 }}
      lifecycle:
        preStop:
          exec: {command: [bash, /etc/millrace/config/before-stop.sh, {{ quote $stopWait }}]}
      {{- end }}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        {{- include "millrace.mounts" . | nindent 8 }}
        - {name: data, mountPath: /var/lib/millrace}
{{- end }}
