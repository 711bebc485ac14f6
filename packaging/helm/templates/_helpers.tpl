{{/* The settings that all pods share. */}}
{{- define "holdfast.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false # they would add variables that start with HOLDFAST_
securityContext:
  runAsNonRoot: true
  runAsUser: 7070
  runAsGroup: 7070
  fsGroup: 7070
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* A pod's metadata. Takes (list ROOT APP_LABEL). */}}
{{- define "holdfast.podMetadata" -}}
labels: {app: {{ last . }}}
{{- with (first .).Values.podAnnotations }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "holdfast.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* Spreads pods over zones and machines. Takes (list ROOT APP_LABEL). */}}
{{- define "holdfast.spreading" -}}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: {{ eq (first .).Values.zoneSpreading "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      matchLabels: {app: {{ last . }}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {app: {{ last . }}}
{{- end }}

{{/* The variables from which names are built. The namespace is read at run time, so the plain manifest fits any. */}}
{{- define "holdfast.names" -}}
- {name: CLUSTER_DOMAIN, value: {{ .Values.clusterDomain }}}
- name: NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
- {name: NODES, value: '{{ .Release.Name }}-nodes.$(NAMESPACE).svc.$(CLUSTER_DOMAIN)'}
{{- end }}

{{- define "holdfast.endpoints" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.$(NODES):7070{{ end }}
{{- end }}

{{/* A value as a quoted string. Helm reads numbers as floats, which print with an exponent when they are large. */}}
{{- define "holdfast.text" -}}
{{ kindIs "string" . | ternary . (toJson .) | quote }}
{{- end }}

{{/* Keeps a stopping pod serving until the Services have dropped it. */}}
{{- define "holdfast.lifecycle" -}}
lifecycle: {preStop: {exec: {command: [sleep, '5']}}}
{{- end }}

{{/* Fails on an unknown option, because the programs ignore unknown variables. Takes (list ROOT PROGRAM OPTIONS). */}}
{{- define "holdfast.checkOptions" -}}
{{- $program := index . 1 }}
{{- $known := get ((first .).Files.Get "files/options.yaml" | fromYaml) $program }}
{{- range $name, $_ := last . }}
{{- if not (has $name $known) }}
{{- fail (printf "%s has no option %q. See %s --help." $program $name $program) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Fails unless each of tls and access has either its Secret or `disabled: true`. */}}
{{- define "holdfast.checkProtection" -}}
{{- $secrets := list }}
{{- $switches := list }}
{{- range $section, $key := dict "access" "adminTokenSecret" "tls" "secret" }}
{{- $values := get $.Values $section }}
{{- if and (get $values $key) $values.disabled }}
{{- fail (printf "%s.%s is set, and %s.disabled is true. Remove one of them." $section $key $section) }}
{{- else if not (or (get $values $key) $values.disabled) }}
{{- $secrets = append $secrets (printf "%s.%s" $section $key) }}
{{- $switches = append $switches (printf "%s.disabled=true" $section) }}
{{- end }}
{{- end }}
{{- if $secrets }}
{{- fail (printf "Any pod could get full access to the ledger. Set %s; the manual's docs/operating/kubernetes.md shows how to create the Secrets. To install or upgrade an unprotected cluster, set %s." (join " and " $secrets) (join " and " $switches)) }}
{{- end }}
{{- end }}

{{/* Options as environment variables. Takes (list PREFIX OPTIONS). */}}
{{- define "holdfast.options" -}}
{{- range $name, $value := last . }}
- {name: {{ first $ }}{{ $name | upper | replace "-" "_" }}, value: {{ include "holdfast.text" $value }}}
{{- end }}
{{- end }}

{{/* The volumes of a client of the nodes, which gets the CA certificate but not the nodes' key. Takes (list ROOT SECTION). */}}
{{- define "holdfast.clientVolumes" -}}
{{- $values := (first .).Values }}
{{- $token := (get $values (last .)).tokenSecret }}
{{- if and $values.access.adminTokenSecret (not $token) }}
{{- fail (printf "%s.tokenSecret is not set. With access control, the %s needs a token." (last .) (last .)) }}
{{- end }}
{{- with $values.tls.secret }}
- name: ca
  secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- with $token }}
- name: token
  secret: {secretName: {{ quote . }}, defaultMode: 288} # 0440
{{- end }}
{{- end }}

{{/* Takes (list ROOT SECTION). */}}
{{- define "holdfast.clientMounts" -}}
{{- if (first .).Values.tls.secret }}
- {name: ca, mountPath: /etc/holdfast/ca, readOnly: true}
{{- end }}
{{- if (get (first .).Values (last .)).tokenSecret }}
- {name: token, mountPath: /etc/holdfast/token, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes (list ROOT SECTION PREFIX). While TLS is being enabled, some nodes may not accept it yet. */}}
{{- define "holdfast.clientVariables" -}}
{{- $root := first . }}
{{- include "holdfast.names" $root }}
- {name: {{ last . }}ENDPOINTS, value: '{{ include "holdfast.endpoints" $root }}'}
{{- if and $root.Values.tls.secret (ne $root.Values.tls.mode "accept") }}
- {name: {{ last . }}TLS_CA, value: /etc/holdfast/ca/ca.crt}
{{- end }}
{{- if (get $root.Values (index . 1)).tokenSecret }}
- {name: {{ last . }}TOKEN_FILE, value: /etc/holdfast/token/token}
{{- end }}
{{- end }}

{{- define "holdfast.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.storage.size }}
{{- end }}

{{/* Fails unless an archive's location outlives the pod. Takes (list ROOT LOCATION VALUE_NAME). */}}
{{- define "holdfast.checkLocation" -}}
{{- $location := index . 1 }}
{{- if not (or (hasPrefix "s3://" $location) (and (hasPrefix "/archive/" $location) (first .).Values.archive.claimName)) }}
{{- fail (printf "%s is %q. Set it to s3://BUCKET/PREFIX, or to a directory under /archive and set archive.claimName." (last .) $location) }}
{{- end }}
{{- end }}

{{/* The settings of a container that runs a script from files/. Takes (list ROOT FILE_NAME). */}}
{{- define "holdfast.script" -}}
{{ include "holdfast.container" (first .) }}
command:
  - sh
  - -c
  - |
    {{- (first .).Files.Get (printf "files/%s" (last .)) | trim | nindent 4 }}
resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
{{- end }}

{{/* A container that fails while the release has node pods. It waits for longer than DNS caches their names. */}}
{{- define "holdfast.checkNoNodes" -}}
- name: check-no-nodes
  {{- include "holdfast.script" (list . "check-no-nodes.sh") | nindent 2 }}
  env:
    {{- include "holdfast.names" . | nindent 4 }}
    - {name: RELEASE, value: {{ quote .Release.Name }}}
    - {name: WAIT_SECONDS, value: '45'}
{{- end }}

{{/* The files for a bucket, which the archive service and the restore share. Unlike variables, they can be replaced
while a pod runs. */}}
{{- define "holdfast.bucketVariables" -}}
{{- if .Values.archive.caSecret }}
- {name: AWS_CA_BUNDLE, value: /etc/holdfast/bucket-ca/ca.crt}
{{- end }}
{{- if .Values.archive.credentialsSecret }}
- {name: AWS_SHARED_CREDENTIALS_FILE, value: /etc/holdfast/bucket-credentials/credentials}
{{- end }}
{{- end }}

{{- define "holdfast.bucketMounts" -}}
{{- if .Values.archive.caSecret }}
- {name: bucket-ca, mountPath: /etc/holdfast/bucket-ca, readOnly: true}
{{- end }}
{{- if .Values.archive.credentialsSecret }}
- {name: bucket-credentials, mountPath: /etc/holdfast/bucket-credentials, readOnly: true}
{{- end }}
{{- end }}

{{- define "holdfast.bucketVolumes" -}}
{{- with .Values.archive.caSecret }}
- name: bucket-ca
  secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- with .Values.archive.credentialsSecret }}
- name: bucket-credentials
  secret: {secretName: {{ quote . }}, defaultMode: 288} # 0440
{{- end }}
{{- end }}
