"""Every block pays the configured address, and a change of address costs no block: for a pair with the strict check and for a DV
cluster, before and from Gloas on. The results are read from the chain."""
import pathlib
from collections.abc import Iterable, Sequence

from harness import clock, http_json
from harness.cluster import Instance, Primary, fee_recipient_of
from harness.rig import FINALIZING, NO_DETECTION, RigTest, check_of
from harness.shares import FEE_RECIPIENT as OLD
from harness.shares import start_nodes

NEW = "0x" + "cd" * 20
TWO_EPOCHS = 16  # slots
SLOW_PREPARATION = {"prepare_beacon_proposer": 12000}


class FeeTest(RigTest):
    fork = "fulu"  # the tests of Gloas schedule that fork
    makes = ("prysm",)
    proposals_of_ours = 1

    def paid(self, count: int) -> list[str | None]:
        """The fee recipient of each of the next slots' blocks, or None without a block. Returns late in the last slot."""
        found = []
        for _ in range(count):
            slot = self.chain.time.slot() + 1
            self.chain.time.wait_slot(slot, 0.7)
            block = http_json.get_or_none(f"{self.chain.nodes[0]}/eth/v2/beacon/blocks/{slot}")
            found.append(block and fee_recipient_of(block["data"]["message"]["body"]))
        return found

    def assert_change_completes(self, paid: list[str | None], instances: Iterable[Instance]) -> None:
        """`paid` has the blocks since the change."""
        paid += self.paid(TWO_EPOCHS + 2 - len(paid))
        self.assertLessEqual(set(paid), {OLD, NEW}, paid)
        self.assertEqual(paid[TWO_EPOCHS:], [NEW, NEW])
        for instance in instances:
            self.assertIsNot(check_of(instance.health(), "preparation")["ok"], False)
            self.assertNotIn(f"it pays {OLD}", instance.process.printed())


class PairBeforeGloas(FeeTest):
    nodes = 2
    validators = 8
    members, quorum = 3, 2

    def start_instances(self) -> None:
        self.file = pathlib.Path(self.run_.path("address.txt"))
        self.file.write_text(OLD)
        options = [*NO_DETECTION, "--strict-fee-recipient-check", "--fee-recipient-file", self.file, "--data-dir"]
        self.start_pair(primary_nodes=self.chain.nodes[:1], primary_options=[*options, self.make_directory("first")],
                        secondary_nodes=self.chain.nodes[1:], secondary_options=[*options, self.make_directory("second")])
        self.chain.time.wait_slot(8)
        self.assertEqual(self.paid(1), [OLD])

    def test_slow_nodes_and_a_takeover(self) -> None:
        self.chain.fault_all(path_latency_ms=SLOW_PREPARATION)
        self.file.write_text(NEW)
        paid = self.paid(2)
        self.primary.kill()
        paid += self.paid(2)
        self.chain.fault_all()
        self.assert_change_completes(paid, [self.secondary])

    def test_a_change_during_a_restart_and_another_restart(self) -> None:
        self.secondary.kill()
        self.chain.fault_all(path_latency_ms=SLOW_PREPARATION)
        paid = []
        for _ in range(2):
            self.primary.kill()
            self.file.write_text(NEW)
            self.primary.start()
            paid += self.paid(2)
        self.chain.fault_all()
        self.assert_change_completes(paid, [self.primary])

    def test_the_node_of_the_standby_is_down(self) -> None:
        self.chain.restart(1, 30000)
        self.file.write_text(NEW)
        paid = self.paid(6)
        self.primary.kill()
        self.assert_change_completes(paid, [self.secondary])


class PairInGloas(PairBeforeGloas):
    sim_options = ("--gloas-epoch", 1)


class NodeThatKeepsTheOldAddress(FeeTest):
    nodes = 1
    validators = 8
    members, quorum = 1, 1

    def start_instances(self) -> None:
        self.file = pathlib.Path(self.run_.path("address.txt"))
        self.file.write_text(OLD)
        self.primary_options = [*NO_DETECTION, "--strict-fee-recipient-check", "--fee-recipient-file", self.file,
                                "--data-dir", self.make_directory("data")]
        super().start_instances()

    def test_the_strict_check_refuses_it_after_two_epochs(self) -> None:
        self.paid(2)
        self.chain.fault_all(path_latency_ms={"prepare_beacon_proposer": 600000})
        self.file.write_text(NEW)
        paid = self.paid(8)
        self.primary.kill()
        self.primary.start()
        paid += self.paid(TWO_EPOCHS - 8)
        self.assertEqual(set(paid), {OLD})
        self.paid(1)  # the instance has read the file up to a slot after the edit
        self.assertEqual(self.paid(2), [None, None])


class ClusterBeforeGloas(FeeTest):
    nodes = 4
    validators = 32
    sim_options: Sequence[object] = ("--keys", "0:4", "--attest-rest", "4:28", "--score", "0:4")
    members = 0  # each node has its own protector

    def test_a_node_is_down_and_the_others_restart(self) -> None:
        peers = start_nodes(self.run_, self.chain, self.keystores)
        instances = [peer.instance for peer in peers]
        files = [self.run_.path(f"change-{node}.json") for node in range(3)]
        timestamp = int(clock.now()) + 30
        self.chain.time.wait_slot(8)
        for peer, file in zip(peers, files, strict=False):
            self.holdfast("distributed", "fee-recipient", "sign", peer.folder, "--all", "--fee-recipient", NEW, "--timestamp", timestamp,
                          "--output", file, "--yes")
        self.assertEqual(self.paid(1), [OLD])
        instances[3].kill()
        self.chain.fault_all(path_latency_ms=SLOW_PREPARATION)
        self.holdfast("distributed", "fee-recipient", "combine", peers[0].folder, *files)
        paid = self.paid(3)
        self.chain.fault_all()
        instances[3].start()
        for instance in instances[:3]:
            paid += self.paid(2)
            instance.kill()
            instance.start()
        self.assert_change_completes(paid, instances)


class ClusterInGloas(ClusterBeforeGloas):
    sim_options = (*ClusterBeforeGloas.sim_options, "--gloas-epoch", 1)


class FirstBlockInGloas(FeeTest):
    nodes = 1
    validators = 1
    proposals_of_ours = 47  # the wait ends in the middle of that slot
    members, quorum = 1, 1
    sim_options = (*FINALIZING, "--gloas-epoch", 1)

    def start_instances(self) -> None:
        self.chain.time.wait_slot(24)
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, ["--fee-recipient", NEW])

    def test_the_end_of_the_doppelganger_wait(self) -> None:
        self.chain.time.wait_slot(46, 0.9)
        self.assertNotIn("can sign now", self.primary.process.printed())
        self.assertEqual(self.paid(1), [NEW])

    def test_a_halted_key_signs_no_preferences(self) -> None:
        self.chain.time.wait_slot(44)
        self.protection("halt", self.chain.public_keys()[0])
        self.chain.time.wait_slot(49)
        self.assertEqual(self.chain.kinds([47])["preferences"].accepted, 0)
