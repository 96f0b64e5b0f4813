{{- $ports := include "gossip.clientPorts" . | fromYaml }}
{{- $protocols := include "gossip.protocols" . | fromYaml -}}
# For the nodes: a DNS name for each pod. It includes pods that are not ready, because nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports:
    {{- range $name, $port := merge (dict "nodes" 4053) $ports }}
    - {name: {{ $name }}, port: {{ $port }}, appProtocol: {{ get $protocols $name }}}
    {{- end }}
---
# For clients: only pods that are ready, and only HTTP and Redis.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-client
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- if ne .Values.service.type "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  ipFamilyPolicy: PreferDualStack
  selector: {app: {{ .Release.Name }}}
  ports:
    {{- range $name, $port := $ports }}
    - {name: {{ $name }}, port: {{ $port }}, appProtocol: {{ get $protocols $name }}, targetPort: {{ $name }}}
    {{- end }}
