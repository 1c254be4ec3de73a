{{/* Refuses values that contradict each other, which the schema cannot say. */}}
{{- define "understudy.checkValues" -}}
{{- if lt (include "understudy.memoryMiB" . | int) 512 -}}
{{- fail (printf "resources.limits.memory is %s, and a pod needs 512Mi or more" .Values.resources.limits.memory) -}}
{{- end -}}
{{- if and (not .Values.tls.enabled) (or .Values.tls.clientCertificates .Values.tls.existingSecret .Values.tls.caBundle) -}}
{{- fail "tls.clientCertificates, tls.existingSecret and tls.caBundle need tls.enabled" -}}
{{- end -}}
{{- if hasKey (default dict .Values.policy) "activeSize" -}}
{{- fail "policy.activeSize follows from replicas; set replicas and voters instead" -}}
{{- end -}}
{{- if and (ne .Values.backup.restore "never") (not .Values.backup.url) (not .Values.backup.restoreUrl) -}}
{{- fail "backup.restore needs backup.url or backup.restoreUrl" -}}
{{- end -}}
{{- if and (eq .Values.backup.restore "never") (or .Values.backup.restoreUrl .Values.backup.restoreTimeline) -}}
{{- fail "backup.restoreUrl and backup.restoreTimeline need backup.restore=always or if-any" -}}
{{- end -}}
{{- range $key, $url := pick .Values.backup "url" "restoreUrl" -}}
{{- if and (hasPrefix "file:" $url) (not $.Values.backup.existingClaim) (not $.Values.extraVolumeMounts) -}}
{{- fail (printf "a backup.%s with file: needs backup.existingClaim, a volume that all pods share" $key) -}}
{{- end -}}
{{- end -}}
{{- $hasUrl := or .Values.backup.url (contains "backup-url" (include "understudy.isSet" (list . "backup-url"))) -}}
{{- $hasKey := or .Values.backup.keySecret (contains "backup-key-file" (include "understudy.isSet" (list . "backup-key-file"))) -}}
{{- if and $hasUrl (not $hasKey) (not .Values.backup.allowUnencrypted) -}}
{{- fail "backup.url needs backup.keySecret, a Secret with the output of 'openssl rand -hex 32' in its field 'key'; keep a copy outside Kubernetes. Existing backups stay readable. For backups without encryption, set backup.allowUnencrypted=true" -}}
{{- end -}}
{{- if and .Values.auth.resetPassword (not .Values.auth.enabled) -}}
{{- fail "auth.resetPassword needs auth.enabled" -}}
{{- end -}}
{{- if and (not .Values.replicas) (eq .Values.persistence.whenScaled "Delete") -}}
{{- fail "replicas=0 with persistence.whenScaled=Delete would delete all data; set it to Retain first" -}}
{{- end -}}
{{- if and (regexMatch "^[0-9]" (include "understudy.name" .)) (not (include "understudy.installed" . | fromJson)) -}}
{{- fail (printf "the Service %s must begin with a letter; set fullnameOverride" (include "understudy.name" .)) -}}
{{- end -}}
{{- include "understudy.claimName" . -}}
{{- end -}}

{{/* Refuses two clusters with one name, as of two aliases without lookup. Only .Release is shared by all subcharts. */}}
{{- define "understudy.claimName" -}}
{{- $name := include "understudy.name" . -}}
{{- $key := print "understudy/" $name -}}
{{- if ne (dig $key .Template.BasePath .Release) .Template.BasePath -}}
{{- fail (printf "two clusters of this release are called %s. Set nameOverride for each: for a new cluster, to its alias; for an existing one, to its pods' label app.kubernetes.io/name" $name) -}}
{{- end -}}
{{- $_ := set .Release $key .Template.BasePath -}}
{{- end -}}
