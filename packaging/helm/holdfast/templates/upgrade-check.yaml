{{- if .Values.upgradeCheck.enabled }}
{{- $this := dict "root" . "component" "upgrade-check" "values" .Values.instances }}
# Runs in the new image before anything is changed, so an image that cannot be pulled stops the upgrade too.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "holdfast.metadata" $this | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 280
  template:
    metadata:
      labels:
        {{- include "holdfast.podLabels" (omit $this "values") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- include "holdfast.scheduling" $this | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "holdfast.container" . | nindent 10 }}
          command: [bash, -c]
          args:
            {{- $words := list (.Files.Get "files/upgrade-check.sh") "bash" .Release.Name (toString .Values.protectors.replicas) }}
            {{- include "holdfast.arguments" $words | nindent 12 }}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 64Mi}
{{- end }}
