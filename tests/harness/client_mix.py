"""One run of `scripts/prove makes`: Holdfast with a set of simulated consensus clients, from a cold start across a fork."""
import dataclasses
import re

from .cluster import Chain, Cluster, Instance, Primary, Score
from .pair import Pair, times_for
from .pair_rig import FEE_RECIPIENT
from .processes import ProcessError, Run
from .slot_book import Entry, SlotBook

EPOCH = 8  # slots, in the minimal preset
OURS, REST = 32, 64
# Other validators already attest when Holdfast starts. Doppelganger detection takes two full epochs after the starting epoch.
START_EPOCH, DUTY_EPOCH = 2, 5
FORK_EPOCH, END_EPOCH = 8, 10
UPGRADE_AT = (5 * EPOCH + 4, 6 * EPOCH + 2, 7 * EPOCH + 1)  # the slots in which beacon nodes are upgraded
TAKEOVER_AT = 6 * EPOCH + 6
DOWN_MS = 1000
EARLIER = {"fulu": "electra", "gloas": "fulu"}


@dataclasses.dataclass(frozen=True)
class Scenario:
    """The consensus clients, the upcoming fork, and the order of the node upgrades (empty: all nodes support the fork
    already)."""
    clients: tuple[str, ...]
    fork: str
    order: tuple[int, ...] = ()

    @property
    def name(self) -> str:
        nodes = "+".join(self.clients)
        return f"{nodes} to {self.fork}" + (f", upgraded {'-'.join(self.clients[node] for node in self.order)}" if self.order else "")


def judge(entries: list[Entry]) -> list[str]:
    """One message for each missed or incorrect duty in these slots."""
    problems = []
    total = Score()
    for entry in entries:
        total.due += entry.due
        total.right_head += entry.right_head
        total.right_target += entry.right_target
        if entry.missing:
            problems.append(entry.describe())
        problems += [f"slot {entry.slot}: {kind} {duties.figures()} {'; '.join(duties.missed[:2])}"
                     for kind, duties in entry.kinds.items() if not duties.perfect()]
    if total.due == 0:
        problems.append("no attestation was due")
    if min(total.right_head, total.right_target) < total.due:
        problems.append(f"{total.right_target} correct targets and {total.right_head} correct heads of {total.due} attestations")
    return problems


def reported_as_missed(instance: Instance) -> dict[str, int]:
    """The missed duties in the instance's own metrics, as {labels: count}."""
    found = re.findall(r'^duty_missed_total\{([^}]*)\} ([0-9.e+]+)$', instance.metrics(), re.MULTILINE)
    return {labels: int(float(count)) for labels, count in found if float(count) > 0}


def warnings(instance: Instance, excused: tuple[str, ...]) -> list[str]:
    """The distinct warnings and errors in an instance's log that match none of the `excused` patterns, without timestamps."""
    lines = [line[24:] for line in instance.process.log().splitlines() if re.match(r"\S+ \S+ (warning|error)", line)]
    return sorted({line for line in lines if not any(re.search(reason, line) for reason in excused)})


# Clients that do not report liveness by default. If they are the majority, doppelganger detection uses blocks instead, and ends
# only after it has read the blocks that may include attestations from the end of its last epoch.
SILENT_CLIENTS = {"teku", "grandine"}
BLOCKS_LATER = 3


class ClientMixRun:
    """The processes and steps of one scenario."""

    def __init__(self, run: Run, scenario: Scenario, slot_ms: int, seed: int):
        self._scenario = scenario
        self._keystores = run.path("keystores")
        self._run = run
        options = ["--clients", ",".join(scenario.clients), "--seed", seed, "--block-ms", slot_ms // 10, "--proposals-of-ours", 2,
                   "--attest-rest", f"{OURS}:{REST}", f"--{scenario.fork}-epoch", FORK_EPOCH]
        if scenario.order:
            options += ["--not-upgraded", f"0:{len(scenario.clients)}"]
        self._chain = Chain(run, nodes=len(scenario.clients), validators=OURS + REST, slot_ms=slot_ms, fork=EARLIER[scenario.fork],
                            keystores=self._keystores, keys=f"0:{OURS}", options=options)
        self._cluster = Cluster(run, 4, 3, self._chain.time, self._chain.info["genesis_validators_root"]).start()
        silent = sum(client in SILENT_CLIENTS for client in scenario.clients)
        self._first = DUTY_EPOCH * EPOCH + (BLOCKS_LATER if 2 * silent > len(scenario.clients) else 0)
        self._book = SlotBook(self._chain, self._first)

    def go(self) -> dict[str, object]:
        """Runs the scenario and returns its results, with a message for each problem."""
        self._chain.time.wait_slot(START_EPOCH * EPOCH + 1)
        fees = ["--fee-recipient", FEE_RECIPIENT]
        if self._scenario.order:
            pair = Pair(self._run, self._chain, self._keystores, self._cluster, primary_options=fees, secondary_options=fees)
            instances = [pair.primary, pair.secondary]
            self._upgrades(pair)
        else:
            instances = [Primary(self._run, self._chain.nodes, self._keystores, self._cluster,
                                 [*times_for(self._chain.time.slot_ms), *fees], control=True)]
        last = END_EPOCH * EPOCH - 1
        self._book.close(last)
        return self._figures(instances, self._book.of(range(self._first, last + 1)))

    def _upgrades(self, pair: Pair) -> None:
        steps = [(slot, node) for slot, node in zip(UPGRADE_AT, self._scenario.order)]
        for slot, node in sorted([*steps, (TAKEOVER_AT, None)], key=lambda step: step[0]):
            self._book.sleep_to_slot(slot, 0.85)
            if node is None:
                pair.primary.kill()
            else:
                self._chain.upgrade(node, DOWN_MS, {f"{self._scenario.fork.upper()}_FORK_EPOCH": FORK_EPOCH})

    def _figures(self, instances: list[Instance], entries: list[Entry]) -> dict[str, object]:
        problems = []
        if self._scenario.clients in WITHOUT_PREFERENCES:
            for entry in entries:
                entry.kinds.pop("preferences", None)
            said = WITHOUT_PREFERENCES[self._scenario.clients]
            if not any(re.search(said, line) for instance in instances for line in warnings(instance, ())):
                problems.append("no beacon node accepts proposer preferences, but no warning was logged")
        problems += judge(entries)
        slashable = self._chain.totals([]).slashable
        if slashable:
            problems.append(f"{slashable} slashable pairs")
        for instance in instances:
            if not instance.process.running:
                if instance.process.exit_code != -9:
                    raise ProcessError(f"{instance.name} has exited:\n{instance.process.last_lines()}")
                continue
            if not problems:
                problems += [f"{instance.name} reports {count} missed duties that were included: {labels}"
                             for labels, count in reported_as_missed(instance).items()]
        excused = EXCUSED + (EXCUSED_IN_UPGRADES if self._scenario.order else ())
        excused += EXCUSED_WITH_GRANDINE if "grandine" in self._scenario.clients else ()
        excused += (WITHOUT_PREFERENCES[self._scenario.clients],) if self._scenario.clients in WITHOUT_PREFERENCES else ()
        problems += [f"{instance.name} logged an unexpected warning: {line}" for instance in instances for line in warnings(instance, excused)]
        kinds: dict[str, int] = {}
        for entry in entries:
            for kind, duties in entry.kinds.items():
                kinds[kind] = kinds.get(kind, 0) + duties.accepted
        return {"name": self._scenario.name, "slots": len(entries), "attestations": sum(entry.included for entry in entries), "kinds": kinds,
                "problems": problems}


# Patterns of expected warnings.
EXCUSED: tuple[str, ...] = (
    r"Health check missed_attestations is failing: doppelganger check",
    r"Doppelganger detection: \d+ keys? will not sign until",
    r"Doppelganger detection: a beacon node does not report liveness: .*(liveness-tracking-enabled|track-liveness)",
    r"Doppelganger detection: fewer than \d beacon nodes report liveness for epoch \d+; using its blocks")
# No Grandine release supports Gloas.
EXCUSED_WITH_GRANDINE: tuple[str, ...] = (r"([Bb]eacon node|Health check forks) .* does not know about fork gloas",)
# Clients whose latest release has no endpoint for proposer preferences. Holdfast must log a warning about them.
WITHOUT_PREFERENCES: dict[tuple[str, ...], str] = {("teku",): r"No beacon node supports proposer preferences|proposer preferences not accepted"}
EXCUSED_IN_UPGRADES: tuple[str, ...] = (
    r"Health check standby is failing: primary is down",
    r"Beacon node .* is left out \((unreachable|failing)\).*connection refused",
    r"beacon node .* does not know about fork \w+ at epoch \d+; upgrade it before then",
    r"only \d of 3 beacon nodes .* know about fork \w+ at epoch \d+, but the threshold is 2; upgrade the others before then")
