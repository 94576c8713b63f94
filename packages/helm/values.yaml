# The number of brokers. Lower it with 'helm upgrade', which first drains the brokers that go away. 'kubectl scale' does not.
replicas: 3

# Lets 'helm upgrade' restart the brokers although some are not ready. Set it only for an upgrade that repairs them.
restartWhileUnready: false

# A pod that is to stop first waits for at most this long until other brokers can take over ('millrace cluster safe-to-stop'). 0: it does not wait.
stopWaitSeconds: 120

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
# An existing service account for the brokers, such as one with an IAM role for the bucket in remote.storage.url.
serviceAccountName: ''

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

# A listener for clients outside Kubernetes, with SASL_SSL and a service for each broker. Needs tls.secretName.
external:
  # NodePort or LoadBalancer. Default: no such listener.
  type: ''
  # The name at which clients reach a broker, with {id} for its id: broker-{id}.example.com. The certificate must have these names.
  # With NodePort it can be one name that leads to any nodes.
  host: ''
  # With NodePort, the port of broker 0. The others have the following ports. A load balancer has port 9094.
  firstNodePort: 31090
  # Annotations of each service, in which {id} is replaced too.
  annotations: {}
  # With LoadBalancer, the networks that may connect, such as 203.0.113.0/24. Default: all.
  sourceRanges: []

console:
  # The https address of the web console behind your Ingress, with its path if it has one. Needs tls.secretName.
  publicUrl: ''

http:
  # Serves the HTTP API on port 8082 of the service, with the TLS and the users of the brokers.
  enabled: false

schemaRegistry:
  # Serves the schema registry on port 8081 of the service, with the TLS and the users of the brokers.
  enabled: false

serviceMonitor:
  # Needs the Prometheus operator.
  enabled: false
  labels: {}

# A broker derives the limits of its heap and direct memory from limits.memory. Without that it derives them from the node's memory.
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
