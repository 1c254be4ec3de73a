{{/*
(list $ NAME TYPE DATA): a generated secret. It outlives the release, as the volumes do.

Without lookup, each rendering has new data, which Kubernetes must accept only if the secret does not exist. "immutable"
protects the secrets of such a rendering. The custom type protects all others, since the type of a secret cannot change.
*/}}
{{- define "understudy.generatedSecret" -}}
{{- $root := first . -}}
{{- $name := index . 1 -}}
{{- $content := dict "type" (index . 2) "data" (last .) -}}
{{- $installed := lookup "v1" "Secret" $root.Release.Namespace $name -}}
{{- if $installed.immutable -}}
  {{- $content = pick $installed "type" "data" "immutable" -}}
{{- else if not (include "understudy.hasLookup" $root) -}}
  {{- $content = dict "type" "understudy/generated-once" "data" (last .) "immutable" true -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels: {{- include "understudy.labels" $root | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{ toYaml $content }}
{{- end -}}
