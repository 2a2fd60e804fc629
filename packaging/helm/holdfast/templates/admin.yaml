{{- if .Values.secrets.admin }}
{{- $this := dict "root" . "component" "admin" "values" .Values.instances }}
# An idle pod with an operator's certificate, for `kubectl exec deploy/RELEASE-admin -- holdfast protection ...`.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "holdfast.metadata" $this | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels:
      {{- include "holdfast.labels" $this | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.podLabels" (omit $this "values") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- include "holdfast.scheduling" $this | nindent 6 }}
      containers:
        - name: admin
          {{- include "holdfast.container" . | nindent 10 }}
          command: [sh, -c, 'trap exit TERM; sleep infinity & wait']
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: cluster, mountPath: /etc/holdfast, readOnly: true}
      volumes:
        - name: cluster
          secret:
            secretName: {{ quote .Values.secrets.admin }}
            defaultMode: 288  # 0440
{{- end }}
