{{/* Refuses values that contradict each other or the running release, which the schema cannot say. */}}
{{- define "understudy.check" -}}
{{- if lt (include "understudy.memoryMiB" . | int) 512 -}}
{{- fail (printf "resources.limits.memory is %s, and a pod needs 512Mi or more" .Values.resources.limits.memory) -}}
{{- end -}}
{{- if and (not .Values.tls.enabled) (or .Values.tls.clientCertificates .Values.tls.existingSecret) -}}
{{- fail "tls.clientCertificates and tls.existingSecret need tls.enabled" -}}
{{- end -}}
{{- if hasKey (default dict .Values.policy) "activeSize" -}}
{{- fail "policy.activeSize follows from replicas; set replicas and voters instead" -}}
{{- end -}}
{{- if and (ne .Values.backup.restore "never") (not .Values.backup.url) -}}
{{- fail "backup.restore needs backup.url" -}}
{{- end -}}
{{- if and (hasPrefix "file:" .Values.backup.url) (not .Values.backup.existingClaim) (not .Values.extraVolumeMounts) -}}
{{- fail "a backup.url with file: needs backup.existingClaim, a volume that all pods share" -}}
{{- end -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "understudy.name" .) -}}
{{- $wanted := include "understudy.peerUrls" . -}}
{{- $known := dig "metadata" "annotations" "understudy/peer-urls" $wanted $running -}}
{{- if ne $known $wanted -}}
{{- fail (printf "tls.enabled and clusterDomain cannot change: the members know each other as %s, not as %s. Install another release from a backup" $known $wanted) -}}
{{- end -}}
{{- end -}}

{{- define "understudy.peerUrls" -}}
{{ include "understudy.scheme" . }}://*.{{ include "understudy.podDomain" . }}
{{- end -}}
