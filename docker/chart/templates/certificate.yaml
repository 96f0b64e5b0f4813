{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
{{- $client := printf "%s-client" .Release.Name }}
{{- $host := include "gossip.clientHost" . }}
{{- $names := list $client (printf "%s.%s" $client .Release.Namespace) $host (printf "%s.cluster.local" $host) "localhost" }}
{{- $names = concat $names (list (printf "*.%s" (include "gossip.podDomain" .))) .Values.tls.extraNames }}

{{- /* The authority is made once, so that clients keep trusting it. The certificate is made again when its names change. */}}
{{- $authorityName := printf "%s-authority" .Release.Name }}
{{- $authority := dict }}
{{- with (lookup "v1" "Secret" .Release.Namespace $authorityName).data }}
{{- $authority = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $authority = genCA $authorityName 3650 }}
{{- end }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "gossip.tlsSecretName" .) }}
{{- $files := $kept.data }}
{{- if ne (dig "metadata" "annotations" "gossip-cluster/names" "" $kept) (join "," $names) }}
{{- $made := genSignedCert $client (list "127.0.0.1" "::1") $names 3650 $authority }}
{{- $files = dict "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key) "ca.crt" (b64enc $authority.Cert) }}
{{- end }}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $authorityName }}
  annotations: {helm.sh/resource-policy: keep}
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "gossip.tlsSecretName" . }}
  annotations:
    helm.sh/resource-policy: keep
    gossip-cluster/names: {{ join "," $names | quote }}
data:
  {{- toYaml $files | nindent 2 }}
{{- end }}
