{{- with .Values.tls.caBundle -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "understudy.name" $ }}-ca-bundle
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "understudy.labels" $ | nindent 4 }}
  # Pods still mount it during the rollout that removes it.
  annotations: { helm.sh/resource-policy: keep }
data:
  ca.crt: {{ b64enc . }}
{{- end }}
