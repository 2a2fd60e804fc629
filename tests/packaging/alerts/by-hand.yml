# Constructed series for labels and signers. Cases that span hours are in by-hand-hours.yml.
rule_files: [../../../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 1m
tests:
  - name: a summary gives the effect of the problem
    interval: 1m
    input_series:
      - {series: 'holdfast_problem{alert="HoldfastSigningStopped", code="halted", severity="critical"}', values: '1x3'}
    alert_rule_test:
      - eval_time: 2m
        alertname: HoldfastSigningStopped
        exp_alerts:
          - exp_labels: {severity: critical, code: halted, alert: HoldfastSigningStopped}
            exp_annotations:
              summary: "Some duties are being lost: halted."
              description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
              runbook: "operate/alerts.md#holdfastsigningstopped"

  - name: a slashing fires immediately
    interval: 1m
    input_series:
      - {series: 'holdfast_problem{alert="HoldfastValidatorSlashed", code="slashed", severity="critical"}', values: '_ 1'}
    alert_rule_test:
      - eval_time: 1m
        alertname: HoldfastValidatorSlashed
        exp_alerts:
          - exp_labels: {severity: critical, code: slashed, alert: HoldfastValidatorSlashed}
            exp_annotations:
              summary: "A validator has been slashed: slashed."
              description: "Another client may be using the keys. Find and stop it before you restart anything."
              runbook: "operate/alerts.md#holdfastvalidatorslashed"

  - name: the labels member and host come from the subject
    interval: 1m
    input_series:
      - {series: 'holdfast_problem{job="holdfast", instance="primary", alert="HoldfastProtectorDown", code="extra_protector_down", severity="warning", subject="p1"}', values: '_ 1x9'}
      - {series: 'holdfast_problem{job="holdfast", instance="primary", alert="HoldfastBeaconNodeUnfit", code="spare_node_down", severity="warning", subject="https://node:5052/path"}', values: '_ 1x9'}
    promql_expr_test:
      - expr: count by (alertname, member, host) (count_over_time(ALERTS{alertstate="firing"}[3m]))
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="HoldfastProtectorDown", member="p1"}', value: 1}
          - {labels: '{alertname="HoldfastBeaconNodeUnfit", host="node:5052"}', value: 1}

  - name: an isolated instance is believed if no other has a quorum
    interval: 1m
    input_series:
      - {series: 'holdfast_problem{job="holdfast", instance="primary", alert="HoldfastNoQuorum", code="isolated", severity="critical"}', values: '_ 1x9'}
      - {series: 'holdfast_check_good{job="holdfast", instance="primary", check="protectors"}', values: '0x10'}
    promql_expr_test:
      - expr: count by (alertname, member, host) (count_over_time(ALERTS{alertstate="firing"}[3m]))
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="HoldfastNoQuorum"}', value: 1}

  - name: Prometheus reaches only the standby
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="primary"}', values: '1 0x9'}
      - {series: 'holdfast_problems{job="holdfast", instance="primary"}', values: '1 stale'}
      - {series: 'ha_ready{job="holdfast", instance="primary"}', values: '1 stale'}
      - {series: 'up{job="holdfast", instance="secondary"}', values: '1x10'}
      - {series: 'holdfast_problems{job="holdfast", instance="secondary"}', values: '1x10'}
      - {series: 'ha_ready{job="holdfast", instance="secondary"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname, member, host) (count_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="HoldfastNobodyOnDuty"}', value: 1}

  - name: one of a signer's five protectors is down
    interval: 1m
    input_series:
      - {series: 'sp_quorum{job="holdfast-signer"}', values: '3x10'}
      - {series: 'sp_member_votes{job="holdfast-signer", member="p1"}', values: '1 0x9'}
      - {series: 'sp_member_votes{job="holdfast-signer", member="p2"}', values: '1x10'}
      - {series: 'sp_member_votes{job="holdfast-signer", member="p3"}', values: '1x10'}
      - {series: 'sp_member_votes{job="holdfast-signer", member="p4"}', values: '1x10'}
      - {series: 'sp_member_votes{job="holdfast-signer", member="p5"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname, member, host) (count_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="HoldfastProtectorDown", member="p1"}', value: 1}
