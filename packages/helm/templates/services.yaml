apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
spec:
  selector: {{- include "millrace.labels" . | nindent 4 }}
  # One offline partition makes a broker unready, but clients still need its other partitions.
  publishNotReadyAddresses: true
  ports:
    - {name: kafka, port: 9092}
    {{- if (.Values.schemaRegistry).enabled }}
    - {name: registry, port: 8081}
    {{- end }}
    {{- if (.Values.http).enabled }}
    - {name: rest, port: 8082}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}-brokers
  labels: {{- include "millrace.labels" . | nindent 4 }}
    app.kubernetes.io/component: brokers
spec:
  clusterIP: None
  # Brokers must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "millrace.labels" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: metrics, port: 9464}
