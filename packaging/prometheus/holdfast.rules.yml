# Alerts for Holdfast. Each runbook annotation is a path in the manual (/usr/share/doc/holdfast).
# Required job names: "holdfast" for the primary and the secondary, "holdfast-protector" and "holdfast-signer".
# With several pairs, or a pair and signers, give the targets of each deployment a common "pair" label.
groups:
  # What no instance can report. Where an alert has a second rule here, the label `code` tells the two apart.
  - name: holdfast-states
    interval: 15s
    rules:
      # Number of instances on duty; 0 if none responds.
      - record: holdfast:performing
        expr: sum by (pair) (ha_state{state=~"on_duty|draining|yielding"}) or sum by (pair) (0 * up{job="holdfast"})
      # Number of secondaries on duty.
      - record: holdfast:relieved
        expr: sum by (pair) (ha_state{state=~"on_duty|yielding"} * on (pair, instance) group_left () (ha_role{role="secondary"} == 1))
      # The instances that export holdfast_problem.
      - record: holdfast:reports_problems
        expr: max by (pair, instance) (holdfast_problems)
      # Number of a signer's protectors that are available, while a signer has a quorum.
      - record: holdfast:signer_protectors
        expr: |
          sum by (pair) (max by (pair, member) (sp_member_votes{job="holdfast-signer"}))
          unless on (pair) max by (pair) (holdfast_signer_state{state="ready"}) == 0

      - alert: HoldfastNobodyOnDuty
        # An instance that responds has three more minutes to name the cause.
        expr: |
          max by (pair) (up{job="holdfast"}) == 0
          or (max_over_time(holdfast:performing[3m]) == 0 and holdfast:performing offset 3m unless on (pair) holdfast:problem)
        for: 1m
        labels: {severity: critical, code: none_seen_on_duty}
        annotations:
          summary: "No instance is on duty, or Prometheus cannot reach the one that is."
          description: "Run `holdfast status` on both machines to see why. If neither instance is running, run `systemctl start holdfast-primary`."
          runbook: "operate/alerts.md#holdfastnobodyonduty"
      - alert: HoldfastTwoOnDuty
        # An instance that cannot reach the protectors does not know that it was replaced, so it is not counted.
        expr: |
          count by (pair) (
            ha_state{state=~"on_duty|draining|yielding"} == 1
            unless on (pair, instance) holdfast_check_good{check="protectors"} == 0) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Both instances report that they are on duty, and both reach a quorum of protectors."
          description: "Compare `cluster` in /healthz of both instances. If it differs, stop one instance immediately. If it matches, nothing slashable can be signed."
          runbook: "operate/alerts.md#holdfasttwoonduty"
      - alert: HoldfastNoSigner
        expr: max by (pair) (holdfast_signer_state{state="ready"} or 0 * up{job="holdfast-signer"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No signer can sign blocks or attestations: none responds, or too few protectors are available."
          description: "Check the signer's status page or /healthcheck. Start the protectors that are down, or run `systemctl start holdfast-signer`."
          runbook: "operate/alerts.md#holdfastnosigner"
      - alert: HoldfastQuorumAtMinimum
        expr: |
          holdfast:signer_protectors <= on (pair) max by (pair) (sp_quorum{job="holdfast-signer"})
          and on (pair) max by (pair, member) (sp_member_votes{job="holdfast-signer"}) == 0
        for: 2m
        labels: {severity: warning, code: signer_protector_down}
        annotations:
          summary: "Only {{ $value }} protectors of the signer are available. If one more fails, no attestation or block can be signed."
          description: "Run `holdfast protection status` to see which protector is unavailable and why. Restore it before you work on another one."
          runbook: "operate/alerts.md#holdfastquorumatminimum"
      - alert: HoldfastProtectorDown
        expr: |
          max by (pair, member) (sp_member_votes{job="holdfast-signer"}) == 0
          and on (pair) holdfast:signer_protectors > on (pair) max by (pair) (sp_quorum{job="holdfast-signer"})
        for: 5m
        labels: {severity: warning, code: signer_protector_down}
        annotations:
          summary: "Protector {{ $labels.member }} of the signer is unavailable. The quorum can still tolerate another failure."
          description: "Run `holdfast protection status` to see why."
          runbook: "operate/alerts.md#holdfastprotectordown"
      # With the wait of an hour, it is critical for the last day.
      - alert: HoldfastCertificateEnding
        expr: |
          (
            label_replace(min by (pair, job, instance) ({__name__=~"holdfast(_protector|_signer|_signer_server)?_(certificate|ca)_expiry_seconds"} > 0) - time() <= 25 * 3600, "severity", "critical", "", "")
            or ignoring (severity)
            label_replace(min by (pair, job, instance) ({__name__=~"holdfast(_protector|_signer|_signer_server)?_(certificate|ca)_expiry_seconds"} > 0) - time() < 30 * 86400, "severity", "warning", "", "")
          ) unless on (pair, instance) holdfast:reports_problems
        for: 1h
        labels: {severity: "{{ $labels.severity }}", code: certificate_expires}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
          runbook: "operate/alerts.md#holdfastcertificateending"
      - alert: HoldfastRelayerNotReady
        expr: min by (pair, instance) (holdfast_relayer_ready) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The StakeWise relayer {{ $labels.instance }} is not ready."
          description: "Run `holdfast stakewise status`. Validators cannot be registered, or do not pay their vault's MEV escrow."
          runbook: "operate/alerts.md#holdfastrelayernotready"

  # Rates and counts over time.
  - name: holdfast-statistics
    interval: 15s
    rules:
      # The latest generation. Unlike the takeover counters, it is not reset by a crash loop.
      - record: holdfast:generation
        expr: max by (pair) (ha_generation) > 0
      # 1 during an outage: no instance is on duty, has a quorum, or has enough beacon nodes.
      - record: holdfast:outage
        expr: |
          clamp_max(
            (holdfast:performing == bool 0)
            + on (pair) (max by (pair) (holdfast_check_good{check="protectors"}) == bool 0)
            + on (pair) (max by (pair) (holdfast_check_good{check="beacon_nodes"}) == bool 0), 1)
          or (holdfast:performing == bool 0)
      # Duties that failed at the instance on duty and that the chain lacks, in 30 minutes: as a count and as a fraction of all.
      # The standby counts the same ones as `off_duty`, and the other two reasons have alerts of their own.
      - record: holdfast:missed_30m
        expr: sum by (pair, duty) (increase(duty_missed_total{reason!~"off_duty|not_included|suspended"}[30m]))
      - record: holdfast:missed_ratio_30m
        expr: |
          holdfast:missed_30m{duty="attestation"}
          / on (pair, duty) (holdfast:missed_30m{duty="attestation"} + on (pair) group_left ()
                             sum by (pair) (increase(vc_published_attestations_total[30m])) > 0)
      - record: holdfast:missed_ratio_30m
        expr: |
          holdfast:missed_30m{duty="sync-committee-message"}
          / on (pair, duty) (holdfast:missed_30m{duty="sync-committee-message"} + on (pair) group_left ()
                             sum by (pair) (increase(vc_published_sync_committee_messages_total[30m])) > 0)

      - alert: HoldfastProposalMissed
        # HoldfastBlockOrphaned reports a published block, which the standby counts an epoch later.
        expr: |
          sum by (pair) (
            increase(duty_missed_total{duty=~"block-proposal|execution-payload-envelope"}[30m])
            unless (
              duty_missed_total{duty="block-proposal", reason=~"off_duty|not_included"}
              and on (pair) increase(vc_included_blocks_total{result="orphaned"}[45m]) > 0)
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: "A block proposal was missed."
          description: "The chain lacks a block or its payload. The status page has the slot and the reason."
          runbook: "operate/alerts.md#holdfastproposalmissed"
      - alert: HoldfastBlockOrphaned
        expr: sum by (pair) (increase(vc_included_blocks_total{result="orphaned"}[30m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "A published block is not in the chain."
          description: "Check the log of the proposing instance for the slot and the time of publication."
          runbook: "operate/alerts.md#holdfastblockorphaned"
      - alert: HoldfastDutyMoves
        expr: changes(holdfast:generation[6h]) > 4 and on (pair) count by (pair) (up{job="holdfast"}) > 1
        labels: {severity: warning}
        annotations:
          summary: "The instance on duty has changed {{ $value | humanize }} times in six hours."
          description: "Run `holdfast status` to list the changes and their causes. `holdfast pause` stops automatic failover while you investigate."
          runbook: "operate/alerts.md#holdfastdutymoves"
      - alert: HoldfastDistributedLowParticipation
        # Ignores outages of five minutes or more. HoldfastDistributedNodeDown reports those that last.
        expr: |
          sum by (pair, node, duty) (increase(holdfast_node_partial_signatures_received_total[30m]))
          / (sum by (pair, node, duty) (increase(holdfast_node_partial_signatures_expected_total[30m])) >= 4) < 0.8
          unless on (pair, node) min_over_time(max by (pair, node) (max_over_time(holdfast_node_can_sign[5m]))[35m:1m]) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} delivered {{ $value | humanizePercentage }} of its partial signatures for {{ $labels.duty }} in the last half hour."
          description: "Its operator should check its log, clock and network, and that it has all key shares."
          runbook: "operate/alerts.md#holdfastdistributedlowparticipation"
      - alert: HoldfastDutiesMissed
        # This alert and the next two need a minimum count, which matters with few validators. increase() extrapolates,
        # so "> 2.5" means three.
        expr: |
          holdfast:missed_ratio_30m > 0.02
          and on (pair, duty) holdfast:missed_30m > 2.5
          unless on (pair) max_over_time(holdfast:outage[35m]) == 1
          unless on (pair) changes(holdfast:relieved[35m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.duty }} duties were missed in the last half hour."
          description: "The status page shows the reason for each slot, and the duties dashboard shows the totals by reason."
          runbook: "operate/alerts.md#holdfastdutiesmissed"
      - alert: HoldfastNotIncluded
        expr: |
          sum by (pair) (increase(vc_not_included_attestations_total{result="missed"}[1h]))
          / (sum by (pair) (increase(vc_not_included_attestations_total{result="missed"}[1h]))
             + sum by (pair) (increase(vc_included_attestations_total[1h])) > 0) > 0.02
          and sum by (pair) (increase(vc_not_included_attestations_total{result="missed"}[1h])) > 2.5
          unless on (pair) max_over_time(holdfast:outage[70m]) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attestations published in the last hour were not included in a block."
          description: "Check the peer counts of the beacon nodes, and the submission times on the duties dashboard."
          runbook: "operate/alerts.md#holdfastnotincluded"
      - alert: HoldfastWrongHeads
        expr: |
          sum by (pair) (increase(vc_attestation_votes_total{vote="head", right="false"}[2h]))
          / (sum by (pair) (increase(vc_attestation_votes_total{vote="head"}[2h])) > 0) > 0.1
          and sum by (pair) (increase(vc_attestation_votes_total{vote="head", right="false"}[2h])) > 3.5
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attestations in the last two hours had a wrong head vote."
          description: "Check the head event times on the beacon nodes dashboard, and this machine's clock."
          runbook: "operate/alerts.md#holdfastwrongheads"
      - alert: HoldfastValidatorsHeldBack
        expr: max by (pair) (validators_held_back) > 0 unless on (pair) holdfast:problem{alert=~"HoldfastSigningStopped|HoldfastValidatorSlashed"}
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} active validators are suspended and sign nothing."
          description: "Run `holdfast status` and read the `doppelganger` and `slashing` checks."
          runbook: "operate/alerts.md#holdfastvalidatorsheldback"

  - name: holdfast-problems
    interval: 15s
    rules:
      # The root causes that the instances report, once for each pair. Those of a failed start are kept until the next attempt.
      # An instance that is cut off from the other machines cannot know that duties continue, so it is ignored while the other
      # one has a quorum.
      - record: holdfast:problem
        expr: |
          max by (pair, alert, code, severity, machine, subject, check) (
            (holdfast_problem{alert!=""}
             or max_over_time(holdfast_problem{alert!=""}[40s]) unless on (pair, instance) ha_state{state="starting"} == 0)
            unless on (pair, instance) (holdfast_problem{code="isolated"} and on (pair) holdfast_check_good{check="protectors"} == 1))

      # The instances have already waited for each problem's delay. `for` only skips the codes that appear during a recovery.
      # scripts/docs generates everything below this line from the table of problems.

      - alert: HoldfastAttestationsLost
        expr: holdfast:problem{alert="HoldfastAttestationsLost"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "no_recent_block" }}Duties may have stopped{{ else if eq $labels.code "clock_wrong" "node_behind" "blocks_late" "not_included" "duties_failing" "attestations_failing" "sync_messages_failing" "recurring_losses" }}Some duties are being lost{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastattestationslost"
      - alert: HoldfastBeaconNodeUnfit
        expr: holdfast:problem{alert="HoldfastBeaconNodeUnfit"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}", "host": "{{ reReplaceAll \"^.*://|/.*$\" \"\" $labels.subject }}"}
        annotations:
          summary: >-
            A spare beacon node is not in use:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastbeaconnodeunfit"
      - alert: HoldfastCannotSign
        expr: holdfast:problem{alert="HoldfastCannotSign"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "keys_removed" "stalled" "workers_stalled" "no_keys" "signer_down" "fork_unsupported" "duties_unknown" }}Duties have stopped{{ else if eq $labels.code "signer_lacks_keys" "keys_missing" "history_missing" "signer_refuses" "fewer_keys" }}Some duties are being lost{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastcannotsign"
      - alert: HoldfastCertificateEnding
        expr: holdfast:problem{alert="HoldfastCertificateEnding"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            Signing stops unless a certificate is renewed:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastcertificateending"
      - alert: HoldfastChainSplit
        expr: holdfast:problem{alert="HoldfastChainSplit"}
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            A chain split needs your decision:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Do not resync or restart the node that looks stuck: it may be the correct one. Run `holdfast status`, which names both sides' beacon nodes and says how to decide."
          runbook: "operate/alerts.md#holdfastchainsplit"
      - alert: HoldfastCheckBad
        expr: holdfast:problem{alert="HoldfastCheckBad"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            {{ if eq $labels.code "some_duties_unknown" }}Duties may have stopped{{ else if eq $labels.code "proposals_failing" }}Some duties are being lost{{ else if eq $labels.code "growth_unfinished" "paused" "pause_differs" }}One more fault could stop the duties{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastcheckbad"
      - alert: HoldfastDistributedCannotSign
        expr: holdfast:problem{alert="HoldfastDistributedCannotSign"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "too_few_dv_peers" }}Duties have stopped{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastdistributedcannotsign"
      - alert: HoldfastDistributedNodeDown
        expr: holdfast:problem{alert="HoldfastDistributedNodeDown"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}", "node": "{{ $labels.subject }}"}
        annotations:
          summary: >-
            A node of the distributed validator cannot sign:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastdistributednodedown"
      - alert: HoldfastNoBeaconNodes
        expr: holdfast:problem{alert="HoldfastNoBeaconNodes"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "too_few_nodes" "node_down" "execution_offline" "node_syncing" "node_without_peers" "node_on_other_network" "node_errors" }}Duties have stopped{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastnobeaconnodes"
      - alert: HoldfastNoQuorum
        expr: holdfast:problem{alert="HoldfastNoQuorum"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "no_quorum" }}Duties have stopped{{ else if eq $labels.code "isolated" }}Duties may have stopped{{ else if eq $labels.code "no_quorum_for_blocks" }}Some duties are being lost{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastnoquorum"
      - alert: HoldfastNoRelief
        expr: holdfast:problem{alert="HoldfastNoRelief"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            The primary is on duty, and the secondary cannot take over:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastnorelief"
      - alert: HoldfastNobodyOnDuty
        expr: holdfast:problem{alert="HoldfastNobodyOnDuty"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "machine_down" "start_failed" "instance_down" "starting" "not_ready" }}Duties have stopped{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastnobodyonduty"
      - alert: HoldfastPrimaryNotSeen
        expr: holdfast:problem{alert="HoldfastPrimaryNotSeen"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            {{ if eq $labels.code "link_down" }}One more fault could stop the duties{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastprimarynotseen"
      - alert: HoldfastProtectorDown
        expr: holdfast:problem{alert="HoldfastProtectorDown"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}", "member": "{{ $labels.subject }}"}
        annotations:
          summary: >-
            A protector is unavailable, but another one may still fail:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastprotectordown"
      - alert: HoldfastQuorumAtMinimum
        expr: holdfast:problem{alert="HoldfastQuorumAtMinimum"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            {{ if eq $labels.code "protector_down" "protector_link_down" "protector_unavailable" "protector_clock_wrong" "protector_would_refuse" "protector_waits" "no_spare_protector" }}One more fault could stop the duties{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastquorumatminimum"
      - alert: HoldfastSecondaryOnDuty
        expr: holdfast:problem{alert="HoldfastSecondaryOnDuty"}
        for: 30s
        labels: {"severity": "{{ $labels.severity }}"}
        annotations:
          summary: >-
            The secondary is on duty, and the primary cannot take over:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastsecondaryonduty"
      - alert: HoldfastSigningStopped
        expr: holdfast:problem{alert="HoldfastSigningStopped"}
        for: 30s
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            {{ if eq $labels.code "pause_blocks_takeover" "checkpoint_dispute" }}Duties have stopped{{ else if eq $labels.code "slashing_reported" "slashing_denied" "halted" "locked_out" "refused" "refused_after_move" "second_signer_suspected" "long_absence" "missing_keys" }}Some duties are being lost{{ else if eq $labels.code "other_cluster" "unsupported_release" }}One more fault could stop the duties{{ else }}Holdfast reports a problem{{ end }}:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
          runbook: "operate/alerts.md#holdfastsigningstopped"
      - alert: HoldfastValidatorSlashed
        expr: holdfast:problem{alert="HoldfastValidatorSlashed"}
        labels: {"severity": "critical"}
        annotations:
          summary: >-
            A validator has been slashed:
            {{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}.
          description: "Another client may be using the keys. Find and stop it before you restart anything."
          runbook: "operate/alerts.md#holdfastvalidatorslashed"
