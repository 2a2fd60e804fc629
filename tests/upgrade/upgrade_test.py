"""Databases, the cluster file and the duty cache of an older version are used unchanged."""
import json
import os
import re
import shutil
import time
import unittest

from harness import http_json
from harness.cluster import START_TIMEOUT, Chain, Cluster, Primary, Protector
from harness.processes import Run, free_ports
from older_data import DATA, MEMBERS, SEED, VALIDATORS, holdfast


def read(name):
    with open(os.path.join(DATA, name), encoding="utf-8") as file:
        return file.read()


class Databases(unittest.TestCase):
    """Runs three protectors on the old databases, in the epoch after the last recorded attestation."""

    def setUp(self):
        run = Run("upgrade-databases")
        self.addCleanup(run.end)
        shutil.copytree(DATA, run.path("data"))
        self.records = json.loads(read("records.json"))["data"]
        self.epoch = max(int(entry["signed_attestations"][0]["target_epoch"]) for entry in self.records) + 1
        self.file = run.path("data/cluster.toml")
        ports = free_ports(len(MEMBERS))
        self.write_file(ports)
        self.members = [Protector(run, self.file, name, port) for name, port in zip(MEMBERS, ports)]
        for member in self.members:
            member.data = run.path("data/" + member.name)
        self.connection = ["--cluster", self.file, "--operator", "admin"]

    def write_file(self, ports):
        """Rewrites the cluster file with these ports, and with a genesis time that makes self.epoch the current epoch."""
        text = read("cluster.toml")
        slot_ms, slots = (int(re.search(name + r" = (\d+)", text)[1]) for name in ("slot-duration-ms", "slots-per-epoch"))
        genesis = int(time.time() - self.epoch * slots * slot_ms / 1000)
        text = re.sub(r"genesis-time = \d+", f"genesis-time = {genesis}", text)
        places = iter(ports)
        text = re.sub(r"127\.0\.0\.1:\d+", lambda _: f"127.0.0.1:{next(places)}", text)
        with open(self.file, "w", encoding="utf-8") as file:
            file.write(text)

    def start(self, *options):
        for member in self.members:
            member.launch(options=options).ready()
        for member in self.members:
            member.voting()

    def ask(self, member, path, generation, **what):
        status = member.status()
        head = {"cluster": status["cluster"], "instance": "primary", "generation": str(generation), "request_id": "1",
                "genesis_validators_root": json.loads(read("records.json"))["metadata"]["genesis_validators_root"]}
        return http_json.post(f"{member.url}/v1/{path}", {**head, **what})

    def verdicts(self, generation, key, root, source, target):
        message = {"pubkey": key, "signing_root": root, "source_epoch": str(source), "target_epoch": str(target)}
        responses = [self.ask(member, "attestations", generation, messages=[message]) for member in self.members]
        return {response["verdicts"][0]["verdict"] for response in responses}

    def test_old_records_are_enforced(self):
        self.start()
        file = os.path.join(os.path.dirname(self.file), "now.json")
        holdfast("protection", "export", "--while-signing", file, *self.connection)
        with open(file, encoding="utf-8") as exported:
            self.assertEqual(json.load(exported)["data"], self.records)
        halted, other = self.records[0]["pubkey"], self.records[1]
        self.assertIn(halted, holdfast("protection", "halts", *self.connection))
        generation = int(self.members[0].status()["generation"])
        self.assertGreater(generation, 0)
        generation += 1
        for member in self.members:
            self.assertTrue(self.ask(member, "generations", generation)["promised"])
        attestation = other["signed_attestations"][0]
        source, target = int(attestation["source_epoch"]), int(attestation["target_epoch"])
        another = "0x" + 32 * "5a"
        self.assertEqual(self.verdicts(generation, other["pubkey"], another, source, target), {"refused"})
        self.assertEqual(self.verdicts(generation, other["pubkey"], attestation["signing_root"], source, target), {"repeated"})
        self.assertEqual(self.verdicts(generation, other["pubkey"], another, source, target + 1), {"approved"})
        self.assertEqual(self.verdicts(generation, halted, another, source, target + 1), {"refused"})

    def test_the_cluster_can_be_changed(self):
        with open(self.file, encoding="utf-8") as file:
            text = file.read().replace("quorum = 2", "quorum = 3")
        with open(self.file, "w", encoding="utf-8") as file:
            file.write(text)
        for member in self.members:
            member.launch(options=["--change-cluster"])
        for member in self.members:
            member.ready().voting()
        self.assertIn("3 of 3", holdfast("cluster", "show", "--cluster", self.file))


class DutyCache(unittest.TestCase):
    def test_an_old_cache_is_loaded(self):
        run = Run("upgrade-duties")
        self.addCleanup(run.end)
        keystores, kept = run.path("keystores"), run.path("kept")
        os.mkdir(kept)
        shutil.copy(os.path.join(DATA, "duties.json"), kept)
        chain = Chain(run, nodes=1, validators=VALIDATORS, keystores=keystores, options=["--seed", SEED])
        cluster = Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"]).start()
        primary = Primary(run, chain.nodes, keystores, cluster, ["--data-dir", kept])
        primary.process.wait_line("duties of epoch 0 from the duty cache: 16 active", START_TIMEOUT)
