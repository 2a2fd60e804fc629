"""Regenerates certificates_8e54cabd/: the peer-certificates.pem of a protector that has met the replacement of p3.

The sample also has that protector's credentials, and those of the old and the new p3. All keys were made for this test.
The certificates expire ten years after they are written.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests:packaging:tests/cli/setup python3 -B tests/upgrade/write_certificates_8e54cabd.py
"""
import pathlib
import shutil

from cli.tool import Cluster
from harness.processes import Run, free_ports, wait_until
from older_data import holdfast
from replaced_test import WAIT, status

SAMPLE = pathlib.Path(__file__).resolve().with_name("certificates_8e54cabd")
STORED = "peer-certificates.pem"

if __name__ == "__main__":
    shutil.rmtree(SAMPLE, ignore_errors=True)
    with Run("stored") as run:
        cluster = Cluster(run, members=3, quorum=2)
        changed = shutil.copytree(cluster.folder, run.path("changed"))
        cluster.start().wait_voting()
        holdfast("cluster", "replace-member", "--dir", changed, f"--member=p3=https://127.0.0.1:{free_ports(1)[0]}")
        assert status(cluster.urls["p1"], f"{changed}/p3", "p3") == 200
        stored = pathlib.Path(run.path("home-p1-data"), STORED)
        new = pathlib.Path(changed, "p3/p3.pem").read_text()
        wait_until(lambda: stored.exists() and new in stored.read_text(), WAIT, "the new certificate to be stored")
        for name, folder in ("p1", cluster.path("p1")), ("old-p3", cluster.path("p3")), ("new-p3", f"{changed}/p3"):
            shutil.copytree(folder, SAMPLE / name, ignore=None if name == "p1" else shutil.ignore_patterns("cluster.toml"))
        shutil.copy(stored, SAMPLE)
