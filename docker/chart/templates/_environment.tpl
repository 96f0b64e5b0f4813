{{/* The variables of a node that follow from the chart's own values. */}}
{{- define "gossip.environment" -}}
{{- $domain := include "gossip.podDomain" . }}
{{- $http := printf "%s://$(GOSSIPCLUSTER__NAME).%s:8098" (include "gossip.scheme" .) $domain }}
{{- /* The seeds do not depend on the size, so scaling restarts no pod. */}}
{{- $seeds := .Values.region.join }}
{{- range until 3 }}
{{- $seeds = append $seeds (printf "%s-%d.%s:4053" $.Release.Name . $domain) | uniq }}
{{- end -}}
- name: GOSSIPCLUSTER__NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: GOSSIPCLUSTER__REMOTE
  value: $(GOSSIPCLUSTER__NAME).{{ $domain }}:4053
- name: GOSSIPCLUSTER__REMOTE_BIND
  value: "[::]"
- name: GOSSIPCLUSTER__HTTP
  value: {{ $http }}
- name: GOSSIPCLUSTER__SEEDS
  value: {{ join "," $seeds | quote }}
# A pod with an empty disk never forms a second cluster, because all seeds must agree that there is none.
- name: GOSSIPCLUSTER__SEEDS_TO_FORM
  value: {{ len $seeds | quote }}
- name: GOSSIPCLUSTER__CLUSTER_SECRET
  valueFrom: {secretKeyRef: {name: {{ include "gossip.secretName" . }}, key: cluster-secret}}
# "gossip import" needs a temporary file, and only the volume is writable. Sockets for diagnostics would collect there.
- name: TMPDIR
  value: /data
- name: DOTNET_EnableDiagnostics
  value: "0"
{{- if not (include "gossip.readsMachines" .) }}
# From 1.35 on, Kubernetes copies this label from the machine to the pod.
- name: GOSSIPCLUSTER__ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.zones.label }}']"}}
{{- end }}
{{- with .Values.region.name }}
- name: GOSSIPCLUSTER__REGION
  value: {{ quote . }}
{{- if not (hasKey $.Values.settings "profile") }}
- name: GOSSIPCLUSTER__PROFILE
  value: wan
{{- end }}
{{- end }}
{{- if .Values.tls.enabled }}
- name: GOSSIPCLUSTER__HTTP_CERTIFICATE
  value: /tls/tls.crt
- name: GOSSIPCLUSTER__HTTP_KEY
  value: /tls/tls.key
- name: SSL_CERT_FILE
  value: /tls/ca.crt
- name: GOSSIPCLUSTER_NODE
  value: {{ $http }}
{{- else }}
- name: GOSSIPCLUSTER__HTTP_PLAIN
  value: "on"
{{- end }}
{{- range $name, $port := omit (include "gossip.clientPorts" . | fromYaml) "http" }}
- name: {{ include "gossip.variable" $name }}
  value: "[::]:{{ $port }}"
{{- end }}
{{- end }}

{{/* The name of the variable for a setting. */}}
{{- define "gossip.variable" -}}
GOSSIPCLUSTER__{{ . | upper | replace "." "__" | replace "-" "_" }}
{{- end }}
