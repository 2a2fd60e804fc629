"""The primary is killed at the critical moments of a slot, and duty is handed over at any moment. A kill may cost the block that it
interrupts. Nothing else may be missed, and a planned handover costs nothing."""
from harness.rig import FEE_RECIPIENT, TIMEOUT, RigTest
from harness.slot_book import SlotBook
from harness.slot_range import judge


class Kills(RigTest):
    slot_ms = 4000
    block_at = 1 / 6
    validators = 32
    # Fractions of the slot: when attestations are made without its block, and when aggregates are made.
    deadline, aggregates_at = 1 / 4, 1 / 2
    primary_options = ("--fee-recipient", FEE_RECIPIENT)

    def start_instances(self):
        self.start_pair()
        self.chain.time.wait_slot(1)
        self.book = SlotBook(self.chain, 2)
        self.killed_in = set()

    def coming_slot(self):
        """Not the first of an epoch, whose block is the target."""
        slot = self.chain.time.slot() + 1
        return slot + (slot % self.chain.time.slots_per_epoch == 0)

    def kill_at(self, slot, fraction, ms=0, handover_ms=None):
        """With `handover_ms`, a failover is requested that long before the kill."""
        when = self.chain.time.start_of(slot) + (fraction * self.slot_ms + ms) / 1000
        command = None
        if handover_ms is not None:
            self.book.sleep_until(when - handover_ms / 1000)
            command = self.primary.begin_command("failover")
        self.book.sleep_until(when)
        self.primary.kill()
        self.secondary.wait_state("on_duty", timeout=TIMEOUT)
        self.killed_in.update(range(slot, self.chain.time.slot() + 1))
        self.book.sleep_to_slot(slot + 2, 0.6)
        self.assertIs(self.pair.holder(), self.secondary)
        if command:
            command.kill()
        self.primary.start()
        self.pair.wait_primary_standby()
        self.pair.hand_over(self.primary, self.pair.both[slot % 2])
        self.pair.wait_armed()

    def assert_nothing_missed(self, late_blocks=()):
        last = self.chain.time.slot() + 1
        self.book.close(last)
        entries = self.book.of(range(2, last + 1))
        for entry in self.book.of(late_blocks):  # their attestations and sync committee messages were due before the block
            entry.right_head = entry.included
            entry.kinds["sync_message"].right = entry.kinds["sync_message"].accepted
        result = judge("kills", entries, self.killed_in)
        self.assertEqual(result["problems"], [])
        self.assertLessEqual(result["distance_max"], 2 + bool(self.proposals_of_ours))


class OthersPropose(Kills):
    def test_while_attestations_are_approved_and_published(self):
        for ms in (-2, 1, 3, 5, 8, 12):
            self.kill_at(self.coming_slot(), self.block_at, ms)
        self.assert_nothing_missed()

    def test_at_the_deadline_of_a_late_block(self):
        slots = []
        for ms in (-2, 2, 6):
            slots.append(self.coming_slot())
            self.chain.command(late=slots[-1], ms=round(0.45 * self.slot_ms))
            self.kill_at(slots[-1], self.deadline, ms)
        self.assert_nothing_missed(slots)

    def test_during_a_planned_handover(self):
        for fraction, ms in ((0.17, 5), (0.3, 50), (0.67, 200), (0.9, 500)):
            self.kill_at(self.coming_slot(), fraction, handover_ms=ms)
        self.assert_nothing_missed()


class WePropose(Kills):
    proposals_of_ours = 1

    def test_while_blocks_and_aggregates_are_made(self):
        for fraction, ms in ((0, 2), (0, 100), (0, 300), (0.4, 0), (self.aggregates_at, 2), (0.99, 0)):
            self.kill_at(self.coming_slot(), fraction, ms)
        self.assert_nothing_missed()

    def test_planned_handovers_at_any_moment(self):
        for number in range(10):
            to = self.pair.other(self.pair.holder())
            (self.pair.wait_armed if to is self.secondary else self.pair.wait_primary_standby)()
            self.book.sleep_to_slot(self.chain.time.slot() + 2, number / 10)
            before = int(self.pair.holder().health()["generation"])
            self.pair.hand_over(to, to if number % 4 < 2 else self.pair.other(to))
            self.assertGreater(int(to.health()["generation"]), before)
        self.assert_nothing_missed()


class WeProposeInFulu(WePropose):
    fork = "fulu"
    deadline, aggregates_at = 1 / 3, 2 / 3
