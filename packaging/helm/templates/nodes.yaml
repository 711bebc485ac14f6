{{- include "holdfast.checkProtection" . }}
{{- include "holdfast.checkOptions" (list . "holdfastd" .Values.options) }}
{{- if eq (get .Values.options "client-certs" | toString) "require" }}
{{- fail "options.client-certs cannot be require, because the readiness probe has no certificate. To authenticate clients, set access.adminTokenSecret." }}
{{- end }}
{{- $name := .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: clients, port: 7070}
---
# A DNS name for each pod. Nodes use it to find each other, so it must resolve before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {app: {{ $name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $name }}}
  ports:
    - {name: clients, port: 7070}
    - {name: nodes, port: 7071}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ $name }}}
{{- /* During a restore it is absent, not scaled to 0: `kubectl apply` then leaves a live cluster alone. */}}
{{- if not .Values.restore.enabled }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # one node alone never becomes ready
  {{- $strategy := .Values.updateStrategy | default (dict "type" "RollingUpdate") }}
  {{- /* The API server adds rollingUpdate by default, and refuses it with OnDelete. */}}
  updateStrategy: {{ eq (get $strategy "type") "OnDelete" | ternary "{type: OnDelete, rollingUpdate: null}" (toJson $strategy) }}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      {{- include "holdfast.podMetadata" (list . $name) | nindent 6 }}
    spec:
      terminationGracePeriodSeconds: 60
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- include "holdfast.spreading" (list . $name) | nindent 6 }}
      containers:
        - name: holdfastd
          {{- include "holdfast.container" . | nindent 10 }}
          command: [holdfastd]
          {{- include "holdfast.lifecycle" . | nindent 10 }}
          # Every advertised name is fully qualified. A client in another namespace would resolve a short one there.
          env:
            {{- include "holdfast.names" . | nindent 12 }}
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: HOLDFAST_DATA, value: /var/lib/holdfast/data}
            - {name: HOLDFAST_CLIENT_ADDRESS, value: '0.0.0.0:7070'}
            - {name: HOLDFAST_PEER_ADDRESS, value: '0.0.0.0:7071'}
            - {name: HOLDFAST_ADVERTISE_CLIENT, value: '$(POD).$(NODES):7070'}
            - {name: HOLDFAST_ADVERTISE_PEER, value: '$(POD).$(NODES):7071'}
            - {name: HOLDFAST_JOIN, value: '{{ include "holdfast.endpoints" . }}'}
            # The other names under which HTTP clients may reach this pod.
            - name: HOLDFAST_HOST_NAMES
              value: >-
                {{ $name }}.$(NAMESPACE), {{ $name }}.$(NAMESPACE).svc, {{ $name }}.$(NAMESPACE).svc.$(CLUSTER_DOMAIN),
                $(POD).{{ $name }}-nodes, $(POD).{{ $name }}-nodes.$(NAMESPACE), $(POD).{{ $name }}-nodes.$(NAMESPACE).svc
                {{- with get .Values.options "host-names" }}, {{ . }}{{ end }}
            {{- if .Values.tls.secret }}
            - {name: HOLDFAST_TLS, value: {{ .Values.tls.mode }}}
            - {name: HOLDFAST_TLS_CA, value: /etc/holdfast/tls/ca.crt}
            - {name: HOLDFAST_NODE_CERT, value: /etc/holdfast/tls/tls.crt}
            - {name: HOLDFAST_NODE_KEY, value: /etc/holdfast/tls/tls.key}
            {{- else if not (hasKey .Values.options "tls") }}
            - {name: HOLDFAST_TLS, value: 'off'}
            {{- end }}
            {{- if .Values.access.adminTokenSecret }}
            - {name: HOLDFAST_ACCESS, value: 'on'}
            - {name: HOLDFAST_ADMIN_TOKEN, value: /etc/holdfast/admin/token}
            {{- else if not (hasKey .Values.options "access") }}
            - {name: HOLDFAST_ACCESS, value: 'off'}
            {{- end }}
            {{- with omit .Values.options "host-names" }}
            {{- include "holdfast.options" (list "HOLDFAST_" .) | trim | nindent 12 }}
            {{- end }}
            # For the holdfast command in `kubectl exec`.
            - {name: HOLDFAST_ENDPOINTS, value: '$(HOLDFAST_JOIN)'}
            {{- if .Values.access.adminTokenSecret }}
            - {name: HOLDFAST_TOKEN_FILE, value: '$(HOLDFAST_ADMIN_TOKEN)'}
            {{- end }}
          ports:
            - {name: clients, containerPort: 7070}
            - {name: nodes, containerPort: 7071}
          readinessProbe:
            httpGet:
              path: /health
              port: clients
              scheme: {{ empty .Values.tls.secret | ternary "HTTP" "HTTPS" }}
              # Keeps the disruption budget from counting a standby in place of a voter. Earlier images ignore it.
              httpHeaders: [{name: Holdfast-Health-Service, value: quorum}]
            periodSeconds: 2
            timeoutSeconds: 5
          # A node does not listen until it has read its log. Allow ten minutes for that.
          startupProbe:
            tcpSocket: {port: clients}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            tcpSocket: {port: clients}
            periodSeconds: 10
            failureThreshold: 6
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
          {{- $secrets := dict }}
          {{- range $volume, $secret := dict "tls" .Values.tls.secret "admin" .Values.access.adminTokenSecret "files" .Values.filesSecret }}
          {{- if $secret }}
          {{- $_ := set $secrets $volume $secret }}
            - {name: {{ $volume }}, mountPath: /etc/holdfast/{{ $volume }}, readOnly: true}
          {{- end }}
          {{- end }}
      {{- with $secrets }}
      volumes:
        {{- range $volume, $secret := . }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 288} # 0440
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "holdfast.claim" . | nindent 8 }}
{{- end }}
