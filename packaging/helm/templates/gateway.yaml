{{- if .Values.gateway.enabled }}
{{- $name := printf "%s-gateway" .Release.Name }}
{{- $gateway := .Values.gateway }}
{{- /* With --reuse-values, the values of an earlier chart have no autoscaling. */}}
{{- $scaling := merge (dict) ($gateway.autoscaling | default dict) (dict "maxReplicas" 6 "targetCPUUtilization" 70) }}
{{- if and $scaling.enabled (lt (int $scaling.maxReplicas) (int $gateway.replicas)) }}
{{- fail "gateway.autoscaling.maxReplicas is below gateway.replicas, which is the minimum. Raise it." }}
{{- end }}
{{- if and $scaling.enabled (not (dig "resources" "requests" "cpu" "" $gateway)) }}
{{- fail "gateway.autoscaling needs gateway.resources.requests.cpu, because its target is a percentage of that request." }}
{{- end }}
{{- include "holdfast.checkOptions" (list . "holdfast-gateway" $gateway.options) }}
{{- $hasAccess := or .Values.access.adminTokenSecret (eq (get $gateway.options "access" | toString) "on") }}
{{- $lacksTLS := and $hasAccess (not $gateway.tlsSecret) (not (hasKey $gateway.options "tls")) }}
{{- if and $lacksTLS (not .Values.tls.disabled) }}
{{- fail "The gateway would take tokens in plaintext. Set gateway.tlsSecret; the manual's docs/operating/kubernetes.md shows how to create the Secret. To stay unencrypted on a network that you trust, set gateway.options.tls to \"off\", with the quotes in a values file." }}
{{- end }}
{{- if and $gateway.tlsSecret (eq (get $gateway.options "tls" | toString) "off") }}
{{- fail "gateway.tlsSecret is set, and gateway.options.tls is off. Remove one of them." }}
{{- end }}
{{- if and $gateway.tlsSecret (get $gateway.options "client-ca") (ne (get $gateway.options "client-certs" | toString) "none") }}
{{- fail "gateway.options.client-ca needs client-certs: none, because the readiness probe has no certificate." }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: clients, port: 7060}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ $name }}}
{{- if $scaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ $gateway.replicas }}
  maxReplicas: {{ $scaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $scaling.targetCPUUtilization }}}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  {{- if not $scaling.enabled }}
  replicas: {{ $gateway.replicas }}
  {{- end }}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      {{- include "holdfast.podMetadata" (list . $name) | nindent 6 }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- include "holdfast.spreading" (list . $name) | nindent 6 }}
      containers:
        - name: gateway
          {{- include "holdfast.container" . | nindent 10 }}
          command: [holdfast-gateway]
          {{- include "holdfast.lifecycle" . | nindent 10 }}
          {{- with $gateway.envSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            {{- include "holdfast.clientVariables" (list . "gateway" "HOLDFAST_GATEWAY_") | nindent 12 }}
            - {name: HOLDFAST_GATEWAY_ADDRESS, value: '0.0.0.0:7060'}
            - name: HOLDFAST_GATEWAY_HOST_NAMES
              value: >-
                {{ $name }}, {{ $name }}.$(NAMESPACE), {{ $name }}.$(NAMESPACE).svc, {{ $name }}.$(NAMESPACE).svc.$(CLUSTER_DOMAIN)
                {{- with get $gateway.options "host-names" }}, {{ . }}{{ end }}
            {{- if .Values.access.adminTokenSecret }}
            - {name: HOLDFAST_GATEWAY_ACCESS, value: 'on'}
            {{- else if not (hasKey $gateway.options "access") }}
            - {name: HOLDFAST_GATEWAY_ACCESS, value: 'off'}
            {{- end }}
            {{- if $gateway.tlsSecret }}
            - {name: HOLDFAST_GATEWAY_TLS, value: require}
            - {name: HOLDFAST_GATEWAY_SERVER_CERT, value: /etc/holdfast/tls/tls.crt}
            - {name: HOLDFAST_GATEWAY_SERVER_KEY, value: /etc/holdfast/tls/tls.key}
            {{- else if $lacksTLS }}
            - {name: HOLDFAST_GATEWAY_TLS, value: 'off'}
            {{- end }}
            {{- include "holdfast.options" (list "HOLDFAST_GATEWAY_" (omit $gateway.options "host-names")) | indent 12 }}
          ports:
            - {name: clients, containerPort: 7060}
          readinessProbe:
            httpGet: {path: /health, port: clients, scheme: {{ empty $gateway.tlsSecret | ternary "HTTP" "HTTPS" }}}
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            tcpSocket: {port: clients}
            periodSeconds: 10
            failureThreshold: 6
          resources: {{ toJson $gateway.resources }}
          {{- $secrets := dict "tls" $gateway.tlsSecret "files" $gateway.filesSecret }}
          volumeMounts:
            {{- include "holdfast.clientMounts" (list . "gateway") | indent 12 }}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/holdfast/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        {{- include "holdfast.clientVolumes" (list . "gateway") | indent 8 }}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 288} # 0440
        {{- end }}
        {{- end }}
{{- end }}
