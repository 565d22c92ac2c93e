# The same application without volumes. Read the limits first: docs/operations/kubernetes.md. Needs the Secret shop-keys.
apiVersion: v1
kind: Service
metadata:
  name: shop-peers
spec:
  # The only seed. It lists every pod, also one that is not ready yet or is stopping.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: shop }
  ports:
    # Without appProtocol, a service mesh goes by the name and expects clear text.
    - { name: grpc, port: 7400, appProtocol: tcp }
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: { app.kubernetes.io/name: shop }
  ports:
    - { name: web, port: 80, targetPort: web }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: shop }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  # A new pod has its copies before an old one is stopped.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: { app.kubernetes.io/name: shop }
  template:
    metadata:
      labels: { app.kubernetes.io/name: shop }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than preStop and the host's shutdown timeout together.
      terminationGracePeriodSeconds: 65
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: shop }
      containers:
        - name: shop
          image: shop:1.0.0
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: SWIM_NAME, value: "$(POD_NAME)" }
            # With the namespace, so that a pod of another one cannot join from a reused address.
            - { name: SWIM_CLUSTER, value: "shop.$(POD_NAMESPACE)" }
            - { name: SWIM_SEEDS, value: "shop-peers.$(POD_NAMESPACE).svc" }
            - { name: SWIM_ADVERTISE, value: "$(POD_IP)" }
            - { name: SWIM_INITIAL_MEMBERS, value: "3" }
            - { name: SWIM_EPHEMERAL, value: "true" }
            # Each rollout copies all that is kept.
            - { name: SWIM_RETENTION, value: "3d" }
            - { name: SWIM_BIND, value: "0.0.0.0" }
            - { name: SWIM_DATA, value: "/data/node" }
            - { name: SWIM_TLS, value: "on" }
            - { name: SWIM_KEYS_FILE, value: "/etc/swim/keys" }
            - { name: ASPNETCORE_HTTP_PORTS, value: "8080" }
            - { name: DOTNET_SHUTDOWNTIMEOUTSECONDS, value: "50" }
          ports:
            - { name: web, containerPort: 8080 }
            - { name: grpc, containerPort: 7400 }
            - { name: http, containerPort: 7401 }
            - { name: membership, containerPort: 7402, protocol: UDP }
          startupProbe:
            httpGet: { path: /startupz, port: http, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A rollout waits for this before it stops the next pod.
          readinessProbe:
            httpGet: { path: /health, port: web, scheme: HTTP }
            periodSeconds: 2
            timeoutSeconds: 5
          # Requests still arrive until every proxy has learnt that the pod stops.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: keys, mountPath: /etc/swim, readOnly: true }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        # A node refuses keys that others than its user and group can read.
        - { name: keys, secret: { secretName: shop-keys, defaultMode: 0440 } }
