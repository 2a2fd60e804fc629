"""Regenerates backup_cd8e1f75/: a key backup that holds its password.

    HOLDFAST_BIN=FOLDER_OF_cd8e1f75 PYTHONPATH=tests python3 -B tests/upgrade/write_backup_cd8e1f75.py
"""
import json
import pathlib
import shutil

from harness.cluster import Chain
from harness.processes import Run
from older_data import holdfast

SAMPLE = pathlib.Path(__file__).resolve().with_name("backup_cd8e1f75")
OWN_RECIPIENT = "0x" + "5c" * 20

if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run_:
        folder = pathlib.Path(run_.path("keys"))
        Chain(run_, nodes=1, validators=8, slot_ms=3000, keystores=str(folder), keys="0:1")
        key = "0x" + json.loads(next(folder.glob("*.json")).read_text())["pubkey"]
        (folder / "settings.toml").write_text(f'[keys."{key}"]\nfee_recipient = "{OWN_RECIPIENT}"\n')
        holdfast("keys", "backup", "--all", "--without-history", "--keystores", folder, "--to", SAMPLE)
