{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "millrace.name" . }}
  labels: {{ merge (include "millrace.labels" . | fromYaml) .Values.serviceMonitor.labels | toJson }}
spec:
  # The dashboard and the alert rules expect job="millrace".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
      app.kubernetes.io/component: brokers
  endpoints:
    - port: metrics
{{- end }}
