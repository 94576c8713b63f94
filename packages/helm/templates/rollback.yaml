{{- /* Helm runs the hook of the revision that it goes back to. Tools that only render the chart get none: they would run it as a job. */}}
{{- if include "millrace.lookup" (list . "apps/v1" "StatefulSet" "") | fromJson }}
apiVersion: batch/v1
kind: Job
{{- $annotations := dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
metadata: {{- include "millrace.metadata" (dict "root" . "suffix" "-rollback" "annotations" $annotations) | nindent 2 }}
spec:
  backoffLimit: 0
  {{- $args := list "bash" "/etc/millrace/config/before-rollback.sh" (toString .Values.replicas) }}
  template: {{- include "millrace.jobPod" (dict "root" . "name" "rollback" "args" $args) | nindent 4 }}
{{- end }}
