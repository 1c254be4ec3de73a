{{- with include "understudy.pinnedDefaults" . -}}
# Never created. One that exists stays in the release, so that "helm rollback" finds it there.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "understudy.name" $ }}-defaults
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "understudy.labels" $ | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
data:
  storage: {{ . }}
{{- end }}
