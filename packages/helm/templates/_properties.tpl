{{/* The configuration of the brokers, without join. A change of it restarts them. */}}
{{- define "millrace.properties" -}}
{{- if (.Values.external).type -}}
listeners=SASL_SSL://:9092,EXTERNAL://:9094
listener.security.protocol.map=SASL_SSL:SASL_SSL,EXTERNAL:SASL_SSL
{{- else -}}
listeners={{ include "millrace.protocol" . }}://:9092
{{- end }}
{{- with (.Values.console).publicUrl }}
console.listen=0.0.0.0:9080
console.public.url={{ . }}
{{- end }}
{{- if (.Values.schemaRegistry).enabled }}
schema.registry.listen=0.0.0.0:8081
{{- end }}
{{- if (.Values.http).enabled }}
http.listen=0.0.0.0:8082
{{- end }}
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
{{- end }}
