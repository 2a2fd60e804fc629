"""A pair runs through the simulator's historical incidents on the mainnet profile, and the instance on duty is killed near the end.
simulator/README.md describes the incidents and the pass conditions."""
import itertools

from harness import http_json
from harness.incident_verdict import phase_problems, run_problems, slot_result
from harness.pair import ON_DUTY, moves
from harness.rig import FEE_RECIPIENT, MAINNET_EPOCH_START, NO_DETECTION, RigTest

SHARED, SEPARATE = 3, 6  # beacon nodes
INCIDENTS = {SHARED: ("holesky-2025", "holesky-2025-leak", "may-2023", "january-2024-optimistic", "gap-33", "reorg-1", "reorg-40"),
             SEPARATE: ("holesky-2025-dispute", "december-2025", "january-2024", "january-2024-all-stuck", "gap-9", "reorg-7")}
KILL_AT = 0.97  # of the slot before the phase


class Incidents(RigTest):
    mainnet_slot = MAINNET_EPOCH_START - 6  # incidents begin four slots later
    block_at = None
    validators = 256
    proposals_of_ours = 8
    members = 3
    quorum = 2
    primary_options = ("--fee-recipient", FEE_RECIPIENT, "--builder", *NO_DETECTION)

    def start_chain(self, run):
        """Each test starts its own."""

    def start_instances(self):
        pass

    def report(self, slot):
        return http_json.get(f"{self.chain.admin}/attestations?slot={slot}")

    def play(self, incident, nodes):
        self.nodes, self.sim_options = nodes, ("--incident", incident, "--blobs", 1)
        super().start_chain(self.run_)
        # As in an installation that is older than the incident. A new one would be locked out while nothing is justified.
        self.protection("enrol", *(key["pubkey"] for key in self.holdfast_json("keys", "list", "--keystores", self.keystores)["keys"]))
        self.protection("complete", "--all", "--nothing-missing")
        pair, time = self.start_pair(primary_nodes=self.chain.nodes[:3], secondary_nodes=self.chain.nodes[-3:]), self.chain.time
        phases = self.chain.info["incident"]["phases"]
        self.assertLess(time.slot(), phases[0]["first_slot"])
        kill_before = {phase["first_slot"] for phase in phases if phase["kills_active"]}
        # A dispute ends only when its witness sees its nodes agree again, so the killed instance is restarted after one.
        restart_before = {after["first_slot"] for before, after in itertools.pairwise(phases)
                          if before["kills_active"] and before["expectation"] == "none"}
        results, spent, takeovers, killed, replaced = {}, {}, set(), None, False
        for slot in range(self.mainnet_slot, phases[-1]["first_slot"] + phases[-1]["slots"]):
            # Before the next block: a reorg would change whose duty the slot was.
            time.wait_slot(slot, KILL_AT)
            due = self.report(slot)["due"]
            if not killed:
                takeovers |= {(move.when, one.name) for one in pair.both for move in moves(one.status()) if move.after == ON_DUTY}
            elif not killed.process.running and pair.on_duty():
                replaced = True
            if slot + 1 in kill_before:
                killed = (pair.on_duty() or [pair.primary])[0]
                killed.kill()
            if slot + 1 in restart_before:
                killed.start()
            time.wait_slot(slot + 1, 0.5)
            report, of_epoch = self.report(slot) | {"due": due}, spent.setdefault(time.epoch_of(slot), set())
            results[slot] = slot_result(report, of_epoch)
            of_epoch.update(validator for group in report["signed"] for validator in group["validators"] if validator in due)

        moved = sum(name != before for (_, before), (_, name) in itertools.pairwise(sorted(takeovers)))
        # In a dispute the pair cannot know which branch is valid, and a block on either is harmless.
        disputed = any(phase["expectation"] == "none" for phase in phases)
        invalid_blocks = 0 if disputed else sum(branch["own_blocks"] for branch in self.chain.status()["branches"][1:])
        problems = run_problems(self.chain.score()["slashable_pairs"], moved, invalid_blocks)
        for phase in phases:
            slots = [results[phase["first_slot"] + offset] for offset in range(phase["slots"])]
            problems += phase_problems(phase["name"], phase["expectation"], slots)
        self.assertEqual(problems, [])
        self.assertTrue(replaced, "the killed instance was not replaced")


def add_test(incident, nodes):
    name = f"test_{incident.replace('-', '_')}_on_{'shared' if nodes == SHARED else 'separate'}_nodes"
    setattr(Incidents, name, lambda self: self.play(incident, nodes))


for count, names in INCIDENTS.items():
    for name in names:
        add_test(name, count)
