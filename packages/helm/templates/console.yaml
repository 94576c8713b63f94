{{- with (.Values.console).publicUrl }}
{{- if not $.Values.tls.secretName }}
{{- fail "Without passwords, everybody who reaches console.publicUrl would have full access. Set tls.secretName." }}
{{- else if not (regexMatch "^https://[^\\s]+$" .) }}
{{- fail (printf "console.publicUrl must be an https URL, not '%s'." .) }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" $ }}-console
  labels: {{- include "millrace.labels" $ | nindent 4 }}
spec:
  # Only the broker that a user has logged in at knows the session.
  selector:
    statefulset.kubernetes.io/pod-name: {{ include "millrace.name" $ }}-0
  publishNotReadyAddresses: true
  ports:
    - {name: https, port: 9080, appProtocol: https}
{{- end }}
