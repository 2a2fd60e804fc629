"""The current programs read what the instances and commands of 5114cf6 stored, with the same values (instances_5114cf6_data.py)."""
import csv
import io
import json
import os
import pathlib
import shutil
import sqlite3
import subprocess
import unittest
from contextlib import closing

import instances_5114cf6_data as data
from harness.cluster import program
from harness.processes import Run, free_ports, wait_until
from older_data import holdfast
from stored_data import STORED, Instance, pubkey, start_chain

TIMEOUT = 60


class Instances(unittest.TestCase):
    def setUp(self) -> None:
        self.run_ = Run("upgrade-instances")
        self.addCleanup(self.run_.end)
        self.folder = pathlib.Path(shutil.copytree(data.INSTANCES, self.run_.path("stored")))
        for path in self.folder, *self.folder.rglob("*"):  # Git does not keep private file modes
            path.chmod(0o700 if path.is_dir() else 0o600)

    def assert_has_the_primarys_last_changes(self, instance: Instance | data.StoredSecondary) -> None:
        run = self.run_
        self.assertEqual({key["validating_pubkey"] for key in instance.api("GET", "keystores")},
                         {pubkey(run, validator) for validator in (*data.IN_FOLDER, data.IMPORTED, data.IMPORTED_LAST)})
        for validator, address in (0, data.OF_PRIMARY), (1, data.OF_FILE), (2, data.OF_FILE), (data.IMPORTED, data.OF_SECONDARY):
            self.assertEqual(instance.api("GET", f"validator/{pubkey(run, validator)}/feerecipient")["ethaddress"], address)

    def test_pair(self) -> None:
        run = self.run_
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(run.folder)  # it has no SETTINGS_FILE, so the saved copies apply
        with closing(sqlite3.connect(self.folder / "primary/data/earnings.sqlite")) as database:
            self.assertEqual(database.execute("PRAGMA user_version").fetchone(), (1,))
        chain, cluster = data.start_pair_chain(run, "--start-slot", 80)
        primary = data.start_primary(run, chain, cluster, self.folder)
        primary.wait_state("standby", "on_duty")
        self.assert_has_the_primarys_last_changes(primary)
        before, now = ([row | {"begins": ""} for row in csv.DictReader(io.StringIO(text))]
                       for text in ((self.folder / "primary/report.csv").read_text(), primary.must("report", "--csv")))
        self.assertGreaterEqual(len(before), 3)
        self.assertEqual([{name: row[name] for name in before[0]} for row in now[:len(before)]], before)
        report = json.loads(primary.ask(f"/v1/report?form=json&first_epoch=0&last_epoch={before[-1]['epoch']}")[1])
        self.assertEqual(int(report["totals"]["income_gwei"]), sum(int(row["income_gwei"]) for row in before))

        secondary = data.StoredSecondary(run, chain, cluster, self.folder, primary)
        secondary.process.wait_line("Synchronised keys from primary: 1 added", TIMEOUT)
        route = f"validator/{pubkey(run, 0)}/feerecipient"
        wait_until(lambda: secondary.api("GET", route)["ethaddress"] == data.OF_PRIMARY, TIMEOUT, "the primary's settings")
        for instance in primary, secondary:
            self.assert_has_the_primarys_last_changes(instance)
        secondary.api("POST", route, {"ethaddress": data.OF_SECONDARY})
        wait_until(lambda: primary.api("GET", route)["ethaddress"] == data.OF_SECONDARY, TIMEOUT, "a new change to outrank a stored one")

    def test_run_does_not_accept_a_used_statement_again(self) -> None:
        chain, _ = start_chain(self.run_)
        service = self.run_.start("run", [
            program("holdfast"), "run", "--data-dir", self.folder / "run", "--beacon-nodes", chain.nodes[0], "--keystores",
            self.folder / "primary/keystores", "--listen", "127.0.0.1:0", "--protector-port", free_ports(1)[0],
            "--last-signed-epoch", data.LAST_SIGNED_EPOCH])
        self.assertEqual(service.wait(TIMEOUT), 2, service.printed())
        self.assertIn("protection.sqlite is missing", service.printed())

    def test_witness_archive(self) -> None:
        root = pathlib.Path(self.run_.path("witness"))
        done = subprocess.run([program("holdfast"), "setup", "install", self.folder / "witness.tar.gz", "--root", root, "--start", "print"],
                              capture_output=True, text=True, timeout=TIMEOUT, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn('node-id = "p3"', (root / "etc/holdfast/protector.toml").read_text())
        self.assertIn(data.WITNESS_HOST, (root / "etc/holdfast/cluster.toml").read_text())

    def test_fee_recipient_files_of_a_node(self) -> None:
        files = self.folder / "node"
        for name in "builder_registrations_overrides.json", "builder_registrations_applied.json", "partial signatures":
            with self.subTest(name):
                node = pathlib.Path(shutil.copytree(STORED / "nodes/node0", self.run_.path(name)))
                if name.endswith(".json"):
                    shutil.copy(files / name, node)
                else:
                    holdfast("distributed", "fee-recipient", "combine", node, *files.glob("partial-*.json"))
                keys = json.loads(holdfast("keys", "list", "--json", "--keystores", node / "validator_keys"))["keys"]
                self.assertEqual([key["fee_recipient"] for key in keys], [data.OF_OVERRIDES] * 2)
