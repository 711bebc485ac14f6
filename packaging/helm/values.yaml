# The manual's docs/operating/kubernetes.md describes how to create the Secrets that these values name.

image:
  repository: holdfast
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# The number of node pods. Changing it does not change the cluster's members; see "Scaling" in the manual.
replicas: 3
clusterDomain: cluster.local

# Refuse an upgrade or a rollback whose rolling update would stop the cluster, because a voter is already down.
upgradeCheck: true
# Of the StatefulSet. With the type OnDelete, a pod is updated only when you evict or delete it.
updateStrategy: {type: RollingUpdate}

storage:
  size: 20Gi # to raise it later, see "Growing the volumes" in the manual
  className: "" # default: the cluster's default class. Choose one with low sync latency.

# A node's memory budget is half of the limit, unless the option `memory` is set. Request at least the budget.
resources:
  requests: {cpu: "1", memory: 1Gi}
  limits: {memory: 2Gi}

# preferred: spread pods over zones if possible. required: leave a pod pending rather than unbalance the zones.
zoneSpreading: preferred
nodeSelector: {}
tolerations: []
podAnnotations: {}

# Options of holdfastd(8), such as {log-level: debug}.
options: {}
# A Secret with files that options refer to, such as jwt-keys. It is mounted at /etc/holdfast/files.
filesSecret: ""

# Each of tls and access needs either its Secret or `disabled: true`.
tls:
  # A Secret with ca.crt, tls.crt and tls.key for the nodes. Setting it enables TLS.
  secret: ""
  # To enable TLS on a running cluster, upgrade three times: accept, dial, require.
  mode: require
  # Without TLS, any pod that reaches a node can act as a node, with full access.
  disabled: false

access:
  # A Secret whose key `token` is the admin token. Setting it enables access control.
  adminTokenSecret: ""
  # Without access control, any pod that reaches a node or a gateway can change stock.
  disabled: false

gateway:
  enabled: false
  replicas: 2 # with autoscaling, the minimum
  # A HorizontalPodAutoscaler. It needs the metrics server. The target is a percentage of the CPU request.
  autoscaling: {enabled: false, maxReplicas: 6, targetCPUUtilization: 70}
  tokenSecret: "" # key `token`: of a user with the roles sell and stock. Required with access control.
  # tls.crt and tls.key. Setting it makes the gateway require TLS from its clients. With access control, it is
  # required, unless you set `options: {tls: "off"}` or tls.disabled.
  tlsSecret: ""
  options: {} # of holdfast-gateway(8)
  envSecret: "" # environment variables, such as HOLDFAST_GATEWAY_BROKER_URL
  filesSecret: "" # mounted at /etc/holdfast/files, for options such as events and expiry-check-token-file
  resources:
    requests: {cpu: 250m, memory: 128Mi}
    limits: {memory: 1Gi}

archive:
  enabled: false
  destination: "" # s3://BUCKET/PREFIX, or a directory under /archive
  claimName: "" # your PersistentVolumeClaim, mounted at /archive. The chart never creates or deletes it.
  envSecret: "" # environment variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  credentialsSecret: "" # key `credentials`: an AWS credentials file. Unlike variables, it can rotate without a restart.
  caSecret: "" # key `ca.crt`: the CA of the bucket's server, if it is a private one
  tokenSecret: "" # key `token`: of a user with the role backup. Required with access control.
  extraArgs: [] # such as [--keep, 30d]
  scratchVolume: {} # for trial restores, such as {persistentVolumeClaim: {claimName: NAME}}; default: an emptyDir
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 2Gi}

# A CronJob that opens the cycle counts that are due.
counts:
  enabled: false
  schedule: "0 5 * * *"
  tokenSecret: "" # key `token`: of a user with the role stock. Required with access control.
  extraArgs: [] # of holdfast count due, such as [--limit, 50]
  filesSecret: "" # mounted at /etc/holdfast/files, for --costs
  applyThresholds: false # also set the low-stock thresholds that the reorder report suggests
  reorderArgs: [] # such as [--lead-time, 14d]
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}

# While this is enabled, no node runs, and a Job restores the first node's volume. It uses the claim and the
# bucket's Secrets from `archive`, and refuses to begin while node pods exist.
restore:
  enabled: false
  from: "" # an archive or a backup; default: archive.destination
  until: "" # a time or a log index; default: the end of the archive
  extraArgs: [] # such as [--timeline, ID] or [--drop-tokens, 'on']
