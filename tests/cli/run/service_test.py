"""`holdfast run` on the simulated chain: restarts with the same command, supervision of child processes, lost data, and growth into a pair."""
import json
import os
import shutil
import signal

from harness import http_json, http_server
from harness.cluster import program
from harness.processes import Process, free_ports, run_program, wait_until
from harness.rig import FEE_RECIPIENT, FINALIZING, RigTest

LONG = 600


def is_alive(process: int) -> bool:
    try:
        with open(f"/proc/{process}/stat", encoding="utf-8") as file:
            return file.read().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class ServiceTest(RigTest):
    starts_programs = True
    slot_ms = 3000
    nodes = 1
    validators = 16
    members = 0

    def start_instances(self) -> None:
        self.data = self.run_.path("data")
        self.status_port, self.protector_port, self.api_port = free_ports(3)

    def start(self, *args: object) -> Process:
        argv = [program("holdfast"), "run", "--data-dir", self.data, "--beacon-nodes", self.chain.nodes[0], "--fee-recipient",
                FEE_RECIPIENT, "--listen", f"127.0.0.1:{self.status_port}", "--protector-port", self.protector_port,
                "--doppelganger-detection", "off", *args]
        return self.run_.start("run", argv)

    def run_cli(self, *args: str) -> str:
        return str(run_program([program("holdfast"), *args, "--data-dir", self.data], LONG, check=True).stdout)

    def check(self) -> str:
        self.run_.children.prepare_check(os.path.join(self.data, "etc", "holdfast"))
        return str(run_program([program("holdfast"), "check", "--root", self.data], LONG).stdout)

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

    def import_keys(self) -> None:
        with open(os.path.join(self.data, "keymanager-token"), encoding="utf-8") as file:
            headers = {"Authorization": "Bearer " + file.read().split()[-1]}
        body: dict[str, list[str]] = {"keystores": [], "passwords": []}
        for number in range(self.validators):
            for field, ending in (("keystores", "json"), ("passwords", "txt")):
                with open(os.path.join(self.keystores, f"keystore-{number:04}.{ending}"), encoding="utf-8") as file:
                    body[field].append(file.read().strip())
        status, text = http_json.request("POST", f"http://127.0.0.1:{self.api_port}/eth/v1/keystores", body, LONG, headers)
        self.assertEqual((status, [one["status"] for one in json.loads(text)["data"]]), (200, ["imported"] * self.validators))


class Service(ServiceTest):
    def test_waits_until_it_can_listen(self) -> None:
        args = ["--keystores", self.keystores, "--new-validators"]
        service = self.start(*args)
        self.wait_for_attestation(service)
        service.stop()
        occupant = http_server.Server(http_server.Handler, self.status_port)
        service = self.start(*args)
        self.chain.time.wait_slot(self.chain.time.slot() + 6)
        self.assertGreater(service.printed().count("cannot listen"), 4)
        occupant.close()
        self.wait_for_attestation(service)

    def test_keys_from_outside_and_lost_data(self) -> None:
        args = ["--keystores", self.keystores, "--new-validators"]
        service = self.start(*args)
        self.wait_for_attestation(service)
        self.assert_refused(self.start(*args), "another `holdfast run` is using")
        self.assertEqual(len(json.loads(self.run_cli("keys", "list", "--json"))["keys"]), 16)
        self.assertIn("Name the validators to exit", self.run_cli("exit"))
        old = self.run_.path("old.json")
        self.run_cli("protection", "export", "--while-signing", old)
        with open(old, encoding="utf-8") as file:
            exported = json.load(file)
        for entry in exported["data"]:
            entry["signed_attestations"], entry["signed_blocks"] = [], []
        with open(old, "w", encoding="utf-8") as file:
            json.dump(exported, file)

        self.assertEqual(service.stop(LONG), 0)

        args += ["--slashing-protection-file", old]
        service = self.start(*args)
        service.wait_line("Imported the slashing-protection data", LONG)
        self.wait_for_attestation(service)
        keys = [entry["pubkey"] for entry in json.loads(self.run_cli("keys", "list", "--json"))["keys"]]
        self.run_cli("protection", "halt", *keys)
        wait_until(lambda: "16 of them blocked" in self.run_cli("status", "--verbose"), LONG, "the halts to show in the status")
        status = self.run_cli("status", "--verbose")
        self.assertEqual(len([key for key in keys if f"\n! {key}: halted\n" in status]), 5, status)
        wait_until(lambda: "are halted, since" in self.run_cli("status"), LONG, "the halts check to fail")
        advice = "-> Read the reason with `holdfast protection halts`, remove the cause, and run `holdfast protection lift`."
        self.assertIn(advice, self.check())
        cluster = os.path.join(self.data, "etc", "holdfast", "cluster.toml")
        lifted = run_program([program("holdfast"), "protection", "lift", *keys, "--cluster", cluster], LONG)
        self.assertEqual((lifted.returncode, lifted.stderr), (0, ""), "keys from --keystores need no warning about key shares")
        service.signal(signal.SIGTERM)
        self.assertEqual(service.wait(LONG), 0, service.printed())

        checked = self.check()
        self.assertIn("WRONG  the primary is not running\n       -> start `holdfast run` again with the same options", checked)
        self.assertEqual(checked.count("-> start `holdfast run` again"), 2, checked)

        export = [program("holdfast"), "protection", "export", "--while-signing", "-", "--wait", "0s", "--data-dir", self.data]
        stopped = run_program(export, LONG)
        self.assertEqual((stopped.returncode, stopped.stdout), (1, ""))
        config = os.path.join(self.data, "etc", "holdfast", "protector.toml")
        self.assertIn("holdfast-protector --config " + config, stopped.stderr)
        protector = self.run_.start("protector-alone", [program("holdfast-protector"), "--config", config])
        self.assertTrue(json.loads(self.run_cli("protection", "export", "--while-signing", "-", "--wait", "100s"))["data"])
        protector.signal(signal.SIGTERM)
        self.assertEqual(protector.wait(LONG), 0, protector.printed())

        os.remove(os.path.join(self.data, "var", "lib", "holdfast", "protector", "protection.sqlite"))
        self.assert_refused(self.start(*args), "protection.sqlite is missing")
        shutil.rmtree(self.data)
        self.assert_refused(self.start(*args), "the chain shows that validator .* signed in epoch|too long ago")
        service = self.start(*args, "--last-signed-epoch", self.chain.time.epoch_of(self.chain.time.slot()))
        service.wait_line("the --last-signed-epoch|initialized: 16 keys", LONG)

    def test_grows_into_a_pair_and_rejoins_after_losing_its_database(self) -> None:
        args = ["--keymanager-listen", f"127.0.0.1:{self.api_port}"]
        service = self.start(*args)
        wait_until(lambda: self.probe("/readyz") == 200, LONG, "readiness without keys")
        self.import_keys()
        self.wait_for_attestation(service)
        begun = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(begun))
        grow = self.run_.start("grow", [program("holdfast"), "setup", "grow", "--root", self.data, "--address", "127.0.0.2", "--secondary",
                                        "127.0.0.3", "--witness", "127.0.0.4"])
        grow.wait_line("In any order", LONG)
        installs = [self.run_.start(name, [program("holdfast"), "setup", "install", f"{self.data}/etc/holdfast/cluster/archives/{name}.tar.gz",
                                           "--root", self.run_.path(name), "--start", "background", *more])
                    for name, more in (("secondary", ["--beacon-nodes", self.chain.nodes[0]]), ("witness", []))]
        for process in (grow, *installs):
            self.assertEqual(process.wait(LONG), 0, process.printed())
        epochs = range(begun, self.next_epoch())
        self.chain.time.wait_slot(self.chain.time.first_slot(epochs.stop) + 3)
        self.assertEqual(self.chain.totals(epochs).included, self.validators * len(epochs))

        self.assertEqual(service.stop(LONG), 0)
        shutil.rmtree(os.path.join(self.data, "var", "lib", "holdfast", "protector"))
        self.start(*args).wait_line(f"rejoined with the records of {self.validators} validators", LONG)
        self.run_cli("protection", "wait", "--wait", "9m")
        wait_until(lambda: self.probe("/activez") == 200, LONG, "the failback")


class RealProcesses(ServiceTest):
    simulated = False
    slot_ms = 1500
    validators = 8
    sim_options = FINALIZING

    def test_a_killed_child_restarts_and_children_end_with_their_parent(self) -> None:
        service = self.start("--keystores", self.keystores, "--new-validators")
        self.wait_for_attestation(service)
        os.kill(self.child("protector"), signal.SIGKILL)
        service.wait_line("The protector was killed by signal 9; restarting it", LONG)
        self.wait_for_attestation(service)
        children = [self.child("protector"), self.child("primary")]
        service.kill()
        wait_until(lambda: not any(map(is_alive, children)), LONG, "the children to end")

    def test_without_a_beacon_node_and_without_keys(self) -> None:
        self.chain.restart(0, 3000)
        service = self.start("--keymanager-listen", f"127.0.0.1:{self.api_port}", "--log-format", "json")
        wait_until(lambda: self.probe("/readyz") == 200, LONG, "readiness without keys", describe=service.last_lines)
        self.assertEqual(self.probe("/healthz"), 503)
        self.import_keys()
        self.wait_for_attestation(service)
        self.run_cli("report")  # fails unless earnings are recorded
        service.signal(signal.SIGINT)
        self.assertEqual(service.wait(LONG), 0, service.printed())
        programs = {json.loads(line)["program"] for line in service.printed().splitlines() if line}
        self.assertEqual(programs, {"holdfast", "holdfast-protector", "holdfast-primary"})
