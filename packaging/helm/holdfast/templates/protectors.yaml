{{- $values := .Values.protectors }}
{{- $this := dict "root" . "component" "protector" "values" $values "replicas" $values.replicas "ports" (dict "api" 7701 "http" 7770) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "holdfast.metadata" $this | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  {{- include "holdfast.statefulSet" $this | nindent 2 }}
      containers:
        - name: protector
          {{- include "holdfast.container" . | nindent 10 }}
          # Pod N is the member pN of the cluster file.
          command: [sh, -c, 'exec holdfast-protector --node-id "p${POD_NAME##*-}" "$@"', sh]
          args:
            - --bootstrap
            - --cluster=/etc/holdfast/cluster.toml
            - --data-dir=/var/lib/holdfast/protector
            - --listen=0.0.0.0:7701
            - --metrics-listen=0.0.0.0:7770
            - --log-level={{ .Values.log.level }}
            - --log-format={{ .Values.log.format }}
            {{- include "holdfast.arguments" $values.extraArgs | nindent 12 }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- range $values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: api, containerPort: 7701}
            - {name: http, containerPort: 7770}
          {{- include "holdfast.probes" . | nindent 10 }}
          resources: {{ toJson $values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: cluster, mountPath: /etc/holdfast, readOnly: true}
      volumes:
        - name: cluster
          secret:
            secretName: {{ .Values.secrets.protectors | default (printf "%s-protectors" .Release.Name) | quote }}
            defaultMode: 288  # 0440
---
{{ include "holdfast.companions" $this }}
