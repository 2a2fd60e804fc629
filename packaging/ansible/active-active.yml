# Inventory of two instances that sign at once, with protectors in shared mode. See docs/integrate/declarative.md.
---
protectors:
  hosts:
    10.0.1.1: {holdfast_protector: p1}
    10.0.1.2: {holdfast_protector: p2}
    10.0.1.3: {holdfast_protector: p3}
instances:
  vars:
    holdfast_followed_files: [proposer-settings.toml]
    holdfast_secret_files: [keystores]
    holdfast_options:
      keystores: /etc/holdfast/keystores
      proposer-settings: /etc/holdfast/proposer-settings.toml
      external-monitoring: true
  hosts:
    10.0.1.1:
      holdfast_role: primary
      holdfast_instance: east
      holdfast_host_options:
        beacon-nodes: [http://127.0.0.1:5052]
    10.0.1.2:
      holdfast_role: primary
      holdfast_instance: west
      holdfast_host_options:
        beacon-nodes: [http://127.0.0.1:5052]
