# Kubernetes drains one node at a time, so that two of three copies of each key stay reachable. A broken pod never blocks its own machine.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: {{ .Release.Name }}}
