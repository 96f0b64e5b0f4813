{{- /* The Jobs around an install or upgrade, in order. "events" are for Helm and Flux, and "phase" is for Argo CD. */}}
{{- define "gossip.hooks" }}
{{- $release := .Release.Name }}
{{- $hosts := include "gossip.certificateHosts" . }}
{{- $createsSecrets := or $hosts (not .Values.existingSecret) }}
{{- $backup := .Values.backup }}
{{- $expectsBackups := and $backup.to (not $backup.suspend) }}
# A template cannot create the Secrets: Argo CD renders it without the cluster, and would get new ones each time.
- name: {{ $release }}-prepare
  events: {{ if $createsSecrets }}pre-install,{{ end }}pre-upgrade,pre-rollback
  phase: PreSync
  args:
    - prepare
    - {{ quote $release }}
    - {{ .Values.size }}
    {{- $hosts | nindent 4 }}
    {{- if not .Values.existingSecret }}
    - --create-secret
    {{- end }}
    {{- with .Values.region.name }}
    - --region={{ . }}
    {{- end }}
  rules:
    - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $release }}], verbs: [get]}
    - {apiGroups: [batch], resources: [jobs], resourceNames: [{{ $release }}-grow], verbs: [delete]}
    {{- if $createsSecrets }}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - apiGroups: [""]
      resources: [secrets]
      resourceNames: [{{ $release }}, {{ $release }}-tls, {{ $release }}-authority]
      verbs: [get, patch]
    {{- end }}

- name: {{ $release }}-resize
  events: pre-upgrade,pre-rollback
  phase: PreSync
  callsNodes: true
  args:
    - shrink
    - {{ quote $release }}
    - {{ .Values.size }}
    {{- if not .Values.clusterWideObjects }}
    - --if-ready
    {{- end }}
  rules:
    - {apiGroups: [""], resources: [pods], verbs: [list, patch]}

# Its wave follows that of the nodes. In the phase PostSync, it would also wait for the CronJobs.
- name: {{ $release }}-grow
  events: {{ if $expectsBackups }}post-install,{{ end }}post-upgrade,post-rollback
  phase: Sync
  callsNodes: true
  args:
    - grow
    - {{ quote $release }}
    - {{ .Values.size }}
    {{- if $expectsBackups }}
    - --overdue-hours={{ $backup.overdueHours }}
    {{- end }}
  rules:
    - {apiGroups: [""], resources: [pods], verbs: [list, patch]}
{{- end }}

{{- /* Argo CD also follows Helm's weight and policy. */}}
{{- define "gossip.hookAnnotations" -}}
argocd.argoproj.io/hook: {{ .hook.phase }}
helm.sh/hook: {{ .hook.events }}
helm.sh/hook-weight: {{ quote .weight }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if not .Values.plainManifest }}
{{- range $index, $hook := include "gossip.hooks" . | fromYamlArray }}
{{- $ofAccount := include "gossip.hookAnnotations" (dict "hook" $hook "weight" 0) | fromYaml }}
---
{{ include "gossip.account" (dict "root" $ "name" .name "rules" .rules "annotations" $ofAccount) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .name }}
  annotations:
    {{- include "gossip.hookAnnotations" (dict "hook" $hook "weight" (add1 $index)) | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  template:
    {{- include "gossip.commandPod" (dict "root" $ "name" .name "args" .args "callsNodes" .callsNodes) | nindent 4 }}
{{- end }}
{{- end }}
