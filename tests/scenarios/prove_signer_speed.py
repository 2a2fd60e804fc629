"""Measures holdfast-signer with realistic client requests and four protectors (mutual TLS, quorum of three), all on this
machine.

For 1, 64 and 3,000 keys per slot, it measures attestations per second over consecutive slots, and each signature's latency from
the slot's first request. Each size runs once with one request and connection per key, as validator clients do, and once with
one batch request. For 64 and 3,000 keys, the goals are three times Dirk's throughput and half its p99, with the same request
style.

`--dirk COMMAND` measures Dirk in the same run, alternating with Holdfast. COMMAND gets the number of keys, the number of slots,
`votes` or `batches`, and a directory for its database. It must print one JSON line:
  {"slots": [ms until the last signature of each slot], "ms": [ms of every signature]}

All of this runs twice: with the databases on disk (part `disk`), and in memory (part `memory`), where flushes cost nothing and
only the programs are compared.

For a single key, the goal is at most twice Dirk's time. Nearly all of Dirk's time is one flush and one signature, which cost
Holdfast the same, and here four protectors share one disk and the CPUs. The machine's lower bound is measured between the
passes (holdfast_duty_limits): a round trip to the signer, three of four bare threads that respond after a flush, and a
signature.

The part `crowd` loads 10,000 keys into one signer. It sends all registrations at once, each on a new connection, with one
attestation in the middle. It then requests two selection proofs per key, sequentially on one connection. They must reach half
the speed of BLS alone on one core, and five times that speed when they are requested again. Both goals are relative to BLS
alone, so that faster signing does not make the repeated requests look slow.

Prints one JSON line at the end. Exits 0 only if everything was signed, the signer stayed below 1 GiB, the attestation overtook
nearly all queued registrations, and all other goals are met.
"""
import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

from harness.cluster import Chain, program
from harness.distribution import percentile
from harness.duty_limits import lone_vote_ms, measure_parts
from harness.processes import ProcessError, Run, free_ports
from harness.proof import conclude, declare_history_complete
from harness.signer import Signer

PARTS = ("disk", "memory", "crowd")
SIZES = (1, 64, 3000)
WAYS = {"votes": "a request for each key", "batches": "one request for all"}
MANY, MEMBERS, QUORUM = 10_000, 4, 3
GOAL_RATE, GOAL_P99 = 3.0, 0.5
GOAL_ALONE_RATE, GOAL_ALONE_P99 = 0.5, 2.0
GENESIS = 1  # seconds since 1970
SLOT = 4.0  # seconds; each measurement starts with a slot, in whose second half the protectors maintain their databases
FLUSHED = 8192  # bytes: two pages of a database's log
GOAL_RSS = 1 << 30
# The fraction of the registrations queued before the attestation (half of all) that must still be queued when it is signed.
GOAL_WAITING = 0.9
GOAL_PROOFS, GOAL_PROOFS_AGAIN = 0.5, 5.0  # multiples of the speed of BLS alone

Figures = dict[str, float]


@dataclasses.dataclass
class Goal:
    what: str
    value: float
    goal: float
    at_least: bool

    @property
    def met(self) -> bool:
        return self.value >= self.goal if self.at_least else self.value <= self.goal


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove signer-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--passes", type=int, default=4, help="number of passes over all measurements (default 4)")
    parser.add_argument("--slots", type=int, default=200, help="slots with one key in a pass; fewer with more keys (default 200)")
    parser.add_argument("--part", action="append", choices=PARTS, help="run only this part; may be repeated (default: all)")
    parser.add_argument("--memory", metavar="DIR", default="/dev/shm", help="a directory on an in-memory file system (default /dev/shm)")
    parser.add_argument("--dirk", metavar="COMMAND", default=os.environ.get("HOLDFAST_DIRK"),
                        help="the command that measures Dirk, as described above (default: HOLDFAST_DIRK)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if min(options.passes, options.slots) < 1:
        parser.error("--passes and --slots must be at least 1")
    return options


def slots_of(keys: int, slots: int) -> int:
    """The number of slots for this many keys, chosen so that all sizes take about the same time."""
    return max(5, slots // (1 if keys == 1 else 4 if keys < 1000 else 40))


def flushes(folder: str, rounds: int) -> list[float]:
    """The duration in ms of each of `rounds` flushes. Like the protectors, it writes a few pages to a preallocated file."""
    path = os.path.join(folder, "flushed")
    file = os.open(path, os.O_RDWR | os.O_CREAT)
    os.pwrite(file, bytes(rounds * FLUSHED), 0)
    os.fsync(file)
    times = []
    for place in range(rounds):
        begun = time.perf_counter()
        os.pwrite(file, b"x" * FLUSHED, place * FLUSHED)
        os.fdatasync(file)
        times.append((time.perf_counter() - begun) * 1000)
    os.close(file)
    os.remove(path)
    return times


class Signers:
    """Keys, signers, and protectors whose databases are in `folder`."""

    def __init__(self, run: Run, folder: str, keys: int) -> None:
        self.run = run
        self.folder = folder
        self._target = 0
        self._all = run.path("keystores")
        chain = Chain(run, nodes=1, validators=keys, keystores=self._all, genesis_delay_ms=3_600_000)  # for its keys
        chain.process.kill()
        self._root = str(chain.info["genesis_validators_root"])
        files = run.path("cluster")
        members = [f"--member=p{number}=https://127.0.0.1:{port}" for number, port in enumerate(free_ports(MEMBERS), 1)]
        # One slot per epoch, so that all keys attest in every slot. The early genesis provides hundreds of millions of past
        # epochs.
        subprocess.run([program("holdfast"), "cluster", "create", "--dir", files, "--name", "speed", "--mode", "shared", "--quorum",
                        str(QUORUM), *members, "--instance", "signer", "--operator", "admin",
                        "--genesis-time", str(GENESIS), "--genesis-validators-root", self._root,
                        "--slot-duration-ms", str(round(SLOT * 1000)), "--slots-per-epoch", "1"], check=True, stdout=subprocess.DEVNULL)
        self._cluster = os.path.join(files, "signer", "cluster.toml")
        protectors = []
        for name in (f"p{number}" for number in range(1, MEMBERS + 1)):
            protectors.append(run.start(name, [program("holdfast-protector"), "--cluster", os.path.join(files, name, "cluster.toml"),
                                               "--node-id", name, "--data-dir", os.path.join(folder, "data-" + name), "--init"]))
        for process in protectors:
            process.wait_line("now voting|voting: ", 60)
        records = [{"pubkey": "0x" + json.loads(file.read_text())["pubkey"], "signed_blocks": [], "signed_attestations": []}
                   for file in pathlib.Path(self._all).glob("*.json")]
        with open(run.path("history.json"), "w") as history:
            json.dump({"metadata": {"interchange_format_version": "5", "genesis_validators_root": self._root}, "data": records}, history)
        declare_history_complete(files, history.name)

    def start(self, keys: int) -> Signer:
        folder = self.run.path(f"keys-{keys}")
        os.mkdir(folder)
        for name in sorted(os.listdir(self._all))[:2 * keys]:  # each keystore has a password file
            os.link(os.path.join(self._all, name), os.path.join(folder, name))
        return Signer(self.run, "signer", folder, self._cluster, "--fork-versions",
                      "genesis=0x00000001,capella=0x40000001,gloas=0x80000001").start(timeout=60 + keys / 10)

    def ask(self, signer: Signer, what: str, keys: int, slots: int = 1) -> dict[str, list[float]]:
        """Runs holdfast_signer_bench at the start of a slot and returns its results."""
        time.sleep(SLOT - (time.time() - GENESIS) % SLOT)
        self._target += slots
        return call([program("holdfast_signer_bench"), "--port", signer.url.rsplit(":", 1)[1], "--root", self._root, "--what", what,
                     "--keys", str(keys), "--slots", str(slots), "--first-target", str(self._target + 1 - slots)])


def call(argv: list[str]) -> dict[str, list[float]]:
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    try:
        answer: dict[str, list[float]] = json.loads(done.stdout)
    except ValueError:
        raise ProcessError(f"{argv[0]} exited with code {done.returncode}: {done.stderr.strip()[-1000:]}") from None
    return answer


def summary(keys: int, passes: list[dict[str, list[float]]]) -> Figures:
    slots = [took for one in passes for took in one["slots"]]
    each = [took for one in passes for took in one["ms"]]
    return {"per_second": round(keys * len(slots) / sum(slots) * 1000), "p50_ms": percentile(each, 50), "p99_ms": percentile(each, 99)}


def votes(rig: Signers, options: argparse.Namespace) -> tuple[list[dict[str, object]], dict[str, float]]:
    """Returns the results for each size and request style, with Dirk's if it is given. Also returns the flush time and the
    lower bound for one key, in ms, measured between the passes."""
    signers = {keys: rig.start(keys) for keys in SIZES}
    cases = [(keys, way) for keys in SIZES for way in WAYS]
    ours: dict[tuple[int, str], list[dict[str, list[float]]]] = {case: [] for case in cases}
    dirks: dict[tuple[int, str], list[dict[str, list[float]]]] = {case: [] for case in cases}
    for keys, way in cases:
        rig.ask(signers[keys], way, keys, 3)  # warm-up: opens connections and fills caches
    flushed: list[float] = []
    limits: list[float] = []
    for _ in range(options.passes):
        flushed += flushes(rig.folder, 100)
        limits.append(lone_vote_ms(measure_parts(rig.folder)))
        for keys, way in cases:
            slots = slots_of(keys, options.slots)
            ours[keys, way].append(rig.ask(signers[keys], way, keys, slots))
            if options.dirk:
                dirks[keys, way].append(call([*shlex.split(options.dirk), str(keys), str(slots), way, rig.folder]))
    for signer in signers.values():
        signer.process.stop()
    found = []
    for keys, way in cases:
        case: dict[str, object] = {"keys": keys, "way": way, **summary(keys, ours[keys, way])}
        if options.dirk:
            case["dirk"] = summary(keys, dirks[keys, way])
        found.append(case)
    return found, {"flush_ms": round(statistics.mean(flushed), 2), "lone_vote_limit_ms": round(statistics.median(limits), 3)}


def many(rig: Signers) -> dict[str, object]:
    """Measures one signer under a burst of requests for 10,000 keys."""
    signer = rig.start(MANY)
    rig.ask(signer, "votes", 1)
    registrations = rig.ask(signer, "registrations", MANY)
    proofs = rig.ask(signer, "proofs", MANY)
    return {"registrations": registrations, "proofs": proofs, "peak_mb": round(signer.process.rss_bytes(peak=True) / 1e6)}


def goals_of_votes(part: str, cases: list[dict[str, object]]) -> Iterator[Goal]:
    for case in cases:
        dirk, name = case.get("dirk"), f"{part}: {case['keys']} keys, {WAYS[str(case['way'])]}"
        if isinstance(dirk, dict):
            rate, p99 = (GOAL_ALONE_RATE, GOAL_ALONE_P99) if case["keys"] == 1 else (GOAL_RATE, GOAL_P99)
            yield Goal(f"{name}: attestations a second, x Dirk's", float(str(case["per_second"])) / dirk["per_second"], rate, True)
            yield Goal(f"{name}: p99, x Dirk's", float(str(case["p99_ms"])) / dirk["p99_ms"], p99, False)


def goals_of_crowd(crowd: dict[str, object]) -> Iterator[Goal]:
    registrations, proofs = crowd["registrations"], crowd["proofs"]
    assert isinstance(registrations, dict) and isinstance(proofs, dict)
    yield Goal("registrations that an attestation overtook, x half of all", registrations["waiting"] / (MANY / 2), GOAL_WAITING, True)
    yield Goal("memory with 10,000 keys, MB", float(str(crowd["peak_mb"])), GOAL_RSS / 1e6, False)
    yield Goal("selection proofs a second, x BLS alone", proofs["per_second"] / proofs["bls_per_second"], GOAL_PROOFS, True)
    yield Goal("the same ones again, x BLS alone", proofs["again_per_second"] / proofs["bls_per_second"], GOAL_PROOFS_AGAIN, True)


def show(part: str, found: object) -> None:
    def text(figures: dict[str, object]) -> str:
        return f"{figures['per_second']:>8} a second, {figures['p50_ms']:>8} / {figures['p99_ms']} ms (p50 / p99)"

    assert isinstance(found, dict)
    for case in found.get("votes", []):
        print(f"{case['keys']:>5} keys, {WAYS[str(case['way'])]:<22} {text(case)}")
        if isinstance(case.get("dirk"), dict):
            print(f"{'Dirk':>34} {text(case['dirk'])}")
    print(f"{part}: {json.dumps({name: value for name, value in found.items() if name != 'votes'})}", flush=True)


def prove_part(part: str, options: argparse.Namespace) -> tuple[dict[str, object], list[Goal]]:
    with contextlib.ExitStack() as stack:
        in_memory = stack.enter_context(tempfile.TemporaryDirectory(dir=options.memory)) if part == "memory" else None
        run = stack.enter_context(Run("signer-speed", keep=options.keep_logs))
        rig = Signers(run, in_memory or run.folder, MANY if part == "crowd" else max(SIZES))
        if part == "crowd":
            crowd = many(rig)
            return crowd, list(goals_of_crowd(crowd))
        cases, machine = votes(rig, options)
    return {"votes": cases, **machine}, list(goals_of_votes(part, cases))


def prove(options: argparse.Namespace) -> dict[str, object]:
    load = os.getloadavg()[0]
    found: dict[str, object] = {}
    judged: list[Goal] = []
    for part in options.part or PARTS:
        found[part], goals = prove_part(part, options)
        judged += goals
        if not options.json:
            show(part, found[part])
            for goal in goals:
                print(f"{'met   ' if goal.met else 'MISSED'} {goal.what}: {goal.value:.2f} (goal {goal.goal})", flush=True)
    named = [{"what": goal.what, "value": round(goal.value, 2), "goal": goal.goal, "met": goal.met} for goal in judged]
    return {"proof": "signer-speed", "holds": all(goal.met for goal in judged), "goals": named, **found,
            "load_before": round(load, 2), "load_after": round(os.getloadavg()[0], 2)}


def main() -> int:
    options = arguments()
    return conclude("signer-speed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
