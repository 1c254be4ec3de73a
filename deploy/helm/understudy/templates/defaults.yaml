# Remembers whose defaults for compaction and quota this store began with. It outlives the release, as the volumes do.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "understudy.name" . }}-defaults
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
data:
  storage: {{ include "understudy.storageDefaults" . }}
