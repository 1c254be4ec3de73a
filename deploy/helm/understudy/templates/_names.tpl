{{/* The label that tells the clusters of one release apart: the alias, unless the cluster may have been installed without it. */}}
{{- define "understudy.appName" -}}
{{- /* Cached in the chart's context, since every name needs it and each lookup is a request. */ -}}
{{- if not .appName }}{{ $_ := set . "appName" (include "understudy.findAppName" .) }}{{ end -}}
{{- .appName -}}
{{- end -}}

{{- define "understudy.alias" -}}
{{- .Chart.Name | lower | replace "_" "-" -}}
{{- end -}}

{{- define "understudy.findAppName" -}}
{{- $alias := include "understudy.alias" . -}}
{{- if .Values.nameOverride -}}
  {{- .Values.nameOverride -}}
{{- else if or (eq $alias "understudy") (not (include "understudy.hasLookup" .)) -}}
  understudy
{{- else -}}
  {{- $plain := include "understudy.nameOf" (list . "understudy") -}}
  {{- $aliased := include "understudy.nameOf" (list . $alias) -}}
  {{- $labels := include "understudy.storeLabels" (list . $plain) | fromJson -}}
  {{- if and (not $labels) (ne $plain $aliased) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $plain)) -}}
    {{- if not (or (include "understudy.storeLabels" (list . $aliased) | fromJson) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $aliased))) -}}
      {{- fail (printf "the claim data-%s-0 may belong to the alias %s. To continue with its data, set nameOverride=understudy; for a new cluster, nameOverride=%s" $plain .Chart.Name $alias) -}}
    {{- end -}}
  {{- end -}}
  {{- if include "understudy.isOwnChart" (list . $labels) }}{{ get $labels "app.kubernetes.io/name" }}{{ else }}{{ $alias }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The name of the StatefulSet and of the clients' Service. */}}
{{- define "understudy.name" -}}
{{- include "understudy.nameOf" (list . (include "understudy.appName" .)) -}}
{{- end -}}

{{/* (list $ APP). At most 52 characters, since Kubernetes adds 11 in a label of at most 63. */}}
{{- define "understudy.nameOf" -}}
{{- $app := last . -}}
{{- $name := (first .).Release.Name | replace "." "-" -}}
{{- if ne $app "understudy" -}}
  {{- $name = printf "%s-%s" (trunc (sub 51 (len $app) | int) $name) $app -}}
{{- else if not (contains $app $name) -}}
  {{- $name = printf "%s-%s" $name $app -}}
{{- end -}}
{{- default $name (first .).Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* The ConfigMap that the leader writes. The chart does not render it, so no sync or rollback resets it. */}}
{{- define "understudy.recordName" -}}
{{ include "understudy.name" . }}-cluster
{{- end -}}

{{/* (list $ NAMESPACE): the domain of the pods' names. */}}
{{- define "understudy.podDomain" -}}
{{ include "understudy.name" (first .) }}-peers.{{ last . }}.svc.{{ (first .).Values.clusterDomain }}
{{- end -}}

{{- define "understudy.peerUrls" -}}
{{ include "understudy.scheme" . }}://*.{{ include "understudy.podDomain" (list . .Release.Namespace) }}
{{- end -}}

{{/* (list $ NAMESPACE): the names under which clients reach the Service, separated by commas. */}}
{{- define "understudy.hosts" -}}
{{- $values := (first .).Values -}}
{{- $name := include "understudy.name" (first .) -}}
{{- $service := printf "%s.%s.svc" $name (last .) -}}
{{- $own := list $name (trimSuffix ".svc" $service) $service (printf "%s.%s" $service $values.clusterDomain) "localhost" -}}
{{- concat $own (default list $values.extraHosts) | join "," -}}
{{- end -}}

{{- define "understudy.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end -}}

{{- define "understudy.tlsSecret" -}}
{{ default (printf "%s-tls" (include "understudy.name" .)) .Values.tls.existingSecret }}
{{- end -}}

{{- define "understudy.rootSecret" -}}
{{ default (printf "%s-root" (include "understudy.name" .)) .Values.auth.existingSecret }}
{{- end -}}

{{- define "understudy.clusterSecret" -}}
{{ default (printf "%s-cluster" (include "understudy.name" .)) .Values.clusterSecret.existingSecret }}
{{- end -}}

{{/* These never change. */}}
{{- define "understudy.selector" -}}
app.kubernetes.io/name: {{ include "understudy.appName" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/*
Aliases may share a selector, so one more label tells their pods apart. No label has the chart's version, so that a new
version alone restarts no pod.
*/}}
{{- define "understudy.podLabels" -}}
{{ include "understudy.selector" . }}
{{- if and .Values.fullnameOverride (not .Values.nameOverride) (ne (include "understudy.appName" .) (include "understudy.alias" .)) }}
understudy/store: {{ include "understudy.name" . | quote }}
{{- end }}
{{- end -}}

{{/* Selects this cluster's pods, but not by a label that the installed ones lack. */}}
{{- define "understudy.ownPods" -}}
{{- $labels := include "understudy.installed" . | fromJson | dig "spec" "template" "metadata" "labels" dict -}}
{{- if and $labels (not (hasKey $labels "understudy/store")) -}}
  {{- include "understudy.selector" . -}}
{{- else -}}
  {{- include "understudy.podLabels" . -}}
{{- end -}}
{{- end -}}

{{- define "understudy.labels" -}}
{{ include "understudy.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}
