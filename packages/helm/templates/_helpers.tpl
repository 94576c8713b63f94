{{- define "millrace.name" -}}
{{ ternary .Release.Name (printf "%s-millrace" .Release.Name) (contains "millrace" .Release.Name) | trunc 45 | trimSuffix "-" }}
{{- end }}

{{- define "millrace.labels" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The domain in which each broker has the name of its pod. */}}
{{- define "millrace.domain" -}}
{{ include "millrace.name" . }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The addresses of the first three brokers. They depend on replicas, so the pod template of the brokers must not. */}}
{{- define "millrace.seeds" -}}
{{- range $index := until (min 3 .Values.replicas | int) -}}
{{ if $index }},{{ end }}{{ include "millrace.name" $ }}-{{ $index }}.{{ include "millrace.domain" $ }}:9092
{{- end }}
{{- end }}

{{- define "millrace.protocol" -}}
{{ if .Values.tls.secretName }}SASL_SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- define "millrace.credentials" -}}
{{ .Values.tls.credentialsSecretName | default (printf "%s-credentials" (include "millrace.name" .)) }}
{{- end }}

{{/* The settings that the pods of brokers and jobs share. */}}
{{- define "millrace.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
volumes:
  - {name: tmp, emptyDir: {}}
  - {name: config, configMap: {name: {{ include "millrace.name" . }}}}
  {{- with .Values.tls.secretName }}
  - {name: tls, secret: {secretName: {{ quote . }}}}
  {{- end }}
{{- end }}

{{- define "millrace.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "millrace.mounts" -}}
- {name: tmp, mountPath: /tmp}
- {name: config, mountPath: /etc/millrace/config}
{{- if .Values.tls.secretName }}
- {name: tls, mountPath: /etc/millrace/tls}
{{- end }}
{{- end }}

{{/* The variables with which the millrace command logs in. */}}
{{- define "millrace.loginEnv" -}}
{{- if .Values.tls.secretName }}
- {name: MILLRACE_CLIENT_CONFIG, value: /tmp/client.properties}
- name: MILLRACE_ADMIN_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ include "millrace.credentials" . }}, key: admin-password}}
{{- end }}
{{- end }}

{{/* The installed StatefulSet as JSON. Empty at an installation, and for tools that only render the chart. */}}
{{- define "millrace.installed" -}}
{{ lookup "apps/v1" "StatefulSet" .Release.Namespace (include "millrace.name" .) | toJson }}
{{- end }}

{{/* The address of a broker for clients outside Kubernetes. Takes a list of the values of external and the broker's id. */}}
{{- define "millrace.externalAddress" -}}
{{- $external := first . -}}
{{ replace "{id}" (toString (last .)) $external.host }}:{{ if eq $external.type "NodePort" }}{{ add $external.firstNodePort (last .) }}{{ else }}9094{{ end }}
{{- end }}
