# Generated from the Helm chart by packaging/kubernetes/render.
#
# A cluster of three nodes, with TLS and access control. Do not apply it to a cluster that runs without them; see
# "Without Helm" in docs/operating/kubernetes.md. Create the Secrets holdfast-tls and holdfast-admin as that page
# describes. Set the image and a storageClassName with fast disks, then:
#
#     kubectl apply -f holdfast.yaml
#     kubectl exec holdfast-0 -- holdfast cluster init     # once, when all pods are running; until then none is ready
#
# Clients connect to holdfast.NAMESPACE:7070. A pod that has lost its volume waits, and is not ready, until you run:
#
#     kubectl exec holdfast-0 -- holdfast cluster replace ID
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: holdfast}
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast
  labels: {app: holdfast}
spec:
  selector: {app: holdfast}
  ports:
    - {name: clients, port: 7070}
---
# A DNS name for each pod. Nodes use it to find each other, so it must resolve before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-nodes
  labels: {app: holdfast}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: holdfast}
  ports:
    - {name: clients, port: 7070}
    - {name: nodes, port: 7071}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels: {app: holdfast}
spec:
  serviceName: holdfast-nodes
  replicas: 3
  podManagementPolicy: Parallel # one node alone never becomes ready
  updateStrategy: {"type":"RollingUpdate"}
  selector:
    matchLabels: {app: holdfast}
  template:
    metadata:
      labels: {app: holdfast}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false # they would add variables that start with HOLDFAST_
      securityContext:
        runAsNonRoot: true
        runAsUser: 7070
        runAsGroup: 7070
        fsGroup: 7070
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: holdfast}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: holdfast}
      containers:
        - name: holdfastd
          image: holdfast:0.10.0
          imagePullPolicy: IfNotPresent
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          command: [holdfastd]
          lifecycle: {preStop: {exec: {command: [sleep, '5']}}}
          # Every advertised name is fully qualified. A client in another namespace would resolve a short one there.
          env:
            - {name: CLUSTER_DOMAIN, value: cluster.local}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: NODES, value: 'holdfast-nodes.$(NAMESPACE).svc.$(CLUSTER_DOMAIN)'}
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: HOLDFAST_DATA, value: /var/lib/holdfast/data}
            - {name: HOLDFAST_CLIENT_ADDRESS, value: '0.0.0.0:7070'}
            - {name: HOLDFAST_PEER_ADDRESS, value: '0.0.0.0:7071'}
            - {name: HOLDFAST_ADVERTISE_CLIENT, value: '$(POD).$(NODES):7070'}
            - {name: HOLDFAST_ADVERTISE_PEER, value: '$(POD).$(NODES):7071'}
            - {name: HOLDFAST_JOIN, value: 'holdfast-0.$(NODES):7070,holdfast-1.$(NODES):7070,holdfast-2.$(NODES):7070'}
            # The other names under which HTTP clients may reach this pod.
            - name: HOLDFAST_HOST_NAMES
              value: >-
                holdfast.$(NAMESPACE), holdfast.$(NAMESPACE).svc, holdfast.$(NAMESPACE).svc.$(CLUSTER_DOMAIN),
                $(POD).holdfast-nodes, $(POD).holdfast-nodes.$(NAMESPACE), $(POD).holdfast-nodes.$(NAMESPACE).svc
            - {name: HOLDFAST_TLS, value: require}
            - {name: HOLDFAST_TLS_CA, value: /etc/holdfast/tls/ca.crt}
            - {name: HOLDFAST_NODE_CERT, value: /etc/holdfast/tls/tls.crt}
            - {name: HOLDFAST_NODE_KEY, value: /etc/holdfast/tls/tls.key}
            - {name: HOLDFAST_ACCESS, value: 'on'}
            - {name: HOLDFAST_ADMIN_TOKEN, value: /etc/holdfast/admin/token}
            # For the holdfast command in `kubectl exec`.
            - {name: HOLDFAST_ENDPOINTS, value: '$(HOLDFAST_JOIN)'}
            - {name: HOLDFAST_TOKEN_FILE, value: '$(HOLDFAST_ADMIN_TOKEN)'}
          ports:
            - {name: clients, containerPort: 7070}
            - {name: nodes, containerPort: 7071}
          readinessProbe:
            httpGet:
              path: /health
              port: clients
              scheme: HTTPS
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
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"1","memory":"1Gi"}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: admin, mountPath: /etc/holdfast/admin, readOnly: true}
            - {name: tls, mountPath: /etc/holdfast/tls, readOnly: true}
      volumes:
        - name: admin
          secret: {secretName: "holdfast-admin", defaultMode: 288} # 0440
        - name: tls
          secret: {secretName: "holdfast-tls", defaultMode: 288} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
