{{/* Unless a template says otherwise, its argument is a dict: root (the chart's context) and component. */}}

{{/* No versions in here: selectors are immutable, and a new chart version alone should restart nothing. */}}
{{- define "holdfast.labels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* Also, optionally: values (the component's). The chart's own labels win, because selectors use them. */}}
{{- define "holdfast.podLabels" -}}
{{- merge (include "holdfast.labels" . | fromYaml) (dig "values" "podLabels" dict .) .root.Values.podLabels | toYaml }}
{{- end }}

{{- define "holdfast.metadata" -}}
name: {{ .name | default (printf "%s-%s" .root.Release.Name .component) }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "holdfast.labels" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end }}

{{/* Argument: a list of strings. The kubelet would expand $(NAME) and reduce $$ in them. */}}
{{- define "holdfast.arguments" -}}
{{- range . }}
- {{ replace "$" "$$" . | toJson }}
{{- end }}
{{- end }}

{{/* Argument: the chart's context. With the next template, this meets the restricted Pod Security Standard. */}}
{{- define "holdfast.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  fsGroupChangePolicy: OnRootMismatch
  {{- range $name, $id := .Values.securityContext }}
  {{- if $id }}
  {{ $name }}: {{ int64 $id }}
  {{- end }}
  {{- end }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Argument: the chart's context. */}}
{{- define "holdfast.container" -}}
image: {{ quote .Values.image }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Liveness never depends on peers or beacon nodes: a restart would not fix those. */}}
{{- define "holdfast.probes" -}}
startupProbe:
  httpGet: {path: /livez, port: http}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 900
livenessProbe:
  httpGet: {path: /livez, port: http}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
# Three successes give the peers time to reconnect before a rollout stops the next pod.
readinessProbe:
  httpGet: {path: /readyz, port: http}
  periodSeconds: 2
  timeoutSeconds: 2
  successThreshold: 3
  failureThreshold: 2
{{- end }}

{{/* Also: values (the component's). */}}
{{- define "holdfast.scheduling" -}}
{{- with .values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Also: values. The part of a StatefulSet's spec up to its pods' containers. */}}
{{- define "holdfast.statefulSet" -}}
{{- $selector := dict "matchLabels" (include "holdfast.labels" . | fromYaml) }}
{{- $term := dict "labelSelector" $selector "topologyKey" .root.Values.antiAffinity.topologyKey -}}
serviceName: {{ .root.Release.Name }}-{{ .component }}
# A new protector cluster needs all members at once, and no pod may wait for a failed one. Updates still go pod by pod.
podManagementPolicy: Parallel
updateStrategy: {type: RollingUpdate}
selector: {{ toJson $selector }}
volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{ quote .values.storage.size }}}}
      {{- if kindIs "string" .values.storage.className }}
      storageClassName: {{ quote .values.storage.className }}
      {{- end }}
template:
  metadata:
    labels:
      {{- include "holdfast.podLabels" . | nindent 6 }}
    {{- with .values.podAnnotations }}
    annotations: {{ toJson . }}
    {{- end }}
  spec:
    {{- include "holdfast.pod" .root | nindent 4 }}
    {{- include "holdfast.scheduling" . | nindent 4 }}
    automountServiceAccountToken: {{ .values.automountServiceAccountToken }}
    {{- with .values.serviceAccountName }}
    serviceAccountName: {{ quote . }}
    {{- end }}
    {{- with .values.initContainers }}
    initContainers: {{ toJson . }}
    {{- end }}
    terminationGracePeriodSeconds: 90
    affinity:
      podAntiAffinity:
        {{- if .root.Values.antiAffinity.required }}
        requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
        {{- else }}
        preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $term }}}]
        {{- end }}
{{- end }}

{{/*
Also: replicas, ports (name to number). The component's disruption budget and Services. Each pod has a Service of its own,
whose address outlasts the pod: a cached DNS record of a headless Service would hide a restarted pod from its peers.
Pods that are not ready are included, because they need their peers, or a first key, to become ready.
*/}}
{{- define "holdfast.companions" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "holdfast.labels" . | nindent 6 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
    holdfast/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "holdfast.labels" . | nindent 4 }}
  ports:
    - {name: http, port: 7770, targetPort: http}
{{- range $ordinal := until (int .replicas) }}
{{- $pod := printf "%s-%s-%d" $.root.Release.Name $.component $ordinal }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (dict "root" $.root "component" $.component "name" $pod) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    {{- range $name, $port := $.ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
{{- end }}
{{- end }}
