{{/* What the chart reads from Kubernetes. Without lookup (helm template, Argo CD), nothing seems to be installed. */}}

{{/* Not empty if lookup works: even an empty list is an object. */}}
{{- define "understudy.hasLookup" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end -}}
{{- end -}}

{{/* The installed StatefulSet, as JSON. */}}
{{- define "understudy.installed" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "understudy.name" .) | toJson -}}
{{- end -}}

{{/* The pods that are ready and not terminating, by ordinal, as JSON. */}}
{{- define "understudy.readyPods" -}}
{{- $name := include "understudy.name" . -}}
{{- $ready := dict -}}
{{- range $ordinal := include "understudy.installed" . | fromJson | dig "spec" "replicas" 0 | int | until -}}
  {{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $ordinal) -}}
  {{- range dig "status" "conditions" list $pod -}}
    {{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) -}}
      {{- $_ := set $ready (toString $ordinal) $pod -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $ready -}}
{{- end -}}

{{/* The cluster record that the leader keeps, as JSON. Empty if it was copied from another namespace. */}}
{{- define "understudy.record" -}}
{{- $record := lookup "v1" "ConfigMap" .Release.Namespace (include "understudy.recordName" .) | dig "data" dict -}}
{{- ternary $record dict (eq (get $record "namespace") .Release.Namespace) | toJson -}}
{{- end -}}

{{/*
Whose defaults apply to compaction and quota: "chart" or "server". Existing data keeps the ones that it began with, since
the chart's would delete its history, and may be less than its size.
*/}}
{{- define "understudy.storageDefaults" -}}
{{- $name := include "understudy.name" . -}}
{{- $exists := or (include "understudy.installed" . | fromJson) (include "understudy.record" . | fromJson) -}}
{{- range until (int .Values.voters) -}}
  {{- $exists = or $exists (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .)) -}}
{{- end -}}
{{- if or $exists (and .Release.IsUpgrade (not (include "understudy.hasLookup" .))) -}}
  {{- lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-defaults" $name) | dig "data" "storage" "server" -}}
{{- else -}}
  chart
{{- end -}}
{{- end -}}
