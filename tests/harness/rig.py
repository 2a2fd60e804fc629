"""A simulated chain with protectors and instances, for tests and benchmarks, and the base classes of tests that run programs."""
import json
import os
import unittest
from collections.abc import Iterable, Sequence
from typing import Any

from . import http_json
from .cluster import Chain, Cluster, Instance, Primary, Score, fee_recipient_of
from .pair import Pair
from .processes import Run, SimulatedRun, program, run_program

SLOT_MS = 12000
TIMEOUT = 20 * SLOT_MS / 1000
SETTLE_SLOTS = 2  # after a slot, until its attestations are in a block
MAINNET_EPOCH_START = 15_000_000  # the first slot of an epoch
FEE_RECIPIENT = "0x" + "ab" * 20
# For tests that are not about the wait after a start.
NO_DETECTION = ("--doppelganger-detection", "off")
# Options of a chain that finalizes without our validators. Otherwise a bound of missing history locks them out for good.
FINALIZING = ("--others", 128)
KINDS = frozenset({"proposal", "aggregation", "sync_message", "sync_contribution"})
PAYLOAD_KINDS = frozenset({"envelope", "payload_attestation"})
GLOAS_KINDS = PAYLOAD_KINDS | {"preferences"}


def check_of(health: dict[str, Any], name: str) -> dict[str, Any]:
    """A check in the body of /healthz or /status. If it is absent, "ok" is None."""
    return next((check for check in health["checks"] if check["name"] == name), {"ok": None, "detail": ""})


def slow_blocks(ms: int) -> dict[str, int]:
    """For the fault `path_latency_ms`: both routes that return a block."""
    return {"/eth/v2/beacon/blocks/": ms, "/eth/v1/beacon/blinded_blocks/": ms}


class Rig:
    """The attributes are settings: a test overrides them in its class, and a benchmark passes them to start_rig()."""

    preset = "minimal"
    fork: str | None = None  # at the start; None: Gloas, or the fork before one that `sim_options` schedule
    mainnet_slot: int | None = None  # the first slot on the simulator's mainnet profile, which replaces `preset`
    slot_ms = SLOT_MS
    block_at: float | None = 1 / 8  # when a block arrives, as a fraction of its slot; None: the simulator's default
    genesis_delay_ms = 8000
    nodes = 3
    makes: Sequence[str] = ()  # the consensus clients that the nodes imitate, in rotation
    validators = 64
    writes_keys = True  # into `keystores`
    proposals_of_ours = 0  # the interval in slots
    sim_options: Sequence[object] = ()
    members = 4  # 0: no protectors
    quorum = 3
    mode = "fenced"
    primary_options: Sequence[object] = ()
    primary: Instance

    @property
    def block_ms(self) -> int:
        assert self.block_at is not None
        return round(self.slot_ms * self.block_at)

    def start_chain(self, run: Run) -> None:
        """Starts the chain and the protectors."""
        self.run_ = run
        self.keystores = run.path("keystores")
        options = ["--proposals-of-ours", self.proposals_of_ours, *self.sim_options]
        options += ["--block-ms", self.block_ms] if self.block_at is not None else []
        options += ["--clients", ",".join(self.makes)] if self.makes else []
        mainnet = self.mainnet_slot is not None
        options += ["--profile", "mainnet", "--start-slot", self.mainnet_slot, "--json"] if mainnet else []
        self.chain = Chain(run, nodes=self.nodes, validators=self.validators, slot_ms=self.slot_ms,
                           keystores=self.keystores if self.writes_keys else None, genesis_delay_ms=self.genesis_delay_ms,
                           preset=None if mainnet else self.preset, fork=self.fork, options=options)
        if self.members:
            self.cluster = self.make_cluster("cluster", self.members, self.quorum, self.mode, "p").start()
            self.protectors = self.cluster.members

    def start_pair(self, **options: Any) -> Pair:
        """Starts a primary on duty and an armed secondary. `options` are those of Pair; by default both get `primary_options`."""
        options = {"primary_options": self.primary_options, "secondary_options": self.primary_options, **options}
        self.pair: Pair = Pair(self.run_, self.chain, self.keystores, self.cluster, **options).wait_armed()
        self.primary, self.secondary = self.pair.both
        return self.pair

    def make_cluster(self, name: str, count: int = 1, quorum: int = 1, mode: str = "fenced", prefix: str = "") -> Cluster:
        """Protectors for this chain, not started."""
        return Cluster(self.run_, count, quorum, self.chain.time, self.chain.info["genesis_validators_root"], mode, name,
                       prefix or name + "-p")


def start_rig(run: Run, **settings: object) -> Rig:
    """A chain and its protectors, without instances."""
    assert settings.keys() <= vars(Rig).keys(), settings
    rig = Rig()
    vars(rig).update(settings)
    rig.start_chain(run)
    return rig


class RunTest(unittest.TestCase):
    """Every test has its own directory and processes. With HOLDFAST_TEST_KEEP=1, its logs and data are kept."""

    simulated = True  # False: real processes in real time
    starts_programs = False  # whether `holdfast setup` or `holdfast run` is used
    real_ecdsa = False  # whether the test itself makes or verifies ECDSA signatures, or uses ECDH

    def setUp(self) -> None:
        name, keep = type(self).__name__, "HOLDFAST_TEST_KEEP" in os.environ
        self.run_: Run = self.enterContext(SimulatedRun(name, keep, self.starts_programs, self.real_ecdsa)
                                           if self.simulated else Run(name, keep))

    def make_directory(self, name: str) -> str:
        path: str = self.run_.path(name)
        os.mkdir(path, 0o700)
        return path

    def holdfast(self, *words: object, code: int = 0) -> str:
        """Runs `holdfast`, asserts its exit code, and returns its standard output followed by its standard error."""
        done = run_program([program("holdfast"), *words], TIMEOUT)
        output: str = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, f"{words}\n{output}")
        return output

    def holdfast_json(self, *words: object) -> Any:
        return json.loads(run_program([program("holdfast"), *words, "--json"], TIMEOUT, check=True).stdout)


class RigTest(RunTest, Rig):
    """Every test gets a new chain, protectors and a primary, and also asserts that nothing slashable was signed."""

    def setUp(self) -> None:
        super().setUp()
        self.start_chain(self.run_)
        self.start_instances()

    def tearDown(self) -> None:
        if self.chain.process.running:
            self.assertEqual(self.chain.totals([]).slashable, 0)

    def start_instances(self) -> None:
        if self.members:
            self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, self.primary_options).wait_ready()

    def protection(self, *words: object, code: int = 0) -> str:
        return self.holdfast("protection", *words, "--cluster", self.cluster.file, code=code)

    def next_slot(self) -> int:
        """Waits for the beginning of the next slot, and returns it."""
        slot: int = self.chain.time.slot() + 1
        self.chain.time.wait_slot(slot)
        return slot

    def next_epoch(self) -> int:
        """Does not wait."""
        return int(self.chain.time.epoch_of(self.chain.time.slot())) + 1

    def slots_of(self, epoch: int) -> range:
        return range(self.chain.time.first_slot(epoch), self.chain.time.first_slot(epoch + 1))

    def after(self, slot: int) -> Score:
        """Waits until the attestations of a slot can be in a block, and returns their score."""
        self.chain.time.wait_slot(slot + SETTLE_SLOTS, 0.6)
        score: Score = self.chain.slot_totals(slot)
        return score

    def attested(self, epoch: int) -> set[int]:
        """Waits until an epoch is over, and returns the validators whose attestations arrived."""
        found = set()
        for slot in self.slots_of(epoch):
            self.after(slot)
            found |= {item["validator"] for item in self.chain.received(slot)["received"]}
        return found

    def head_fee_recipient(self) -> str | None:
        """None before the first block."""
        block = http_json.get_or_none(self.chain.nodes[0] + "/eth/v2/beacon/blocks/head")
        return fee_recipient_of(block["data"]["message"]["body"]) if block else None

    def assert_all_right(self, slots: Iterable[int], message: str = "", by: Instance | None = None) -> None:
        """Every attestation of these slots is in the chain with the right source, target and head. From Gloas on, so is every
        payload attestation, and the payload of each of our blocks. A failure shows the log of `by`, or else of the primary."""
        for slot in slots:  # in order, because the chain forgets the slots of older epochs
            total = self.after(slot)
            self.assertGreater(total.due, 0)
            wrong = {kind: duties for kind, duties in self.chain.kinds([slot]).items() if kind in PAYLOAD_KINDS and not duties.perfect()}
            if wrong or not total.perfect():
                self.fail(f"{message} slot {slot}: {total.figures()} {wrong or ''}\n{self.chain.missed(slot)}\n"
                          + (by or self.primary).process.last_lines(20))

    def assert_all_done(self, slots: Sequence[int], kinds: Iterable[str] | None = None, message: str = "") -> None:
        """Every duty of these slots was performed correctly, and each of `kinds` was due at least once. The default is all kinds
        of the fork in which the chain started."""
        if kinds is None:
            kinds = KINDS | GLOAS_KINDS if self.chain.info["fork"] == "gloas" else KINDS
        self.chain.time.wait_slot(slots[-1] + SETTLE_SLOTS, 0.1)
        found = self.chain.kinds(slots)
        lacking = [f"no {kind} was due" for kind in sorted(set(kinds) - found.keys())]
        lacking += [f"{kind}: {duties.figures()}, missed {duties.missed[:5]}" for kind, duties in found.items() if not duties.perfect()]
        for slot in slots:
            total = self.chain.slot_totals(slot)
            if total.due and not total.perfect():
                lacking.append(f"slot {slot}: {total.figures()} {self.chain.missed(slot)[:3]}")
        if lacking:
            self.fail(f"{message} slots {slots[0]} to {slots[-1]}: {lacking}\n{self.primary.process.last_lines(30)}")


class AllDutiesTest(RigTest):
    """Every slot's proposer is one of our validators."""

    makes: Sequence[str] = ("lighthouse", "prysm", "nimbus")
    proposals_of_ours = 1
    primary_options: Sequence[object] = ("--fee-recipient", FEE_RECIPIENT)
