{{- /* A Job, not an init container: that would restore again whenever the volume was lost, and start a second cluster. */}}
{{- if .Values.restore.enabled }}
{{- $name := .Release.Name }}
{{- $restore := .Values.restore }}
{{- $from := $restore.from | default .Values.archive.destination }}
{{- include "holdfast.checkLocation" (list . $from "restore.from") }}
{{- range $i := untilStep 1 (int .Values.replicas) 1 }}
{{- $claim := printf "data-%s-%d" $name $i }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- fail (printf "The volume claim %s exists, so the old cluster could start again beside the restored one. Delete the old cluster's claims, or restore under another release name." $claim) }}
{{- end }}
{{- end -}}
# The StatefulSet adopts this claim by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels: {app: {{ $name }}}
  annotations: {helm.sh/resource-policy: keep}
spec:
  {{- include "holdfast.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ .Release.Revision }} # a Job cannot be changed, so each attempt has its own
  labels: {app: {{ $name }}-restore}
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- include "holdfast.podMetadata" (list . (printf "%s-restore" $name)) | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "holdfast.pod" . | nindent 6 }}
      # `lookup` finds nothing under `helm template` and Argo CD, and `kubectl apply` waits for no hook.
      initContainers:
        {{- include "holdfast.checkNoNodes" . | nindent 8 }}
      containers:
        - name: restore
          {{- include "holdfast.container" . | nindent 10 }}
          command:
            - holdfastd
            - --restore
            - {{ quote $from }}
            - --data
            - /var/lib/holdfast/data
            - --id
            - '1'
            - --peer-address
            - {{ $name }}-0.$(NODES):7071
            {{- with $restore.until }}
            - --until
            - {{ include "holdfast.text" . }}
            {{- end }}
            {{- /* The Job cannot listen at the first pod's address, but check-no-nodes has found the old cluster down. */}}
            {{- if not (regexMatch "--(fence-predecessor|rehearsal|read-only)" (join " " $restore.extraArgs)) }}
            - --fence-predecessor
            - 'on'
            {{- end }}
            {{- range $restore.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- with .Values.archive.envSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            {{- include "holdfast.names" . | nindent 12 }}
            - {name: HOLDFAST_ADVERTISE_CLIENT, value: '{{ $name }}-0.$(NODES):7070'}
            {{- include "holdfast.bucketVariables" . | indent 12 }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            {{- include "holdfast.bucketMounts" . | indent 12 }}
            {{- if .Values.archive.claimName }}
            - {name: archive, mountPath: /archive, readOnly: true}
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-{{ $name }}-0}
        {{- include "holdfast.bucketVolumes" . | indent 8 }}
        {{- with .Values.archive.claimName }}
        - name: archive
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
{{- end }}
