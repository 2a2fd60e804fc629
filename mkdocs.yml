# scripts/docs builds the manual with this file. The site loads nothing from other hosts and works from a local directory.
site_name: Holdfast
site_description: A high-availability Ethereum validator client
site_dir: build/site
use_directory_urls: false
theme:
  name: readthedocs
  highlightjs: false  # would be loaded from a CDN
  navigation_depth: 3
extra_css: [style.css]
markdown_extensions:
  - toc: {permalink: "#"}
nav:
  - Overview: index.md
  - Get started:
      - start/deployments.md
      - start/install.md
      - start/migrate.md
      - start/setup.md
      - start/single-service.md
      - start/containers.md
      - develop/simulator.md
  - Operate:
      - operate/pair.md
      - operate/keys.md
      - operate/fees-builders.md
      - operate/exits.md
      - operate/upgrade.md
      - operate/gloas.md
      - operate/monitoring.md
      - operate/wireguard.md
      - operate/recovery.md
      - operate/leave.md
      - operate/alerts.md
  - Integrate:
      - integrate/other-clients.md
      - integrate/staking-pools.md
      - integrate/eth-docker.md
      - integrate/declarative.md
      - integrate/container-pairs.md
      - integrate/load-balancers.md
      - integrate/remote-signers.md
      - integrate/signer.md
      - integrate/stakewise.md
      - integrate/distributed.md
      - integrate/dkg.md
      - integrate/distributed-network.md
      - integrate/distributed-operations.md
      - integrate/charon.md
  - Concepts:
      - concepts/slashing-protection.md
      - concepts/failover.md
      - concepts/chain-splits.md
      - concepts/duties.md
      - concepts/security.md
      - concepts/glossary.md
  - Reference:
      - reference/commands.md
      - reference/configuration.md
      - reference/proposer-settings.md
      - reference/key-folders.md
      - reference/keymanager-api.md
      - reference/validators.md
      - reference/earnings.md
      - reference/status.md
      - reference/metrics.md
      - reference/http-api.md
      - reference/protector-cluster.md
      - reference/protector-api.md
      - reference/setup.md
      - reference/run.md
      - reference/systemd.md
      - reference/packages.md
      - reference/ports-files.md
      - reference/compatibility.md
      - reference/interfaces.md
  - Results: results.md
