"""Regenerates hold_8e54cabd/: the chain split state of a primary whose node follows an invalid branch, during the hold and after
`holdfast accept-branch`.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests python3 -B tests/upgrade/write_hold_8e54cabd.py
"""
import pathlib
import shutil

from harness.processes import Run, SimulatedRun
from harness.split_pair import SplitPair

SAMPLE = pathlib.Path(__file__).resolve().with_name("hold_8e54cabd") / "chain-split.json"
ACCEPTED = SAMPLE.with_name("chain-split.accepted.json")


def hold_at_primary(run: Run) -> SplitPair:
    site = SplitPair(run)
    site.until(12)
    site.split(0)
    site.until(24)
    site.pair.primary.kill()
    return site


if __name__ == "__main__":
    with SimulatedRun("stored") as run_:
        primary = hold_at_primary(run_).pair.primary
        SAMPLE.parent.mkdir(exist_ok=True)
        shutil.copy(run_.path("primary/chain-split.json"), SAMPLE)
        primary.start().wait_state("on_duty", "standby")
        primary.must("accept-branch")
        primary.kill()
        shutil.copy(run_.path("primary/chain-split.json"), ACCEPTED)
