{{- /*
These policies and the hooks take the place of an operator. With podManagementPolicy Parallel, a StatefulSet stops a pod for an upgrade even
while another is down, and stops any number at once when it shrinks. The policies refuse that if it could stop most primaries of a
partition. The cost is that only an administrator may create them.
*/}}
{{- /* Another program may use the same label. */}}
{{- define "gossip.paramIsNode" -}}
- name: param-is-a-node
  expression: params.spec.containers.exists(c, c.?env.orValue([]).exists(e, e.name == 'GOSSIPCLUSTER__SEEDS'))
{{- end }}

{{- if .Values.clusterWideObjects }}
{{- $name := include "gossip.globalName" . -}}
# A rolling update ignores the disruption budget, and pods with lower numbers that are down. This policy makes it wait for them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}.rollout
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    objectSelector: {matchLabels: {app: {{ .Release.Name }}}}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    {{- include "gossip.paramIsNode" . | nindent 4 }}
    # The user of the controller differs between clusters. But kubectl, kubelets and the garbage collector all set one of these options.
    - name: deleted-by-the-controller
      expression: "!has(request.options.propagationPolicy) && !has(request.options.preconditions)"
    - name: pod-is-a-running-member
      expression: >-
        !has(oldObject.metadata.deletionTimestamp)
        && oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
        && !('gossip-cluster/left' in oldObject.metadata.labels)
  validations:
    - expression: >-
        !has(params.metadata.deletionTimestamp)
        && params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      messageExpression: "oldObject.metadata.name + ' keeps running until ' + params.metadata.name + ' is ready.'"
---
# Refuses to remove pods that are still in the ring, as when a file with three replicas is applied to five. Zero only stops the cluster.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}.size
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ .Release.Name }}]
        operations: [UPDATE]
  matchConditions:
    {{- include "gossip.paramIsNode" . | nindent 4 }}
    - name: shrinks
      expression: object.spec.?replicas.orValue(0) > 0 && object.spec.replicas < oldObject.spec.?replicas.orValue(0)
    {{- if .Values.plainManifest }}
    # "kubectl scale" by one pod is the step that follows "gossip cluster leave".
    - name: not-scaled-by-one
      expression: request.kind.kind != 'Scale' || oldObject.spec.?replicas.orValue(0) - object.spec.?replicas.orValue(0) > 1
    {{- else }}
    # Argo CD can compare by a dry run, before the hook has moved the data. A refusal would keep that hook from running.
    - name: not-a-dry-run
      expression: "!request.?dryRun.orValue(false)"
    {{- end }}
  validations:
    - expression: >-
        int(params.metadata.labels[?'apps.kubernetes.io/pod-index'].orValue('0')) < object.spec.replicas
        || 'gossip-cluster/left' in params.metadata.labels
      messageExpression: >-
        params.metadata.name + ' may still hold data. Keep ' + string(oldObject.spec.replicas) + ' replicas, or '
        {{- if .Values.plainManifest }}
        + 'remove one pod at a time: docs/operate/production.md#kubernetes.'
        {{- else }}
        + 'change the value "size" of the chart, and let its hooks run.'
        {{- end }}
{{- range list "rollout" "size" }}
---
# The policy is checked once for each pod in the namespace of the request, with that pod as "params".
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.{{ . }}
spec:
  policyName: {{ $name }}.{{ . }}
  validationActions: [Deny]
  paramRef:
    selector: {matchLabels: {app: {{ $.Release.Name }}}}
    parameterNotFoundAction: Allow
  {{- if not $.Values.plainManifest }}
  matchResources:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}}
  {{- end }}
{{- end }}
{{- end }}
