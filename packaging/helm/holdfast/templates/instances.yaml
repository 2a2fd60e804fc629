{{- $values := .Values.instances }}
{{- $ports := dict "control" 7772 "http" 7770 }}
{{- if .Values.keymanager.expose }}{{ $_ := set $ports "keymanager" 7500 }}{{ end }}
{{- $this := dict "root" . "component" "instance" "values" $values "replicas" 2 "ports" $ports }}
# Pod 0 is the primary and pod 1 the secondary. They share one StatefulSet so that an upgrade replaces them one at a time.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "holdfast.metadata" $this | nindent 2 }}
spec:
  replicas: 2
  {{- include "holdfast.statefulSet" $this | nindent 2 }}
      containers:
        - name: instance
          {{- include "holdfast.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              primary_nodes=$1 secondary_nodes=$2
              shift 2
              case $POD_NAME in
                *-0) exec holdfast-primary --expect-secondary=yes "$primary_nodes" "$@" ;;
                *-1) exec holdfast-secondary --primary=https://{{ .Release.Name }}-instance-0:7772
                  {{- with $values.acceptDrift }} --accept-drift={{ join "," . }}{{ end }} "$secondary_nodes" "$@" ;;
                *) echo "$POD_NAME: there are only two instances; scale the StatefulSet back to 2" >&2; exit 2 ;;
              esac
            - sh
          args:
            {{- range list $values.primary $values.secondary }}
            {{- include "holdfast.arguments" (list (print "--beacon-nodes=" (join "," (.beaconNodes | default $.Values.beaconNodes)))) | nindent 12 }}
            {{- end }}
            - --cluster=/etc/holdfast/cluster.toml
            - --data-dir=/var/lib/holdfast
            - --listen=0.0.0.0:7770
            - --control-listen=0.0.0.0:7772
            {{- if ne .Values.feeRecipient "none" }}
            - --fee-recipient={{ .Values.feeRecipient }}
            {{- end }}
            - --builder={{ .Values.builder }}
            - --doppelganger-detection={{ ternary "on" "off" .Values.doppelgangerDetection }}
            - --earnings-days={{ int64 .Values.earningsDays }}
            - --log-level={{ .Values.log.level }}
            - --log-format={{ .Values.log.format }}
            {{- /* An option may be given only once, and extraArgs may have this one. */}}
            {{- if not (contains "--on-slashing" (join " " $values.extraArgs)) }}
            - --on-slashing=halt-all
            {{- end }}
            - --require-history
            {{- if .Values.history.newValidators }}
            - --new-validators
            {{- end }}
            {{- if not (kindIs "invalid" .Values.history.lastSignedEpoch) }}
            - --last-signed-epoch={{ int64 .Values.history.lastSignedEpoch }}
            {{- end }}
            {{- if .Values.secrets.keystores }}
            - --keystores=/etc/holdfast-keystores
            {{- end }}
            {{- if .Values.secrets.notifications }}
            - --config=/etc/holdfast-notifications/notifications.toml
            {{- end }}
            {{- if .Values.keymanager.enabled }}
            - --keymanager-listen={{ ternary "0.0.0.0" "127.0.0.1" .Values.keymanager.expose }}:7500
            - --ready-without-keys
            {{- end }}
            {{- if .Values.secrets.pairing }}
            - --pairing-secret-file=/etc/holdfast-pairing/pairing-secret
            {{- end }}
            {{- include "holdfast.arguments" (prepend $values.extraArgs (print "--graffiti=" .Values.graffiti)) | nindent 12 }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- range $values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            {{- range $name, $port := $ports }}
            - {name: {{ $name }}, containerPort: {{ $port }}}
            {{- end }}
          {{- include "holdfast.probes" . | nindent 10 }}
          resources: {{ toJson $values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: run, mountPath: /run/holdfast}
            - {name: cluster, mountPath: /etc/holdfast, readOnly: true}
            {{- if .Values.secrets.keystores }}
            - {name: keystores, mountPath: /etc/holdfast-keystores, readOnly: true}
            {{- end }}
            {{- if .Values.secrets.notifications }}
            - {name: notifications, mountPath: /etc/holdfast-notifications, readOnly: true}
            {{- end }}
            {{- if .Values.secrets.pairing }}
            - {name: pairing, mountPath: /etc/holdfast-pairing, readOnly: true}
            {{- end }}
            {{- range $values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: run
          emptyDir: {}
        - name: cluster
          secret:
            secretName: {{ .Values.secrets.instances | default (printf "%s-instances" .Release.Name) | quote }}
            defaultMode: 288  # 0440
        {{- with .Values.secrets.keystores }}
        - name: keystores
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
        {{- end }}
        {{- with .Values.secrets.notifications }}
        - name: notifications
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
        {{- end }}
        {{- with .Values.secrets.pairing }}
        - name: pairing
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
        {{- end }}
        {{- range $values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
---
{{ include "holdfast.companions" $this }}
