"""Regenerates approval_8e54cabd/: the key stores of a pair whose secondary was reinstalled. `holdfast keys pair` has approved its
new pairing key at the primary, and the two have not met since. All keys were made for this test.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests:packaging python3 -B tests/upgrade/write_approval_8e54cabd.py
"""
import contextlib
import json
import pathlib
import shutil
import sqlite3

from harness.cluster import Instance, Primary, TlsCluster
from harness.pair import Secondary, times_for
from harness.processes import Run, free_ports, wait_until
from harness.rig import FEE_RECIPIENT, NO_DETECTION, TIMEOUT, start_rig
from keys_2644558_data import key_folder
from older_data import holdfast

SAMPLE = pathlib.Path(__file__).resolve().with_name("approval_8e54cabd")
ROLES = ("primary", "secondary")


def start_pair(run: Run) -> tuple[Instance, Instance]:
    """With certificates: without them, a shared token replaces the approval."""
    rig = start_rig(run, nodes=1, validators=2, members=0)
    cluster = TlsCluster(run, "home", rig.chain, free_ports(4)).start()
    key_folder(run, "data")
    options = {role: ["--data-dir", key_folder(run, f"data/{role}"), "--fee-recipient", FEE_RECIPIENT, *NO_DETECTION,
                      *times_for(rig.chain.time.slot_ms)] for role in ROLES}
    primary = Primary(run, rig.chain.nodes, rig.keystores, cluster, options["primary"], control=True)
    cluster.file = cluster.path("secondary", "cluster.toml")
    primary.wait_state("on_duty")
    return primary, Secondary(run, rig.chain.nodes, rig.keystores, cluster, f"https://127.0.0.1:{primary.control_port}", options["secondary"]).start()


def store_of(run: Run, role: str) -> pathlib.Path:
    return pathlib.Path(run.path(f"data/{role}/keymanager"))


def partners_of_primary(run: Run) -> list[str]:
    """Their public pairing keys, from the current registry or else from that of 8e54cabd."""
    database = store_of(run, "primary") / "registry.sqlite"
    if database.exists():
        with contextlib.closing(sqlite3.connect(database)) as connection:
            (head,) = connection.execute("SELECT content FROM registry WHERE name = ?", ["head"]).fetchone()
        return list(json.loads(head)["pairing"]["keys"].values())
    registry = store_of(run, "primary") / "book.json"
    return list(json.loads(registry.read_text())["pairing"]["keys"].values()) if registry.exists() else []


if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run_:
        primary, secondary = start_pair(run_)
        wait_until(lambda: partners_of_primary(run_), TIMEOUT, "the first pairing")
        for instance in primary, secondary:
            instance.process.stop()
        shutil.rmtree(store_of(run_, "secondary"))
        secondary.start()
        wait_until((store_of(run_, "secondary") / "pairing-key").exists, TIMEOUT, "a new pairing key")
        secondary.process.stop()
        key = holdfast("keys", "pair", "--data-dir", run_.path("data/secondary")).split()[-1]
        holdfast("keys", "pair", key, "--data-dir", run_.path("data/primary"))
        for role in ROLES:
            shutil.copytree(store_of(run_, role), SAMPLE / "data" / role / "keymanager")
