{{- if lt (int .Values.replicas) 1 }}
{{- fail (printf "replicas must be a number of at least 1, not %v" .Values.replicas) }}
{{- end }}
{{- $pod := include "millrace.brokerPod" . }}
{{- $installed := include "millrace.installed" . | fromJson }}
{{- if and $installed (ne (sha256sum $pod) (dig "metadata" "annotations" "checksum/pod" "" $installed)) }}
{{- /* Kubernetes would restart the last pod at once, whatever the state of the others. */}}
{{- $replicas := int $installed.spec.replicas }}
{{- $ready := dig "status" "readyReplicas" 0 $installed | int }}
{{- if gt $replicas (int .Values.replicas) }}
{{- fail (printf "This upgrade would restart brokers while it removes others. Upgrade with replicas=%d first, and then change only replicas." $replicas) }}
{{- else if and (lt $ready $replicas) (not .Values.restartWhileUnready) }}
{{- fail (printf "This upgrade would restart the brokers, but only %d of %d are ready. Wait for the others. If they need this upgrade to start, set restartWhileUnready=true." $ready $replicas) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "millrace.name" . }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
  annotations:
    checksum/pod: {{ sha256sum $pod }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "millrace.name" . }}-brokers
  # A broker becomes ready only with a majority of the voters. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
