# Constructed series for slashings and other cluster sizes. Cases that span hours are in by-hand-hours.yml.
rule_files: [../../../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 15s
tests:
  - name: a slashing fires immediately
    interval: 15s
    input_series:
      - series: 'slashing_detected{job="holdfast", instance="primary"}'
        values: '0x4 1x10'
      - series: 'slashing_detected{job="holdfast", instance="secondary"}'
        values: '0x14'
    alert_rule_test:
      - {eval_time: 1m, alertname: HoldfastValidatorSlashed}
      - eval_time: 75s
        alertname: HoldfastValidatorSlashed
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "A validator has been slashed."
              description: "Another client may be using the keys. Find and stop it before you restart anything."
              runbook: "operate/alerts.md#holdfastvalidatorslashed"

  - name: five protectors with one to spare
    interval: 15s
    input_series:
      - series: 'sp_quorum{job="holdfast", instance="primary"}'
        values: '3x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p1"}'
        values: '1x10 0x50'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p2"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p3"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p4"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p5"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 14m, alertname: HoldfastQuorumAtMinimum}
      - eval_time: 14m
        alertname: HoldfastProtectorDown
        exp_alerts:
          - exp_labels: {severity: warning, member: p1}
            exp_annotations:
              summary: "Protector p1 is unavailable. The quorum can still tolerate another failure."
              description: "Run `holdfast protection status` to see why."
              runbook: "operate/alerts.md#holdfastprotectordown"

  - name: three of four protectors are available
    interval: 15s
    input_series:
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x60'
      - series: 'sp_quorum{job="holdfast", instance="primary"}'
        values: '3x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p1"}'
        values: '1x10 0x49'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p2"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p3"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p4"}'
        values: '1x60'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="protectors"}'
        values: '1x60'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="beacon_nodes"}'
        values: '1x60'
      - series: 'holdfast_maintenance{job="holdfast", instance="primary"}'
        values: '1x36 0x23'
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="HoldfastQuorumAtMinimum"}', value: 1}

  - name: two of four protectors are available
    interval: 15s
    input_series:
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x60'
      - series: 'sp_quorum{job="holdfast", instance="primary"}'
        values: '3x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p1"}'
        values: '1x10 0x49'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p2"}'
        values: '1x10 0x49'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p3"}'
        values: '1x60'
      - series: 'sp_member_votes{job="holdfast", instance="primary", member="p4"}'
        values: '1x60'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="protectors"}'
        values: '1x10 0x49'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="beacon_nodes"}'
        values: '1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="HoldfastNoQuorum"}', value: 1}

  - name: the primary's machine reboots, and duty returns
    interval: 1m
    input_series:
      - series: 'ha_state{job="holdfast", instance="secondary", state="on_duty"}'
        values: '1x9 0x10'
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '0x9 1x10'
      - series: 'ha_role{job="holdfast", instance="secondary", role="secondary"}'
        values: '1x20'
      - series: 'ha_ready{job="holdfast", instance="secondary"}'
        values: '1x20'
      - series: 'ha_ready{job="holdfast", instance="primary"}'
        values: '0x4 1x15'
      - series: 'sp_quorum{job="holdfast", instance="secondary"}'
        values: '2x20'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p1"}'
        values: '0x4 1x15'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p2"}'
        values: '1x20'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p3"}'
        values: '1x20'
      - series: 'holdfast_rebooting{job="holdfast", instance="secondary", part="instance"}'
        values: '1x4 0x15'
      - series: 'holdfast_rebooting{job="holdfast", instance="secondary", part="protector"}'
        values: '1x4 0x15'
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[14m])', eval_time: 14m, exp_samples: []}

  - name: the primary's machine stays off
    interval: 1m
    input_series:
      - series: 'ha_state{job="holdfast", instance="secondary", state="on_duty"}'
        values: '1x20'
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '0x20'
      - series: 'ha_role{job="holdfast", instance="secondary", role="secondary"}'
        values: '1x20'
      - series: 'ha_ready{job="holdfast", instance="secondary"}'
        values: '1x20'
      - series: 'ha_ready{job="holdfast", instance="primary"}'
        values: '0x20'
      - series: 'sp_quorum{job="holdfast", instance="secondary"}'
        values: '2x20'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p1"}'
        values: '0x20'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p2"}'
        values: '1x20'
      - series: 'sp_member_votes{job="holdfast", instance="secondary", member="p3"}'
        values: '1x20'
      - series: 'holdfast_rebooting{job="holdfast", instance="secondary", part="instance"}'
        values: '1x14 0x5'
      - series: 'holdfast_rebooting{job="holdfast", instance="secondary", part="protector"}'
        values: '1x14 0x5'
    promql_expr_test:
      - {expr: ALERTS, eval_time: 14m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="HoldfastQuorumAtMinimum"}', value: 1}
          - {labels: '{alertname="HoldfastSecondaryOnDuty"}', value: 1}
