{{- define "gossip.hookMetadata" -}}
name: {{ .name }}
annotations:
  helm.sh/hook: {{ .events }}
  helm.sh/hook-weight: {{ quote .weight }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if not .Values.plainManifest }}
{{- $name := printf "%s-resize" .Release.Name }}
{{- $steps := dict "shrink" "pre-upgrade,pre-rollback" "grow" "post-upgrade,post-rollback" }}
{{- $access := include "gossip.hookMetadata" (dict "name" $name "events" (printf "%s,%s" $steps.shrink $steps.grow) "weight" 0) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $access | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $access | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $access | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
{{- range $step, $events := $steps }}
---
# Both Jobs have one name. So each ends the Job that an interrupted upgrade has left running, which may want another size.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "gossip.hookMetadata" (dict "name" $name "events" $events "weight" 1) | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{ merge (dict "app" $name) $.Values.podLabels | toJson }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- include "gossip.pod" $ | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: {{ $step }}
          {{- include "gossip.container" $ | nindent 10 }}
          {{- include "gossip.commandResources" $ | nindent 10 }}
          command: [gossip, kubernetes, {{ $step }}, {{ $.Release.Name }}, {{ quote $.Values.size }}]
          {{- if and (eq $step "shrink") (not $.Values.clusterWideObjects) }}
          args: [--if-ready]
          {{- end }}
          env:
            - name: GOSSIPCLUSTER_NODE
              value: {{ include "gossip.scheme" $ }}://{{ include "gossip.clientHost" $ }}:8098
            - name: GOSSIPCLUSTER__CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: {{ include "gossip.secretName" $ }}, key: cluster-secret}}
      {{- if $.Values.tls.enabled }}
            - name: SSL_CERT_FILE
              value: /tls/ca.crt
          volumeMounts:
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        # Optional, because it does not exist before the upgrade that turns TLS on.
        - name: tls
          secret: {secretName: {{ include "gossip.tlsSecretName" $ }}, optional: true, items: [{key: ca.crt, path: ca.crt}]}
      {{- end }}
{{- end }}
{{- end }}
