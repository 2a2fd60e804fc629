{{- if .Values.networkPolicy.enabled }}
{{- $this := dict "root" . "component" "pods" }}
{{- $release := dict "matchLabels" (omit (include "holdfast.labels" $this | fromYaml) "app.kubernetes.io/component") }}
# Limits only incoming connections: the chart cannot know the addresses of beacon nodes, signers and webhooks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "holdfast.metadata" $this | nindent 2 }}
spec:
  podSelector: {{ toJson $release }}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {{ toJson $release }}}]
      ports: [{port: 7701}, {port: 7770}, {port: 7772}]
    {{- with .Values.networkPolicy.statusFrom }}
    - from: {{ toJson . }}
      ports: [{port: 7770}]
    {{- end }}
    {{- with .Values.networkPolicy.keymanagerFrom }}
    - from: {{ toJson . }}
      ports: [{port: 7500}]
    {{- end }}
{{- end }}
