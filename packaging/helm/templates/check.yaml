{{- /* Runs before Helm or Argo CD changes anything. A rollback runs the hook of the revision that it returns to. */}}
{{- $values := .Values | toJson | fromJson }}
{{- $isRolling := ne (dig "updateStrategy" "type" "" $values) "OnDelete" }}
{{- if or .Values.restore.enabled (and $isRolling (dig "upgradeCheck" true $values)) }}
{{- $name := printf "%s-check" .Release.Name -}}
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, and `kubectl apply` does not replace hooks.
  name: {{ trunc 56 $name | trimSuffix "-" }}-{{ list $values .Chart.Version | toJson | sha256sum | trunc 6 }}
  labels: {app: {{ $name }}}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "holdfast.podMetadata" (list . $name) | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "holdfast.pod" . | nindent 6 }}
      containers:
        {{- if .Values.restore.enabled }}
        {{- include "holdfast.checkNoNodes" . | nindent 8 }}
        {{- else }}
        - name: check-quorum
          {{- include "holdfast.script" (list . "check-quorum.sh") | nindent 10 }}
          env:
            {{- include "holdfast.names" . | nindent 12 }}
            - {name: RELEASE, value: {{ quote .Release.Name }}}
            - {name: LAST_POD, value: {{ .Release.Name }}-{{ sub (int .Values.replicas) 1 }}}
            - {name: WAIT_SECONDS, value: '20'} # longer than a pod's probes and its preStop delay
            - {name: HOLDFAST_ENDPOINTS, value: '{{ include "holdfast.endpoints" . }}'}
            {{- if and .Values.tls.secret (ne .Values.tls.mode "accept") }}
            - {name: HOLDFAST_TLS_CA, value: /etc/holdfast/ca/ca.crt}
            {{- end }}
            {{- if .Values.access.adminTokenSecret }}
            - {name: HOLDFAST_TOKEN_FILE, value: /etc/holdfast/admin/token}
            {{- end }}
          volumeMounts:
            {{- if .Values.tls.secret }}
            - {name: ca, mountPath: /etc/holdfast/ca, readOnly: true}
            {{- end }}
            {{- if .Values.access.adminTokenSecret }}
            - {name: admin, mountPath: /etc/holdfast/admin, readOnly: true}
            {{- end }}
      volumes:
        {{- with .Values.tls.secret }}
        - name: ca
          secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
        {{- with .Values.access.adminTokenSecret }}
        - name: admin
          secret: {secretName: {{ quote . }}, defaultMode: 288} # 0440
        {{- end }}
        {{- end }}
{{- end }}
