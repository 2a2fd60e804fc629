# Alerts of distributed validators, over constructed series of node 0 of four.
rule_files: [../../../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 1m
tests:
  - name: a short restart of a peer fires nothing
    interval: 1m
    input_series:
      - {series: 'holdfast_node_can_sign{instance="node0", node="3"}', values: '1x20 0 0 1x38'}
      - {series: 'holdfast_node_partial_signatures_expected_total{instance="node0", node="3", duty="attestation"}', values: '0+10x60'}
      - {series: 'holdfast_node_partial_signatures_received_total{instance="node0", node="3", duty="attestation"}', values: '0+10x20 200 200+10x38'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: []}

  - name: a peer that cannot sign fires one alert, also after it is back
    interval: 1m
    input_series:
      - {series: 'holdfast_problem{instance="node0", alert="HoldfastDistributedNodeDown", code="dv_peer_down", severity="warning", subject="3"}', values: '_x26 1x14 stale'}
      - {series: 'holdfast_node_can_sign{instance="node0", node="3"}', values: '1x10 0x29 1x79'}
      - {series: 'holdfast_node_partial_signatures_expected_total{instance="node0", node="3", duty="attestation"}', values: '0+10x120'}
      - {series: 'holdfast_node_partial_signatures_received_total{instance="node0", node="3", duty="attestation"}', values: '0+10x10 100x29 110+10x79'}
    alert_rule_test:
      - {eval_time: 25m, alertname: HoldfastDistributedNodeDown}
      - eval_time: 27m
        alertname: HoldfastDistributedNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, node: "3", subject: "3", code: dv_peer_down, alert: HoldfastDistributedNodeDown}
            exp_annotations:
              summary: "A node of the distributed validator cannot sign: dv_peer_down (3)."
              description: "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
              runbook: "operate/alerts.md#holdfastdistributednodedown"
    promql_expr_test:
      - expr: 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))'
        eval_time: 2h
        exp_samples: [{labels: '{alertname="HoldfastDistributedNodeDown"}', value: 1}]

  - name: a ready peer delivers half of the partial signatures of one duty
    interval: 1m
    input_series:
      - {series: 'holdfast_node_can_sign{instance="node0", node="3"}', values: '1x60'}
      - {series: 'holdfast_node_partial_signatures_expected_total{instance="node0", node="3", duty="attestation"}', values: '0+10x60'}
      - {series: 'holdfast_node_partial_signatures_received_total{instance="node0", node="3", duty="attestation"}', values: '0+5x60'}
      - {series: 'holdfast_node_partial_signatures_expected_total{instance="node0", node="3", duty="sync-committee-message"}', values: '0+5x60'}
      - {series: 'holdfast_node_partial_signatures_received_total{instance="node0", node="3", duty="sync-committee-message"}', values: '0+5x60'}
      # One missed block is too few to judge by.
      - {series: 'holdfast_node_partial_signatures_expected_total{instance="node0", node="3", duty="block-proposal"}', values: '0x20 1x40'}
      - {series: 'holdfast_node_partial_signatures_received_total{instance="node0", node="3", duty="block-proposal"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 45m
        alertname: HoldfastDistributedLowParticipation
        exp_alerts:
          - exp_labels: {severity: warning, node: "3", duty: attestation}
            exp_annotations:
              summary: "Node 3 delivered 50% of its partial signatures for attestation in the last half hour."
              description: "Its operator should check its log, clock and network, and that it has all key shares."
              runbook: "operate/alerts.md#holdfastdistributedlowparticipation"

  - name: a relayer that stays not ready fires an alert
    interval: 1m
    input_series:
      - {series: 'holdfast_relayer_ready{instance="relayer"}', values: '0x20 1x10'}
    alert_rule_test:
      - {eval_time: 10m, alertname: HoldfastRelayerNotReady}
      - eval_time: 17m
        alertname: HoldfastRelayerNotReady
        exp_alerts:
          - exp_labels: {severity: warning, instance: relayer}
            exp_annotations:
              summary: "The StakeWise relayer relayer is not ready."
              description: "Run `holdfast stakewise status`. Validators cannot be registered, or do not pay their vault's MEV escrow."
              runbook: "operate/alerts.md#holdfastrelayernotready"
      - {eval_time: 25m, alertname: HoldfastRelayerNotReady}
