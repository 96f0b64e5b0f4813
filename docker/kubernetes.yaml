# Three nodes in Kubernetes 1.30 or later:
#
#   secret=$(gossip secret) && kubectl create secret generic gossip --from-literal=cluster-secret="$secret" &&
#       kubectl apply -f docker/kubernetes.yaml
#
# Clients connect to http://gossip-client:8098, with a token: kubectl exec gossip-0 -- gossip token create NAME write.
# Redis clients connect to gossip-client:6379, with a token as the password.
# Neither is encrypted inside the cluster. Use a service mesh, or mount certificates and set HTTPS: docs/security.md.
# Upgrades: docs/upgrading.md. Fewer nodes: docs/production.md.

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
    - {name: http, port: 8098}
    - {name: nodes, port: 4053}
    - {name: redis, port: 6379}
---
# For clients: only pods that are ready, and only HTTP and Redis.
apiVersion: v1
kind: Service
metadata:
  name: gossip-client
spec:
  selector: {app: gossip}
  ports:
    - {name: http, port: 8098}
    - {name: redis, port: 6379}
---
# Only nodes reach the port for nodes. They also check the secret.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gossip
spec:
  podSelector:
    matchLabels: {app: gossip}
  ingress:
    - ports: [{port: http}, {port: redis}]
    - ports: [{port: nodes}]
      from: [{podSelector: {matchLabels: {app: gossip}}}]
---
# Kubernetes drains one node at a time, so that two of three copies of each key stay reachable.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gossip
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: gossip}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gossip
spec:
  serviceName: gossip
  replicas: 3
  podManagementPolicy: Parallel
  # During an upgrade, a pod gets this time to fetch what it missed before the next pod is stopped.
  minReadySeconds: 30
  selector:
    matchLabels: {app: gossip}
  template:
    metadata:
      labels: {app: gossip}
    spec:
      # The delay of preStop, and a minute for the stop.
      terminationGracePeriodSeconds: 70
      # Each pod gets its own machine, if there are enough. Machines that the pods do not tolerate are not counted.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: gossip}}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: gossip}}
      securityContext: {runAsNonRoot: true, fsGroup: 1654}
      containers:
        - name: node
          image: gossip-cluster
          env:
            - name: GOSSIPCLUSTER__NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: GOSSIPCLUSTER__REMOTE
              value: $(GOSSIPCLUSTER__NAME).gossip:4053
            - name: GOSSIPCLUSTER__HTTP
              value: http://$(GOSSIPCLUSTER__NAME).gossip:8098
            - name: GOSSIPCLUSTER__SEEDS
              value: gossip-0.gossip:4053,gossip-1.gossip:4053,gossip-2.gossip:4053
            - name: GOSSIPCLUSTER__CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: gossip, key: cluster-secret}}
            - name: GOSSIPCLUSTER__HTTP_PLAIN
              value: "on"
            - name: GOSSIPCLUSTER__REDIS
              value: 0.0.0.0:6379
          ports:
            - {name: http, containerPort: 8098}
            - {name: nodes, containerPort: 4053}
            - {name: redis, containerPort: 6379}
          # For eight million counters: docs/production.md. From the memory limit, a node knows when to refuse writes.
          # There is no CPU limit, because throttling delays heartbeats.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          # Services still send requests to a pod for a moment after its stop has begun. The image has no sleep command.
          lifecycle:
            preStop: {sleep: {seconds: 10}}
          # The check of readiness can take 2 s.
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
