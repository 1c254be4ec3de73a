{{- if and (eq .Values.persistence.whenScaled "Delete") (not .Values.persistence.skipScaleGuard) -}}
{{- if semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version -}}
{{- fail "before Kubernetes 1.30, nothing keeps \"kubectl scale --replicas=0\" from deleting all data with persistence.whenScaled=Delete. Set it to Retain, or accept that with persistence.skipScaleGuard=true" -}}
{{- end -}}
{{- $name := include "understudy.name" . -}}
{{- $policy := printf "%s.%s.scale-guard" $name .Release.Namespace -}}
# The chart's checks do not see "kubectl scale" or an autoscaler.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ .Release.Namespace | quote }} }
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ $name }}]
  validations:
    # A Scale has no retention policy, and omits 0 replicas.
    - expression: >-
        object.spec.?replicas.orValue(0) > 0 ||
        object.spec.?persistentVolumeClaimRetentionPolicy.whenScaled.orValue("Delete") == "Retain"
      message: 0 replicas with persistence.whenScaled=Delete would delete all data; set it to Retain first
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels: {{- include "understudy.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- end }}
