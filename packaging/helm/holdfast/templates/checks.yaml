{{- /* What the schema cannot explain in a sentence. Renders nothing. */ -}}
{{- $problems := list }}
{{- if not .Values.image }}
{{- $problems = append $problems "image: set it to the Holdfast image in your registry, as REPOSITORY:TAG" }}
{{- end }}
{{- if not (or .Values.beaconNodes (and .Values.instances.primary.beaconNodes .Values.instances.secondary.beaconNodes)) }}
{{- $problems = append $problems "beaconNodes: list at least one URL, such as http://consensus:5052" }}
{{- end }}
{{- if not .Values.feeRecipient }}
{{- $problems = append $problems "feeRecipient: set it to the address that receives the fees, in quotes, or to none if every key has its own" }}
{{- end }}
{{- if gt (len .Values.graffiti) 32 }}
{{- $problems = append $problems "graffiti: at most 32 bytes fit into a block" }}
{{- end }}
{{- if not (or .Values.secrets.keystores .Values.keymanager.enabled (contains "--remote-signer" (toJson .Values.instances.extraArgs))) }}
{{- $problems = append $problems "no source of keys: set secrets.keystores or keymanager.enabled, or add --remote-signer to instances.extraArgs" }}
{{- end }}
{{- if and .Values.keymanager.expose (not .Values.keymanager.enabled) }}
{{- $problems = append $problems "keymanager.expose: needs keymanager.enabled" }}
{{- end }}
{{- if and .Values.history.newValidators (not (kindIs "invalid" .Values.history.lastSignedEpoch)) }}
{{- $problems = append $problems "history: set either newValidators or lastSignedEpoch, not both" }}
{{- end }}
{{- if regexMatch "[:/=]" .Values.secrets.notifications }}
{{- $problems = append $problems "secrets.notifications: give the name of a Secret, and put the URLs into its notifications.toml" }}
{{- end }}
{{- if and .Values.secrets.notifications (regexMatch "\"--(config|notify|ping-url)[\"=]" (toJson .Values.instances.extraArgs)) }}
{{- $problems = append $problems "secrets.notifications: remove --config, --notify and --ping-url from instances.extraArgs, and put those settings into the Secret" }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,39}$" .Release.Name) }}
{{- $problems = append $problems "the release name is part of host names: start it with a letter, and use no dots and at most 40 characters" }}
{{- end }}
{{- if $problems }}
{{- fail (printf "\n  %s" (join "\n  " $problems)) }}
{{- end }}
