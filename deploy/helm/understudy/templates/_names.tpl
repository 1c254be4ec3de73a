{{/* Of the StatefulSet and the clients' service. Kubernetes adds 11 characters to it in a label of at most 63. */}}
{{- define "understudy.name" -}}
{{- $name := ternary .Release.Name (printf "%s-understudy" .Release.Name) (contains "understudy" .Release.Name) -}}
{{- default $name .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* Each pod has its name below this one. */}}
{{- define "understudy.podDomain" -}}
{{ include "understudy.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The names under which clients reach the service, with commas between. */}}
{{- define "understudy.hosts" -}}
{{- $name := include "understudy.name" . -}}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace -}}
{{- $own := list $name (trimSuffix ".svc" $service) $service (printf "%s.%s" $service .Values.clusterDomain) "localhost" -}}
{{- concat $own (default list .Values.extraHosts) | join "," -}}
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
app.kubernetes.io/name: understudy
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "understudy.labels" -}}
{{ include "understudy.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}
