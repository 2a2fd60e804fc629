"""A protector database of release 5114cf6 opens with its halts, and they can be lifted.

halts_5114cf6/ holds the cluster file and the database of a sole protector whose operator halted three keys and lifted the third.
To write it again:

    HOLDFAST_BIN=FOLDER_OF_5114cf6 PYTHONPATH=tests python3 -B tests/upgrade/halts_5114cf6_test.py write
"""
import json
import re
import shutil
import sys
import unittest
from pathlib import Path

from harness import http_json
from harness.cluster import Protector
from harness.processes import Run, free_port
from older_data import holdfast

DATA = Path(__file__).with_name("halts_5114cf6")
KEYS = ["0x" + 48 * byte for byte in ("a1", "a2", "a3")]
GENESIS_ROOT = "0x" + 32 * "42"


def write() -> None:
    with Run("halts") as run:
        port = free_port()
        holdfast("cluster", "create", "--dir", run.path("home"), "--name", "older", "--quorum", 1,
                 "--member", f"p1=http://127.0.0.1:{port}", "--genesis-time", 1_700_000_000,
                 "--genesis-validators-root", GENESIS_ROOT, "--slot-duration-ms", 12000, "--slots-per-epoch", 32)
        file = run.path("home/cluster.toml")
        protector = Protector(run, file, "p1", port).launch(init=True).ready().voting()
        holdfast("protection", "enrol", *KEYS, "--cluster", file, "--operator", "admin")
        holdfast("protection", "halt", *KEYS, "--cluster", file, "--operator", "admin")
        holdfast("protection", "lift", KEYS[2], "--cluster", file, "--operator", "admin")
        protector.process.stop()
        (DATA / "p1").mkdir(parents=True, exist_ok=True)
        shutil.copy(file, DATA)
        shutil.copy(Path(protector.data, "protection.sqlite"), DATA / "p1")


class StoredHalts(unittest.TestCase):
    def setUp(self) -> None:
        run = Run("upgrade-halts")
        self.addCleanup(run.end)
        shutil.copytree(DATA, run.path("data"))
        port = free_port()
        self.file = Path(run.path("data/cluster.toml"))
        self.file.write_text(re.sub(r"127\.0\.0\.1:\d+", f"127.0.0.1:{port}", self.file.read_text()))
        self.protector = Protector(run, str(self.file), "p1", port)
        self.protector.data = run.path("data/p1")
        self.protector.launch().ready()

    def protection(self, *words: str) -> str:
        return holdfast("protection", *words, "--cluster", self.file, "--operator", "admin")

    def halts(self) -> dict[str, list[str]]:
        return {halt["pubkey"]: halt["reasons"] for halt in json.loads(self.protection("halts", "--json"))["halts"]}

    def as_older_command(self, method: str, key: str) -> int:
        body = {"cluster": self.protector.status()["cluster"], "instance": "admin", "generation": "0",
                "genesis_validators_root": GENESIS_ROOT, "pubkeys": [key]}
        status, text = http_json.request(method, self.protector.url + "/v1/halts", body)
        self.assertEqual(status, 200, text)
        return int(json.loads(text)["changed"])

    def test_they_hold_until_their_keys_are_lifted(self) -> None:
        self.assertEqual(self.halts(), {KEYS[0]: ["unspecified"], KEYS[1]: ["unspecified"]})
        self.assertRegex(self.protection("lift", "--all"), r"(?s)Not lifted by --all.*unspecified \(2 keys\).*0 no longer halted")
        self.assertEqual(self.halts(), {KEYS[0]: ["unspecified"], KEYS[1]: ["unspecified"]}, "they may have moved")
        self.assertRegex(self.protection("lift", *KEYS[:2]), r"(?s)without a recorded reason.*2 no longer halted")
        self.protector.kill()
        self.protector.launch().ready()
        self.assertEqual(self.halts(), {})

    def test_the_older_commands_lift_and_set_halts(self) -> None:
        self.assertEqual(self.as_older_command("DELETE", KEYS[0]), 1)
        self.assertEqual(self.as_older_command("POST", KEYS[0]), 1)
        self.protection("halt", KEYS[2])
        self.assertEqual(self.as_older_command("DELETE", KEYS[2]), 1)
        self.assertEqual(self.halts(), {KEYS[0]: ["unspecified"], KEYS[1]: ["unspecified"]})


if __name__ == "__main__":
    if sys.argv[1:] == ["write"]:
        write()
    else:
        unittest.main()
