"""Regenerates keys_2644558/; keys_2644558_data.py describes it.

    HOLDFAST_BIN=FOLDER PYTHONPATH=tests python3 -B tests/upgrade/write_keys_2644558.py

The folder has the programs of 2644558 or 7e0e3783.
"""
import pathlib
import shutil

import keys_2644558_data as data
from harness import http_json
from harness.pair import Secondary, times_for
from harness.processes import Run, free_port, wait_until
from instances_5114cf6_data import start_pair_chain
from older_data import holdfast
from stored_data import DEFAULT_FEE_RECIPIENT, keystore_file, pubkey


def write_data(run: Run) -> None:
    chain, cluster = start_pair_chain(run)
    folder, api = data.key_folder(run, "data"), f"127.0.0.1:{free_port()}"
    primary = data.start_primary(run, chain, cluster)
    settings = pathlib.Path(run.path("etc/holdfast"))
    settings.mkdir(parents=True)
    shutil.copy(cluster.file, settings)
    (settings / "primary.toml").write_text(
        f'control-socket = "{primary.socket}"\ndata-dir = "{folder}"\nkeystores = "{run.path("keys")}"\ncluster = "{cluster.file}"\n'
        f'listen = "127.0.0.1:{primary.port}"\nbeacon-nodes = ["{chain.nodes[0]}"]\n')
    source = data.key_folder(run, "added", data.ADDED)
    (source / "settings.toml").write_text(f'[keys."{pubkey(run, data.ADDED)}"]\nfee_recipient = "{data.IMPORTED}"\ngas_limit = 41000000\n')
    holdfast("keys", "add", "--from", source, "--new-validators", "--cluster", settings / "cluster.toml")
    holdfast("set", "--fee-recipient", data.SET_DEFAULT, "--graffiti", "stored", "--root", run.folder, "--yes")
    holdfast("set", "--fee-recipient", data.SET_OWN, "--validators", pubkey(run, data.WITH_OWN), "--root", run.folder, "--yes")

    keys = data.key_folder(run, "secondary-keys", data.WITH_DEFAULT, data.WITH_OWN, data.DISABLED)
    (keys / "settings.toml").write_text(f'[keys."{pubkey(run, data.DISABLED)}"]\nenabled = false\n')
    Secondary(run, chain.nodes, keys, cluster, primary.control_url,
              ["--data-dir", data.key_folder(run, "secondary-data"), "--fee-recipient", DEFAULT_FEE_RECIPIENT, "--keymanager-listen", api,
               "--keymanager-no-token", *times_for(chain.time.slot_ms)]).start().wait_state("armed")
    deleted, peer_keys = pubkey(run, data.DELETED), folder / "primary.peer-keys.json"
    keystore, password = (keystore_file(run, data.DELETED, suffix).read_text().strip() for suffix in ("json", "txt"))
    http_json.request("POST", f"http://{api}/eth/v1/keystores", {"keystores": [keystore], "passwords": [password]}, 30)
    http_json.request("DELETE", f"http://{api}/eth/v1/keystores", {"pubkeys": [deleted]}, 30)
    wait_until(lambda: peer_keys.exists() and deleted in peer_keys.read_text(), 30, "the secondary's lists")
    primary.process.stop()
    shutil.copytree(folder / "keymanager", data.SAMPLE / "data/keymanager")
    shutil.copy(peer_keys, data.SAMPLE / "data")


def write_effect(run: Run) -> None:
    data.restore(run)
    (data.SAMPLE / "validators.json").write_text(data.start_primary(run, *start_pair_chain(run)).ask("/v1/validators")[1])


if __name__ == "__main__":
    shutil.rmtree(data.SAMPLE, ignore_errors=True)
    for write in write_data, write_effect:
        with Run("stored") as run_:
            write(run_)
