# Three pods of `swim node`, each with a volume. Needs the Secret swim-keys: docs/operations/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: swim-peers
spec:
  # The only seed. It lists every pod, also one that is not ready yet or is stopping.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: swim }
  ports:
    # Without appProtocol, a service mesh goes by the name and expects clear text.
    - { name: grpc, port: 7400, appProtocol: tcp }
---
apiVersion: v1
kind: Service
metadata:
  name: swim
spec:
  selector: { app.kubernetes.io/name: swim }
  ports:
    - { name: grpc, port: 7400, appProtocol: tcp }
    - { name: http, port: 7401, appProtocol: tcp }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: swim
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: swim }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: swim
spec:
  replicas: 3
  serviceName: swim-peers
  # No pod is ready before three know each other, so they must start together.
  podManagementPolicy: Parallel
  # With whenScaled: Delete, scaling to zero would erase every copy.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: { app.kubernetes.io/name: swim }
  template:
    metadata:
      labels: { app.kubernetes.io/name: swim }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 35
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
            matchLabels: { app.kubernetes.io/name: swim }
      containers:
        - name: swim
          image: swim-orchestrator:0.8.0
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: SWIM_NAME, value: "$(POD_NAME)" }
            # With the namespace, so that a pod of another one cannot join from a reused address.
            - { name: SWIM_CLUSTER, value: "swim.$(POD_NAMESPACE)" }
            - { name: SWIM_SEEDS, value: "swim-peers.$(POD_NAMESPACE).svc" }
            - { name: SWIM_ADVERTISE, value: "$(POD_NAME).swim-peers.$(POD_NAMESPACE).svc" }
            - { name: SWIM_INITIAL_MEMBERS, value: "3" }
            - { name: SWIM_BIND, value: "0.0.0.0" }
            - { name: SWIM_DATA, value: "/data/node" }
            - { name: SWIM_TLS, value: "on" }
            - { name: SWIM_KEYS_FILE, value: "/etc/swim/keys" }
          ports:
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
            httpGet: { path: /settledz, port: http, scheme: HTTPS }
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
        - { name: tmp, emptyDir: {} }
        # A node refuses keys that others than its user and group can read.
        - { name: keys, secret: { secretName: swim-keys, defaultMode: 0440 } }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
