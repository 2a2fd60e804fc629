# Constructed series for cases that span up to two hours. Longer ones are in by-hand-long.yml.
rule_files: [../../../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 1m
tests:
  - name: a missed block fires for half an hour
    interval: 1m
    input_series:
      - series: 'duty_missed_total{job="holdfast", instance="primary", duty="block-proposal", reason="no_block"}'
        values: '0x10 1x60'
    alert_rule_test:
      - {eval_time: 10m, alertname: HoldfastProposalMissed}
      - eval_time: 12m
        alertname: HoldfastProposalMissed
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "A block proposal was missed."
              description: "The chain lacks a block or its payload. The status page has the slot and the reason."
              runbook: "operate/alerts.md#holdfastproposalmissed"
      - {eval_time: 50m, alertname: HoldfastProposalMissed}

  - name: each lost block or payload fires one alert, also after a failover and while no instance was on duty
    interval: 1m
    input_series:
      - {series: 'holdfast_check_good{pair="failover", instance="primary", check="beacon_nodes"}', values: '1 0 0 1x37'}
      - {series: 'duty_missed_total{pair="failover", instance="primary", duty="block-proposal", reason="no_block"}', values: '0x10 1x30'}
      - {series: 'duty_missed_total{pair="nobody", instance="secondary", duty="block-proposal", reason="off_duty"}', values: '0x10 1x30'}
      - {series: 'duty_missed_total{pair="payload", instance="primary", duty="execution-payload-envelope", reason="not_included"}', values: '0x10 1x30'}
      - {series: 'vc_included_blocks_total{pair="orphan", instance="primary", result="orphaned"}', values: '0x10 1x30'}
      - {series: 'duty_missed_total{pair="orphan", instance="primary", duty="block-proposal", reason="not_included"}', values: '0x10 1x30'}
      - {series: 'duty_missed_total{pair="orphan", instance="secondary", duty="block-proposal", reason="off_duty"}', values: '0x17 1x23'}
    promql_expr_test:
      - expr: count by (pair, alertname) (ALERTS{alertstate="firing", alertname=~"HoldfastProposalMissed|HoldfastBlockOrphaned"})
        eval_time: 25m
        exp_samples:
          - {labels: '{pair="failover", alertname="HoldfastProposalMissed"}', value: 1}
          - {labels: '{pair="nobody", alertname="HoldfastProposalMissed"}', value: 1}
          - {labels: '{pair="payload", alertname="HoldfastProposalMissed"}', value: 1}
          - {labels: '{pair="orphan", alertname="HoldfastBlockOrphaned"}', value: 1}

  - name: an orphaned block fires for half an hour
    interval: 1m
    input_series:
      - series: 'vc_included_blocks_total{job="holdfast", instance="primary", result="in_chain"}'
        values: '0+1x70'
      - series: 'vc_included_blocks_total{job="holdfast", instance="primary", result="orphaned"}'
        values: '0x10 1x60'
    alert_rule_test:
      - {eval_time: 10m, alertname: HoldfastBlockOrphaned}
      - eval_time: 12m
        alertname: HoldfastBlockOrphaned
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "A published block is not in the chain."
              description: "Check the log of the proposing instance for the slot and the time of publication."
              runbook: "operate/alerts.md#holdfastblockorphaned"
      - {eval_time: 50m, alertname: HoldfastBlockOrphaned}

  - name: attestations that are missed for a reason that has no alert of its own
    interval: 1m
    input_series:
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x90'
      - series: 'duty_missed_total{job="holdfast", instance="primary", duty="attestation", reason="no_agreement"}'
        values: '0x30 0+3x60'
      - series: 'vc_published_attestations_total{job="holdfast", instance="primary"}'
        values: '0+100x90'
    alert_rule_test:
      - {eval_time: 30m, alertname: HoldfastDutiesMissed}
      - eval_time: 70m
        alertname: HoldfastDutiesMissed
        exp_alerts:
          - exp_labels: {severity: warning, duty: attestation}
            exp_annotations:
              summary: "2.913% of the attestation duties were missed in the last half hour."
              description: "The status page shows the reason for each slot, and the duties dashboard shows the totals by reason."
              runbook: "operate/alerts.md#holdfastdutiesmissed"

  - name: both on duty, and repeated failovers
    interval: 1m
    input_series:
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x60'
      - series: 'ha_state{job="holdfast", instance="secondary", state="on_duty"}'
        values: '1x60'
      - series: 'up{job="holdfast", instance="primary"}'
        values: '1x60'
      - series: 'up{job="holdfast", instance="secondary"}'
        values: '1x60'
      - series: 'holdfast_problems{job="holdfast", instance="primary"}'
        values: '1x60'
      - series: 'ha_generation{job="holdfast", instance="primary"}'
        values: '1x9 3x9 5x39'
      - series: 'ha_generation{job="holdfast", instance="secondary"}'
        values: '0x4 2x9 4x9 6x34'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 24m
        exp_samples:
          - {labels: '{alertname="HoldfastTwoOnDuty"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HoldfastTwoOnDuty"}', value: 1}
          - {labels: '{alertname="HoldfastDutyMoves"}', value: 1}

  - name: a primary that is cut off from the protectors for hours fires no critical or missed-duty alert while the secondary is on duty
    interval: 1m
    input_series:
      - series: 'ha_role{job="holdfast", instance="secondary", role="secondary"}'
        values: '1x120'
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x120'
      - series: 'ha_state{job="holdfast", instance="secondary", state="on_duty"}'
        values: '0x10 1x109'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="protectors"}'
        values: '1x10 0x109'
      - series: 'holdfast_check_good{job="holdfast", instance="secondary", check="protectors"}'
        values: '1x120'
      - series: 'duty_missed_total{job="holdfast", instance="primary", duty="attestation", reason="no_quorum"}'
        values: '0x120'
      - series: 'duty_missed_total{job="holdfast", instance="primary", duty="block-proposal", reason="no_quorum"}'
        values: '0x120'
      - series: 'vc_published_attestations_total{job="holdfast", instance="secondary"}'
        values: '0x10 0+40x109'
      - series: 'holdfast_problem{job="holdfast", instance="primary", alert="HoldfastNoQuorum", code="isolated", severity="critical"}'
        values: '_x11 1x109'
      - series: 'holdfast_problem{job="holdfast", instance="secondary", alert="HoldfastSecondaryOnDuty", code="machine_down", severity="warning"}'
        values: '_x11 1x109'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 110m
        exp_samples:
          - {labels: '{alertname="HoldfastSecondaryOnDuty"}', value: 1}
