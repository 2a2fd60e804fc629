"""Regenerates hold_8e54cabd/: the chain split state of a primary whose node follows an invalid branch.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests python3 -B tests/upgrade/write_hold_8e54cabd.py
"""
import pathlib
import shutil

from harness.processes import Run, SimulatedRun
from harness.split_pair import SplitPair

SAMPLE = pathlib.Path(__file__).resolve().with_name("hold_8e54cabd") / "chain-split.json"


def hold_at_primary(run: Run) -> SplitPair:
    site = SplitPair(run)
    site.until(12)
    site.split(0)
    site.until(24)
    site.pair.primary.kill()
    return site


if __name__ == "__main__":
    with SimulatedRun("stored") as run_:
        hold_at_primary(run_)
        SAMPLE.parent.mkdir(exist_ok=True)
        shutil.copy(run_.path("primary/chain-split.json"), SAMPLE)
