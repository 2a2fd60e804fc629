"""Goal: commands tell a validator's stages apart, from its deposit to its last duty. Method: installations on the simulated chain."""
import json
import pathlib
import struct
from typing import Any

from harness import clock, http_json, simulation
from harness.http_server import Handler, Server
from harness.processes import wait_until
from harness.rig import FINALIZING, NO_DETECTION, RigTest
from installed_pair import BOTH, PairTest
from machine import FEE_RECIPIENT, LONG, SetupTest, Typist

PERIOD = 8  # epochs of a sync committee
ETHER = 10**9


def write_deposit_data(folder: str, fork_version: str) -> None:
    keys = [json.loads(file.read_text())["pubkey"] for file in pathlib.Path(folder).glob("keystore*.json")]
    deposits = [{"pubkey": key, "fork_version": fork_version} for key in keys]
    pathlib.Path(folder, f"deposit_data-{fork_version}.json").write_text(json.dumps(deposits))


class Stages(PairTest):
    nodes = 2
    validators = 3
    proposals_of_ours = 0
    sim_options: Any = (*FINALIZING, "--undeposited", "1:2", "--sync-seats", 8, "--sync-period", PERIOD)

    def request(self, **what: int) -> None:
        http_json.post(self.chain.admin + "/validator", what)
        self.next_slot()
        self.next_slot()

    def entry(self, key: str, name: str = "primary") -> Any:
        return json.loads(self.instance(name, "validators", key, "--json"))

    def wait_epoch(self, epoch: int) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch) + 2)

    def expect(self, key: str, stage: str, text: str) -> None:
        for name in BOTH:
            self.assertEqual(self.entry(key, name)["stage"], stage)
            self.assertIn(text, self.instance(name, "validators", key))

    def queue_reads(self) -> int:
        return sum(count for node in self.chain.status()["nodes"] for path, count in node["requests"].items() if "pending_deposits" in path)

    def exit_list(self) -> str:
        return str(self.holdfast("exit", "--keystores", self.machines["primary"].settings("keystores")))

    def test_from_the_deposit_to_the_last_duty(self) -> None:
        key = self.pubkeys()[2]
        self.set_aside(1)
        self.set_aside(0)
        self.wait_epoch(0)
        self.request(deposit=2)
        self.install()
        self.assertIn("1 with a queued deposit", self.made)
        self.expect(key, "queued", "queued at position 1")
        self.assertIn("queued at position 1", self.machines["secondary"].check())
        self.assertIn("its deposit is in the queue", self.exit_list())
        epoch = self.begin_epoch()
        self.request(activate=2)
        self.wait_epoch(epoch + 6)
        self.expect(key, "queued", "Its duties begin at")
        self.assertEqual(self.entry(key)["estimated_activation"]["epoch"], str(epoch + 8))
        self.wait_epoch(epoch + 11)
        self.expect(key, "active", "Validator 2: Active")
        selection = (self.next_epoch() // PERIOD + 1) * PERIOD + PERIOD
        end = selection + 2 * PERIOD
        self.request(consolidate=2, target=0, epoch=selection + 1)
        self.wait_epoch(self.next_epoch() + 1)
        self.expect(key, "consolidating", "may still have to serve in a sync committee")
        self.assertIn("consolidating into 0", self.instance("primary", "validators"))
        self.assertEqual(self.entry(key)["duties_end_latest"]["epoch"], str(end))
        for epoch in (selection + 2, end - 1):
            self.wait_epoch(epoch)
            self.expect(key, "consolidating", "It has exited. It was selected for a sync committee")
            self.assertEqual(self.entry(key)["duties_end"]["epoch"], str(end))
            self.assertIn(f"(epoch {end}, ", self.exit_list())
            self.assertIn("sync committee", self.instance("primary", "status"))
            if epoch < end - 1:
                self.restart(*BOTH)
        self.wait_epoch(end)
        messages = self.chain.kinds(self.slots_of(end - 1))["sync_message"]
        self.assertEqual(messages.right, len(self.slots_of(end - 1)) - 1, "the next committee signs in the last slot")
        self.expect(key, "done", "Its last duty has ended")
        self.assertIn("Its last duty has ended", self.exit_list())

    def test_deposits_of_another_network_and_an_added_key(self) -> None:
        _, added, missing = self.pubkeys()
        folder = self.set_aside(1)
        write_deposit_data(self.keystores, "00000000")
        write_deposit_data(folder, "10000910")
        self.install()
        self.assertRegex(self.made, "(?s)Warning: the deposit data of 2 keys .* is for mainnet.*1 with no deposit on this network")
        before = self.queue_reads()
        self.instance("primary", "status")
        self.instance("primary", "validators", "0")
        self.assertEqual(self.queue_reads(), before)
        self.expect(missing, "no_deposit", "no deposit on this network")
        self.assertIn("1 key has no deposit on its network", self.machines["primary"].check())
        self.assertEqual(self.queue_reads(), before + 2)
        self.request(deposit=1)
        self.assertIn("is for hoodi", self.keys("primary", "add", "--from", folder, "--new-validators"))
        self.next_slot()
        self.expect(added, "queued", "queued at position 1")


class Queues(RigTest):
    nodes = members = quorum = 1
    validators = 2
    slot_ms = 12000
    sim_options = (*FINALIZING, "--undeposited", "0:1")
    primary_options = NO_DETECTION

    def start_instances(self) -> None:
        self.response: tuple[int, str | bytes] = (500, "{}")
        self.delay = self.reads = 0
        test, node, simulated = self, self.chain.nodes[0], simulation.current()

        class Proxy(Handler):
            def do_GET(self) -> None:
                if "/events" in self.path:
                    return self.respond(404)
                if "/pending_" not in self.path:
                    return self.do_POST()
                test.reads += 1
                clock.sleep(test.delay)
                kind = "octet-stream" if isinstance(test.response[1], bytes) else "json"
                return self.respond(*test.response, {"content-type": "application/" + kind})

            def do_POST(self) -> None:
                assert simulated
                self.forward(simulated, node)

        self.chain.nodes[0] = Server(Proxy).url
        self.key = "0x" + json.loads(pathlib.Path(self.keystores, "keystore-0000.json").read_text())["pubkey"]
        super().start_instances()
        self.next_slot()

    def entry(self, name: str = "") -> Any:
        return json.loads(http_json.request("GET", f"{self.primary.url}/validators/{name or self.key}?form=json", timeout=30)[1])

    def test_a_result_is_kept_for_an_hour_and_a_failure_is_unknown(self) -> None:
        for _ in range(2):
            self.assertEqual((self.entry()["stage"], self.reads), ("unknown", 1))
        clock.sleep(60)
        self.response = (200, b"")
        for pause in (3590, 10):
            self.assertEqual((self.entry()["stage"], self.reads), ("no_deposit", 2))
            clock.sleep(pause)
        self.response = (200, bytes(191))
        self.assertEqual(self.entry()["stage"], "unknown")
        self.assertIn("not an SSZ list", self.entry()["queue_problem"])

    def test_a_slow_ssz_response_arrives_for_a_later_request(self) -> None:
        deposit = struct.Struct("<48s32xQ104x")
        self.response = (200, deposit.pack(b"", 32 * ETHER) * 8000 + deposit.pack(bytes.fromhex(self.key[2:]), 32 * ETHER))
        self.delay = 40
        epoch = self.next_epoch() - 1
        self.assertIn("not been read yet", self.entry()["queue_problem"])
        clock.sleep(30)
        self.assertEqual((self.entry()["estimated_activation"]["epoch"], self.reads), (str(epoch + 1000 + 8), 1))

    def test_an_unreadable_consolidation_queue_and_a_stop_while_reading(self) -> None:
        http_json.post(self.chain.admin + "/validator", {"exit": 1})
        wait_until(lambda: self.entry("1")["stage"] == "exiting", LONG, "the exit")
        self.assertIn("The consolidation queue is unknown", self.entry("1")["stage_text"])
        self.delay = 55
        self.assertEqual(self.entry()["stage"], "unknown")
        self.assertEqual(self.primary.process.stop(20), 0)


class AtATerminal(SetupTest):
    simulated = False
    validators = 1

    def test_setup_asks_about_deposit_data_of_another_network(self) -> None:
        machine = self.make_machine()
        words = ["setup", "--beacon-nodes", self.chain.nodes[0], "--keystores", self.keystores, "--fee-recipient", FEE_RECIPIENT,
                 "--slashing-protection-file", "none", "--builder", *machine.ports()]
        write_deposit_data(self.keystores, "00000000")
        pathlib.Path(self.keystores, "deposit_data-odd.json").write_text('[1, {"pubkey": []}]')
        typist = Typist(machine.argv(*words, start="print"))
        typist.answer("on this network anyway [no]: ", "")
        self.assertEqual(typist.finish()[0], 1)
        self.assertFalse(pathlib.Path(machine.settings("keystores")).exists())
        typist = Typist(machine.argv(*words, start="print"))
        typist.answer("on this network anyway [no]: ", "yes")
        typist.answer("Start validating [no]: ", "no")
        typist.finish()
        write_deposit_data(self.keystores, http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]["genesis_fork_version"])
        self.assertNotIn("another network", machine.holdfast(*words, "--yes", start="print"))
