# docs/kubernetes.md explains these by task. values.schema.json refuses unknown names and values.

# 1 or 2 replicas have one voter, 3 or more have three; the other pods stand by. A change restarts no pod.
replicas: 3
# 5: five voters from 5 replicas on.
voters: 3

image:
  # Built from deploy/container.
  repository: understudy
  # Default: the chart's appVersion.
  tag: ""
  # If it is set, it counts instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Half of the limit of memory is Node's heap. There is no limit of CPU, since a throttled leader is late with heartbeats.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

persistence:
  # Kubernetes does not let these two change after the installation.
  size: 8Gi
  # Default: that of the Kubernetes cluster.
  storageClass: ""
  # Retain or Delete: the volume of a pod that is scaled away, and all volumes at "helm uninstall".
  whenScaled: Retain
  whenDeleted: Retain

tls:
  # For clients and between pods. It cannot change after the installation.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. Default: the chart makes an authority and a certificate.
  existingSecret: ""
  # Clients must show a certificate that ca.crt has signed.
  clientCertificates: false

auth:
  # A new cluster creates the user root and turns authentication on before it serves a client.
  enabled: true
  # A secret with root's first password in the key "password". Default: the chart makes one.
  existingSecret: ""

clusterSecret:
  # A secret with 16 bytes or more in the key "secret", which a pod needs to become a member. Default: the chart makes one.
  existingSecret: ""

backup:
  # s3://BUCKET/PREFIX?endpoint=URL&region=NAME, or file:///backups with existingClaim. Empty: no backups.
  url: ""
  # How often the changes and the whole state are saved, and how long they are kept.
  interval: 10s
  fullInterval: 12h
  retention: 168h
  # A secret whose keys become environment variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # A secret with 64 hexadecimal digits in the key "key", with which backups are encrypted.
  keySecret: ""
  # A claim that all pods can write to. It is mounted at /backups.
  existingClaim: ""
  # Whether a new cluster starts from the newest backup: never, always (it waits for one), or if-any.
  restore: never

service:
  type: ClusterIP
  annotations: {}
# More names under which clients reach the service. They get into the chart's certificate, and are accepted as Host.
extraHosts: []
clusterDomain: cluster.local
# True if the first address of a pod is one of IPv6.
ipv6: false

# The policy of a new cluster; later, "ctl policy set" changes it. A pod that restarts keeps its vote for failoverAfter.
policy:
  failoverAfter: 60s
# More flags of the server, without dashes: { auto-compaction-retention: 1h }.
flags: {}

# How long a pod that is scaled away may take to hand its vote over. A pod that only restarts stops at once.
terminationGracePeriodSeconds: 120

# Pods are spread over zones and nodes. DoNotSchedule: a pod waits rather than making the spread uneven.
spread:
  zones: ScheduleAnyway
  nodes: ScheduleAnyway
podDisruptionBudget:
  enabled: true
# For the Prometheus operator.
podMonitor:
  enabled: false
  labels: {}

serviceAccount:
  annotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# Default: the release's name, followed by "-understudy" unless it has that word.
fullnameOverride: ""
