# Alerts for Holdfast. Each runbook annotation is a path in the manual (/usr/share/doc/holdfast).
# Required job names: "holdfast" for the primary and the secondary, "holdfast-protector" and "holdfast-signer".
# With several pairs, or a pair and signers, give the targets of each deployment a common "pair" label.
groups:
  - name: holdfast-states
    interval: 15s
    rules:
      # Number of instances on duty; 0 if none responds.
      - record: holdfast:performing
        expr: sum by (pair) (ha_state{state=~"on_duty|draining|yielding"}) or sum by (pair) (0 * up{job="holdfast"})
      # Number of secondaries on duty.
      - record: holdfast:relieved
        expr: sum by (pair) (ha_state{state=~"on_duty|yielding"} * on (pair, instance) group_left () (ha_role{role="secondary"} == 1))
      # The latest generation. Unlike the takeover counters, it is not reset by a crash loop.
      - record: holdfast:generation
        expr: max by (pair) (ha_generation) > 0
      # Protectors that refused every request for ten minutes while others approved, for example because of a slow clock.
      - record: holdfast:protector_refuses
        expr: |
          sum by (pair, member) (increase(sp_member_verdicts_total{result="refused"}[10m])) > 0
          unless on (pair, member) sum by (pair, member) (increase(sp_member_verdicts_total{result="approved"}[10m])) > 0
          and on (pair) sum by (pair) (increase(sp_member_verdicts_total{result="approved"}[10m])) > 0
      # Number of protectors, and of those that at least one instance reports as available.
      - record: holdfast:protectors
        expr: count by (pair) (max by (pair, member) (sp_member_votes))
      - record: holdfast:protectors_voting
        expr: sum by (pair) (max by (pair, member) (sp_member_votes) unless on (pair, member) holdfast:protector_refuses)
      # 1 during an outage: no instance is on duty, has a quorum, or has enough beacon nodes.
      - record: holdfast:outage
        expr: |
          clamp_max(
            (holdfast:performing == bool 0)
            + on (pair) (max by (pair) (holdfast_check_good{check="protectors"}) == bool 0)
            + on (pair) (max by (pair) (holdfast_check_good{check="beacon_nodes"}) == bool 0), 1)
          or (holdfast:performing == bool 0)
      # The instances that are on duty.
      - record: holdfast:on_duty
        expr: max by (pair, instance) (ha_state{state=~"on_duty|draining|yielding"}) == 1
      # Failing checks that report a stop (operate/alerts.md) without an alert of its own. A standby's count only if they
      # concern the pair.
      - record: holdfast:stopped
        expr: |
          min by (pair, check) (
            (holdfast_check_good{check=~"checkpoints|doppelganger|halts|locked_out|missing_keys|refusals|slashing"}
             and on (pair, instance) holdfast:on_duty)
            or holdfast_check_good{check="alarm"}
            or (holdfast_check_good{check="configuration"} and on (pair, instance) (ha_ready == 0 and holdfast_able == 1))
          ) == 0
      # Instances that lost their protectors or beacon nodes while the secondary was on duty. Their misses are not counted.
      - record: holdfast:stood_in_for
        expr: |
          min by (pair, instance) (min_over_time(holdfast_check_good{check=~"protectors|beacon_nodes"}[35m])) == 0
          and on (pair) max_over_time(holdfast:relieved[35m]) > 0
      # Duties missed in 30 minutes, as a count and as a fraction of all duties.
      - record: holdfast:missed_30m
        expr: sum by (pair, duty) (increase(duty_missed_total[30m]) unless on (pair, instance) holdfast:stood_in_for)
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

  - name: holdfast
    interval: 15s
    rules:
      # Critical: rewards are being lost, or a validator was slashed.
      - alert: HoldfastNobodyOnDuty
        expr: holdfast:performing == 0 unless on (pair) max by (pair) (holdfast_check_good{check=~"protectors|beacon_nodes"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No instance is on duty, or Prometheus cannot reach either instance."
          description: "Run `holdfast status` on both machines to see why. If neither instance is running, run `systemctl start holdfast-primary`."
          runbook: "operate/alerts.md#holdfastnobodyonduty"
      - alert: HoldfastNoQuorum
        expr: max by (pair) (holdfast_check_good{check="protectors"}) == 0 unless on (pair) holdfast_check_planned{check="protectors"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Too few protectors are available. No attestation or block can be signed."
          description: "Run `holdfast protection status` and start the protectors that are down. Never create an empty protector under an existing name."
          runbook: "operate/alerts.md#holdfastnoquorum"
      - alert: HoldfastNoBeaconNodes
        expr: max by (pair) (holdfast_check_good{check="beacon_nodes"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No instance has enough synced beacon nodes to perform duties."
          description: "Run `holdfast status` to see why each beacon node is excluded. Start them or wait for them to sync."
          runbook: "operate/alerts.md#holdfastnobeaconnodes"
      - alert: HoldfastCannotSign
        expr: max by (pair) (holdfast_able) == 0 unless on (pair) holdfast:outage == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No instance can sign: keys, signers or duties are missing, or the fork is not supported."
          description: "Run `holdfast status` on the instance on duty. It shows the reason and how to end the stop."
          runbook: "operate/alerts.md#holdfastcannotsign"
      - alert: HoldfastSigningStopped
        expr: |
          holdfast:stopped
          unless on (pair, check) (holdfast:stopped{check="slashing"} and on (pair) slashing_detected == 1)
          unless on (pair, check) (holdfast:stopped{check="alarm"} and on (pair) holdfast:performing == 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Signing or failover has stopped: the health check {{ $labels.check }} is failing."
          description: "Run `holdfast status`. It shows the reason and how to end the stop."
          runbook: "operate/alerts.md#holdfastsigningstopped"
      - alert: HoldfastChainSplit
        # The check has already waited for eight slots.
        expr: holdfast_check_good{check="chain_split"} == 0
        labels: {severity: critical}
        annotations:
          summary: "A chain split needs your decision: {{ $labels.instance }} signs no attestation with a new source."
          description: "Run `holdfast status`. It names both sides' beacon nodes and says how to decide."
          runbook: "operate/alerts.md#holdfastchainsplit"
      - alert: HoldfastAttestationsLost
        # With an old head or duties that fail before signing, the outcome may be unknown.
        # Lost sync committee messages show only in the check `inclusion`.
        expr: |
          max by (pair) (
            holdfast_outcome_poor == 1
            or (holdfast_check_good{check=~"chain_head|inclusion|last_duties"} == 0 and on (pair, instance) holdfast:on_duty))
          unless on (pair) holdfast:outage == 1
          unless on (pair) max by (pair) (holdfast_able) == 0
          unless on (pair) holdfast_check_good{check="cluster_nodes"} == 0
          unless on (pair) holdfast:stopped{check=~"checkpoints|locked_out|refusals"}
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Validators are active, but their attestations or sync committee messages are not reaching the chain."
          description: "Run `holdfast status` on the instance on duty. Its first lines give the number of misses for each reason."
          runbook: "operate/alerts.md#holdfastattestationslost"
      - alert: HoldfastNoSigner
        expr: max by (pair) (holdfast_signer_state{state="ready"} or 0 * up{job="holdfast-signer"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No signer can sign blocks or attestations: none responds, or too few protectors are available."
          description: "Check the signer's status page or /healthcheck. Start the protectors that are down, or run `systemctl start holdfast-signer`."
          runbook: "operate/alerts.md#holdfastnosigner"
      - alert: HoldfastDistributedCannotSign
        expr: max by (pair) (holdfast_check_good{check="cluster_nodes"}) == 0 unless on (pair) holdfast_check_planned{check="cluster_nodes"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Too few nodes of the distributed validator can sign."
          description: "Run `holdfast distributed status` to see which nodes cannot sign and why."
          runbook: "operate/alerts.md#holdfastdistributedcannotsign"
      - alert: HoldfastValidatorSlashed
        expr: max by (pair) (slashing_detected) == 1
        labels: {severity: critical}
        annotations:
          summary: "A validator has been slashed."
          description: "Another client may be using the keys. Find and stop it before you restart anything."
          runbook: "operate/alerts.md#holdfastvalidatorslashed"
      - alert: HoldfastProposalMissed
        expr: sum by (pair) (holdfast:missed_30m{duty="block-proposal"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "A block proposal was missed."
          description: "Find the slot and the reason on the status page or in the log of the instance on duty."
          runbook: "operate/alerts.md#holdfastproposalmissed"
      - alert: HoldfastBlockOrphaned
        expr: sum by (pair) (increase(vc_included_blocks_total{result="orphaned"}[30m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "A published block is not in the chain."
          description: "Check the log of the proposing instance for the slot and the time of publication."
          runbook: "operate/alerts.md#holdfastblockorphaned"

      # Warning: redundancy or performance is reduced.
      - alert: HoldfastSecondaryOnDuty
        # After a reboot, duty returns once the primary has been ready for five minutes.
        expr: |
          holdfast:relieved > 0
          unless on (pair) holdfast:outage == 1
          unless on (pair) (max_over_time(holdfast_rebooting{part="instance"}[6m]) == 1 and on (pair) sum by (pair) (ha_ready) == 2)
          unless on (pair) holdfast_maintenance == 1
          unless on (pair) holdfast_rebooting{part="instance"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The secondary is on duty. There may be no standby."
          description: "Run `holdfast status` on the secondary to see why it took over. Restore the primary, then wait for automatic failback or run `holdfast failback`."
          runbook: "operate/alerts.md#holdfastsecondaryonduty"
      - alert: HoldfastNoRelief
        expr: |
          ((sum by (pair) (ha_ready) == 1 and on (pair) count by (pair) (up{job="holdfast"}) > 1)
           or min by (pair) (holdfast_check_good{check="standby"}) == 0)
          unless on (pair) holdfast:relieved > 0
          unless on (pair) holdfast:outage == 1
          unless on (pair) holdfast_maintenance == 1
          unless on (pair) holdfast_rebooting{part="instance"} == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The primary is on duty, but the secondary is not ready to take over."
          description: "Run `holdfast status` on the secondary. If it does not respond, run `systemctl start holdfast-secondary`."
          runbook: "operate/alerts.md#holdfastnorelief"
      - alert: HoldfastTwoOnDuty
        # An instance that cannot reach the protectors does not know that it was replaced, so it is not counted.
        expr: |
          count by (pair) (
            ha_state{state=~"on_duty|draining|yielding"} == 1
            unless on (pair, instance) holdfast_check_good{check="protectors"} == 0) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Both instances report that they are on duty, and both reach a quorum of protectors."
          description: "Compare `cluster` in /healthz of both instances. If it differs, stop one instance immediately. If it matches, nothing slashable can be signed."
          runbook: "operate/alerts.md#holdfasttwoonduty"
      - alert: HoldfastDutyMoves
        expr: changes(holdfast:generation[6h]) > 4 and on (pair) count by (pair) (up{job="holdfast"}) > 1
        labels: {severity: warning}
        annotations:
          summary: "The instance on duty has changed {{ $value | humanize }} times in six hours."
          description: "Run `holdfast status` to list the changes and their causes. `holdfast pause` stops automatic failover while you investigate."
          runbook: "operate/alerts.md#holdfastdutymoves"
      - alert: HoldfastPrimaryNotSeen
        expr: |
          (ha_peer_last_seen_seconds > 30 or ha_peer_last_seen_seconds == -1)
          unless on (pair, instance) ha_ready == 0
          unless on (pair) holdfast:relieved > 0
          unless on (pair) holdfast:outage == 1
          unless on (pair) holdfast_maintenance == 1
          unless on (pair) holdfast_rebooting{part="instance"} == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The primary is on duty but does not respond to the secondary, so a failure would be detected late."
          description: "Check the network between the two machines and the address in the secondary's --primary option."
          runbook: "operate/alerts.md#holdfastprimarynotseen"
      - alert: HoldfastQuorumAtMinimum
        expr: |
          (holdfast:protectors_voting <= on (pair) max by (pair) (sp_quorum) and on (pair) holdfast:protectors_voting < holdfast:protectors)
          unless on (pair) max by (pair) (holdfast_check_good{check="protectors"}) == 0
          unless on (pair) max by (pair) (holdfast_signer_state{state="ready"}) == 0
          unless on (pair) holdfast_maintenance == 1
          unless on (pair) holdfast_rebooting{part="protector"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} protectors are available. If one more fails, no attestation or block can be signed."
          description: "Run `holdfast protection status` to see which protector is unavailable and why. Restore it before you work on another one."
          runbook: "operate/alerts.md#holdfastquorumatminimum"
      - alert: HoldfastProtectorDown
        expr: |
          (max by (pair, member) (sp_member_votes) == 0 or holdfast:protector_refuses)
          and on (pair) holdfast:protectors_voting > on (pair) max by (pair) (sp_quorum)
          unless on (pair) holdfast_maintenance == 1
          unless on (pair) holdfast_rebooting{part="protector"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Protector {{ $labels.member }} is unavailable. The quorum can still tolerate another failure."
          description: "Run `holdfast protection status` to see why."
          runbook: "operate/alerts.md#holdfastprotectordown"
      - alert: HoldfastBeaconNodeUnfit
        # Other alerts cover an instance that has too few beacon nodes left.
        expr: |
          beacon_node_fit == 0
          unless on (pair, instance) holdfast_check_good{check="beacon_nodes"} == 0
          unless on (pair) holdfast:outage == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Instance {{ $labels.instance }} has excluded beacon node {{ $labels.host }}."
          description: "Run `holdfast status` to see why. Duties continue on the other beacon nodes."
          runbook: "operate/alerts.md#holdfastbeaconnodeunfit"
      - alert: HoldfastRelayerNotReady
        expr: min by (pair, instance) (holdfast_relayer_ready) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The StakeWise relayer {{ $labels.instance }} is not ready."
          description: "Run `holdfast stakewise status`. Validators cannot be registered, or do not pay their vault's MEV escrow."
          runbook: "operate/alerts.md#holdfastrelayernotready"
      - alert: HoldfastDistributedNodeDown
        expr: |
          max by (pair, node) (holdfast_node_can_sign) == 0
          unless on (pair) max by (pair) (holdfast_check_good{check="cluster_nodes"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of the distributed validator cannot sign."
          description: "Run `holdfast distributed status` to see why. Notify that node's operator, and postpone maintenance on the other nodes."
          runbook: "operate/alerts.md#holdfastdistributednodedown"
      - alert: HoldfastDistributedLowParticipation
        # Ignores outages that were long enough to fire HoldfastDistributedNodeDown.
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
      - alert: HoldfastCheckBad
        expr: |
          holdfast_check_good{check!~"beacon_nodes|protectors|slashing|last_duties|standby|cluster_nodes|chain_split"} == 0
          unless on (pair, check) holdfast:stopped
          unless on (pair, instance, check) holdfast_check_planned == 1
          unless on (pair, instance) holdfast_check_good{check="beacon_nodes"} == 0
          unless on (pair) holdfast:outage == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Health check {{ $labels.check }} is failing on {{ $labels.instance }}."
          description: "Run `holdfast status` or open the status page for the cause and the fix."
          runbook: "operate/alerts.md#holdfastcheckbad"
      - alert: HoldfastDutiesMissed
        # After a failover, one instance may report as missed a duty that the other performed.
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
        expr: max by (pair) (validators_held_back) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} active validators are suspended and sign nothing."
          description: "Run `holdfast status` and read the `doppelganger` and `slashing` checks."
          runbook: "operate/alerts.md#holdfastvalidatorsheldback"
      - alert: HoldfastCertificateEnding
        expr: |
          min by (pair, job, instance) ({__name__=~"holdfast(_protector|_signer|_signer_server)?_(certificate|ca)_expiry_seconds"} > 0) - time() < 30 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
          runbook: "operate/alerts.md#holdfastcertificateending"
