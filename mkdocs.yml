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
      - start/compatibility.md
      - start/install.md
      - start/setup.md
      - start/single-service.md
      - start/containers.md
      - start/migrate.md
  - Operate:
      - operate/pair.md
      - operate/upgrade.md
      - operate/protectors.md
      - operate/keys.md
      - operate/keymanager.md
      - operate/exits.md
      - operate/fees-builders.md
      - operate/validators.md
      - operate/earnings.md
      - operate/monitoring.md
      - operate/alerts.md
      - operate/systemd.md
      - operate/load-balancers.md
      - operate/troubleshooting.md
  - Integrate:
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
      - concepts/duties.md
      - concepts/security.md
      - concepts/glossary.md
  - Reference:
      - reference/commands.md
      - reference/configuration.md
      - reference/metrics.md
      - reference/missed-duties.md
      - reference/stops.md
      - reference/http-api.md
      - reference/protector-api.md
      - reference/ports-files.md
  - Develop:
      - develop/architecture.md
      - develop/audit.md
      - develop/dependencies.md
      - develop/beacon-clients.md
      - develop/simulator.md
      - develop/testing.md
      - develop/scenarios.md
      - develop/models.md
      - develop/test-data.md
      - develop/releasing.md
      - develop/results.md
