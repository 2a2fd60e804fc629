"""Regenerates alarms_8e54cabd/: the key registry of a primary that has `notify` in its options, and a graffiti from `holdfast set`.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests python3 -B tests/upgrade/write_alarms_8e54cabd.py
"""
import pathlib
import shutil

from harness.cluster import Chain, Cluster, Primary
from harness.processes import Run
from instances_5114cf6_data import start_pair_chain
from keys_2644558_data import IN_FOLDER, key_folder
from older_data import holdfast
from stored_data import DEFAULT_FEE_RECIPIENT

SAMPLE = pathlib.Path(__file__).resolve().with_name("alarms_8e54cabd")
CONFIGURED = "http://127.0.0.1:1"


def start_primary(run: Run, chain: Chain, cluster: Cluster) -> Primary:
    """`holdfast set --root` finds it in the run's folder."""
    primary = Primary(run, chain.nodes, key_folder(run, "keys", *IN_FOLDER), cluster,
                      ["--data-dir", key_folder(run, "data"), "--fee-recipient", DEFAULT_FEE_RECIPIENT, "--doppelganger-detection", "off",
                       "--notify", CONFIGURED], control=True)
    primary.wait_state("standby", "on_duty")
    settings = pathlib.Path(run.path("etc/holdfast"))
    settings.mkdir(parents=True, exist_ok=True)
    (settings / "primary.toml").write_text(f'control-socket = "{primary.socket}"\n')
    return primary


if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run_:
        running = start_primary(run_, *start_pair_chain(run_))
        holdfast("set", "--graffiti", "stored", "--root", run_.folder, "--yes")
        running.process.stop()
        shutil.copytree(run_.path("data/keymanager"), SAMPLE / "data/keymanager")
