# Three nodes in Kubernetes 1.30 or later, without Helm:
#
#   secret=$(gossip secret) && kubectl create secret generic gossip --from-literal=cluster-secret="$secret" &&
#       kubectl apply -f docker/kubernetes.yaml
#
# Clients connect to http://gossip-client:8098, with a token: kubectl exec gossip-0 -- gossip token create NAME write.
# Redis clients connect to gossip-client:6379, with a token as the password.
# Neither is encrypted inside the cluster. Use a service mesh, or the chart, which has TLS: docs/operate/kubernetes.md.
# Upgrades: docs/operate/upgrading.md. More or fewer nodes: docs/operate/production.md#kubernetes.
#
# The rest is the output of: helm template gossip docker/chart --set plainManifest=true,tls.enabled=false
---
# Source: gossip-cluster/templates/network-policy.yaml
# Only nodes reach the port for nodes. They also check the secret.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gossip
spec:
  podSelector:
    matchLabels: {app: gossip}
  ingress:
    - ports:
        - port: http
        - port: redis
    - ports: [{port: nodes}, {port: http}]
      from:
        - podSelector: {matchLabels: {app: gossip}}
---
# Source: gossip-cluster/templates/disruption-budget.yaml
# Kubernetes drains one node at a time, so that two of three copies of each key stay reachable. A broken pod never blocks its own machine.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gossip
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: gossip}
---
# Source: gossip-cluster/templates/services.yaml
# For the nodes: a DNS name for each pod. It includes pods that are not ready, because nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: gossip
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: gossip}
  ports:
    - {name: http, port: 8098, appProtocol: http}
    - {name: nodes, port: 4053, appProtocol: tcp}
    - {name: redis, port: 6379, appProtocol: tcp}
---
# Source: gossip-cluster/templates/services.yaml
# For clients: only pods that are ready, and only HTTP and Redis.
apiVersion: v1
kind: Service
metadata:
  name: gossip-client
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {app: gossip}
  ports:
    - {name: http, port: 8098, appProtocol: http, targetPort: http}
    - {name: redis, port: 6379, appProtocol: tcp, targetPort: redis}
---
# Source: gossip-cluster/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gossip
spec:
  serviceName: gossip
  replicas: 3
  # The first start needs all seeds, and a pod that is down must not keep the others from starting.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {app: gossip}
  template:
    metadata:
      labels:
        app: gossip
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: false
      # The delay of preStop, and a minute for the stop.
      terminationGracePeriodSeconds: 70
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: gossip}}}
      # Machines that the pods do not tolerate are not counted.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: gossip}}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: gossip}}
      containers:
        - name: node
          image: gossip-cluster:0.7.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - name: GOSSIPCLUSTER__NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: GOSSIPCLUSTER__REMOTE
              value: $(GOSSIPCLUSTER__NAME).gossip:4053
            - name: GOSSIPCLUSTER__REMOTE_BIND
              value: "[::]"
            - name: GOSSIPCLUSTER__HTTP
              value: http://$(GOSSIPCLUSTER__NAME).gossip:8098
            - name: GOSSIPCLUSTER__SEEDS
              value: "gossip-0.gossip:4053,gossip-1.gossip:4053,gossip-2.gossip:4053"
            # A pod with an empty disk never forms a second cluster, because all seeds must agree that there is none.
            - name: GOSSIPCLUSTER__SEEDS_TO_FORM
              value: "3"
            - name: GOSSIPCLUSTER__CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: gossip, key: cluster-secret}}
            # "gossip import" needs a temporary file, and only the volume is writable. Sockets for diagnostics would collect there.
            - name: TMPDIR
              value: /data
            - name: DOTNET_EnableDiagnostics
              value: "0"
            # From 1.35 on, Kubernetes copies this label from the machine to the pod.
            - name: GOSSIPCLUSTER__ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: GOSSIPCLUSTER__HTTP_PLAIN
              value: "on"
            - name: GOSSIPCLUSTER__REDIS
              value: "[::]:6379"
          ports:
            - {name: http, containerPort: 8098}
            - {name: nodes, containerPort: 4053}
            - {name: redis, containerPort: 6379}
          # From the memory limit, a node knows when to refuse writes: docs/operate/production.md#sizing.
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          # Services still send requests to a pod for a moment after its stop has begun. The image has no sleep command.
          lifecycle:
            preStop: {sleep: {seconds: 10}}
          # A pod with a new disk counts as down until it has its data, so no other pod is stopped meanwhile. There is no time limit.
          startupProbe:
            httpGet: {path: "/health/ready?filled=true", port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2147483647
          # The check of readiness can take 2 s.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
# Source: gossip-cluster/templates/policies.yaml
# A rolling update ignores the disruption budget, and pods with lower numbers that are down. This policy makes it wait for them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: gossip-cluster.gossip.rollout
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    objectSelector: {matchLabels: {app: gossip}}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    - name: param-is-a-node
      expression: params.spec.containers.exists(c, c.?env.orValue([]).exists(e, e.name == 'GOSSIPCLUSTER__SEEDS'))
    # The user of the controller differs between clusters. But kubectl, kubelets and the garbage collector all set one of these options.
    - name: deleted-by-the-controller
      expression: "!has(request.options.propagationPolicy) && !has(request.options.preconditions)"
    - name: pod-is-a-running-member
      expression: >-
        !has(oldObject.metadata.deletionTimestamp)
        && oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
        && !('gossip-cluster/left' in oldObject.metadata.labels)
  validations:
    - expression: >-
        !has(params.metadata.deletionTimestamp)
        && params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      messageExpression: "oldObject.metadata.name + ' keeps running until ' + params.metadata.name + ' is ready.'"
---
# Source: gossip-cluster/templates/policies.yaml
# Refuses to remove pods that are still in the ring, as when a file with three replicas is applied to five. Zero only stops the cluster.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: gossip-cluster.gossip.size
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [gossip]
        operations: [UPDATE]
  matchConditions:
    - name: param-is-a-node
      expression: params.spec.containers.exists(c, c.?env.orValue([]).exists(e, e.name == 'GOSSIPCLUSTER__SEEDS'))
    - name: shrinks
      expression: object.spec.?replicas.orValue(0) > 0 && object.spec.replicas < oldObject.spec.?replicas.orValue(0)
    # "kubectl scale" by one pod is the step that follows "gossip cluster leave".
    - name: not-scaled-by-one
      expression: request.kind.kind != 'Scale' || oldObject.spec.?replicas.orValue(0) - object.spec.?replicas.orValue(0) > 1
  validations:
    - expression: >-
        int(params.metadata.labels[?'apps.kubernetes.io/pod-index'].orValue('0')) < object.spec.replicas
        || 'gossip-cluster/left' in params.metadata.labels
      messageExpression: >-
        params.metadata.name + ' may still hold data. Keep ' + string(oldObject.spec.replicas) + ' replicas, or '
        + 'remove one pod at a time: docs/operate/production.md#kubernetes.'
---
# Source: gossip-cluster/templates/policies.yaml
# The policy is checked once for each pod in the namespace of the request, with that pod as "params".
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: gossip-cluster.gossip.rollout
spec:
  policyName: gossip-cluster.gossip.rollout
  validationActions: [Deny]
  paramRef:
    selector: {matchLabels: {app: gossip}}
    parameterNotFoundAction: Allow
---
# Source: gossip-cluster/templates/policies.yaml
# The policy is checked once for each pod in the namespace of the request, with that pod as "params".
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: gossip-cluster.gossip.size
spec:
  policyName: gossip-cluster.gossip.size
  validationActions: [Deny]
  paramRef:
    selector: {matchLabels: {app: gossip}}
    parameterNotFoundAction: Allow
