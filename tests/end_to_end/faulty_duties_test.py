"""All kinds of duties while one of three beacon nodes has a fault: nothing is missed, not even in the slots where the fault begins
or ends."""
from harness.rig import FEE_RECIPIENT, GLOAS_KINDS, KINDS, AllDutiesTest

SLOTS, HEALING_SLOTS = 4, 3  # with and after each fault
FAULTS = {"latency_ms": 300, "error_percent": 50, "lag_ms": 600, "late_events_ms": 700} | dict.fromkeys((
    "hang", "down", "garbage", "wrong_head", "wrong_checkpoints", "stale_head", "freeze_first", "drop_accepted", "no_events",
    "duplicate_events", "optimistic", "foreign_genesis", "foreign_payee", "wrong_block", "half_aggregates", "old", "json_only"), True)
GLOAS_FAULTS = FAULTS | {"wrong_payload": True}
NEED_A_RESTART = {"old", "json_only"}  # these stand for another release of the node


class FaultyNode(AllDutiesTest):
    slot_ms = 3000
    validators = 32
    primary_options = ("--fee-recipient", FEE_RECIPIENT, "--builder")

    def assert_each_is_harmless(self, faults, kinds):
        self.chain.time.wait_slot(self.chain.time.first_slot(1))
        for number, (name, value) in enumerate(faults.items()):
            node, first = number % self.nodes, self.chain.time.slot() + HEALING_SLOTS - 1
            self.chain.time.wait_slot(first - 1, 0.9)
            self.chain.faults(node, **{name: value})
            self.chain.time.wait_slot(first + SLOTS - 1, 0.9)
            self.chain.faults(node)
            if name in NEED_A_RESTART:
                self.chain.restart(node, self.slot_ms // 2)
            with self.subTest(name):
                self.assert_all_done(range(first, first + SLOTS), kinds)


class BeforeGloas(FaultyNode):
    fork = "fulu"
    makes = ("lighthouse", "grandine", "prysm")
    sim_options = ("--builder-every", 4)

    def test_each_fault_on_one_node(self):
        self.assert_each_is_harmless(FAULTS, KINDS)


class Gloas(FaultyNode):
    makes = ()
    sim_options = ("--builder-every", 4)

    def test_each_fault_on_one_node(self):
        self.assert_each_is_harmless(GLOAS_FAULTS, KINDS | GLOAS_KINDS)
