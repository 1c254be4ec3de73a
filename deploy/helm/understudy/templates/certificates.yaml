{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) -}}
{{- $name := include "understudy.name" . -}}
{{- $ca := genCAWithKey (printf "%s-ca" $name) 10950 (genPrivateKey "ecdsa") -}}
{{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name)).data -}}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") -}}
{{- end -}}
{{- $names := list (printf "*.%s" (include "understudy.podDomain" (list . .Release.Namespace))) -}}
{{- $addresses := list "127.0.0.1" -}}
{{- range include "understudy.hosts" (list . .Release.Namespace) | splitList "," -}}
{{- if regexMatch "^[0-9.]+$" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- $pods := genSignedCertWithKey $name $addresses $names 3650 $ca (genPrivateKey "ecdsa") -}}
{{- $caData := dict "tls.crt" (b64enc $ca.Cert) "tls.key" (b64enc $ca.Key) -}}
{{- $podData := dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $pods.Cert) "tls.key" (b64enc $pods.Key) -}}
# Generated once, so that clients keep trusting it. No pod has its key.
{{ include "understudy.generatedSecret" (list . (printf "%s-ca" $name) "kubernetes.io/tls" $caData) }}
---
# Each upgrade signs a new certificate, which the pods load without a restart.
{{ include "understudy.generatedSecret" (list . (include "understudy.tlsSecret" .) "kubernetes.io/tls" $podData) }}
{{- end }}
