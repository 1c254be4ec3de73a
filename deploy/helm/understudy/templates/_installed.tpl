{{/* What the chart reads from Kubernetes. Without lookup (helm template, Argo CD), nothing seems to be installed. */}}

{{/* Not empty if lookup works: even an empty list is an object. */}}
{{- define "understudy.hasLookup" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end -}}
{{- end -}}

{{/* The installed StatefulSet, as JSON. */}}
{{- define "understudy.installed" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "understudy.name" .) | toJson -}}
{{- end -}}

{{/*
(list $ NAME): the labels of the cluster with this name, as JSON; empty if there is no trace of it. Its StatefulSet is absent
while volumes are enlarged, and after an uninstall.
*/}}
{{- define "understudy.storeLabels" -}}
{{- $namespace := (first .).Release.Namespace -}}
{{- $name := last . -}}
{{- $labels := lookup "apps/v1" "StatefulSet" $namespace $name | dig "metadata" "labels" dict -}}
{{- range list (list "Service" "") (list "ConfigMap" "-defaults") (list "Secret" "-cluster") (list "Secret" "-root") (list "Secret" "-ca") -}}
  {{- if not (hasKey $labels "helm.sh/chart") -}}
    {{- $labels = lookup "v1" (first .) $namespace (print $name (last .)) | dig "metadata" "labels" dict -}}
  {{- end -}}
{{- end -}}
{{- ternary $labels dict (hasKey $labels "helm.sh/chart") | toJson -}}
{{- end -}}

{{/* (list $ LABELS): not empty if this chart has set them, under the same alias. */}}
{{- define "understudy.isOwnChart" -}}
{{- regexFind (printf "^%s-[0-9]+[.]" (first .).Chart.Name) (get (last .) "helm.sh/chart") -}}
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
Whose defaults for compaction and quota the chart 0.1.0 has chosen for this cluster: "chart" or "server". If it is empty, the
pods decide, since only they know whether the cluster is new.
*/}}
{{- define "understudy.pinnedDefaults" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-defaults" (include "understudy.name" .)) | dig "data" "storage" "" -}}
{{- end -}}
