"""Regenerates protectors_5114cf6/: what three protectors of that release store.

    HOLDFAST_BIN=FOLDER_OF_5114cf6 PYTHONPATH=tests python3 -B tests/upgrade/write_protectors_5114cf6.py
"""

import os
import shutil
from pathlib import Path

from harness.processes import Run
from protectors_5114cf6_data import (
    CLAIMS,
    DATA,
    EPOCH,
    HALTED,
    IMPORTED,
    SIGNING,
    Protectors,
    checkpoint,
)


def trim_wal(path: Path) -> None:
    """Removes the megabytes that are allocated after the last frame. SQLite ignores frames without the header's salt."""
    wal = path.read_bytes()
    frame = 24 + int.from_bytes(wal[8:12], "big")
    end = 32
    while wal[end + 8 : end + 16] == wal[16:24]:
        end += frame
    path.write_bytes(wal[:end])


def write(run: Run) -> None:
    cluster = Protectors(run, EPOCH)
    for member in cluster.members:
        member.launch(options=["--bootstrap"])
    cluster.wait_for("rejoining")
    for member in cluster.members:
        member.process.stop()
    cluster.move_to(EPOCH + 1)
    cluster.start()
    cluster.wait_for("voting")
    record = {"pubkey": IMPORTED, "signed_blocks": [{"slot": "77"}], "signed_attestations": []}
    dispute = {"witness": "primary", "sequence": "1", "state": "dismissed", "claims": CLAIMS}
    data = {"slot": str(32 * (EPOCH + 1)), "index": "0", "beacon_block_root": checkpoint(0, 9)["root"]}
    data |= {"source": checkpoint(EPOCH, 1), "target": checkpoint(EPOCH + 1, 2)}
    for member in cluster.members:
        cluster.post(member, "attestations", data=data, domain="0x01" + 62 * "0", pubkeys=[SIGNING, HALTED])
        cluster.post(member, "halts", pubkeys=[HALTED])
        cluster.post(member, "disputes", disputes=[dispute])
        cluster.import_records(member, [record])
    cluster.members[0].kill()  # leaves its journal uncompacted
    for member in cluster.members[1:]:
        member.process.stop()
    for member in cluster.members:
        shutil.copytree(member.data, os.path.join(DATA, member.name), ignore=shutil.ignore_patterns("lock"))
    trim_wal(Path(DATA, "p1", "protection.sqlite-wal"))


if __name__ == "__main__":
    shutil.rmtree(DATA, ignore_errors=True)
    with Run("protectors-5114cf6") as new_run:
        write(new_run)
