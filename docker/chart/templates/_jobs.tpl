{{/* A ServiceAccount with its rights. Takes root, name, rules and annotations. */}}
{{- define "gossip.account" -}}
{{- $metadata := pick . "name" "annotations" | toYaml | nindent 2 -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules: {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .name }}, namespace: {{ quote .root.Release.Namespace }}}
{{- end }}

{{/* A pod that runs "gossip kubernetes". Takes root, name (of its account), args and callsNodes. */}}
{{- define "gossip.commandPod" -}}
{{- $root := .root }}
{{- $labels := dict "app" (printf "%s-resize" $root.Release.Name) }}
{{- $annotations := dict }}
{{- if not .callsNodes }}
{{- /* It needs no service mesh, whose sidecar could keep the Job from completing. */}}
{{- $_ := set $labels "sidecar.istio.io/inject" "false" }}
{{- $_ := set $annotations "linkerd.io/inject" "disabled" }}
{{- end -}}
metadata:
  labels: {{ merge $labels $root.Values.podLabels | toJson }}
  annotations: {{ merge $annotations $root.Values.podAnnotations | toJson }}
spec:
  {{- include "gossip.pod" $root | nindent 2 }}
  serviceAccountName: {{ .name }}
  restartPolicy: Never
  containers:
    - name: {{ first .args }}
      {{- include "gossip.container" $root | nindent 6 }}
      {{- include "gossip.commandResources" $root | nindent 6 }}
      command: [gossip, kubernetes]
      args: {{ toStrings .args | toJson }}
  {{- if .callsNodes }}
      # Both Secrets are optional, because Argo CD runs the first hooks before it creates any of your objects.
      env:
        - name: GOSSIPCLUSTER_NODE
          value: {{ include "gossip.scheme" $root }}://{{ include "gossip.clientHost" $root }}:8098
        - name: GOSSIPCLUSTER__CLUSTER_SECRET
          valueFrom: {secretKeyRef: {name: {{ include "gossip.secretName" $root }}, key: cluster-secret, optional: true}}
  {{- if $root.Values.tls.enabled }}
        - name: SSL_CERT_FILE
          value: /tls/ca.crt
      volumeMounts:
        - {name: tls, mountPath: /tls, readOnly: true}
  volumes:
    - name: tls
      secret: {secretName: {{ include "gossip.tlsSecretName" $root }}, optional: true, items: [{key: ca.crt, path: ca.crt}]}
  {{- end }}
  {{- end }}
{{- end }}

{{/* For CronJobs. Argo CD waits for the health of every wave but the last, and a suspended or failed CronJob is not healthy. */}}
{{- define "gossip.lastWave" -}}
argocd.argoproj.io/sync-wave: "10"
{{- end }}

{{/* The host names in the certificate that the chart creates, as YAML. Empty if it creates none. */}}
{{- define "gossip.certificateHosts" -}}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
{{- $client := printf "%s-client" .Release.Name }}
{{- $host := include "gossip.clientHost" . }}
{{- $ofService := list $client (printf "%s.%s" $client .Release.Namespace) $host (printf "%s.cluster.local" $host) }}
{{- $ofPods := printf "*.%s" (include "gossip.podDomain" .) }}
{{- concat $ofService (list "localhost" $ofPods) .Values.tls.extraNames | toYaml }}
{{- end }}
{{- end }}
