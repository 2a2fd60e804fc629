"""Regenerates instance_halts_8e54cabd/: an instance's copy of one halt and one lifted halt.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests python3 -B tests/upgrade/write_instance_halts_8e54cabd.py
"""
import json
import os
import pathlib
import shutil

from harness.cluster import Primary, program
from harness.processes import Run, SimulatedRun, run_program
from harness.rig import FINALIZING, Rig, start_rig

SAMPLE = pathlib.Path(__file__).resolve().with_name("instance_halts_8e54cabd") / "instance-halts.json"


def start_chain(run: Run) -> tuple[Rig, list[str]]:
    """Returns the rig and its three keys."""
    rig = start_rig(run, nodes=1, validators=3, members=1, quorum=1, sim_options=FINALIZING)
    os.mkdir(run.path("data"), 0o700)
    return rig, ["0x" + json.loads(file.read_text())["pubkey"] for file in sorted(pathlib.Path(rig.keystores).glob("*.json"))]


def start_primary(rig: Rig) -> Primary:
    primary = Primary(rig.run_, rig.chain.nodes, rig.keystores, rig.cluster, ["--data-dir", rig.run_.path("data")])
    primary.wait_ready()
    return primary


if __name__ == "__main__":
    with SimulatedRun("stored") as run_:
        rig_, keys = start_chain(run_)
        start_primary(rig_)
        for words in (["halt", keys[0]], ["halt", keys[1]], ["lift", keys[1]]):
            rig_.chain.time.wait_slot(rig_.chain.time.slot() + 2)
            assert run_program([program("holdfast"), "protection", *words, "--cluster", rig_.cluster.file], 60).returncode == 0
        rig_.chain.time.wait_slot(rig_.chain.time.slot() + 2)
        SAMPLE.parent.mkdir(exist_ok=True)
        shutil.copy(run_.path("data/instance-halts.json"), SAMPLE)
