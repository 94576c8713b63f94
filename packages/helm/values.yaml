# The number of brokers. Lower it with 'helm upgrade', which first drains the brokers that go away. 'kubectl scale' does not.
replicas: 3

image:
  repository: millrace
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Configuration keys of the brokers, such as num.partitions: 6.
config: {}
# Options for the JVM, such as -Xmx1g.
javaOptions: ''
# Further environment variables, for keys whose values are in secrets.
env: []

storage:
  size: 20Gi
  # Default: the default class of the Kubernetes cluster.
  className: ''

# Allows an installation without tls.secretName. Every pod that can reach the brokers then has full access.
insecure: false

tls:
  # A secret of cert-manager with tls-combined.pem and ca.crt. With it, clients use SASL_SSL.
  secretName: ''
  # A secret with admin-password and cluster-key. Default: the chart creates one with random values.
  credentialsSecretName: ''

serviceMonitor:
  # Needs the Prometheus operator.
  enabled: false
  labels: {}

resources:
  requests:
    cpu: 250m
    memory: 1Gi

clusterDomain: cluster.local
nodeSelector: {}
tolerations: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
