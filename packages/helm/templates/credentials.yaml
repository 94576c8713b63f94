{{- if and .Values.tls.secretName (not .Values.tls.credentialsSecretName) }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (include "millrace.credentials" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "millrace.credentials" . }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and their data needs these values.
    helm.sh/resource-policy: keep
data:
  admin-password: {{ dig "data" "admin-password" (randAlphaNum 32 | b64enc) $existing }}
  cluster-key: {{ dig "data" "cluster-key" (randBytes 32 | replace "+" "-" | replace "/" "_" | b64enc) $existing }}
{{- end }}
