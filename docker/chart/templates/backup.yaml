{{- if .Values.backup.to }}
{{- $backup := .Values.backup }}
{{- $secret := $backup.secret | default (printf "%s-backup" .Release.Name) }}
{{- range $job := list "backup" "restore" }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  # The name of a CronJob has at most 52 characters.
  name: {{ trunc 44 $.Release.Name }}-{{ $job }}
  annotations:
    {{- include "gossip.lastWave" $ | nindent 4 }}
    {{- if or (eq $job "restore") $backup.suspend }}
    # Argo CD would show the whole application as suspended.
    argocd.argoproj.io/ignore-healthcheck: "true"
    {{- end }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  {{- if eq $job "restore" }}
  # It never runs by itself. It is the template for: kubectl create job restore --from=cronjob/NAME
  suspend: true
  {{- else }}
  suspend: {{ $backup.suspend }}
  {{- end }}
  jobTemplate:
    spec:
      # Six retries take ten minutes, which outlasts the lock of a backup that was killed.
      backoffLimit: {{ ternary 6 0 (eq $job "backup") }}
      {{- if eq $job "backup" }}
      # A Job that never ends would keep all later ones from starting.
      activeDeadlineSeconds: 82800
      {{- end }}
      template:
        metadata:
          labels: {{ merge (dict "app" (printf "%s-backup" $.Release.Name)) $.Values.podLabels | toJson }}
          annotations: {{ toJson $.Values.podAnnotations }}
        spec:
          {{- include "gossip.pod" $ | nindent 10 }}
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          restartPolicy: Never
          containers:
            - name: {{ $job }}
              {{- include "gossip.container" $ | nindent 14 }}
              resources: {{ toJson $backup.resources }}
              command: [/usr/bin/tini, -s, --, gossip, backup]
              args:
                - {{ ternary "create" "restore" (eq $job "backup") }}
                - {{ quote $backup.to }}
                {{- if eq $job "backup" }}
                - --keep-days={{ $backup.keepDays }}
                - --keep-full={{ $backup.keepFull }}
                - --full-days={{ $backup.fullDays }}
                - --overdue-hours={{ $backup.overdueHours }}
                {{- else if $backup.restoreId }}
                - --backup={{ $backup.restoreId }}
                {{- end }}
              envFrom:
                - secretRef: {name: {{ quote $secret }}, optional: true}
              env:
                - name: GOSSIPCLUSTER_NODE
                  value: {{ include "gossip.scheme" $ }}://{{ include "gossip.clientHost" $ }}:8098
                - name: GOSSIPCLUSTER__CLUSTER_SECRET
                  valueFrom: {secretKeyRef: {name: {{ include "gossip.secretName" $ }}, key: cluster-secret}}
                {{- if $backup.requireKey }}
                - name: GOSSIPCLUSTER_BACKUP_KEY
                  valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: GOSSIPCLUSTER_BACKUP_KEY}}
                {{- end }}
                # The authorities of the image and your own for S3, and that of the cluster for the nodes.
                - name: SSL_CERT_DIR
                  value: /etc/ssl/certs:/s3-tls:/tls
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: s3-tls, mountPath: /s3-tls, readOnly: true}
                {{- if $.Values.tls.enabled }}
                - {name: tls, mountPath: /tls, readOnly: true}
                {{- end }}
          volumes:
            - {name: tmp, emptyDir: {}}
            - name: s3-tls
              secret: {secretName: {{ quote $secret }}, optional: true, items: [{key: ca.crt, path: ca.crt}]}
            {{- if $.Values.tls.enabled }}
            - name: tls
              secret: {secretName: {{ include "gossip.tlsSecretName" $ }}, items: [{key: ca.crt, path: ca.crt}]}
            {{- end }}
{{- end }}
{{- end }}
