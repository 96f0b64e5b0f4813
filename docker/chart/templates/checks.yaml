{{- /* Refuses what the schema cannot check: values that contradict each other, or the running cluster. It creates no object. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" .Release.Name) }}
{{- fail "The name of the release must begin with a letter, and have at most 52 letters, digits and hyphens. It names the pods." }}
{{- end }}

{{- $ports := append (include "gossip.clientPorts" . | fromYaml | values | toStrings) "4053" }}
{{- if ne (len $ports) (len (uniq $ports)) }}
{{- fail "redis.port and redis.atomicPort must differ from each other, and from 8098 and 4053." }}
{{- end }}
{{- if and .Values.redis.atomicPort (not .Values.redis.enabled) }}
{{- fail "redis.atomicPort needs redis.enabled." }}
{{- end }}

{{- if hasKey .Values.podLabels "app" }}
{{- fail "podLabels must not have the label app, by which the chart finds its pods." }}
{{- end }}

{{- if and .Values.monitoring.enabled (not .Values.monitoring.tokenSecret) }}
{{- fail "monitoring.enabled needs monitoring.tokenSecret: docs/operate/kubernetes.md#monitoring." }}
{{- end }}

{{- if and .Values.region.join (not (and .Values.region.name .Values.existingSecret)) }}
{{- fail "region.join needs region.name, and existingSecret with the secret of the first region." }}
{{- end }}
{{- if and .Values.region.join .Values.networkPolicy.enabled (not .Values.networkPolicy.otherRegions) }}
{{- fail "region.join needs networkPolicy.otherRegions, or the other regions cannot reach this one." }}
{{- end }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) (or .Values.region.join .Values.podDomain .Values.plainManifest) }}
{{- fail "With region.join, podDomain or plainManifest, the chart cannot create the certificate. Set tls.existingSecret." }}
{{- end }}

{{- $own := dict "GOSSIPCLUSTER__DATA" "" }}
{{- range include "gossip.environment" . | fromYamlArray }}
{{- $_ := set $own .name .value }}
{{- end }}
{{- range keys .Values.settings }}
{{- if hasKey $own (include "gossip.variable" .) }}
{{- fail (printf "Remove %s from settings. The chart sets it from its other values." .) }}
{{- end }}
{{- end }}

{{- if and (regexMatch "^0[.]5[.][0-9]+$" .Values.image.tag) (not .Values.plainManifest) }}
{{- fail "The Jobs of this chart need an image of version 0.6 or later. Change image.tag, or use the chart of that version." }}
{{- end }}

{{- /* Under Argo CD, lookup finds nothing. So "gossip kubernetes prepare" repeats the checks that protect data. */}}
{{- include "gossip.checkPlacement" . }}

{{- /* A stopped cluster has no pods for the hooks and policies to look at. Only its disks show how large it may be. */}}
{{- $nodes := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if not (dig "spec" "replicas" 0 $nodes) }}
{{- $former := 0 }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" $.Release.Name) .metadata.name }}
{{- $former = regexFind "[0-9]+$" .metadata.name | add1 | max $former }}
{{- end }}
{{- end }}
{{- if gt (int $former) (int .Values.size) }}
{{- fail (printf "The stopped cluster has disks for %d nodes. Start it with size=%d, and then scale down." $former $former) }}
{{- end }}
{{- end }}

{{- with $nodes }}
{{- $disk := (first .spec.volumeClaimTemplates).spec }}
{{- if ne ($disk.storageClassName | default "") $.Values.storage.className }}
{{- fail "storage.className cannot be changed: docs/operate/kubernetes.md#disks." }}
{{- end }}
{{- range (first .spec.template.spec.containers).env }}
{{- if and (eq .name "GOSSIPCLUSTER__REGION") (ne .value $.Values.region.name) }}
{{- fail (printf "region.name must stay %s. A node cannot change its region." .value) }}
{{- end }}
{{- end }}
{{- end }}
