{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) -}}
{{- $name := include "understudy.name" . -}}
{{- $authority := genCAWithKey (printf "%s-ca" $name) 10950 (genPrivateKey "ecdsa") -}}
{{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name)).data -}}
{{- $authority = buildCustomCert (get . "tls.crt") (get . "tls.key") -}}
{{- end -}}
{{- $names := list (printf "*.%s" (include "understudy.podDomain" .)) -}}
{{- $addresses := list "127.0.0.1" -}}
{{- range include "understudy.hosts" . | splitList "," -}}
{{- if regexMatch "^[0-9.]+$" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- $pods := genSignedCertWithKey $name $addresses $names 3650 $authority (genPrivateKey "ecdsa") -}}
# Made once, so that clients go on trusting it. No pod has its key.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
# Each upgrade signs a new certificate, which the pods take up without a restart.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "understudy.tlsSecret" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $pods.Cert }}
  tls.key: {{ b64enc $pods.Key }}
{{- end }}
