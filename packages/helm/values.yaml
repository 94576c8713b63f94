# docs/kubernetes.md has the values for production. values.schema.json refuses values that are not listed here.

# The name of the cluster in metrics, alerts, commands and the console, such as production.
clusterName: ''

# The number of brokers. Lower it with 'helm upgrade', which first drains the brokers that go away. 'kubectl scale' does not.
replicas: 3

# safe:   one broker on each node, racks, a memory limit, and only ready brokers behind the HTTP ports and the console.
# legacy: none of these, as in the chart 1.0.0.
# auto:   what the release already has, and safe for a new one. Tools that only render the chart cannot see the release, and get safe.
defaults: auto

# Lets 'helm upgrade' restart the brokers although some are not ready. Set it only for an upgrade that repairs them.
restartWhileUnready: false

# A pod that is to stop first waits for at most this long until other brokers can take over ('millrace cluster safe-to-stop'). 0: it does not wait.
stopWaitSeconds: 120

image:
  repository: millrace
  # Default: the version of the chart.
  tag: ''
  # Such as sha256:..., instead of the tag.
  digest: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# --- Brokers

# Configuration keys of the brokers, such as num.partitions: 6. A value can be a list.
config: {}
# Options for the JVM, such as -Xmx1g.
javaOptions: ''
# Further environment variables, for keys whose values are in secrets.
env: []
envFrom: []

# requests.memory and limits.memory default to each other, and to 2Gi. The heap and direct memory each get a quarter of the limit.
resources:
  requests:
    cpu: 250m

# Kubernetes cannot change these for an installed release. docs/kubernetes.md has the steps for larger volumes.
storage:
  size: 20Gi
  # Default: the default class of the Kubernetes cluster.
  className: ''
  labels: {}
  annotations: {}

# --- Placement

# true or false. Default: true with safe defaults. Set it to false if there are fewer nodes than brokers.
oneBrokerPerNode:

# Takes broker.rack from a label of each broker's node, unless config or env sets it. A node without the label gives no rack.
rack:
  # true or false. Default: true with safe defaults.
  enabled:
  nodeLabel: topology.kubernetes.io/zone
  # Creates the ClusterRole with which the brokers' service account gets nodes. Only an init container has its token.
  createRole: true

# Default: spread over nodes and zones where possible. A constraint without a labelSelector selects the brokers.
topologySpreadConstraints: []
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ''
schedulerName: ''

podDisruptionBudget:
  enabled: true
  # 1, or 0 to forbid all evictions.
  maxUnavailable: 1

# --- Security

# Allows an installation without tls.secretName. Every pod that can reach the brokers then has full access.
insecure: false

tls:
  # A secret of cert-manager with tls-combined.pem and ca.crt. With it, clients use SASL_SSL.
  secretName: ''
  # A secret with admin-password, cluster-key and, for workers, connect-password. Default: the chart creates one with random values.
  # The brokers follow a change of admin-password.
  credentialsSecretName: ''

# Logins at an OpenID Connect provider. Needs tls.secretName.
singleSignOn:
  # Such as https://login.example.com/realms/staff.
  issuer: ''
  # Default: millrace.
  clientId: ''
  # A secret with client-secret, if the provider does not allow a public client.
  clientSecretName: ''
  # The claim with the groups of a user, such as groups. A token without it is refused.
  groupsClaim: ''

# Each list has the peers of a NetworkPolicy, such as a namespaceSelector. The pods of the release always reach the brokers.
networkPolicy:
  enabled: false
  # May use the Kafka port, the HTTP API and the schema registry. Your list replaces this one, which has all pods of the namespace.
  clients:
    - podSelector: {}
  # May use the console: your Ingress controller.
  console: []
  # May read the metrics, which have no login: your Prometheus.
  monitoring: []

# An existing service account for the brokers, such as one with an IAM role for the bucket in remote.storage.url.
serviceAccountName: ''
# Annotations of the account that the chart creates otherwise.
serviceAccountAnnotations: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# Changes the security context of all containers, which has a read-only root and no capabilities.
securityContext: {}

# --- Addresses

# The services for clients in Kubernetes.
service:
  annotations: {}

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

http:
  # Serves the HTTP API on port 8082 of the service NAME-http, with the TLS and the users of the brokers.
  enabled: false

schemaRegistry:
  # Serves the schema registry on port 8081 of the service NAME-http, with the TLS and the users of the brokers.
  enabled: false

console:
  # The https address of the web console behind an Ingress, with its path if it has one. Needs tls.secretName.
  publicUrl: ''
  # Annotations of the service NAME-console, from which some Ingress controllers take their settings.
  serviceAnnotations: {}

# Routes console.publicUrl to the console. The HTTP API is then at /v1 below that address, and the schema registry at /registry.
ingress:
  enabled: false
  className: ''
  # A secret with the certificate for that host. Default: the certificate of the Ingress controller.
  tlsSecretName: ''
  # The controller must use HTTPS, and keep a browser at one broker. The chart has the annotations for ingress-nginx.
  annotations: {}

clusterDomain: cluster.local

# --- Topics and access

# A job runs 'millrace apply' whenever these values, the image or replicas change.
apply:
  # The text of each file by its name, such as cluster.yaml. The job applies those that end with .yaml or .yml. The others must be schemas that they name.
  files: {}
  # A secret with the passwords of users, which the files name as ${dir:/etc/millrace/secrets:KEY}. After a change, an upgrade repeats the job.
  secretName: ''
  # The options --prune and --allow-removal. The second is true for all removals, or a list of kinds such as [acls, userGroups].
  prune: false
  allowRemoval: false

# --- A standby

# A job makes a cluster without topics the standby of a primary. It leaves a promoted cluster as it is.
# The primary must reach this cluster too, which from another Kubernetes cluster needs external. Otherwise the job fails.
standby:
  # HOST:PORT of a broker of the primary.
  from: ''
  # A secret with client.properties, which has the login for the primary. Its files are in /etc/millrace/primary.
  secretName: ''
  # Further options of 'millrace standby create', such as [--keep, 6h].
  options: []

# --- Workers for connectors and submitted queries

connect:
  enabled: false
  replicas: 2
  # An image that is built on that of the brokers, with plug-ins in /usr/local/lib/millrace/plugins. Default: that of the brokers.
  image: ''
  # Configuration keys of the workers.
  config: {}
  # A secret whose keys connectors can use as ${dir:/etc/millrace/secrets:KEY}.
  secretName: ''
  # These have the same meaning as for the brokers.
  resources: {}
  javaOptions: ''
  env: []
  envFrom: []
  serviceAccountName: ''
  topologySpreadConstraints: []
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ''
  schedulerName: ''
  podLabels: {}
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []
  initContainers: []
  extraContainers: []
  hostAliases: []
  dnsConfig: {}

# --- Monitoring

# Needs the Prometheus operator.
serviceMonitor:
  enabled: false
  labels: {}
  # Further fields of the endpoint, such as interval or metricRelabelings.
  endpoint: {}

# The alert rules. Needs the Prometheus operator. They cover all clusters of one Prometheus, so enable them in one release.
prometheusRule:
  enabled: false
  # Recording rules with the names of kafka_exporter and of the JMX exporter, for dashboards and alerts that were made for Kafka.
  kafkaNames: false
  labels: {}

# A ConfigMap with the dashboard and the label grafana_dashboard, which the sidecar of Grafana loads.
dashboard:
  enabled: false
  labels: {}
  annotations: {}

# --- Further settings of objects and pods

# The name of the StatefulSet, and the start of all other names. Default: from the name of the release. Never change it: volumes are found by it.
fullnameOverride: ''
# For all objects. Pods get the labels too.
commonLabels: {}
commonAnnotations: {}

# For the pods of the brokers. The mounts are for the broker's container.
podLabels: {}
podAnnotations: {}
extraVolumes: []
extraVolumeMounts: []
initContainers: []
extraContainers: []
hostAliases: []
dnsConfig: {}
# Of the StatefulSet, such as {rollingUpdate: {partition: 2}} to try a change on the last brokers.
updateStrategy: {}
# Other times and thresholds, such as timeoutSeconds: 10.
probes:
  startup: {}
  liveness: {}
  readiness: {}

# The jobs that apply files and remove brokers. They have the nodeSelector and the tolerations of the brokers.
jobs:
  # Default: 1Gi of memory.
  resources: {}
  podLabels: {}
  podAnnotations: {}
