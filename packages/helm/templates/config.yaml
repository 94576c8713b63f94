apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "millrace.name" . }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
data:
  millrace.properties: |
    listeners={{ include "millrace.protocol" . }}://:9092
    join={{ include "millrace.seeds" . }}
    metrics.listen=0.0.0.0:9464
    # Probes and Prometheus read that port without TLS.
    insecure=true
    {{- if .Values.tls.secretName }}
    ssl.keystore.location=/etc/millrace/tls/tls-combined.pem
    {{- else if not .Values.insecure }}
    {{- fail "Set tls.secretName for TLS and passwords, or insecure=true to give every pod full access." }}
    {{- end }}
    {{- /* Without toJson, Helm prints large numbers with an exponent. */}}
    {{- range $key, $value := .Values.config }}
    {{ $key }}={{ toJson $value | trimPrefix "\"" | trimSuffix "\"" }}
    {{- end }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
