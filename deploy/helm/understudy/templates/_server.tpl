{{/* The flags of the server. None depends on the number of replicas, which the pods read from the StatefulSet. */}}
{{- define "understudy.args" -}}
- --statefulset
- --statefulset-domain={{ include "understudy.podDomain" . }}
- --statefulset-voters={{ .Values.voters }}
- --name=$(POD_NAME)
- --data-dir=/var/lib/understudy/data
- --listen-metrics-urls=http://{{ ternary "[::]" "0.0.0.0" .Values.ipv6 }}:2381
- --leave-timeout={{ sub .Values.terminationGracePeriodSeconds 10 }}s
{{- /* Until the service has dropped the pod. A client that dials a pod that is gone waits 20 s for an answer. */}}
- --stop-delay=2s
- --standby-mode=forward
- --host-whitelist={{ include "understudy.hosts" . }}
- --cluster-secret-file=/etc/understudy/cluster/secret
{{- with .Values.policy }}
{{- $settings := list }}
{{- range $name, $value := . }}{{ $settings = append $settings (printf "%s=%v" $name $value) }}{{ end }}
- {{ printf "--policy=%s" (join " " $settings) | quote }}
{{- end }}
{{- if .Values.tls.enabled }}
- --cert-file=/etc/understudy/tls/tls.crt
- --key-file=/etc/understudy/tls/tls.key
- --peer-cert-file=/etc/understudy/tls/tls.crt
- --peer-key-file=/etc/understudy/tls/tls.key
- --peer-trusted-ca-file=/etc/understudy/tls/ca.crt
{{- /* The authority may sign for clients and other services too. Only the pods' certificate has this name. */}}
- --peer-cert-allowed-hostname={{ include "understudy.name" . }}-0.{{ include "understudy.podDomain" . }}
{{- if .Values.tls.clientCertificates }}
- --trusted-ca-file=/etc/understudy/tls/ca.crt
- --client-cert-auth
{{- end }}
{{- end }}
{{- if .Values.auth.enabled }}
- --initial-root-password-file=/etc/understudy/root/password
{{- end }}
{{- if .Values.backup.url }}
- --backup-interval={{ .Values.backup.interval }}
- --backup-full-interval={{ .Values.backup.fullInterval }}
- --backup-retention={{ .Values.backup.retention }}
- --backup-restore={{ .Values.backup.restore }}
{{- end }}
{{- range $name, $value := .Values.flags }}
- {{ printf "--%s=%v" $name $value | quote }}
{{- end }}
{{- end -}}

{{/* The limit of memory in MiB. The schema allows the units M, Mi, G and Gi. */}}
{{- define "understudy.memoryMiB" -}}
{{- $limit := .Values.resources.limits.memory -}}
{{- $unit := regexFind "[MG]i?$" $limit -}}
{{- $bytes := get (dict "M" 1000000 "Mi" 1048576 "G" 1000000000 "Gi" 1073741824) $unit -}}
{{- divf (mulf (trimSuffix $unit $limit) $bytes) 1048576 | int -}}
{{- end -}}

{{- define "understudy.env" -}}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: UNDERSTUDY_ZONE
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
- name: NODE_OPTIONS
  value: --max-semi-space-size=16 --max-old-space-size={{ div (include "understudy.memoryMiB" .) 2 }}
{{- /* On the volume, the compiled code outlasts the pod, whose next start is faster. */}}
- name: NODE_COMPILE_CACHE
  value: /var/lib/understudy/cache
{{- /* With the following, "kubectl exec POD -- ctl" needs no flags. */}}
- name: UNDERSTUDYCTL_ENDPOINTS
  value: {{ include "understudy.scheme" . }}://$(POD_NAME).{{ include "understudy.podDomain" . }}:2379
{{- if .Values.tls.enabled }}
- name: UNDERSTUDYCTL_CACERT
  value: /etc/understudy/tls/ca.crt
{{- if .Values.tls.clientCertificates }}
- name: UNDERSTUDYCTL_CERT
  value: /etc/understudy/tls/tls.crt
- name: UNDERSTUDYCTL_KEY
  value: /etc/understudy/tls/tls.key
{{- end }}
{{- end }}
{{- if .Values.auth.enabled }}
- name: UNDERSTUDYCTL_USER
  value: root
- name: UNDERSTUDYCTL_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ include "understudy.rootSecret" . }}, key: password } }
{{- end }}
{{- if .Values.backup.url }}
- name: UNDERSTUDY_BACKUP_URL
  value: {{ .Values.backup.url | quote }}
{{- if .Values.backup.keySecret }}
- name: UNDERSTUDY_BACKUP_KEY_FILE
  value: /etc/understudy/backup/key
{{- end }}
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
{{- if .Values.auth.enabled }}
root: {{ include "understudy.rootSecret" . | quote }}
{{- end }}
{{- with .Values.backup.keySecret }}
backup: {{ quote . }}
{{- end }}
{{- end -}}
