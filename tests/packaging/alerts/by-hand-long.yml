# Constructed series for cases that span many hours. Each evaluation of the rules costs promtool about 5 ms.
rule_files: [../../../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 4m
tests:
  - name: certificates that expire within a month
    interval: 1m
    input_series:
      - series: 'holdfast_certificate_expiry_seconds{job="holdfast", instance="primary"}'
        values: '2600000x400'
      - series: 'holdfast_ca_expiry_seconds{job="holdfast", instance="primary"}'
        values: '90000000x400'
      - series: 'holdfast_protector_certificate_expiry_seconds{job="holdfast-protector", instance="p1"}'
        values: '90000000x400'
    alert_rule_test:
      - {eval_time: 2h, alertname: HoldfastCertificateEnding}
      - eval_time: 5h
        alertname: HoldfastCertificateEnding
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, instance: primary}
            exp_annotations:
              summary: "A certificate of primary expires in 29d 21h 13m 20s."
              description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
              runbook: "operate/alerts.md#holdfastcertificateending"

  - name: wrong head votes, attestations not included, suspended validators, a failing check
    interval: 1m
    input_series:
      - series: 'ha_state{job="holdfast", instance="primary", state="on_duty"}'
        values: '1x200'
      - series: 'vc_attestation_votes_total{job="holdfast", instance="primary", vote="head", right="true"}'
        values: '0+80x200'
      - series: 'vc_attestation_votes_total{job="holdfast", instance="primary", vote="head", right="false"}'
        values: '0+20x200'
      - series: 'vc_included_attestations_total{job="holdfast", instance="primary", distance="1"}'
        values: '0+90x200'
      - series: 'vc_not_included_attestations_total{job="holdfast", instance="primary", result="missed"}'
        values: '0+10x200'
      - series: 'validators_held_back{job="holdfast", instance="primary"}'
        values: '2x200'
      - series: 'holdfast_check_good{job="holdfast", instance="primary", check="clock"}'
        values: '0x200'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="HoldfastWrongHeads"}', value: 1}
          - {labels: '{alertname="HoldfastNotIncluded"}', value: 1}
          - {labels: '{alertname="HoldfastValidatorsHeldBack"}', value: 1}
          - {labels: '{alertname="HoldfastCheckBad"}', value: 1}
