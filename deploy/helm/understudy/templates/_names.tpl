{{/* The label that tells the stores of one release apart: the alias, unless the store was installed without it. */}}
{{- define "understudy.appName" -}}
{{- /* Cached in the chart's context, since every name needs it and each lookup is a request. */ -}}
{{- if not .appName }}{{ $_ := set . "appName" (include "understudy.findAppName" .) }}{{ end -}}
{{- .appName -}}
{{- end -}}

{{- define "understudy.findAppName" -}}
{{- $app := .Chart.Name | lower | replace "_" "-" -}}
{{- if ne $app "understudy" -}}
  {{- $name := include "understudy.nameOf" (list . "understudy") -}}
  {{- $kept := lookup "v1" "Secret" .Release.Namespace (printf "%s-cluster" $name) -}}
  {{- $labels := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | default $kept | dig "metadata" "labels" dict -}}
  {{- if regexMatch (printf "^%s-[0-9]+[.]" .Chart.Name) (get $labels "helm.sh/chart") -}}
    {{- $app = get $labels "app.kubernetes.io/name" -}}
  {{- end -}}
{{- end -}}
{{- default $app .Values.nameOverride -}}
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

{{/* These never change. Pods have no others of the chart, so that a new version of it alone restarts none. */}}
{{- define "understudy.selector" -}}
app.kubernetes.io/name: {{ include "understudy.appName" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "understudy.labels" -}}
{{ include "understudy.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}
