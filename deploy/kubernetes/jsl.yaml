# SPDX-License-Identifier: BSD-2-Clause
# jsl on Kubernetes: three voters, two workers and two gateways. Only the workers run user code.
#
# doc/operations/kubernetes.md shows how to use this directory as a Kustomize base, and what a
# sandbox needs inside a pod. To use this file alone with "kubectl apply -f", edit it first:
#  1. Build the image (../Containerfile) and replace "jsl:0.6.0" with its name.
#  2. Fill in the Secret. Its values are too short on purpose, so that nodes refuse them.
#  3. For five voters, change replicas and each JSL_VOTERS. Do this before the first start,
#     because another number of voters makes another cluster.
#  4. Size the voters' volumes, also before the first start. 2Gi leave less than 1 GB for jars
#     and other files; the default limits need 16Gi.
---
apiVersion: v1
kind: Namespace
metadata:
  name: jsl
  labels:
    # Sandboxes need permissions that the stricter levels forbid.
    pod-security.kubernetes.io/enforce: privileged
---
# The two files of JSL_SECRETS. Create each value with: openssl rand -hex 32
apiVersion: v1
kind: Secret
metadata:
  name: jsl
  namespace: jsl
stringData:
  secret: "fill-in"
  token: "fill-in"
---
# Further sections of jsl.conf(5). jsl-node.sh writes cluster, peer and gateway.
apiVersion: v1
kind: ConfigMap
metadata:
  name: jsl
  namespace: jsl
data:
  rest.conf: |
    runner { memory-mb = 256 }
---
# Further keys of the section gateway, such as origins, functions-domain or tls-cert.
apiVersion: v1
kind: ConfigMap
metadata:
  name: jsl-gateway
  namespace: jsl
data:
  gateway.conf: ""
---
# Gives the voters names: jsl-peer-0.jsl-peers and so on. The names must exist before the
# peers are ready, because peers need them to find each other.
apiVersion: v1
kind: Service
metadata:
  name: jsl-peers
  namespace: jsl
  labels: {app: jsl-peer}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: jsl-peer}
  ports:
    - {name: nodes, port: 8010, protocol: TCP}
    - {name: gossip, port: 8010, protocol: UDP}
    - {name: http, port: 8013, protocol: TCP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: jsl-peer
  namespace: jsl
spec:
  serviceName: jsl-peers
  replicas: 3
  # No voter is ready without a majority, so all pods must start at once. A rollout still
  # replaces one pod at a time, and waits until it is ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: jsl-peer}
  template:
    metadata:
      labels: {app: jsl-peer}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than twice drain-ms.
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: jsl-peer}
      containers:
        - name: peer
          image: jsl:0.6.0
          args: ["voter"]
          env:
            - {name: JSL_VOTERS, value: "3"}
            - name: JSL_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          ports:
            - {name: nodes, containerPort: 8010, protocol: TCP}
            - {name: gossip, containerPort: 8010, protocol: UDP}
            - {name: http, containerPort: 8013, protocol: TCP}
          securityContext:
            allowPrivilegeEscalation: false
            # Parts of the volume belong to the user that programs run as.
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE, FOWNER]}
            seccompProfile: {type: RuntimeDefault}
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          startupProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 5
            failureThreshold: 30
          livenessProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 20
            failureThreshold: 3
          # Ready means that the voter has caught up with the journal.
          readinessProbe:
            exec: {command: [jsl-node.sh, ready]}
            timeoutSeconds: 6
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/jsl}
            - {name: run, mountPath: /run/jsl}
            - {name: secrets, mountPath: /etc/jsl/secrets, readOnly: true}
            - {name: config, mountPath: /etc/jsl/rest.conf, subPath: rest.conf, readOnly: true}
      volumes:
        - name: run
          emptyDir: {}
        - name: secrets
          secret: {secretName: jsl, defaultMode: 256}  # 0400
        - name: config
          configMap: {name: jsl}
  volumeClaimTemplates:
    # The record and the journal of a voter. Never restore them from a volume snapshot.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: jsl-peer
  namespace: jsl
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: jsl-peer}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: jsl-worker
  namespace: jsl
spec:
  replicas: 2
  # A stopping worker hands its instances over, so its replacement must already be running.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  # A worker notices a broken sandbox only after its first attempts to start a JVM.
  minReadySeconds: 20
  selector:
    matchLabels: {app: jsl-worker}
  template:
    metadata:
      labels: {app: jsl-worker}
    spec:
      hostUsers: false
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than handover-ms, twice drain-ms and the shutdown_ms of functions together.
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: jsl-worker}
      containers:
        - name: worker
          image: jsl:0.6.0
          args: ["worker"]
          env:
            - {name: JSL_VOTERS, value: "3"}
            - name: JSL_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: JSL_CPUS
              valueFrom:
                resourceFieldRef: {resource: requests.cpu, divisor: "1"}
            - name: JSL_MEMORY_MB
              valueFrom:
                resourceFieldRef: {resource: limits.memory, divisor: 1Mi}
          ports:
            - {name: nodes, containerPort: 8010, protocol: TCP}
            - {name: gossip, containerPort: 8010, protocol: UDP}
            - {name: http, containerPort: 8013, protocol: TCP}
          securityContext:
            allowPrivilegeEscalation: false
            procMount: Unmasked
            seccompProfile: {type: Unconfined}
            appArmorProfile: {type: Unconfined}
          # The memory request equals the limit, so workers cannot overcommit a voter's host.
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          startupProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 5
            failureThreshold: 30
          livenessProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 20
            failureThreshold: 3
          # Ready means that the worker has a leader and can start JVMs.
          readinessProbe:
            exec: {command: [jsl-node.sh, ready, worker]}
            timeoutSeconds: 6
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/jsl}
            - {name: run, mountPath: /run/jsl}
            - {name: secrets, mountPath: /etc/jsl/secrets, readOnly: true}
            - {name: config, mountPath: /etc/jsl/rest.conf, subPath: rest.conf, readOnly: true}
      volumes:
        # Caches, function logs and the images of sleeping instances.
        - name: data
          emptyDir: {}
        - name: run
          emptyDir: {}
        - name: secrets
          secret: {secretName: jsl, defaultMode: 256}  # 0400
        - name: config
          configMap: {name: jsl}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: jsl-worker
  namespace: jsl
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: jsl-worker}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: jsl-gateway
  namespace: jsl
spec:
  replicas: 2
  selector:
    matchLabels: {app: jsl-gateway}
  template:
    metadata:
      labels: {app: jsl-gateway}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than preStop and drain-ms together.
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: jsl-gateway}
      containers:
        - name: gateway
          image: jsl:0.6.0
          args: ["gateway"]
          lifecycle:
            # Wait until the Service sends no more requests to this pod.
            preStop:
              exec: {command: [sleep, "5"]}
          env:
            - {name: JSL_VOTERS, value: "3"}
            - {name: JSL_HTTP, value: "8888"}
            # kubectl port-forward connects to the loopback address of the pod.
            - {name: JSL_HTTP_ADDRESS, value: 0.0.0.0}
            - name: JSL_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          ports:
            - {name: nodes, containerPort: 8010, protocol: TCP}
            - {name: gossip, containerPort: 8010, protocol: UDP}
            - {name: http, containerPort: 8888, protocol: TCP}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 1Gi}
          startupProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 5
            failureThreshold: 30
          livenessProbe:
            exec: {command: [jsl-node.sh, probe, /healthz]}
            timeoutSeconds: 6
            periodSeconds: 20
            failureThreshold: 3
          readinessProbe:
            exec: {command: [jsl-node.sh, probe, "/readyz?for=traffic"]}
            timeoutSeconds: 6
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/jsl}
            - {name: run, mountPath: /run/jsl}
            - {name: secrets, mountPath: /etc/jsl/secrets, readOnly: true}
            - {name: config, mountPath: /etc/jsl/rest.conf, subPath: rest.conf, readOnly: true}
            - {name: gateway, mountPath: /etc/jsl/gateway.conf, subPath: gateway.conf, readOnly: true}
            - {name: tls, mountPath: /etc/jsl/tls, readOnly: true}
      volumes:
        - name: data
          emptyDir: {}
        - name: run
          emptyDir: {}
        - name: secrets
          secret: {secretName: jsl, defaultMode: 256}  # 0400
        - name: config
          configMap: {name: jsl}
        - name: gateway
          configMap: {name: jsl-gateway}
        - name: tls
          secret: {secretName: jsl-tls, optional: true, defaultMode: 256}  # 0400
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: jsl-gateway
  namespace: jsl
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: jsl-gateway}
---
apiVersion: v1
kind: Service
metadata:
  name: jsl
  namespace: jsl
spec:
  selector: {app: jsl-gateway}
  ports:
    - {name: http, port: 80, targetPort: http, protocol: TCP}
---
# Only nodes reach the port for messages between nodes. HTTP is open, because it asks for
# the token.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: jsl-nodes
  namespace: jsl
spec:
  podSelector:
    matchExpressions:
      - {key: app, operator: In, values: [jsl-peer, jsl-gateway, jsl-worker]}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: app, operator: In, values: [jsl-peer, jsl-gateway, jsl-worker]}
      ports:
        - {port: 8010, protocol: TCP}
        - {port: 8010, protocol: UDP}
    - ports:
        - {port: 8013, protocol: TCP}
        - {port: 8888, protocol: TCP}
