{{- $name := .Release.Name }}
{{- $scheme := include "gossip.scheme" . | upper }}
{{- $readsMachines := include "gossip.readsMachines" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.size }}
  # The first start needs all seeds, and a pod that is down must not keep the others from starting.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels:
        {{- merge (dict "app" $name) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "gossip.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      # The delay of preStop, and a minute for the stop.
      terminationGracePeriodSeconds: 70
      {{- include "gossip.placement" . | nindent 6 }}
      {{- if $readsMachines }}
      serviceAccountName: {{ $name }}
      initContainers:
        - name: zone
          {{- include "gossip.container" . | nindent 10 }}
          {{- include "gossip.commandResources" . | nindent 10 }}
          command: [gossip, kubernetes, zone, $(MACHINE), {{ quote .Values.zones.label }}, /data/zone.conf]
          env:
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          # Only this container has access to the API server.
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: api, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      {{- end }}
      containers:
        - name: node
          {{- include "gossip.container" . | nindent 10 }}
          {{- if $readsMachines }}
          args: [--config, /data/zone.conf]
          {{- end }}
          env:
            {{- include "gossip.environment" . | nindent 12 }}
            {{- range $setting, $value := .Values.settings }}
            - name: {{ include "gossip.variable" $setting }}
              {{- /* Without toJson, a large number would get an exponent. */}}
              value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $portName, $port := include "gossip.clientPorts" . | fromYaml | merge (dict "nodes" 4053) }}
            - {name: {{ $portName }}, containerPort: {{ $port }}}
            {{- end }}
          # From the memory limit, a node knows when to refuse writes: docs/operate/production.md#sizing.
          resources:
            {{- $memory := dict "requests" (pick .Values.resources.limits "memory") }}
            {{- merge (deepCopy .Values.resources) $memory | toYaml | nindent 12 }}
          # Services still send requests to a pod for a moment after its stop has begun. The image has no sleep command.
          lifecycle:
            preStop: {sleep: {seconds: 10}}
          # A pod with a new disk counts as down until it has its data, so no other pod is stopped meanwhile. There is no time limit.
          startupProbe:
            httpGet: {path: "/health/ready?filled=true", port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2147483647
          # The check of readiness can take 2 s.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
      {{- /* There is no emptyDir, because kubectl drain and autoscalers do not evict such pods by default. */}}
      {{- if or .Values.tls.enabled $readsMachines }}
      volumes:
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ include "gossip.tlsSecretName" . }}}
        {{- end }}
        {{- if $readsMachines }}
        - name: api
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    {{- /* The API server would add version and kind, which Argo CD can take for a difference. */}}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
