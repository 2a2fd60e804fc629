"""Describes instances_5114cf6/. The programs of 5114cf6 wrote it, through write_instances_5114cf6.py; all keys were made for
this test.

    primary, secondary  a pair: key folders and data directories. The key folder's settings.toml lost its last entry through
                        `holdfast keys delete`. The secondary was stopped before the primary's last Keymanager API changes.
                        The primary has earnings (schema 1), with what `holdfast report --csv` printed last
    run                 the state of a `holdfast run` service that was started with LAST_SIGNED_EPOCH
    witness.tar.gz      the witness's archive of `holdfast setup pair`
    node                what 5114cf6 added to stored/nodes/node0: a changed fee recipient and its applied copy; and the partial
                        signatures of three nodes for that change
"""
import pathlib

from harness.cluster import Chain, Cluster
from harness.pair import Secondary, times_for
from harness.processes import Run, free_ports
from stored_data import DEFAULT_FEE_RECIPIENT, VALIDATORS, Instance

INSTANCES = pathlib.Path(__file__).resolve().with_name("instances_5114cf6")
IN_FOLDER = (0, 1, 2)
IMPORTED, DELETED, IMPORTED_LAST = 4, 5, 6  # validators imported through the Keymanager API
SETTINGS_FILE = "proposers.json"  # relative, because the name of its saved copy depends on the path
OF_FILE, OF_SECONDARY, OF_PRIMARY, OF_OVERRIDES = ("0x" + digits * 20 for digits in ("22", "33", "44", "55"))
LAST_SIGNED_EPOCH = 2
WITNESS_HOST = "127.0.0.4"
TOKEN_FILE = "keymanager-token"


def start_pair_chain(run: Run, *options: object) -> tuple[Chain, Cluster]:
    """As start_chain(), with slots that are long enough for a failover."""
    chain = Chain(run, nodes=1, validators=VALIDATORS, slot_ms=1500, genesis_delay_ms=3000, keystores=run.path("all-keys"),
                  options=["--seed", 7, "--others", 24, "--block-ms", 100, *options])
    return chain, Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"]).start()


def start_primary(run: Run, chain: Chain, cluster: Cluster, folder: pathlib.Path) -> Instance:
    return Instance(run, chain, cluster, folder / "primary", "--proposer-settings", SETTINGS_FILE, *times_for(chain.time.slot_ms))


class StoredSecondary(Secondary):
    """A secondary on the folders `keystores` and `data` in `folder`/secondary, with the primary's token."""

    api = Instance.api

    def __init__(self, run: Run, chain: Chain, cluster: Cluster, folder: pathlib.Path, primary: Instance) -> None:
        self._api = f"127.0.0.1:{free_ports(1)[0]}"
        self._token = folder / "primary" / "data" / TOKEN_FILE
        super().__init__(run, chain.nodes, folder / "secondary" / "keystores", cluster, primary.control_url,
                         ["--data-dir", folder / "secondary" / "data", "--keymanager-listen", self._api, "--keymanager-token-file",
                          self._token, "--fee-recipient", DEFAULT_FEE_RECIPIENT, "--doppelganger-detection", "off",
                          "--proposer-settings", SETTINGS_FILE, *times_for(chain.time.slot_ms)])
        self.start()
