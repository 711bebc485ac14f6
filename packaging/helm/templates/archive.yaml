{{- if .Values.archive.enabled }}
{{- $name := printf "%s-archive" .Release.Name }}
{{- $archive := .Values.archive }}
{{- include "holdfast.checkLocation" (list . $archive.destination "archive.destination") -}}
# For Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: metrics, port: 7075}
{{- if not .Values.restore.enabled }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  replicas: 1
  strategy: {type: Recreate} # the volume may attach to only one machine
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      {{- include "holdfast.podMetadata" (list . $name) | nindent 6 }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- if not (hasPrefix "s3://" $archive.destination) }}
      # A pod never starts without its volume, so an empty directory is a new archive.
      initContainers:
        - name: init
          {{- include "holdfast.container" . | nindent 10 }}
          command: {{ list "holdfast" "archive" "init" $archive.destination | toJson }}
          resources: {{ toJson $archive.resources }}
          volumeMounts:
            - {name: archive, mountPath: /archive}
      {{- end }}
      containers:
        - name: archive
          {{- include "holdfast.container" . | nindent 10 }}
          command: {{ concat (list "holdfast" "archive" $archive.destination "--metrics-address" "0.0.0.0:7075") $archive.extraArgs | toJson }}
          {{- with $archive.envSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            {{- include "holdfast.clientVariables" (list . "archive" "HOLDFAST_") | nindent 12 }}
            {{- include "holdfast.bucketVariables" . | indent 12 }}
            - {name: TMPDIR, value: /tmp} # for trial restores; the root file system is read-only
          ports:
            - {name: metrics, containerPort: 7075}
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 10
            failureThreshold: 6
          resources: {{ toJson $archive.resources }}
          volumeMounts:
            - {name: scratch, mountPath: /tmp}
            {{- include "holdfast.bucketMounts" . | indent 12 }}
            {{- include "holdfast.clientMounts" (list . "archive") | indent 12 }}
            {{- if $archive.claimName }}
            - {name: archive, mountPath: /archive}
            {{- end }}
      volumes:
        - name: scratch
          {{- toYaml ($archive.scratchVolume | default (dict "emptyDir" dict)) | nindent 10 }}
        {{- include "holdfast.bucketVolumes" . | indent 8 }}
        {{- include "holdfast.clientVolumes" (list . "archive") | indent 8 }}
        {{- with $archive.claimName }}
        - name: archive
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
{{- end }}
{{- end }}
