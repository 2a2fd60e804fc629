"""All duties with every imitated consensus client, alone and in sets that cover every pair of clients, from a cold start across a fork.

Other validators already attest when Holdfast starts, with doppelganger detection. In the upgrade tests the nodes learn of the fork one
at a time, and the primary is killed in between. No included duty may be reported as missed, and no unexpected warning logged.
"""
import itertools
import re

from harness.cluster import Primary
from harness.pair import Pair
from harness.rig import FEE_RECIPIENT, RigTest
from harness.slot_book import SlotBook
from harness.slot_range import judge

CLIENTS = ("teku", "lighthouse", "prysm", "nimbus", "lodestar", "grandine")
MIXTURES = [tuple(CLIENTS[index] for index in indices) for indices in ((0, 1, 2), (0, 1, 3), (0, 4, 5), (1, 4, 5), (2, 3, 4), (2, 3, 5))]
EARLIER = {"fulu": "electra", "gloas": "fulu"}
EPOCH = 8  # slots
OURS, OTHERS = 16, 32
# Doppelganger detection takes two full epochs after the starting epoch.
START_EPOCH, DUTY_EPOCH, FORK_EPOCH, END_EPOCH = 2, 5, 8, 10
UPGRADE_SLOTS = (5 * EPOCH + 4, 6 * EPOCH + 2, 7 * EPOCH + 1)
TAKEOVER_SLOT = 6 * EPOCH + 6
# Clients that do not report liveness by default. If they are the majority, doppelganger detection uses blocks instead, and ends
# only after it has read the blocks that may include attestations from the end of its last epoch.
WITHOUT_LIVENESS = {"teku", "grandine"}
BLOCKS_LATER = 3

# Patterns of expected warnings.
EXPECTED = (r"Health check missed_attestations is failing: doppelganger check",
            r"Doppelganger detection: \d+ keys? will not sign until",
            r"Doppelganger detection: a beacon node does not report liveness: .*(liveness-tracking-enabled|track-liveness)",
            r"Doppelganger detection: fewer than \d beacon nodes report liveness for epoch \d+; using its blocks")
WITH_GRANDINE = r"([Bb]eacon node|Health check forks) .* does not know about fork gloas"  # no release supports it
WITH_TEKU_ALONE = r"No beacon node supports proposer preferences|proposer preferences not accepted"
IN_UPGRADES = (r"Health check standby is failing: primary is down",
               r"Beacon node .* is left out \((unreachable|failing)\).*connection refused",
               r"beacon node .* does not know about fork \w+ at epoch \d+; upgrade it before then",
               r"only \d of 3 beacon nodes .* know about fork \w+ at epoch \d+, but the threshold is 2; upgrade the others before then")


class ClientMix(RigTest):
    slot_ms = 3000
    validators = OURS + OTHERS
    proposals_of_ours = 2

    def start_chain(self, run):
        """Each test starts its own."""

    def start_instances(self):
        pass

    def play(self, clients, fork, upgrade_order):
        self.makes, self.nodes, self.fork = clients, len(clients), EARLIER[fork]
        self.sim_options = ["--keys", f"0:{OURS}", "--attest-rest", f"{OURS}:{OTHERS}", f"--{fork}-epoch", FORK_EPOCH,
                            *(["--not-upgraded", "0:3"] if upgrade_order else [])]
        super().start_chain(self.run_)
        first = DUTY_EPOCH * EPOCH + (BLOCKS_LATER if 2 * len(WITHOUT_LIVENESS & set(clients)) > len(clients) else 0)
        book, options = SlotBook(self.chain, first), ["--fee-recipient", FEE_RECIPIENT]
        self.chain.time.wait_slot(START_EPOCH * EPOCH + 1)
        if upgrade_order:
            instances = Pair(self.run_, self.chain, self.keystores, self.cluster, primary_options=options, secondary_options=options).both
            for slot, node in sorted([*zip(UPGRADE_SLOTS, upgrade_order, strict=True), (TAKEOVER_SLOT, None)]):
                book.sleep_to_slot(slot, 0.85)
                if node is None:
                    instances[0].kill()
                else:
                    self.chain.upgrade(node, 1000, {f"{fork.upper()}_FORK_EPOCH": FORK_EPOCH})
        else:
            instances = [Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options, control=True)]
        book.close(END_EPOCH * EPOCH - 1)
        entries = book.of(range(first, END_EPOCH * EPOCH))
        warnings = {line for instance in instances for line in re.findall(r"(?m)^\S+ \S+ (?:warning|error).*", instance.process.log())}
        expected = [*EXPECTED, *(IN_UPGRADES if upgrade_order else ()), *([WITH_GRANDINE] if "grandine" in clients else [])]
        # The blocks that the doppelganger wait costs. The standby names its own reason.
        expected += [f"Slot {slot}: our block is not in the chain: (suspended|off_duty)" for slot in range(first)]
        if clients == ("teku",):
            expected.append(WITH_TEKU_ALONE)
            self.assertRegex("\n".join(warnings), WITH_TEKU_ALONE)
            for entry in entries:
                entry.kinds.pop("preferences", None)
        result = judge("duties", entries)
        self.assertEqual(result["problems"], [])
        self.assertGreater(result["attestations"][0], 4 * OURS)
        missed = re.findall(r'(?m)^duty_missed_total\{.*reason="(\w+)"\} [1-9]', instances[-1].metrics())
        self.assertLessEqual(set(missed), {"off_duty", "suspended"})  # the start and its doppelganger wait
        self.assertEqual([line for line in warnings if not any(re.search(pattern, line) for pattern in expected)], [])


def add_test(clients, fork, order=()):
    name = f"test_{'_'.join(clients)}_{'upgraded_' if order else ''}to_{fork}"
    setattr(ClientMix, name, lambda self: self.play(clients, fork, order))


for client in CLIENTS:
    add_test((client,), "fulu" if client == "grandine" else "gloas")
for number, (mixture, permutation) in enumerate(zip(MIXTURES, itertools.permutations(range(3)), strict=True)):
    add_test(mixture, "gloas" if number % 3 else "fulu", permutation)
