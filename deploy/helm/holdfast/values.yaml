# Number of nodes. Raise it to add nodes. An upgrade that lowers it is refused until you have removed the nodes of the highest-numbered
# pods: see docs/start/install.md.
replicas: 3
# Also refuses to scale down with 'kubectl scale', 'helm rollback' and other tools. Takes effect on Kubernetes 1.30 and later.
# Turn it off if you may not create a ValidatingAdmissionPolicy, which is not namespaced.
scaleGuard: true
# Number of nodes that form the initial cluster. The others join it. Never change this after the first install.
founders: 3

image:
  repository: holdfast
  tag: ""                 # defaults to the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Nodes need a TLS certificate and a cluster secret. Set "insecure" to run without them, open to any client that can reach the nodes.
insecure: false
tls:
  secretName: ""          # Secret with tls.crt and tls.key, such as one from cert-manager
  mode: require           # or allow, to also accept clients without TLS
clusterSecret:
  secretName: ""          # Secret whose key "secret" holds at least 32 random characters
admin:
  secretName: ""          # Secret whose key "secret" is the API key of the first user, admin; requires clusterSecret

# Backup location: a folder such as /backups, or s3://BUCKET/FOLDER. S3 credentials come from the service account's role or from "env".
backups: ""
# The volume that every pod mounts at that folder. All pods must see the same files, so a claim needs the access mode ReadWriteMany.
backupVolume: {}          # such as { persistentVolumeClaim: { claimName: backups } } or { nfs: { server: nas, path: /holdfast } }
serviceAccountName: ""    # defaults to the namespace's default service account
env: []                   # such as [{ name: AWS_REGION, value: eu-central-1 }]
envFrom: []               # such as [{ secretRef: { name: backup-credentials } }]

# Flags for 'holdfast server', such as --partitions=64. Flags in the "New cluster" group of --help apply only when it forms.
args: []
# Host names that HTTP clients use to reach the nodes, in addition to the service names.
allowedHosts: []

# Port 26379, for clients that find their server through Redis Sentinel. It shows the nodes' addresses without a login.
sentinel:
  enabled: false
  masterName: mymaster

storage:
  size: 10Gi
  className: ""           # defaults to the cluster's default storage class

# Keys and values get up to half of the memory limit; --max-memory in "args" changes that.
resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }
# Eviction policy when memory is full, such as allkeys-lru for a cache. Without a policy, writes are refused when memory is full.
maxmemoryPolicy: ""

clusterDomain: cluster.local
terminationGracePeriodSeconds: 300
# How long a pod keeps serving after its deletion, so that the Service stops sending it new connections first.
preStopSeconds: 5
# Since Kubernetes 1.35, each node learns its zone from a label of its pod, unless "env" has HOLDFAST_ZONE.
# Turn this off if you set the zones with "envFrom" or 'holdfast node update --zone'.
zoneFromLabel: true
# On older versions, turn this on to read the zone from the API server. The result overrides HOLDFAST_ZONE.
# That needs a ClusterRole to get Kubernetes nodes, and a service account, which the chart creates unless you set serviceAccountName.
zoneLookup: false
topologySpread:
  zones: ScheduleAnyway   # DoNotSchedule makes spreading mandatory
  hosts: ScheduleAnyway
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 30s
  partitionsInterval: 1m  # for /metrics/partitions, which has series for each partition; "" disables this scrape
  authorization: {}       # { credentials: { name: SECRET, key: secret } }, once the cluster has users
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

# Allows traffic to the nodes only from each other and from the sources in "from".
networkPolicy:
  enabled: false
  from: []                # such as [{ podSelector: { matchLabels: { app: shop } } }]
