# Example for monitoring a pair. Merge it into your prometheus.yml and replace the addresses.
rule_files:
  - /usr/share/doc/holdfast/examples/prometheus/holdfast.rules.yml

scrape_configs:
  # The --listen addresses of the primary and the secondary.
  - job_name: holdfast
    scrape_interval: 15s
    static_configs:
      - targets: ["10.0.0.1:7770", "10.0.0.2:7771"]
        # labels: {pair: home}      # with several pairs: name each one, and use the same label for its protectors

  # Optional: the --metrics-listen addresses of the protectors. Most alerts need only the instances' metrics. Give Prometheus
  # no certificate of the cluster: any of them can halt validators.
  - job_name: holdfast-protector
    scrape_interval: 15s
    static_configs:
      - targets: ["10.0.0.1:9101", "10.0.0.2:9101", "10.0.0.3:9101"]

  # Optional: the --metrics-listen addresses of signers. They have their own protectors, so they need their own pair label.
  # - job_name: holdfast-signer
  #   scrape_interval: 15s
  #   static_configs:
  #     - targets: ["127.0.0.1:9001"]
  #       labels: {pair: signers}
