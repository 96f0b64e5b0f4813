# The objects of docker/kubernetes.yaml in version 0.4.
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
  minReadySeconds: 30
  selector:
    matchLabels: {app: gossip}
  template:
    metadata:
      labels: {app: gossip}
    spec:
      terminationGracePeriodSeconds: 70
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
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          lifecycle:
            preStop: {sleep: {seconds: 10}}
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
