{{/* Refuses an upgrade that would stop the installed cluster, or endanger its volumes. */}}
{{- define "understudy.checkUpgrade" -}}
{{- with include "understudy.installed" . | fromJson -}}
  {{- $annotations := dig "metadata" "annotations" dict . -}}
  {{- $peerUrls := dig "understudy/peer-urls" (include "understudy.peerUrls" $) $annotations -}}
  {{- if ne (hasPrefix "https:" $peerUrls) $.Values.tls.enabled -}}
    {{- fail (printf "tls.enabled cannot change: the members know each other as %s. Install another release from a backup" $peerUrls) -}}
  {{- end -}}
  {{- $selected := get .spec.selector.matchLabels "app.kubernetes.io/name" -}}
  {{- if ne $selected (include "understudy.appName" $) -}}
    {{- fail (printf "the selector of the StatefulSet %s cannot change: set nameOverride=%s" .metadata.name $selected) -}}
  {{- end -}}
  {{- $wasDeleted := eq (dig "spec" "persistentVolumeClaimRetentionPolicy" "whenDeleted" "" .) "Delete" -}}
  {{- if and $wasDeleted (eq $.Values.persistence.whenDeleted "Retain") (not $.Values.replicas) -}}
    {{- fail "an uninstall would still delete the volumes, since Kubernetes applies persistence.whenDeleted=Retain only to the claims of existing pods. Set it with the previous number of replicas, and then scale to 0" -}}
  {{- end -}}
  {{- if and $.Values.replicas (ne (int $.Values.forceRollout) $.Release.Revision) -}}
    {{- $risk := "" -}}
    {{- if ne (get $annotations "understudy/pod-checksum") (include "understudy.pod" $ | sha256sum) -}}
      {{- $risk = include "understudy.quorumRisk" $ -}}
    {{- end -}}
    {{- if and $.Values.tls.enabled (gt (include "understudy.readyPods" $ | fromJson | len) 1) -}}
      {{- $risk = or $risk (include "understudy.trustRisk" $) -}}
      {{- if not (hasSuffix (printf ".svc.%s" $.Values.clusterDomain) $peerUrls) -}}
        {{- $risk = printf "the pods are ready as %s, and with another clusterDomain they would reject each other's certificate" $peerUrls -}}
      {{- end -}}
    {{- end -}}
    {{- with $risk -}}
      {{- fail (printf "%s. To upgrade anyway, add --set forceRollout=%d" . $.Release.Revision) -}}
    {{- end -}}
  {{- end -}}
{{- else -}}
  {{- include "understudy.checkRename" . -}}
{{- end -}}
{{- end -}}

{{/* Helm deletes a StatefulSet whose name has changed. It can be forced, since two subcharts may each contain this chart. */}}
{{- define "understudy.checkRename" -}}
{{- if ne (int .Values.forceRollout) .Release.Revision -}}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
    {{- $labels := dig "metadata" "labels" dict . -}}
    {{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (include "understudy.isOwnChart" (list $ $labels)) -}}
      {{- fail (printf "this upgrade replaces the StatefulSet %s with an empty cluster called %s; keep nameOverride and fullnameOverride as they were. To upgrade anyway, add --set forceRollout=%d" .metadata.name (include "understudy.name" $) $.Release.Revision) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/*
Why a rollout would cost the quorum; empty otherwise. Kubernetes replaces the highest ordinal first, whatever the state of
the others, and waits until it is ready. So a rollout is harmless if it begins with the voter that is down, as after a failed
upgrade, or if no voter is ready anyway.
*/}}
{{- define "understudy.quorumRisk" -}}
{{- $name := include "understudy.name" . -}}
{{- $record := include "understudy.record" . | fromJson -}}
{{- $ready := include "understudy.readyPods" . | fromJson -}}
{{- $replicas := include "understudy.installed" . | fromJson | dig "spec" "replicas" 0 | int -}}
{{- $voters := get $record "voters" | splitList "," | compact -}}
{{- $tolerated := div (sub (len $voters) 1) 2 -}}
{{- if and (not $voters) (ge $replicas 3) -}}
  {{- /* Without a record, any pod may be one of three voters. */ -}}
  {{- $voters = until $replicas | toStrings -}}
  {{- $tolerated = 1 -}}
{{- end -}}
{{- $down := list -}}
{{- $first := 0 -}}
{{- range $voters -}}
  {{- $first = max $first . -}}
  {{- if not (hasKey $ready .) }}{{ $down = append $down (printf "%s-%s" $name .) }}{{ end -}}
{{- end -}}
{{- $isRepair := and (not (hasKey $ready (toString $first))) (le (len $down) $tolerated) -}}
{{- if and (gt (len $voters) 1) (lt (len $down) (len $voters)) (not $isRepair) -}}
  {{- if or (ge (len $down) $tolerated) (eq (get $record "failureTolerance") "0") -}}
    this upgrade restarts pods, and the cluster tolerates no failure now
    {{- with $down }} (not ready: {{ join ", " . }}){{ end }}. Repair that first; "ctl status" in a pod shows the cause
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Why new pods and running pods would reject each other's certificate; empty otherwise. */}}
{{- define "understudy.trustRisk" -}}
{{- $secret := include "understudy.tlsSecret" . -}}
{{- $newCAs := include "understudy.casOf" (list . $secret) -}}
{{- $newTrust := default $newCAs .Values.tls.caBundle -}}
{{- $isRisky := false -}}
{{- range include "understudy.readyPods" . | fromJson -}}
  {{- $mounted := dict -}}
  {{- range .spec.volumes }}{{ $_ := set $mounted .name (dig "secret" "secretName" "" .) }}{{ end -}}
  {{- $oldSecret := get $mounted "tls-secret" -}}
  {{- $oldCAs := include "understudy.casOf" (list $ $oldSecret) -}}
  {{- $oldTrust := include "understudy.casOf" (list $ (default $oldSecret (get $mounted "ca-secret"))) -}}
  {{- $isRisky = or $isRisky (include "understudy.untrusted" (list $oldCAs $newTrust)) -}}
  {{- if ne $oldSecret $secret -}}
    {{- $isRisky = or $isRisky (include "understudy.untrusted" (list $newCAs $oldTrust)) -}}
  {{- end -}}
{{- end -}}
{{- if $isRisky -}}
  new pods with the secret {{ $secret }} and running pods would not trust each other's CA. First upgrade with the old and the new CA in tls.caBundle, wait for the rollout, and then change tls.existingSecret to a secret that exists
{{- end -}}
{{- end -}}

{{/* (list $ SECRET): its ca.crt. */}}
{{- define "understudy.casOf" -}}
{{- lookup "v1" "Secret" (first .).Release.Namespace (last .) | dig "data" "ca.crt" "" | b64dec -}}
{{- end -}}

{{/* (list CERTIFICATES TRUSTED), both PEM: the certificates that are not among the trusted ones. */}}
{{- define "understudy.untrusted" -}}
{{- range regexFindAll "BEGINCERTIFICATE-+[^-]+" (first . | nospace) -1 -}}
  {{- if not (contains . (last $ | nospace)) }}{{ . }}{{ end -}}
{{- end -}}
{{- end -}}
