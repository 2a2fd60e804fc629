"""Regenerates notifications_8e54cabd/: the record of a primary that has notified an outage and a lost quorum.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests python3 -B tests/upgrade/write_notifications_8e54cabd.py
"""
import pathlib
import shutil

from harness.cluster import Chain, Cluster, Primary
from harness.processes import Run, wait_until
from harness.webhook import Receiver
from instances_5114cf6_data import start_pair_chain
from keys_2644558_data import IN_FOLDER, key_folder
from stored_data import DEFAULT_FEE_RECIPIENT

SAMPLE = pathlib.Path(__file__).resolve().with_name("notifications_8e54cabd")
RECORD = "data/primary.notifications.json"


def start_primary(run: Run, chain: Chain, cluster: Cluster, receiver: Receiver) -> Primary:
    primary = Primary(run, chain.nodes, key_folder(run, "keys", *IN_FOLDER), cluster,
                      ["--data-dir", key_folder(run, "data"), "--fee-recipient", DEFAULT_FEE_RECIPIENT, "--doppelganger-detection", "off",
                       "--notify", receiver.url])
    primary.wait_state("on_duty")
    return primary


if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run_:
        chain_, cluster_ = start_pair_chain(run_)
        running = start_primary(run_, chain_, cluster_, Receiver())
        chain_.time.wait_slot(10)
        chain_.faults(0, down=True)
        cluster_.members[0].kill()
        record = pathlib.Path(run_.path(RECORD))
        wait_until(lambda: record.exists() and "outage" in record.read_text(), 120, "both warnings")
        running.process.stop()
        (SAMPLE / "data").mkdir(parents=True)
        shutil.copy(record, SAMPLE / RECORD)
