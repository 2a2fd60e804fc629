"""`holdfast run` on the simulated chain: restarts with the same command, supervision of child processes, and lost data."""
import json
import os
import shutil
import signal
import subprocess
import unittest

from harness import http_json
from harness.cluster import Chain, program
from harness.processes import Process, Run, free_ports, wait_until

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
LONG = 120


def is_alive(process: int) -> bool:
    try:
        with open(f"/proc/{process}/stat", encoding="utf-8") as file:
            return file.read().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class Service(unittest.TestCase):
    def setUp(self) -> None:
        self.run_ = Run("run-service")
        self.addCleanup(self.run_.end)
        self.data, self.keys = self.run_.path("data"), self.run_.path("keys")
        self.chain = Chain(self.run_, nodes=1, validators=16, slot_ms=1500, genesis_delay_ms=3000, keystores=self.keys)
        self.status_port, self.protector_port, self.api_port = free_ports(3)
        self.starts = 0

    def start(self, *args: object) -> Process:
        self.starts += 1
        argv = [program("holdfast"), "run", "--data-dir", self.data, "--beacon-nodes", self.chain.nodes[0], "--fee-recipient",
                FEE_RECIPIENT, "--listen", f"127.0.0.1:{self.status_port}", "--protector-port", self.protector_port,
                "--doppelganger-detection", "off", *args]
        return self.run_.start(f"run-{self.starts}", argv)

    def run_cli(self, *args: str) -> str:
        done = subprocess.run([program("holdfast"), *args, "--data-dir", self.data], capture_output=True, text=True, timeout=LONG,
                              check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def check(self) -> str:
        argv = [program("holdfast"), "check", "--root", self.data]
        return subprocess.run(argv, capture_output=True, text=True, timeout=LONG, check=False).stdout

    def probe(self, path: str) -> int:
        try:
            return int(http_json.request("GET", f"http://127.0.0.1:{self.status_port}{path}")[0])
        except http_json.HttpError:
            return 0

    def child(self, part: str) -> int:
        with open(os.path.join(self.data, "run", "holdfast", part + ".pid"), encoding="utf-8") as file:
            return int(file.read())

    def wait_for_attestation(self, service: Process) -> None:
        before = self.chain.totals(range(1000)).included
        first = self.chain.time.slot() + 1

        def attested() -> bool:
            self.assertIsNone(service.exit_code, service.printed())
            now = self.chain.time.slot()
            received = any(self.chain.accepted(slot) for slot in range(max(first, now - 3), now + 1))
            return received and bool(self.chain.totals(range(1000)).included > before)

        wait_until(attested, LONG, "an included attestation", describe=service.last_lines)

    def assert_refused(self, service: Process, reason: str) -> None:
        self.assertEqual(service.wait(LONG), 2, service.printed())
        self.assertRegex(service.printed(), reason)

    def test_keys_from_outside_and_lost_data(self) -> None:
        args = ["--keystores", self.keys, "--new-validators"]
        service = self.start(*args)
        self.wait_for_attestation(service)
        self.assert_refused(self.start(*args), "another `holdfast run` is using")
        self.assertEqual(len(json.loads(self.run_cli("keys", "list", "--json"))["keys"]), 16)
        self.assertIn("Name the validators to exit", self.run_cli("exit"))
        old = self.run_.path("old.json")
        self.run_cli("protection", "export", old)
        with open(old, encoding="utf-8") as file:
            exported = json.load(file)
        for entry in exported["data"]:
            entry["signed_attestations"], entry["signed_blocks"] = [], []
        with open(old, "w", encoding="utf-8") as file:
            json.dump(exported, file)

        os.kill(self.child("protector"), signal.SIGKILL)
        service.wait_line("The protector was killed by signal 9; restarting it", LONG)
        self.wait_for_attestation(service)
        children = [self.child("protector"), self.child("primary")]
        service.kill()
        wait_until(lambda: not any(map(is_alive, children)), LONG, "the children to end")

        args += ["--history", old]
        service = self.start(*args)
        service.wait_line("Imported the slashing-protection data", LONG)
        self.wait_for_attestation(service)
        keys = [entry["pubkey"] for entry in json.loads(self.run_cli("keys", "list", "--json"))["keys"]]
        self.run_cli("protection", "halt", *keys)
        wait_until(lambda: "16 of them blocked" in self.run_cli("status"), LONG, "the halts to show in the status")
        status = self.run_cli("status")
        self.assertEqual(len([key for key in keys if f"\n! {key}: halted\n" in status]), 5, status)
        wait_until(lambda: "\n! halts, since" in self.run_cli("status"), LONG, "the halts check to fail")
        advice = "-> list the halted keys with `holdfast protection halts`, and run `holdfast protection lift KEY`"
        self.assertIn(advice, self.check())
        cluster = os.path.join(self.data, "etc", "holdfast", "cluster.toml")
        lifted = subprocess.run([program("holdfast"), "protection", "lift", *keys, "--cluster", cluster], capture_output=True,
                                text=True, timeout=LONG, check=False)
        self.assertEqual((lifted.returncode, lifted.stderr), (0, ""), "keys from --keystores need no warning about key shares")
        service.signal(signal.SIGTERM)
        self.assertEqual(service.wait(LONG), 0, service.printed())

        checked = self.check()
        self.assertIn("WRONG  the primary is not running\n       -> start `holdfast run` again with the same options", checked)
        self.assertEqual(checked.count("-> start `holdfast run` again"), 2, checked)

        export = [program("holdfast"), "protection", "export", "-", "--wait", "0s", "--data-dir", self.data]
        stopped = subprocess.run(export, capture_output=True, text=True, timeout=LONG, check=False)
        self.assertEqual((stopped.returncode, stopped.stdout), (1, ""))
        config = os.path.join(self.data, "etc", "holdfast", "protector.toml")
        self.assertIn("holdfast-protector --config " + config, stopped.stderr)
        protector = self.run_.start("protector-alone", [program("holdfast-protector"), "--config", config])
        self.assertTrue(json.loads(self.run_cli("protection", "export", "-", "--wait", "100s"))["data"])
        protector.signal(signal.SIGTERM)
        self.assertEqual(protector.wait(LONG), 0, protector.printed())

        os.remove(os.path.join(self.data, "var", "lib", "holdfast", "protector", "protection.sqlite"))
        self.assert_refused(self.start(*args), "protection.sqlite is missing")
        shutil.rmtree(self.data)
        self.assert_refused(self.start(*args), "the chain shows that validator .* signed in epoch|too long ago")
        service = self.start(*args, "--last-signed-epoch", self.chain.time.epoch_of(self.chain.time.slot()))
        service.wait_line("the --last-signed-epoch|initialized: 16 keys", LONG)
        self.assertEqual(self.chain.totals(range(1000)).slashable, 0)

    def test_without_a_beacon_node_and_without_keys(self) -> None:
        self.chain.restart(0, 3000)
        service = self.start("--keymanager-listen", f"127.0.0.1:{self.api_port}", "--log-format", "json")
        wait_until(lambda: self.probe("/readyz") == 200, LONG, "readiness without keys", describe=service.last_lines)
        self.assertEqual(self.probe("/healthz"), 503)
        with open(os.path.join(self.data, "keymanager-token"), encoding="utf-8") as file:
            headers = {"Authorization": "Bearer " + file.read().split()[-1]}
        body: dict[str, list[str]] = {"keystores": [], "passwords": []}
        for number in range(8):
            for field, ending in (("keystores", "json"), ("passwords", "txt")):
                with open(os.path.join(self.keys, f"keystore-{number:04}.{ending}"), encoding="utf-8") as file:
                    body[field].append(file.read().strip())
        status, text = http_json.request("POST", f"http://127.0.0.1:{self.api_port}/eth/v1/keystores", body, LONG, headers)
        self.assertEqual((status, [one["status"] for one in json.loads(text)["data"]]), (200, ["imported"] * 8))
        self.wait_for_attestation(service)
        self.run_cli("report")  # fails unless earnings are recorded
        service.signal(signal.SIGINT)
        self.assertEqual(service.wait(LONG), 0, service.printed())
        programs = {json.loads(line)["program"] for line in service.printed().splitlines() if line}
        self.assertEqual(programs, {"holdfast", "holdfast-protector", "holdfast-primary"})


if __name__ == "__main__":
    unittest.main()
