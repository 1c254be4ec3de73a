# README.md and docs/kubernetes.md explain these. values.schema.json refuses unknown names and values.

# 1 or 2 replicas have one voter, 3 or more have three; the other pods stand by. A change restarts no pod.
replicas: 3
# 5: five voters from 5 replicas on.
voters: 3

image:
  # Built from deploy/container. A published chart names the published image.
  repository: localhost/understudy
  # Default: the chart's appVersion.
  tag: ""
  # If it is set, it counts instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Half of the memory limit is Node's heap, and a higher request is lowered to the limit.
# There is no CPU limit, since a throttled leader is late with heartbeats.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

persistence:
  # The quota of a new cluster is a quarter of it, at most 2 GiB. README.md says how to enlarge volumes.
  size: 8Gi
  # Default: that of the Kubernetes cluster. It cannot change after the installation.
  storageClass: ""
  # Retain or Delete: the volume of a pod that is scaled away, and all volumes at "helm uninstall".
  whenScaled: Retain
  whenDeleted: Retain
  # With whenScaled: Delete, a cluster-scoped admission policy refuses 0 replicas, which would delete all data. This omits it.
  skipScaleGuard: false

tls:
  # For clients and between pods. It cannot change after the installation.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. Default: the chart generates a CA and a certificate.
  existingSecret: ""
  # CA certificates (PEM) that the pods trust instead of ca.crt, for a switch to another CA.
  caBundle: ""
  # Clients must show a certificate that ca.crt has signed.
  clientCertificates: false

auth:
  # The pods create the user root and enable authentication. Without it they are not ready, and serve no client.
  enabled: true
  # A secret with root's first password in the key "password". Default: the chart makes one.
  existingSecret: ""
  # Each start of a voter sets root's password to the one in the secret.
  resetPassword: false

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
  # A secret with 64 hexadecimal digits in the key "key", with which backups are encrypted. The chart makes none, since it
  # would be lost with the namespace. Earlier backups without a key stay readable.
  keySecret: ""
  # True allows url without keySecret. Whoever can read that location can then read all data.
  allowUnencrypted: false
  # A claim that all pods can write to. It is mounted at /backups.
  existingClaim: ""
  # Whether a new cluster starts from the newest backup: never, always (the pod exits if there is none), or if-any.
  restore: never
  # Where it reads that backup, as for a staging copy. Nothing is written there, and it is used once: a later loss restores
  # from url. Default: url.
  restoreUrl: ""
  # A timeline from "ctl backup list", needed if several clusters wrote there at the same time.
  restoreTimeline: 0

service:
  type: ClusterIP
  annotations: {}
# More names under which clients reach the service. They get into the chart's certificate, and are accepted as Host.
extraHosts: []
# For the names in certificates. A pod logs an error if it runs in another domain.
clusterDomain: cluster.local
# True if the first address of a pod is one of IPv6.
ipv6: false

# The policy of a new cluster; later, "ctl policy set" changes it. A pod that restarts keeps its vote for failoverAfter.
policy:
  failoverAfter: 60s
# More flags of the server, without dashes: { log-level: debug }. They override a new cluster's auto-compaction-retention (1h)
# and quota-backend-bytes.
flags: {}
# A new cluster refuses clients until "ctl migrate cutover" opens it.
awaitMigration: false

# The Helm revision that may restart pods even if that costs the quorum, or rename the cluster. A refused upgrade prints the number.
forceRollout: 0

# How long a terminating pod may keep voting: until its vote has moved, or the quorum no longer needs it.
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
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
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
# The label app.kubernetes.io/name. Default: understudy, or with lookup the alias of a subchart. It cannot change later.
nameOverride: ""
# Default: RELEASE-ALIAS or RELEASE-understudy, or the release's name alone if it contains "understudy". It cannot change later.
fullnameOverride: ""
