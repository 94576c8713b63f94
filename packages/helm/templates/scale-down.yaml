{{- $running := include "millrace.installed" . | fromJson }}
{{- if gt (dig "spec" "replicas" 0 $running | int) (int .Values.replicas) }}
{{- range $step, $hook := dict "drain" "pre-upgrade" "remove" "post-upgrade" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "millrace.name" $ }}-{{ $step }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    spec:
      {{- include "millrace.pod" $ | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: {{ $step }}
          {{- include "millrace.container" $ | nindent 10 }}
          args: [bash, /etc/millrace/config/scale-down.sh, {{ $step }}, {{ quote $.Values.replicas }}]
          env:
            - {name: MILLRACE_BOOTSTRAP, value: {{ include "millrace.seeds" $ | quote }}}
            {{- include "millrace.loginEnv" $ | nindent 12 }}
          volumeMounts: {{- include "millrace.mounts" $ | nindent 12 }}
{{- end }}
{{- end }}
