{{- $counts := .Values.counts | default dict }}
{{- if and $counts.enabled (not .Values.restore.enabled) }}
{{- $name := printf "%s-counts" (trunc 45 .Release.Name | trimSuffix "-") }}
{{- $commands := dict "counts" (concat (list "holdfast" "count" "due" "--open") ($counts.extraArgs | default list)) }}
{{- if $counts.applyThresholds }}
{{- $reorder := list "holdfast" "report" "reorder" "--keep-safety-stock" "--apply" }}
{{- $_ := set $commands "thresholds" (concat $reorder ($counts.reorderArgs | default list)) }}
{{- end -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  schedule: {{ required "counts.schedule is not set. Use cron syntax, such as \"0 5 * * *\"." $counts.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 7200
      template:
        metadata:
          {{- include "holdfast.podMetadata" (list . $name) | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "holdfast.pod" . | nindent 10 }}
          containers:
            {{- range $container, $command := $commands }}
            - name: {{ $container }}
              {{- include "holdfast.container" $ | nindent 14 }}
              command: {{ toStrings $command | toJson }}
              env:
                {{- include "holdfast.clientVariables" (list $ "counts" "HOLDFAST_") | nindent 16 }}
              resources: {{ $counts.resources | default dict | toJson }}
              volumeMounts:
                {{- include "holdfast.clientMounts" (list $ "counts") | indent 16 }}
                {{- if $counts.filesSecret }}
                - {name: files, mountPath: /etc/holdfast/files, readOnly: true}
                {{- end }}
            {{- end }}
          volumes:
            {{- include "holdfast.clientVolumes" (list . "counts") | indent 12 }}
            {{- with $counts.filesSecret }}
            - name: files
              secret: {secretName: {{ quote . }}, defaultMode: 288} # 0440
            {{- end }}
{{- end }}
