"""Compares a Holdfast cluster with a Charon cluster. Each has four nodes and the same number of validators, and both run on one
simulated chain at the same time.

It measures the time from each slot's head event to the last attestation, in three phases: without a fault, with one of the four
beacon nodes lagging, and with one node of each cluster killed. It passes if Holdfast takes at most a fifth of Charon's time, in
the median and the worst case; its worst slot with a dead node is faster than Charon's best; none of its attestations is missing
or has a wrong head; and it uses less CPU time per attestation.

  scripts/prove distributed-speed --charon /opt/charon/charon

Charon is not part of Holdfast; its licence allows such runs, but not production use. It runs without Internet access, with its
built-in mock validator client. That client attests from epoch 1 on, so the first 6 minutes are idle. Prints one JSON line at
the end.
"""
import argparse
import os
import shutil
import statistics
import sys
import time
from collections.abc import Sequence

from harness import http_json
from harness.block_count import ChainReader, attesters
from harness.charon import CharonCluster
from harness.processes import Process, Run
from harness.proof import conclude
from harness.rig import start_rig
from harness.shares import start_nodes

NODES = 4
SLOT_MS = 12000
OTHERS = 1792  # other validators, so that few sync committee members are in these clusters
FASTER = 5
HEALING_SLOTS = 2
LAG_MS = 5 * SLOT_MS // 12  # past the attestation deadline


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove distributed-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--charon", required=True, metavar="COMMAND", help="the command that starts Charon")
    parser.add_argument("--validators", type=int, default=128, help="validators per cluster (default 128)")
    parser.add_argument("--slots", type=int, default=8, help="slots per phase (default 8)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    return parser.parse_args()


class Side:
    """One of the two clusters."""

    def __init__(self, name: str, validators: range, processes: Sequence[Sequence[Process]]) -> None:
        self.name, self.validators = name, validators
        self._processes = processes  # of each node
        self._before = 0.0

    def begin(self) -> None:
        self._before = self._cpu()

    def _cpu(self) -> float:
        return sum(process.cpu_seconds() for node in self._processes for process in node if process.running)

    def kill(self, node: int) -> None:
        for process in self._processes[node]:
            process.kill()

    def figures(self, last_ms: list[float], votes: int, wrong_heads: int, due: int) -> dict[str, object]:
        memory = max(sum(process.rss_bytes() for process in node if process.running) for node in self._processes)
        return {"last_vote_ms": {"best": min(last_ms, default=0), "median": statistics.median(last_ms or [0]), "worst": max(last_ms, default=0)},
                "votes": votes, "missing": due - votes, "wrong_heads": wrong_heads,
                "cpu_ms_per_vote": round(1000 * (self._cpu() - self._before) / max(1, votes), 1), "node_megabytes": round(memory / 1e6)}


class Measurement:
    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self._options = options
        each = options.validators
        # Charon lacks Gloas.
        rig = start_rig(run, fork="fulu", nodes=NODES, validators=2 * each + OTHERS, preset="mainnet", slot_ms=SLOT_MS, block_at=None, members=0,
                        genesis_delay_ms=60000,
                        sim_options=["--keys", f"0:{2 * each}", "--score", f"0:{2 * each}", "--attest-rest", f"{2 * each}:{OTHERS}"])
        self._chain, keystores = rig.chain, rig.keystores
        theirs = run.path("their-keystores")
        os.mkdir(theirs)
        for number in range(each):
            for ending in ("json", "txt"):
                name = f"keystore-{number:04}.{ending}"
                shutil.move(os.path.join(keystores, name), theirs)
        charon = CharonCluster(run, self._chain, options.charon, theirs)
        ours = start_nodes(run, self._chain, keystores, NODES)
        self._sides = [Side("charon", range(each), [[node] for node in charon.nodes]),
                       Side("ours", range(each, 2 * each),
                            [[node.instance.process, *(member.process for member in node.protectors.members)] for node in ours])]
        self._reader = ChainReader(self._chain.nodes)

    def go(self) -> dict[str, dict[str, dict[str, object]]]:
        time_of = self._chain.time
        time_of.wait_slot(time_of.first_slot(1) + 1, 0.95)
        found = {"no fault": self._stretch("no fault")}
        self._chain.faults(NODES - 2, lag_ms=LAG_MS)
        found["a beacon node behind"] = self._stretch("a beacon node behind")
        self._chain.faults(NODES - 2)
        for side in self._sides:
            side.kill(NODES - 1)
        found["a node killed"] = self._stretch("a node killed")
        return found

    def _stretch(self, name: str) -> dict[str, dict[str, object]]:
        first = self._chain.time.slot() + HEALING_SLOTS
        slots = range(first, first + self._options.slots)
        self._chain.time.wait_slot(first)
        for side in self._sides:
            side.begin()
        arrivals: dict[int, dict[int, float]] = {}
        for slot in slots:
            self._chain.time.wait_slot(slot, 0.95)
            arrivals[slot] = {item["validator"]: item["after_head_event_us"] / 1000 for item in self._chain.received(slot)["received"]}
        result = {}
        slot_of, heads = self._heads(slots)
        for side in self._sides:
            last = [max(times) for slot in slots if (times := [ms for validator, ms in arrivals[slot].items() if validator in side.validators])]
            votes = sum(validator in side.validators for slot in slots for validator in arrivals[slot])
            wrong = sum(validator in side.validators and head != self._reader.root_at(slot_of[validator]) for validator, head in heads.items())
            due = sum(validator in side.validators and slot in slots for validator, slot in slot_of.items())
            result[side.name] = side.figures([round(ms) for ms in last], votes, wrong, due)
            if not self._options.json:
                print(f"{name:22} {side.name:7} {result[side.name]}", flush=True)
        return result

    def _heads(self, slots: range) -> tuple[dict[int, int], dict[int, str]]:
        """Each validator's attestation slot within `slots`, and the head that it attested to according to the blocks so far."""
        committees: dict[tuple[int, int], list[int]] = {}
        slot_of: dict[int, int] = {}
        everybody = [str(number) for number in range(2 * self._options.validators + OTHERS)]
        for epoch in sorted({self._chain.time.epoch_of(slot) for slot in slots}):
            for duty in http_json.post(f"{self._chain.nodes[0]}/eth/v1/validator/duties/attester/{epoch}", everybody)["data"]:
                slot, validator = int(duty["slot"]), int(duty["validator_index"])
                members = committees.setdefault((slot, int(duty["committee_index"])), [0] * int(duty["committee_length"]))
                members[int(duty["validator_committee_index"])] = validator
                if slot in slots:
                    slot_of[validator] = slot
        self._chain.time.wait_slot(slots[-1] + 1, 0.5)
        heads: dict[int, str] = {}
        for at in range(slots[0] + 1, slots[-1] + 2):
            block = self._reader.block(at)
            for attestation in block.attestations if block else []:
                if int(attestation["data"]["slot"]) in slots:
                    for validator in attesters(attestation, committees):
                        heads.setdefault(validator, attestation["data"]["beacon_block_root"])
        return slot_of, heads


def judge(found: dict[str, dict[str, dict[str, object]]]) -> list[str]:
    """One message for each goal that was missed."""
    problems = []

    def last(stretch: str, side: str, which: str) -> float:
        times = found[stretch][side]["last_vote_ms"]
        assert isinstance(times, dict)
        return float(times[which])

    for which in ("median", "worst"):
        ours, theirs = last("no fault", "ours", which), last("no fault", "charon", which)
        if FASTER * ours > theirs:
            problems.append(f"our {which} last attestation took {ours:.0f} ms, Charon's {theirs:.0f} ms")
    if last("a node killed", "ours", "worst") >= last("a node killed", "charon", "best"):
        problems.append("with a node killed our worst slot is not faster than Charon's best")
    for stretch, sides in found.items():
        if sides["ours"]["wrong_heads"] or sides["ours"]["missing"]:
            problems.append(f"{stretch}: some of our attestations are missing or have a wrong head")
        if not sides["charon"]["votes"]:
            problems.append(f"{stretch}: Charon did not attest")
    if found["no fault"]["ours"]["cpu_ms_per_vote"] >= found["no fault"]["charon"]["cpu_ms_per_vote"]:  # type: ignore[operator]
        problems.append("we use at least as much CPU time per attestation as Charon")
    return problems


def prove(options: argparse.Namespace) -> dict[str, object]:
    started, load = time.time(), os.getloadavg()[0]
    with Run("distributed-speed", keep=options.keep_logs) as run:
        found = Measurement(run, options).go()
        problems = judge(found)
        if problems:
            run.keep()
    return {"proof": "distributed-speed", "holds": not problems, "validators": options.validators, "slots": options.slots, "stretches": found,
            "problems": problems, "load_before": round(load, 2), "took_seconds": round(time.time() - started)}


def main() -> int:
    options = arguments()
    return conclude("distributed-speed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
