{{/* The pod template. Any change of it restarts the pods. */}}
{{- define "understudy.pod" -}}
{{- $secrets := include "understudy.mountedSecrets" . | fromYaml -}}
metadata:
  labels: {{- merge (include "understudy.podLabels" . | fromYaml) (default dict .Values.podLabels) | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ include "understudy.name" . }}
  # The variables of a service called understudy would look like flags.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
  securityContext: {{- toYaml .Values.podSecurityContext | nindent 4 }}
  topologySpreadConstraints:
    {{- range $key, $rule := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" .Values.spread.nodes }}
    - topologyKey: {{ $key }}
      maxSkew: 1
      whenUnsatisfiable: {{ $rule }}
      labelSelector:
        matchLabels: {{- include "understudy.podLabels" $ | nindent 10 }}
    {{- end }}
  {{- range $field, $value := pick .Values "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
  {{- with $value }}
  {{ $field }}: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  containers:
    - name: understudy
      {{- with .Values.image }}
      image: "{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ default $.Chart.AppVersion .tag }}{{ end }}"
      imagePullPolicy: {{ .pullPolicy }}
      {{- end }}
      args: {{- include "understudy.args" . | nindent 8 }}
      env: {{- include "understudy.env" . | nindent 8 }}
      {{- with .Values.backup.credentialsSecret }}
      envFrom:
        - secretRef: { name: {{ quote . }} }
      {{- end }}
      ports:
        - { name: client, containerPort: 2379 }
        - { name: peer, containerPort: 2380 }
        - { name: metrics, containerPort: 2381 }
      # A large state may take minutes to open.
      startupProbe:
        httpGet: { path: /livez, port: metrics }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 900
      # It passes without a quorum, which a restart would not bring back.
      livenessProbe:
        httpGet: { path: /livez, port: metrics }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      # After a start, it fails until the next pod may be stopped.
      readinessProbe:
        httpGet: { path: /readyz, port: metrics }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 3
      # "kubectl describe" then shows why the server has exited.
      terminationMessagePolicy: FallbackToLogsOnError
      resources: {{- include "understudy.resources" . | nindent 8 }}
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /var/lib/understudy }
        - { name: tmp, mountPath: /tmp }
        {{- range $folder, $secret := $secrets }}
        - { name: {{ $folder }}-secret, mountPath: /etc/understudy/{{ $folder }}, readOnly: true }
        {{- end }}
        {{- if .Values.backup.existingClaim }}
        - { name: backups, mountPath: /backups }
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - { name: tmp, emptyDir: {} }
    {{- range $folder, $secret := $secrets }}
    - name: {{ $folder }}-secret
      secret: { secretName: {{ quote $secret }}, defaultMode: 0440 }
    {{- end }}
    {{- with .Values.backup.existingClaim }}
    - name: backups
      persistentVolumeClaim: { claimName: {{ quote . }} }
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
