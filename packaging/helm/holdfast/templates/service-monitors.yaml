{{- if .Values.serviceMonitor.enabled }}
{{- /* The alert rules need these job names, and tell pairs apart by the label `pair`. */}}
{{- range $component, $job := dict "instance" "holdfast" "protector" "holdfast-protector" }}
{{- $this := dict "root" $ "component" $component }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- $metadata := include "holdfast.metadata" $this | fromYaml }}
  {{- merge $metadata (dict "labels" $.Values.serviceMonitor.labels) | toYaml | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "holdfast.labels" $this | nindent 6 }}
      holdfast/metrics: "true"
  endpoints:
    - port: http
      interval: {{ $.Values.serviceMonitor.interval }}
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        - {targetLabel: pair, replacement: {{ $.Release.Namespace }}/{{ $.Release.Name }}}
        # A pod's address changes at each restart.
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
