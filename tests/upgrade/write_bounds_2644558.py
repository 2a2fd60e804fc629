"""Regenerates bounds_2644558/: two protectors of that release, created in epoch EPOCH, that imported a key in the next.

    HOLDFAST_BIN=FOLDER_OF_2644558 PYTHONPATH=tests python3 -B tests/upgrade/write_bounds_2644558.py
"""

import shutil

from bounds_2644558_test import DATA
from harness.processes import Run
from protectors_5114cf6_data import EPOCH, IMPORTED, Protectors
from write_protectors_5114cf6 import trim_wal


def write(run: Run) -> None:
    cluster = Protectors(run, EPOCH)
    del cluster.members[2]
    for member in cluster.members:
        member.launch(init=True)
    cluster.wait_for("voting")
    for member in cluster.members:
        member.process.stop()
    cluster.move_to(EPOCH + 1)
    cluster.start()
    cluster.wait_for("rejoining")
    for member in cluster.members:
        cluster.import_records(member, [{"pubkey": IMPORTED, "signed_blocks": [{"slot": "77"}], "signed_attestations": []}])
    cluster.members[0].kill()  # leaves its journal uncompacted
    cluster.members[1].process.stop()
    for member in cluster.members:
        shutil.copytree(member.data, DATA / member.name, ignore=shutil.ignore_patterns("lock"))
    trim_wal(DATA / "p1" / "protection.sqlite-wal")


if __name__ == "__main__":
    shutil.rmtree(DATA, ignore_errors=True)
    with Run("bounds-2644558") as new_run:
        write(new_run)
