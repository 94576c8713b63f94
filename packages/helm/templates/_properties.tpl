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
{{- /* A pod of 1.2 that restarts during an upgrade reads this file too, and does not know metrics.insecure. */}}
insecure=true
{{- if .Values.tls.secretName }}
ssl.keystore.location=/etc/millrace/tls/tls-combined.pem
{{- else if not .Values.insecure }}
{{- fail "Set tls.secretName for TLS and passwords, or insecure=true to give every pod full access." }}
{{- end }}
{{- with .Values.singleSignOn }}
{{- if and .issuer (not $.Values.tls.secretName) }}
{{- fail "Single sign-on needs TLS. Set tls.secretName." }}
{{- else if and (not .issuer) (or .clientId .clientSecretName .groupsClaim) }}
{{- fail "The values in singleSignOn have no effect without a provider. Set singleSignOn.issuer." }}
{{- end }}
{{- range $key, $value := dict "oidc.issuer" .issuer "oidc.client.id" .clientId "sasl.oauthbearer.groups.claim.name" .groupsClaim }}
{{- if $value }}
{{- include "millrace.keys" (list "" (dict $key $value)) }}
{{- end }}
{{- end }}
{{- end }}
{{- $config := include "millrace.keys" (list "" .Values.config) }}
{{- range list "node.id" "advertised.listeners" }}
{{- if contains (printf "\n%s=" .) $config }}
{{- fail (printf "The chart sets %s for each broker. Remove it from config." .) }}
{{- end }}
{{- end }}
{{- if and (contains "\nmetrics.listen=" $config) (not (regexMatch "(?m)^metrics[.]listen=(0[.]0[.]0[.]0|\\[::\\])?:9464$" $config)) }}
{{- fail "The probes need the metrics on port 9464 of the pod. Remove metrics.listen from config." }}
{{- end }}
{{- $config }}
{{- end }}

{{/*
The lines of a properties file, each after a line break. Takes a list of a prefix and a map.
The map is nested after --set config.num.partitions=6.
*/}}
{{- define "millrace.keys" -}}
{{- $lines := include "millrace.lines" . }}
{{- range regexFindAll "\n[^=\n]+=" $lines -1 }}
{{- if gt (len (splitList . $lines)) 2 }}
{{- $key := trimAll "\n=" . }}
{{- fail (printf "The configuration key %s is set twice, once as a nested map. With --set, write it as %s, in single quotes." $key (replace "." "\\." $key)) }}
{{- end }}
{{- end }}
{{- $lines }}
{{- end }}

{{- define "millrace.lines" -}}
{{- range $key, $value := last . }}
{{- $name := print (first $) $key }}
{{- if kindIs "map" $value }}
{{- include "millrace.lines" (list (print $name ".") $value) }}
{{- else if not (kindIs "invalid" $value) }}
{{- $items := list }}
{{- range kindIs "slice" $value | ternary $value (list $value) }}
{{- if or (kindIs "map" .) (kindIs "slice" .) }}
{{- fail (printf "The list in the configuration key %s can have only texts and numbers, not %s." $name (toJson .)) }}
{{- end }}
{{- $items = append $items (include "millrace.text" .) }}
{{- end }}
{{ $name }}={{ join (eq $name "super.users" | ternary ";" ",") $items }}
{{- end }}
{{- end }}
{{- end }}
