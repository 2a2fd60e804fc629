"""Regenerates instances_5114cf6/; instances_5114cf6_data.py describes it.

    HOLDFAST_BIN=FOLDER PYTHONPATH=tests python3 -B tests/upgrade/write_instances_5114cf6.py

The folder has the programs of 5114cf6.
"""
import json
import os
import pathlib
import shutil
import time

import instances_5114cf6_data as data
from harness import shares
from harness.cluster import program
from harness.processes import Run, free_ports, wait_until
from older_data import holdfast
from stored_data import (
    DEFAULT_FEE_RECIPIENT,
    STORED,
    keystore_file,
    pubkey,
    start_chain,
)

TIMEOUT = 120


def copy_keys(run: Run, validators: tuple[int, ...]) -> pathlib.Path:
    folder = pathlib.Path(run.path("some-keys"))
    folder.mkdir()
    for validator in validators:
        for suffix in "json", "txt":
            shutil.copy(keystore_file(run, validator, suffix), folder)
    return folder


def write_pair(run: Run) -> None:
    os.chdir(run.folder)
    pathlib.Path(data.SETTINGS_FILE).write_text(json.dumps({"default_config": {"fee_recipient": data.OF_FILE}}))
    chain, cluster = data.start_pair_chain(run)
    source, keystores = copy_keys(run, (*data.IN_FOLDER, 3)), data.INSTANCES / "primary" / "keystores"
    (source / "settings.toml").write_text(f'[keys."{pubkey(run, 3)}"]\ngas_limit = 1\n')
    for part in "primary", "secondary":
        (data.INSTANCES / part / "data").mkdir(parents=True)
    holdfast("keys", "import", "--from", source, "--to", keystores, "--history", "none", "--cluster", cluster.file)
    holdfast("keys", "delete", pubkey(run, 3), "--keystores", keystores, "--to", run.path("deleted"), "--cluster", cluster.file)
    shutil.copytree(keystores, data.INSTANCES / "secondary" / "keystores")
    primary = data.start_primary(run, chain, cluster, data.INSTANCES)
    primary.wait_state("on_duty")
    secondary = data.StoredSecondary(run, chain, cluster, data.INSTANCES, primary)

    def add(validator: int) -> None:
        keystore, password = (keystore_file(run, validator, suffix).read_text().strip() for suffix in ("json", "txt"))
        primary.api("POST", "keystores", {"keystores": [keystore], "passwords": [password]})

    add(data.IMPORTED)
    add(data.DELETED)
    chain.time.wait_slot(chain.time.first_slot(3))
    secondary.api("POST", f"validator/{pubkey(run, data.IMPORTED)}/feerecipient", {"ethaddress": data.OF_SECONDARY})
    secondary.api("POST", f"validator/{pubkey(run, 0)}/feerecipient", {"ethaddress": data.OF_SECONDARY})
    secondary.api("POST", f"validator/{pubkey(run, 1)}/feerecipient", {"ethaddress": data.OF_SECONDARY})
    primary.api("DELETE", "keystores", {"pubkeys": [pubkey(run, data.DELETED)]})
    chain.time.wait_slot(chain.time.first_slot(6) + 4)
    secondary.process.stop()
    add(data.IMPORTED_LAST)
    primary.api("POST", f"validator/{pubkey(run, 0)}/feerecipient", {"ethaddress": data.OF_PRIMARY})
    primary.api("DELETE", f"validator/{pubkey(run, 1)}/feerecipient")
    (data.INSTANCES / "primary" / "report.csv").write_text(primary.must("report", "--csv"))
    primary.process.stop()
    for name in "duties.json", "machine-identity":  # data/ has a duty cache, and the identity is that of the writing machine
        for file in data.INSTANCES.glob("*/data/" + name):
            file.unlink()


def write_run(run: Run) -> None:
    chain, _ = start_chain(run)
    root = pathlib.Path(run.path("service"))
    chain.time.wait_slot(chain.time.first_slot(data.LAST_SIGNED_EPOCH))
    service = run.start("run", [program("holdfast"), "run", "--data-dir", root, "--beacon-nodes", chain.nodes[0], "--keystores",
                                copy_keys(run, data.IN_FOLDER), "--listen", "127.0.0.1:0", "--protector-port", free_ports(1)[0],
                                "--last-signed-epoch", data.LAST_SIGNED_EPOCH])
    files = "etc/holdfast/run.toml", "var/lib/holdfast/primary/history-checked"
    wait_until((root / files[1]).exists, TIMEOUT, "the check of the slashing-protection data", describe=service.last_lines)
    service.stop()
    for name in files:
        (data.INSTANCES / "run" / name).parent.mkdir(parents=True)
        shutil.copy(root / name, data.INSTANCES / "run" / name)


def write_witness(run: Run) -> None:
    chain, _ = start_chain(run)
    holdfast("setup", "pair", "--yes", "--dir", run.path("pair"), "--primary", "127.0.0.2", "--secondary", "127.0.0.3", "--witness",
             data.WITNESS_HOST, "--beacon-nodes", chain.nodes[0], "--keystores", copy_keys(run, data.IN_FOLDER), "--fee-recipient",
             DEFAULT_FEE_RECIPIENT, "--history", "none")
    shutil.copy(run.path("pair") + "/witness.tar.gz", data.INSTANCES)


def write_node(run: Run) -> None:
    nodes, folder = pathlib.Path(shutil.copytree(STORED / "nodes", run.path("nodes"))), data.INSTANCES / "node"
    folder.mkdir()
    partials, now = [folder / f"partial-{node}.json" for node in range(3)], int(time.time())
    for node, file in enumerate(partials):
        holdfast("distributed", "fee-recipient", "sign", nodes / f"node{node}", "--all", "--fee-recipient", data.OF_OVERRIDES,
                 "--timestamp", now, "--output", file, "--yes")
    holdfast("distributed", "fee-recipient", "combine", nodes / "node0", *partials)
    chain, cluster = start_chain(run)
    node0 = shares.ShareNode(run, 0, chain.nodes, str(nodes / "node0"), cluster.start(), [])
    wait_until((nodes / "node0" / "builder_registrations_applied.json").exists, TIMEOUT, "the applied copy")
    node0.instance.process.stop()
    for file in (nodes / "node0").iterdir():
        if not (STORED / "nodes" / "node0" / file.name).exists():
            shutil.copy(file, folder)


if __name__ == "__main__":
    shutil.rmtree(data.INSTANCES, ignore_errors=True)
    data.INSTANCES.mkdir()
    for write in write_witness, write_node, write_run, write_pair:
        with Run("stored") as run_:
            write(run_)
