"""Failover with one or a few validators on mainnet's timing. Each instance has its own beacon node."""
import pathlib
import shutil
from collections.abc import Sequence

from harness import clock, http_json
from harness.cluster import Instance
from harness.pair import ON_DUTY, moves
from harness.rig import FEE_RECIPIENT, NO_DETECTION, TIMEOUT, RigTest, check_of
from harness.webhook import Receiver

OTHERS = ("--others", 1024)
TWO_MINUTES = 10  # slots


class FewValidators(RigTest):
    preset = "mainnet"
    nodes = 2
    validators = 1
    members = quorum = 1
    primary_options: Sequence[object] = NO_DETECTION

    def start_instances(self) -> None:
        """Each test calls begin()."""

    def begin(self, on_duty: str, **options: object) -> None:
        """Starts the pair. `first` is then on duty with the beacon node `node`, and `standby` is ready."""
        self.hook = Receiver()
        self.primary_options = [*self.primary_options, "--fee-recipient", FEE_RECIPIENT, "--notify", self.hook.url]
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:], **options)
        self.node = ("primary", "secondary").index(on_duty)
        self.first: Instance = self.pair.both[self.node]
        self.standby: Instance = self.pair.other(self.first)
        self.wait_slots(2)
        if self.first is self.secondary:
            self.pair.hand_over(self.secondary)
            self.pair.wait_primary_standby()
        self.next_slot()
        self.since = clock.now()
        self.hook.received.clear()

    def wait_slots(self, count: int) -> None:
        self.chain.time.wait_slot(self.chain.time.slot() + count)

    def takeovers(self) -> list[str]:
        return [move.why for instance in self.pair.both for move in moves(instance.status())
                if move.when > self.since and move.after == ON_DUTY]

    def alarms(self) -> list[str]:
        return [note["text"] for note in self.hook.received if note["severity"] != "info"]

    def watch_inclusion(self, slots: int) -> None:
        for _ in range(slots):
            self.next_slot()
            check = check_of(self.first.health(), "inclusion")
            self.assertTrue(check["ok"], check["detail"])

    def restart(self, instance: Instance) -> None:
        instance.process.stop(TIMEOUT)
        instance.start().wait_state("standby", "armed")


class SyncCommitteeMember(FewValidators):
    sim_options: Sequence[object] = (*OTHERS, "--sync-seats", 1, "--participation", 80)

    def lose_messages(self, on_duty: str, **fault: object) -> None:
        self.begin(on_duty)
        self.chain.faults(self.node, **fault)
        self.wait_slots(TWO_MINUTES + 1)
        self.assertIs(self.pair.holder(), self.standby)
        slot = self.next_slot()
        self.assert_all_done(range(slot, slot + 2), ["sync_message"])
        self.assertEqual(len(self.takeovers()), 1)
        self.assertTrue(self.alarms())

    def test_lost_messages_at_the_primary(self) -> None:
        self.lose_messages("primary", drop_sync_messages=True)
        self.assertIn("sync committee messages are on the chain", self.takeovers()[0])

    def test_lost_messages_at_the_secondary(self) -> None:
        self.lose_messages("secondary", drop_sync_messages=True)

    def test_late_node_at_the_primary(self) -> None:
        self.lose_messages("primary", lag_ms=4200)

    def test_late_node_at_the_secondary(self) -> None:
        self.lose_messages("secondary", lag_ms=4200)

    def test_missed_late_and_reorged_blocks_raise_nothing(self) -> None:
        self.begin("secondary")
        first = self.chain.time.slot() + 1
        for slot in range(first, first + 32, 4):
            self.chain.command(skip=slot)
            self.chain.command(late=slot + 1, ms=6000)
            self.chain.command(reorg=slot + 3, depth=1)
        self.watch_inclusion(34)
        self.assertEqual(self.takeovers() + self.alarms(), [])

    def test_halt_is_no_loss(self) -> None:
        self.begin("primary")
        self.protection("halt", self.chain.public_keys()[0])
        self.watch_inclusion(TWO_MINUTES + 3)
        self.assertEqual(self.takeovers(), [])


class SilentLoss(FewValidators):
    sim_options = (*OTHERS, "--sync-seats", 0)

    def lose_attestations(self, on_duty: str) -> None:
        self.begin(on_duty)
        self.chain.faults(self.node, drop_accepted=True)
        while not self.standby.active():
            self.assertLess(self.next_slot(), 3 * 32 + 4, "two lost attestations moved no duty")
        clock.sleep(11 * 60)  # over twice the default of --failback-after
        self.assertEqual(len(self.takeovers()), 1, self.takeovers())
        self.assertIs(self.pair.holder(), self.standby)

    def test_duty_does_not_return_to_the_primary(self) -> None:
        self.lose_attestations("primary")

    def test_duty_does_not_return_to_the_secondary(self) -> None:
        self.lose_attestations("secondary")


class QueuedDeposit(FewValidators):
    validators = 2
    sim_options = (*OTHERS, "--sync-seats", 0, "--queued", "1:1", "--start-slot", 32)
    primary_options = ()

    def test_restarted_standby_can_take_over(self) -> None:
        self.begin("primary")
        self.chain.time.wait_slot(64)  # from the third epoch on, a key without a record waits after each start
        self.assertEqual(self.chain.totals([1]).included, 1)
        for standby in (self.secondary, self.primary):
            self.restart(standby)
            self.wait_slots(7)
            self.assertIn("1 validator waiting", check_of(standby.health(), "doppelganger")["detail"])
            self.assertRegex(self.pair.other(standby).command("status")[1], r"Failover: +ready")
            self.pair.hand_over(standby)
        self.assertEqual(self.alarms(), [])


class ExitedKeys(FewValidators):
    validators = 4
    sim_options = (*OTHERS, "--sync-seats", 0, "--exited", "0:2")

    def update_the_standby_first(self, on_duty: str) -> None:
        """Both instances have the exited keys 0 and 1, and key 2. The standby then drops the exited keys, and gets key 3."""
        source = pathlib.Path(self.keystores)
        folders = {name: pathlib.Path(self.run_.path(name + "-keys")) for name in ("primary", "secondary")}
        for folder in folders.values():
            shutil.copytree(source, folder, ignore=shutil.ignore_patterns("keystore-0003.*"))
        self.keystores = str(folders["primary"])
        self.begin(on_duty, secondary_keystores=folders["secondary"])
        self.standby.process.stop(TIMEOUT)
        shutil.rmtree(folders[self.standby.name])
        shutil.copytree(source, folders[self.standby.name], ignore=shutil.ignore_patterns("keystore-000[01].*"))
        self.standby.start()
        self.wait_slots(TWO_MINUTES)
        self.assertIs(self.pair.holder(), self.standby)
        self.assertEqual(len(self.takeovers()), 1)
        self.assertIsNot(check_of(self.standby.health(), "missing_keys")["ok"], False)

    def test_primary_with_more_active_keys_takes_over(self) -> None:
        self.update_the_standby_first("secondary")

    def test_secondary_with_more_active_keys_takes_over(self) -> None:
        self.update_the_standby_first("primary")


class LifeCycle(FewValidators):
    preset = "minimal"  # for a sync committee period of eight short epochs
    validators = 2
    sim_options = (*OTHERS, "--sync-seats", 1, "--queued", "1:1")
    primary_options = ()

    def test_activation_exit_and_period_boundary_move_no_duty(self) -> None:
        self.begin("primary")
        http_json.post(self.chain.admin + "/validator", {"exit": 0, "epoch": 2})
        http_json.post(self.chain.admin + "/validator", {"activate": 1, "epoch": 4})
        while (slot := self.next_slot()) < 68:
            self.chain.time.wait_slot(slot, 0.2)
            self.assertRegex(self.primary.command("status")[1], r"(?s)Signing: +yes.*Failover: +ready", f"slot {slot}")
        self.assertEqual(self.takeovers() + self.alarms(), [])
        self.assertEqual(self.chain.totals(range(2, 8)).included, 4)
        self.assertEqual(self.primary.status()["outcome"]["sync_committee"]["included"], 64)

    def test_doppelganger_wait_of_a_member_is_no_loss(self) -> None:
        self.begin("secondary")
        self.chain.time.wait_slot(17)
        for command in ("halt", "lift"):
            self.protection(command, self.chain.public_keys()[0])
            self.next_slot()
        self.watch_inclusion(TWO_MINUTES + 3)
        self.assertIn("1 validator waiting", check_of(self.first.health(), "doppelganger")["detail"])
        self.watch_inclusion(16)
        self.assertEqual(self.takeovers(), [])
        self.assert_all_done([self.next_slot()], ["sync_message"])
