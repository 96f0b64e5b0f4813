{{- if .Values.monitoring.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      scheme: {{ include "gossip.scheme" . }}
      interval: {{ .Values.monitoring.interval }}
      authorization:
        credentials: {name: {{ .Values.monitoring.tokenSecret }}, key: token}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ include "gossip.clientHost" . }}
        ca: {secret: {name: {{ include "gossip.tlsSecretName" . }}, key: ca.crt}}
      {{- end }}
      # The alarms expect this job, and tell clusters apart by namespace and release. The name of a pod outlives its address.
      relabelings:
        - {action: replace, targetLabel: job, replacement: gossip-cluster}
        - {action: replace, targetLabel: release, replacement: {{ quote .Release.Name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- with .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels: {{ toJson $.Values.monitoring.labels }}
spec:
  groups: {{ (fromYaml .).groups | required "monitoring.alerts must be the content of a rule file. Use --set-file." | toJson }}
{{- end }}
{{- end }}
