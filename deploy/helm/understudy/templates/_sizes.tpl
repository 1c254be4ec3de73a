{{/* A quantity with the unit M, Mi, G, Gi, T or Ti, in MiB; 0 for any other. */}}
{{- define "understudy.MiB" -}}
{{- $unit := regexFind "[MGT]i?$" (toString .) -}}
{{- $bytes := get (dict "M" 1e6 "Mi" 1048576 "G" 1e9 "Gi" 1073741824 "T" 1e12 "Ti" 1099511627776) $unit -}}
{{- divf (mulf (trimSuffix $unit (toString .)) $bytes) 1048576 | int -}}
{{- end -}}

{{- define "understudy.memoryMiB" -}}
{{- include "understudy.MiB" .Values.resources.limits.memory -}}
{{- end -}}

{{/* A volume needs three times the quota and 100 MiB (docs/sizing.md). At most the server's default of 2 GiB. */}}
{{- define "understudy.quotaBytes" -}}
{{- $volume := include "understudy.MiB" .Values.persistence.size | int -}}
{{- if lt $volume 200 -}}
  {{- fail (printf "persistence.size is %s, and a pod needs 200Mi or more" .Values.persistence.size) -}}
{{- end -}}
{{- min 2048 (div $volume 4) (div (sub $volume 100) 3) | mul 1048576 -}}
{{- end -}}

{{/* The quota that the chart sets; empty if the values or the server's default decide. */}}
{{- define "understudy.defaultQuota" -}}
{{- if and (eq (include "understudy.storageDefaults" .) "chart") (not (include "understudy.isSet" (list . "quota-backend-bytes"))) -}}
  {{- include "understudy.quotaBytes" . -}}
{{- end -}}
{{- end -}}

{{/* The memory request is lowered to the limit, so that the limit can be set alone. */}}
{{- define "understudy.resources" -}}
{{- $resources := deepCopy .Values.resources -}}
{{- if gt (dig "requests" "memory" "" $resources | include "understudy.MiB" | int) (include "understudy.memoryMiB" . | int) -}}
  {{- $_ := set $resources.requests "memory" $resources.limits.memory -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}
