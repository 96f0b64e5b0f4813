{{- /* The form of "gossip secret": 32 random bytes, and the first 4 bytes of their SHA-256. */}}
{{- define "gossip.newSecret" }}
{{- $random := randBytes 32 | b64dec }}
{{- /* Templates have no function that decodes hexadecimal digits, except that for the escapes in a URL. */}}
{{- $escaped := regexReplaceAll ".." (sha256sum $random | trunc 8) "%${0}" }}
{{- $check := (urlParse $escaped).path -}}
gcs_{{ print $random $check | b64enc | replace "+" "-" | replace "/" "_" }}
{{- end }}

{{- if not (or .Values.existingSecret .Values.plainManifest) }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace .Release.Name | dig "data" "cluster-secret" "" }}
{{- if and (not $kept) (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
{{- fail (printf "The Secret %s is missing, and a new one would split the cluster. Restore it, or set existingSecret." .Release.Name) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  # It outlives the release, as the disks do.
  annotations: {helm.sh/resource-policy: keep}
data:
  cluster-secret: {{ $kept | default (include "gossip.newSecret" . | b64enc) }}
{{- end }}
