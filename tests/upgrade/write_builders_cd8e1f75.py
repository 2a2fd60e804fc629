"""Regenerates builders_cd8e1f75/: the key registry of a primary with builders and a gas limit from `holdfast set`.

    HOLDFAST_BIN=FOLDER_OF_cd8e1f75 PYTHONPATH=tests python3 -B tests/upgrade/write_builders_cd8e1f75.py
"""
import pathlib
import shutil

from harness.processes import Run
from instances_5114cf6_data import start_pair_chain
from older_data import holdfast
from write_alarms_8e54cabd import start_primary

SAMPLE = pathlib.Path(__file__).resolve().with_name("builders_cd8e1f75")
GAS_LIMIT = 36_000_000

if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run_:
        running = start_primary(run_, *start_pair_chain(run_))
        holdfast("set", "--builder", "on", "--gas-limit", GAS_LIMIT, "--root", run_.folder, "--yes")
        running.process.stop()
        shutil.copytree(run_.path("data/keymanager"), SAMPLE / "data/keymanager")
