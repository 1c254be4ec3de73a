{{- if .Values.podMonitor.enabled -}}
{{- $app := include "understudy.podLabels" . | fromYaml | dig "understudy/store" (include "understudy.appName" .) -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "understudy.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- merge (include "understudy.labels" . | fromYaml) (default dict .Values.podMonitor.labels) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "understudy.ownPods" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        # The alert rules and the dashboard take each job that begins with "understudy" for one cluster.
        - targetLabel: job
          sourceLabels: [__meta_kubernetes_namespace]
          replacement: "understudy/${1}/{{ .Release.Name }}{{ if ne $app "understudy" }}/{{ $app }}{{ end }}"
        # A pod keeps its name, but not its address.
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
