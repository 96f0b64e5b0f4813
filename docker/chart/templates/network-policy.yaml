{{- if .Values.networkPolicy.enabled -}}
# Only nodes reach the port for nodes. They also check the secret.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {app: {{ .Release.Name }}}
  ingress:
    - ports:
        {{- range $name, $_ := include "gossip.clientPorts" . | fromYaml }}
        - port: {{ $name }}
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector: {matchLabels: {app: {{ $.Release.Name }}-resize}}
        {{- if $.Values.backup.to }}
        - podSelector: {matchLabels: {app: {{ $.Release.Name }}-backup}}
        {{- end }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{port: nodes}, {port: http}]
      from:
        - podSelector: {matchLabels: {app: {{ .Release.Name }}}}
        {{- with .Values.networkPolicy.otherRegions }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
