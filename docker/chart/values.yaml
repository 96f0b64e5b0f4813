# The manual for these values is docs/operate/kubernetes.md. All objects are named after the release.

# The number of nodes, 3 or more. Before it shrinks, the nodes that go hand off their data.
size: 3

image:
  repository: gossip-cluster
  # Empty means the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# For eight million counters. From the memory limit, a node knows when to refuse writes. It is also the default of the request.
# There is no CPU limit, because throttling delays heartbeats.
resources:
  requests: {cpu: "1"}
  limits: {memory: 2Gi}

# The disk of each node. Kubernetes does not allow a later change of these values.
storage:
  size: 20Gi
  # Empty means the default class.
  className: ""

# A Secret with the key cluster-secret. Without it, the chart creates one, and keeps it over upgrades and an uninstall.
existingSecret: ""

# TLS for HTTP and Redis clients. The port for nodes always has TLS.
tls:
  enabled: true
  # A Secret with tls.crt, tls.key and ca.crt. Without it, the chart creates a certificate, and renews it.
  existingSecret: ""
  # More DNS names for the certificate that the chart creates.
  extraNames: []

redis:
  enabled: true
  port: 6379
  # A second port, on which the databases 0 to 15 are the atomic ones. 0 turns it off.
  atomicPort: 0

# The Service for clients.
service:
  type: ClusterIP
  annotations: {}

networkPolicy:
  enabled: true
  # Who may reach HTTP and Redis, as peers of a NetworkPolicy. Empty means everybody.
  clients: []
  # The nodes of other regions, in the same form.
  otherRegions: []

zones:
  # The label of a machine that names its zone.
  label: topology.kubernetes.io/zone
  # With "required", the first three pods wait for three different zones, and all pods run only on machines that have the label.
  spread: preferred

machines:
  # With "required", a pod waits until it has a machine of its own. Otherwise it shares one if no other machine can take it.
  spread: preferred
  nodeSelector: {}
  tolerations: []
  affinity: {}

region:
  name: ""
  # Nodes of other regions that already run, as HOST:4053.
  join: []

# Other nodes reach a pod at POD.podDomain. Empty means RELEASE.NAMESPACE.svc.
podDomain: ""

# Regular backups to S3: docs/operate/backup.md.
backup:
  # An address such as s3://bucket/prefix. Empty means no backups.
  to: ""
  # A Secret with the environment of the command: GOSSIPCLUSTER_BACKUP_KEY, AWS_ACCESS_KEY_ID and so on. Empty means RELEASE-backup.
  secret: ""
  # With false, the Secret may lack the key. Backups are then not encrypted.
  requireKey: true
  # In UTC. Keep overdueHours a little above the longest pause between two backups.
  schedule: 0 3 * * *
  overdueHours: 26
  keepDays: 14
  keepFull: 2
  fullDays: 7
  # With true, no backups are made. Set it for a copy of the cluster that only restores from this address.
  suspend: false
  # The backup that the Job for a restore takes. Empty means the newest.
  restoreId: ""
  # A ServiceAccount with a role for S3, in place of an access key.
  serviceAccountName: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 4Gi}

# Objects for the Prometheus Operator.
monitoring:
  enabled: false
  # A Secret whose key "token" has a token with the permission "observe".
  tokenSecret: ""
  interval: 15s
  # The labels by which your Prometheus selects its objects.
  labels: {}
  # The content of a rule file: --set-file monitoring.alerts=docker/prometheus/alerts.yml
  alerts: ""

# Other settings of the nodes, such as {remove-dead-after: 15m, repair.hint-bytes-max: 1GiB}.
settings: {}

# More environment variables for the nodes, in the form that Kubernetes uses.
extraEnv: []

podAnnotations: {}
podLabels: {}
priorityClassName: ""

# Any user id works. Set fsGroup to null where the platform chooses the ids, as OpenShift does.
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Two admission policies, and the right to read the zone of a machine. Turn it off if you have rights only in your namespace.
clusterWideObjects: true

# For "kubectl apply" without Helm: no hooks, no generated secrets, and nothing that names a namespace.
plainManifest: false
