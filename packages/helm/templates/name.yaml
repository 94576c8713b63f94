{{- /*
Tools that only render the chart cannot see the installed brokers. Kubernetes refuses a change of this object, whose own name never changes.
Argo CD applies it before the others, and stops there.
*/}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-fullname-must-not-change
  namespace: {{ quote .Release.Namespace }}
  {{- include "millrace.labelsAndAnnotations" (dict "root" . "annotations" (dict "argocd.argoproj.io/sync-wave" "-1")) | nindent 2 }}
immutable: true
data:
  fullnameOverride: {{ include "millrace.name" . | quote }}
