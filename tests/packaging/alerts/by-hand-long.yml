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
      # This instance reports its certificate as a problem.
      - series: 'holdfast_certificate_expiry_seconds{job="holdfast", instance="secondary"}'
        values: '2600000x400'
      - series: 'holdfast_problems{job="holdfast", instance="secondary"}'
        values: '1x400'
    alert_rule_test:
      - {eval_time: 2h, alertname: HoldfastCertificateEnding}
      - eval_time: 5h
        alertname: HoldfastCertificateEnding
        exp_alerts:
          - exp_labels: {severity: warning, code: certificate_expires, job: holdfast, instance: primary}
            exp_annotations:
              summary: "A certificate of primary expires in 29d 21h 13m 20s."
              description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
              runbook: "operate/alerts.md#holdfastcertificateending"

  - name: a protector's certificate in its last day
    interval: 1m
    input_series:
      - series: 'holdfast_protector_certificate_expiry_seconds{job="holdfast-protector", instance="p1"}'
        values: '100800x300'
    alert_rule_test:
      - eval_time: 2h
        alertname: HoldfastCertificateEnding
        exp_alerts:
          - exp_labels: {severity: warning, code: certificate_expires, job: holdfast-protector, instance: p1}
            exp_annotations:
              summary: "A certificate of p1 expires in 1d 2h 0m 0s."
              description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
              runbook: "operate/alerts.md#holdfastcertificateending"
      - eval_time: 4h
        alertname: HoldfastCertificateEnding
        exp_alerts:
          - exp_labels: {severity: critical, code: certificate_expires, job: holdfast-protector, instance: p1}
            exp_annotations:
              summary: "A certificate of p1 expires in 1d 0h 0m 0s."
              description: "Run `holdfast setup renew` on that machine. The certificates are reloaded without a restart."
              runbook: "operate/alerts.md#holdfastcertificateending"

  - name: wrong head votes, attestations not included, suspended validators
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
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="HoldfastWrongHeads"}', value: 1}
          - {labels: '{alertname="HoldfastNotIncluded"}', value: 1}
          - {labels: '{alertname="HoldfastValidatorsHeldBack"}', value: 1}

  - name: one validator raises no alert for two misses or three wrong head votes, but does for one more
    interval: 1m
    input_series:
      - {series: 'vc_published_attestations_total{pair="quiet"}', values: '0+0.15x60'}
      - {series: 'vc_included_attestations_total{pair="quiet"}', values: '0+0.15x60'}
      - {series: 'vc_attestation_votes_total{pair="quiet", vote="head", right="true"}', values: '0+0.15x60'}
      - {series: 'vc_attestation_votes_total{pair="quiet", vote="head", right="false"}', values: '0x20 3x40'}
      - {series: 'vc_not_included_attestations_total{pair="quiet", result="missed"}', values: '0x40 2x20'}
      - {series: 'duty_missed_total{pair="quiet", duty="attestation"}', values: '0x40 2x20'}
      - {series: 'vc_published_attestations_total{pair="faulty"}', values: '0+0.15x60'}
      - {series: 'vc_included_attestations_total{pair="faulty"}', values: '0+0.15x60'}
      - {series: 'vc_attestation_votes_total{pair="faulty", vote="head", right="true"}', values: '0+0.15x60'}
      - {series: 'vc_attestation_votes_total{pair="faulty", vote="head", right="false"}', values: '0x20 4x40'}
      - {series: 'vc_not_included_attestations_total{pair="faulty", result="missed"}', values: '0x40 3x20'}
      - {series: 'duty_missed_total{pair="faulty", duty="attestation"}', values: '0x40 3x20'}
    promql_expr_test:
      - expr: count by (pair) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{pair="faulty"}', value: 3}
