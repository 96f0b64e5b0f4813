{{- define "gossip.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The name of objects that belong to no namespace. */}}
{{- define "gossip.globalName" -}}
gossip-cluster.{{ if not .Values.plainManifest }}{{ .Release.Namespace }}.{{ end }}{{ .Release.Name }}
{{- end }}

{{- define "gossip.podDomain" -}}
{{- $standard := ternary .Release.Name (printf "%s.%s.svc" .Release.Name .Release.Namespace) .Values.plainManifest -}}
{{ .Values.podDomain | default $standard }}
{{- end }}

{{- define "gossip.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{- define "gossip.clientHost" -}}
{{ .Release.Name }}-client.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "gossip.secretName" -}}
{{ .Values.existingSecret | default .Release.Name }}
{{- end }}

{{- define "gossip.tlsSecretName" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" .Release.Name) }}
{{- end }}

{{/* Not empty if pods ask the API server for the zone of their machine. */}}
{{- define "gossip.readsMachines" -}}
{{ if and .Values.clusterWideObjects (not .Values.plainManifest) }}true{{ end }}
{{- end }}

{{/* The ports for clients by their names, as YAML. */}}
{{- define "gossip.clientPorts" -}}
http: 8098
{{- if .Values.redis.enabled }}
redis: {{ .Values.redis.port }}
{{- with .Values.redis.atomicPort }}
redis-atomic: {{ . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The protocols of all ports, as YAML. A service mesh would otherwise guess them from the names, and take TLS for plain text. */}}
{{- define "gossip.protocols" -}}
{{- $redis := ternary "tls" "tcp" .Values.tls.enabled -}}
http: {{ include "gossip.scheme" . }}
nodes: tcp
redis: {{ $redis }}
redis-atomic: {{ $redis }}
{{- end }}

{{/* What the pods of nodes and of hooks have in common. */}}
{{- define "gossip.pod" -}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.machines.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.machines.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* What all containers have in common. It meets the Pod Security Standard "restricted". */}}
{{- define "gossip.container" -}}
image: {{ include "gossip.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "gossip.commandResources" -}}
resources:
  requests: {cpu: 100m}
  limits: {memory: 256Mi}
{{- end }}
