{{- /* The password and the cluster's secret are generated once. */ -}}
{{- $keys := dict -}}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) -}}
{{- $_ := set $keys (include "understudy.rootSecret" .) "password" -}}
{{- end -}}
{{- if not .Values.clusterSecret.existingSecret -}}
{{- $_ := set $keys (include "understudy.clusterSecret" .) "secret" -}}
{{- end -}}
{{- range $name, $key := $keys }}
{{- $value := lookup "v1" "Secret" $.Release.Namespace $name | dig "data" $key (randAlphaNum 32 | b64enc) }}
---
{{ include "understudy.generatedSecret" (list $ $name "Opaque" (dict $key $value)) }}
{{- end }}
