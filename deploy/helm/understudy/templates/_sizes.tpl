{{/* A quantity with the unit M, Mi, G, Gi, T or Ti, in MiB; 0 for any other. */}}
{{- define "understudy.MiB" -}}
{{- $unit := regexFind "[MGT]i?$" (toString .) -}}
{{- $bytes := get (dict "M" 1e6 "Mi" 1048576 "G" 1e9 "Gi" 1073741824 "T" 1e12 "Ti" 1099511627776) $unit -}}
{{- divf (mulf (trimSuffix $unit (toString .)) $bytes) 1048576 | int -}}
{{- end -}}

{{- define "understudy.memoryMiB" -}}
{{- include "understudy.MiB" .Values.resources.limits.memory -}}
{{- end -}}

{{/* A volume needs three times the quota and 100 MiB (docs/reference/sizing.md). From 16 MiB to the server's default of 2 GiB. */}}
{{- define "understudy.quotaBytes" -}}
{{- $volume := include "understudy.MiB" .Values.persistence.size | int -}}
{{- min 2048 (div $volume 4) (div (sub $volume 100) 3) | max 16 | mul 1048576 -}}
{{- end -}}

{{/* The memory request is lowered to the limit, so that the limit can be set alone. */}}
{{- define "understudy.resources" -}}
{{- $resources := deepCopy .Values.resources -}}
{{- if gt (dig "requests" "memory" "" $resources | include "understudy.MiB" | int) (include "understudy.memoryMiB" . | int) -}}
  {{- $_ := set $resources.requests "memory" $resources.limits.memory -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}
