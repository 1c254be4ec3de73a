{{- if .Values.podDisruptionBudget.enabled -}}
# Kubernetes does not know which pods vote, so nodes are drained of one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "understudy.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "understudy.ownPods" . | nindent 6 }}
{{- end }}
