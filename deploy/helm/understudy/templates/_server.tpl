{{/*
The server's flags. None depends on the number of replicas, which the pods read from the StatefulSet, or on the release's
namespace: a copy in another namespace must not reach the original.
*/}}
{{- define "understudy.args" -}}
{{- $here := list . "$(POD_NAMESPACE)" -}}
- --statefulset
- --statefulset-voters={{ .Values.voters }}
- --name=$(POD_NAME)
- --data-dir=/var/lib/understudy/data
- --listen-metrics-urls=http://{{ ternary "[::]" "0.0.0.0" .Values.ipv6 }}:2381
- --leave-timeout={{ sub .Values.terminationGracePeriodSeconds 10 }}s
{{- /* Until the service has dropped the pod. A client that dials a pod that is gone waits 20 s for an answer. */}}
- --stop-delay=2s
- --standby-mode=forward
- --host-whitelist={{ include "understudy.hosts" $here }}
- --cluster-secret-file=/etc/understudy/cluster/secret
{{- with include "understudy.settings" .Values.policy | fromJson }}
{{- $settings := list }}
{{- range $name, $value := . }}{{ $settings = append $settings (printf "%s=%s" $name $value) }}{{ end }}
- {{ printf "--policy=%s" (join " " $settings) | quote }}
{{- end }}
{{- if .Values.tls.enabled }}
- --cert-file=/etc/understudy/tls/tls.crt
- --key-file=/etc/understudy/tls/tls.key
- --peer-cert-file=/etc/understudy/tls/tls.crt
- --peer-key-file=/etc/understudy/tls/tls.key
- --peer-trusted-ca-file={{ include "understudy.caFile" . }}
{{- /* The CA may sign for clients and other services too. Only the pods' certificate has this name. */}}
- --peer-cert-allowed-hostname={{ include "understudy.name" . }}-0.{{ include "understudy.podDomain" $here }}
{{- if .Values.tls.clientCertificates }}
- --trusted-ca-file={{ include "understudy.caFile" . }}
- --client-cert-auth
{{- end }}
{{- end }}
{{- if .Values.auth.enabled }}
- --initial-root-password-file=/etc/understudy/root/password
{{- end }}
{{- if .Values.auth.resetPassword }}
- --reset-root-password
{{- end }}
{{- if .Values.awaitMigration }}
- --await-migration
{{- end }}
{{- if eq (include "understudy.pinnedDefaults" .) "chart" }}
{{- if not (include "understudy.isSet" (list . "auto-compaction")) }}
- --auto-compaction-retention=1h
{{- end }}
{{- if not (include "understudy.isSet" (list . "quota-backend-bytes")) }}
- --quota-backend-bytes={{ include "understudy.quotaBytes" . }}
{{- end }}
{{- end }}
{{- if .Values.backup.url }}
- --backup-interval={{ .Values.backup.interval }}
- --backup-full-interval={{ .Values.backup.fullInterval }}
- --backup-retention={{ .Values.backup.retention }}
{{- end }}
{{- if ne .Values.backup.restore "never" }}
- --backup-restore={{ .Values.backup.restore }}
{{- with .Values.backup.restoreUrl }}
- {{ printf "--backup-restore-url=%s" . | quote }}
{{- end }}
{{- with .Values.backup.restoreTimeline }}
- --backup-restore-timeline={{ int . }}
{{- end }}
{{- end }}
{{- range $name, $value := include "understudy.settings" .Values.flags | fromJson }}
- {{ printf "--%s=%s" $name $value | quote }}
{{- end }}
{{- end -}}

{{/* Flags or a policy as strings, in JSON; Helm would print 1000000 as 1e+06. An upgrade removes a setting with null. */}}
{{- define "understudy.settings" -}}
{{- $settings := dict -}}
{{- range $name, $value := . -}}
  {{- if not (kindIs "invalid" $value) -}}
    {{- $_ := set $settings $name (ternary $value (toJson $value) (kindIs "string" $value)) -}}
  {{- end -}}
{{- end -}}
{{- toJson $settings -}}
{{- end -}}

{{/* (list $ PREFIX): not empty if flags, extraEnv or a configuration file may set a flag with this prefix. */}}
{{- define "understudy.isSet" -}}
{{- $names := include "understudy.settings" (first .).Values.flags | fromJson | keys -}}
{{- range (first .).Values.extraEnv }}{{ $names = append $names (lower .name | replace "_" "-") }}{{ end -}}
{{- range $names -}}
  {{- regexFind (printf "^(understudy-|etcd-)?(%s|config-file)" (last $)) . -}}
{{- end -}}
{{- end -}}

{{- define "understudy.caFile" -}}
/etc/understudy/{{ if .Values.tls.caBundle }}ca{{ else }}tls{{ end }}/ca.crt
{{- end -}}

{{- define "understudy.env" -}}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: POD_NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: UNDERSTUDY_ZONE
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
- name: NODE_OPTIONS
  value: --max-semi-space-size=16 --max-old-space-size={{ div (include "understudy.memoryMiB" .) 2 }}
{{- /* On the volume, the compiled code outlasts the pod, whose next start is faster. */}}
- name: NODE_COMPILE_CACHE
  value: /var/lib/understudy/cache
{{- if not (include "understudy.pinnedDefaults" .) }}
{{- /* Variables, since an older image would refuse the flags. */}}
- name: UNDERSTUDY_STATEFULSET_AUTO_COMPACTION_RETENTION
  value: 1h
- name: UNDERSTUDY_STATEFULSET_QUOTA_BACKEND_BYTES
  value: {{ include "understudy.quotaBytes" . | quote }}
{{- end }}
{{- /* With the following, "kubectl exec POD -- ctl" needs no flags. */}}
- name: UNDERSTUDYCTL_ENDPOINTS
{{- if .Values.tls.existingSecret }}
  value: https://$(POD_NAME).{{ include "understudy.podDomain" (list . "$(POD_NAMESPACE)") }}:2379
{{- else }}
  value: {{ include "understudy.scheme" . }}://127.0.0.1:2379
{{- end }}
{{- if .Values.tls.enabled }}
- name: UNDERSTUDYCTL_CACERT
  value: {{ include "understudy.caFile" . }}
{{- if .Values.tls.clientCertificates }}
- name: UNDERSTUDYCTL_CERT
  value: /etc/understudy/tls/tls.crt
- name: UNDERSTUDYCTL_KEY
  value: /etc/understudy/tls/tls.key
{{- end }}
{{- end }}
{{- if .Values.auth.enabled }}
{{- /* A variable, since an older image would refuse the flag. */}}
- name: UNDERSTUDY_REQUIRE_AUTH
  value: "true"
- name: UNDERSTUDYCTL_USER
  value: root
- name: UNDERSTUDYCTL_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ include "understudy.rootSecret" . | quote }}, key: password } }
{{- end }}
{{- if .Values.backup.url }}
- name: UNDERSTUDY_BACKUP_URL
  value: {{ .Values.backup.url | quote }}
{{- end }}
{{- if .Values.backup.keySecret }}
- name: UNDERSTUDY_BACKUP_KEY_FILE
  value: /etc/understudy/backup/key
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* The secrets that are mounted, by their folder in /etc/understudy. */}}
{{- define "understudy.mountedSecrets" -}}
cluster: {{ include "understudy.clusterSecret" . | quote }}
{{- if .Values.tls.enabled }}
tls: {{ include "understudy.tlsSecret" . | quote }}
{{- end }}
{{- if .Values.tls.caBundle }}
ca: {{ include "understudy.name" . }}-ca-bundle
{{- end }}
{{- if .Values.auth.enabled }}
root: {{ include "understudy.rootSecret" . | quote }}
{{- end }}
{{- with .Values.backup.keySecret }}
backup: {{ quote . }}
{{- end }}
{{- end -}}
