# Inventory of a pair with a witness. See docs/integrate/declarative.md.
---
protectors:
  hosts:
    10.0.1.1: {holdfast_protector: p1}
    10.0.1.2: {holdfast_protector: p2}
    10.0.1.3: {holdfast_protector: p3}
instances:
  vars:
    holdfast_followed_files: [proposer-settings.toml]
    holdfast_secret_files: [keystores, pairing-secret]
    holdfast_options:
      keystores: /etc/holdfast/keystores
      proposer-settings: /etc/holdfast/proposer-settings.toml
      pairing-secret-file: /etc/holdfast/pairing-secret
      external-monitoring: true
  hosts:
    10.0.1.1:
      holdfast_role: primary
      holdfast_host_options:
        beacon-nodes: [http://127.0.0.1:5052]
        control-listen: 10.0.1.1:7772
        expect-secondary: "yes"
    10.0.1.2:
      holdfast_role: secondary
      holdfast_host_options:
        beacon-nodes: [http://127.0.0.1:5052]
        control-listen: 10.0.1.2:7772
        primary: https://10.0.1.1:7772
