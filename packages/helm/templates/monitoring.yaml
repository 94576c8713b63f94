{{- $missing := "The chart lacks its directory monitoring. Use the packaged chart, or copy the directory with 'cp -rL'." }}
{{- if (.Values.serviceMonitor).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "millrace.metadata" (dict "root" . "labels" .Values.serviceMonitor.labels) | nindent 2 }}
spec:
  # The dashboard and the alert rules expect job="millrace".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
      app.kubernetes.io/component: brokers
  endpoints:
    - {{ include "millrace.overlay" (list (dict "port" "metrics") .Values.serviceMonitor.endpoint) }}
{{- end }}
{{- if (.Values.prometheusRule).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "millrace.metadata" (dict "root" . "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec: {{- .Files.Get "monitoring/prometheus-alerts.yml" | required $missing | nindent 2 }}
{{- end }}
{{- if (.Values.prometheusRule).kafkaNames }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "millrace.metadata" (dict "root" . "suffix" "-kafka-names" "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec: {{- .Files.Get "monitoring/prometheus-kafka-names.yml" | required $missing | nindent 2 }}
{{- end }}
{{- if (.Values.dashboard).enabled }}
{{- $labels := include "millrace.overlay" (list (dict "grafana_dashboard" "1") .Values.dashboard.labels) | fromJson }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "millrace.metadata" (dict "root" . "suffix" "-dashboard" "labels" $labels "annotations" .Values.dashboard.annotations) | nindent 2 }}
data:
  millrace.json: {{ .Files.Get "monitoring/grafana-dashboard.json" | required $missing | toJson }}
{{- end }}
