{{/*
Where the pods of nodes run. The scheduler applies these rules again when a pod restarts, although its disk cannot move. So no rule
demands an even spread: a new, empty machine or zone would keep the pod from its disk.
*/}}
{{- define "gossip.placement" -}}
affinity:
  {{- include "gossip.affinity" . | nindent 2 }}
# Machines that the pods do not tolerate are not counted.
topologySpreadConstraints:
  {{- range list "kubernetes.io/hostname" .Values.zones.label | uniq }}
  - topologyKey: {{ . }}
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    nodeTaintsPolicy: Honor
    labelSelector: {matchLabels: {app: {{ $.Release.Name }}}}
  {{- end }}
  {{- if eq .Values.zones.spread "required" }}
  # The first three pods never share a zone. That stays true with any number of pods and zones.
  - topologyKey: {{ .Values.zones.label }}
    maxSkew: 1
    minDomains: 3
    whenUnsatisfiable: DoNotSchedule
    labelSelector:
      matchLabels: {app: {{ .Release.Name }}}
      matchExpressions: [{key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"]}]
  {{- end }}
{{- end }}

{{/* The value machines.affinity, and a rule that gives each pod its own machine. */}}
{{- define "gossip.affinity" -}}
{{- $kind := printf "%sDuringSchedulingIgnoredDuringExecution" .Values.machines.spread }}
{{- $apart := .Values.machines.affinity.podAntiAffinity | default dict }}
{{- $term := printf "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: %s}}}" .Release.Name -}}
podAntiAffinity:
  {{ $kind }}:
    {{- range index $apart $kind }}
    - {{ toJson . }}
    {{- end }}
    {{- if eq .Values.machines.spread "required" }}
    - {{ $term }}
    {{- else }}
    - weight: 100
      podAffinityTerm: {{ $term }}
    {{- end }}
  {{- with omit $apart $kind }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with omit .Values.machines.affinity "podAntiAffinity" }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Refuses a "required" that the running pods do not meet. One of them could not return to its disk. */}}
{{- define "gossip.checkPlacement" -}}
{{- $ownMachines := eq .Values.machines.spread "required" }}
{{- $ownZones := and (eq .Values.zones.spread "required") .Values.clusterWideObjects }}
{{- $taken := dict "machines" dict "zones" dict }}
{{- if or $ownMachines $ownZones }}
{{- range $index := until (int .Values.size) }}
{{- $pod := printf "%s-%d" $.Release.Name $index }}
{{- $machine := lookup "v1" "Pod" $.Release.Namespace $pod | dig "spec" "nodeName" "" }}
{{- $places := dict "machines" (ternary $machine "" $ownMachines) }}
{{- if and $machine $ownZones (lt $index 3) }}
{{- $_ := set $places "zones" (lookup "v1" "Node" "" $machine | dig "metadata" "labels" $.Values.zones.label "") }}
{{- end }}
{{- range $kind, $place := $places }}
{{- $other := dig $kind $place "" $taken }}
{{- if and $place $other }}
{{- fail (printf "%s and %s share %s, so one of them might not start again. Set %s.spread=preferred." $other $pod $place $kind) }}
{{- end }}
{{- $_ := set (get $taken $kind) $place $pod }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
