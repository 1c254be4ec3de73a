{{- /* The password and the cluster's secret are made once, and outlive the release as its volumes do. */ -}}
{{- $keys := dict -}}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) -}}
{{- $_ := set $keys (include "understudy.rootSecret" .) "password" -}}
{{- end -}}
{{- if not .Values.clusterSecret.existingSecret -}}
{{- $_ := set $keys (include "understudy.clusterSecret" .) "secret" -}}
{{- end -}}
{{- range $name, $key := $keys }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "understudy.labels" $ | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
{{- if not (include "understudy.hasLookup" $) }}
immutable: true
{{- end }}
data:
  {{ $key }}: {{ lookup "v1" "Secret" $.Release.Namespace $name | dig "data" $key (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
