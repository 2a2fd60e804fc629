"""A change of a DV cluster's fee recipient reaches every node, and follows the keys through a handover."""
import json
import pathlib
import shutil
from collections.abc import Sequence

from harness import clock, http_json
from harness.cluster import program
from harness.pair import ARMED, Secondary, times_for
from harness.processes import wait_until
from harness.rig import TIMEOUT, RigTest
from harness.shares import FEE_RECIPIENT, make_outbound_only, start_nodes, take

NEW, OTHER = "0x" + "22" * 20, "0x" + "33" * 20
OURS = 2
OVERRIDES = "builder_registrations_overrides.json"


class FeeChange(RigTest):
    nodes = 4
    validators = 16
    proposals_of_ours = 1
    sim_options = ("--keys", f"0:{OURS}", "--attest-rest", f"{OURS}:{16 - OURS}", "--score", f"0:{OURS}")
    members = 0  # each node has its own protector

    def start(self, outbound_only: Sequence[int] = (), pairs: Sequence[int] = ()) -> None:
        def prepare(folder: str) -> None:
            for node in outbound_only:
                make_outbound_only(folder, node)
        self.peers = start_nodes(self.run_, self.chain, self.keystores, pairs=pairs, prepare=prepare)
        self.chain.time.wait_slot(2, 0.5)

    def sign(self, address: str, timestamp: float) -> list[str]:
        files = [self.run_.path(f"{address}-{int(timestamp)}-{number}.json") for number in range(3)]
        for node, file in zip(self.peers, files, strict=False):
            self.holdfast("distributed", "fee-recipient", "sign", node.folder, "--all", "--fee-recipient", address,
                          "--timestamp", int(timestamp), "--output", file, "--yes")
        return files

    def combine(self, node: int, files: list[str]) -> None:
        self.holdfast("distributed", "fee-recipient", "combine", self.peers[node].folder, *files)

    def wait_slots(self, count: int) -> None:
        self.chain.time.wait_slot(self.chain.time.slot() + count, 0.9)

    def recipients(self) -> set[str]:
        return {entry["fee_recipient"] for node in self.peers for entry in http_json.get(node.instance.url + "/v1/validators")["validators"]}

    def failing(self) -> list[int]:
        return [node.number for node in self.peers
                if any(check["name"] == "proposer_settings" and not check["ok"] for check in node.instance.health()["checks"])]

    def test_a_change_leaves_an_outbound_only_node_and_reaches_one_that_was_down(self) -> None:
        self.start(outbound_only=(2, 3))
        self.peers[2].instance.process.stop()
        self.combine(3, self.sign(NEW, clock.now()))
        self.wait_slots(2 * self.chain.time.slots_per_epoch + 1)  # proposer preferences cannot be replaced
        self.assertEqual(self.head_fee_recipient(), NEW)
        self.peers[2].instance.start().wait_ready()
        self.wait_slots(3)
        self.assertEqual((self.recipients(), self.failing()), ({NEW}, []))

    def test_a_standby_with_its_own_folder_sends_and_receives_changes(self) -> None:
        self.start(pairs=[1])
        pair = self.peers[1]
        folder = shutil.copytree(pair.folder, pair.folder + "-standby")
        Secondary(self.run_, [self.chain.nodes[1]], folder + "/validator_keys", pair.protectors, pair.instance.control_url,
                  [*times_for(self.slot_ms), "--dv-node-dir", folder], instance="standby").start().wait_state(ARMED)
        self.holdfast("distributed", "fee-recipient", "combine", folder, *self.sign(NEW, clock.now()))
        self.wait_slots(3)
        self.assertEqual(self.recipients(), {NEW})
        self.combine(1, self.sign(OTHER, clock.now()))
        self.wait_slots(3)
        self.assertIn(OTHER, self.holdfast("distributed", "fee-recipient", "show", folder))

    def test_a_lasting_difference_fails_a_check_until_it_ends(self) -> None:
        self.start()
        now = clock.now()
        first, second = self.sign(NEW, now), self.sign(OTHER, now)
        self.combine(0, first)
        self.combine(1, second)
        self.wait_slots(8)
        self.assertEqual(self.failing(), [0, 1, 2, 3])
        self.combine(2, self.sign(NEW, clock.now()))
        self.wait_slots(4)
        self.assertEqual((self.recipients(), self.failing()), ({NEW}, []))

    def reshare(self) -> list[str]:
        new, plan = [node.folder + "-new" for node in self.peers], self.run_.path("plan.toml")
        for node, folder in zip(self.peers, new, strict=True):
            self.holdfast("distributed", "identity", folder, "--old", node.folder)
        self.holdfast("distributed", "plan", *(folder + "/identity.toml" for folder in new), "--old-lock",
                      self.peers[0].folder + "/cluster-lock.json", "--out", plan)
        generate = [program("holdfast"), "distributed", "generate", "--plan", plan, "--yes"]
        for process in [self.run_.start("generate", [*generate, folder, "--old", node.folder]) for node, folder in zip(self.peers, new, strict=True)]:
            self.assertEqual(0, process.wait(TIMEOUT), process.printed())
        return new

    def test_a_change_after_the_ceremony_reaches_every_new_folder(self) -> None:
        self.start()
        wait_until(lambda: self.head_fee_recipient() == FEE_RECIPIENT, TIMEOUT, "a block of the old cluster")
        new = self.reshare()
        self.combine(1, self.sign(NEW, clock.now()))
        for node in self.peers:
            node.instance.process.stop()
        self.holdfast("distributed", "stop", self.peers[1].folder, "--new", new[1], "--cluster", self.peers[1].protectors.file, "--yes")
        self.assertIn(NEW, self.holdfast("distributed", "fee-recipient", "show", new[1]))
        receipts = [node.stop_for_good() for node in self.peers[:3]]

        edited = pathlib.Path(self.run_.path("edited.json"))
        edited.write_text(pathlib.Path(receipts[1]).read_text().replace(NEW, OTHER))
        self.assertIn("edited.json: invalid signature for validator",
                      self.holdfast("distributed", "take", new[3], receipts[0], edited, receipts[2], "--cluster", self.peers[3].protectors.file, code=1))
        for node, folder in zip(self.peers, new, strict=True):
            take(folder, receipts, node.protectors)
            self.assertEqual([one["v1"]["message"]["fee_recipient"] for one in json.loads(pathlib.Path(folder, OVERRIDES).read_text())], [NEW] * OURS)
