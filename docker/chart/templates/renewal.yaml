{{- define "gossip.renewalRules" -}}
- {apiGroups: [""], resources: [secrets], resourceNames: [{{ .Release.Name }}-tls, {{ .Release.Name }}-authority], verbs: [get, patch]}
{{- end }}

{{- with include "gossip.certificateHosts" . }}
{{- $account := printf "%s-renewal" $.Release.Name }}
{{- $args := concat (list "renew" $.Release.Name) (fromYamlArray .) }}
{{ include "gossip.account" (dict "root" $ "name" $account "rules" (include "gossip.renewalRules" $ | fromYamlArray)) }}
---
# Renews the certificate of a release that nobody upgrades. The nodes read the new one while they run.
apiVersion: batch/v1
kind: CronJob
metadata:
  # The name of a CronJob has at most 52 characters.
  name: {{ trunc 44 $.Release.Name }}-renewal
  annotations:
    {{- include "gossip.lastWave" $ | nindent 4 }}
spec:
  schedule: 0 9 * * 2
  timeZone: Etc/UTC
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      template:
        {{- include "gossip.commandPod" (dict "root" $ "name" $account "args" $args) | nindent 8 }}
{{- end }}
