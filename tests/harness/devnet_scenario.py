"""What the scenarios on a SplitDevnet share. They judge a pair by the blocks and by the events of all nodes, and record the faulty
node's responses in the file responses.jsonl."""
import argparse
import collections
import contextlib
import json
import sys
import threading
from collections.abc import Callable, Iterable
from typing import Any

from . import http_json
from .block_count import ChainReader, attesters
from .cluster import ChainTime
from .devnet_pair import INSTANCES, PRIMARY, SECONDARY, InstalledPair
from .duty_count import Attestation, SignedMessages, slashable
from .processes import ProcessError, Run
from .rejection_probe import Responses, probe, send, summary
from .split_devnet import FAULTY, HEALTHY, OBSERVER, PAIR_KEYS, SplitDevnet

Figures = dict[str, Any]

EPOCH = 32  # slots
FAILOVER_SLOTS = 3
INCLUSION_SLOTS = 3
FOLLOWING_SLOTS = 3


class Events(SignedMessages):
    """Also counts the events by topic, and keeps the latest attestation."""

    topics = SignedMessages.topics + ",head,block_gossip,chain_reorg"

    def __init__(self, url: str) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self.latest: Figures = {}
        super().__init__(url)

    def _take(self, topic: str, data: dict[str, Any]) -> None:
        self.counts[topic] += 1
        if topic == "single_attestation":
            self.latest = data
        super()._take(topic, data)


class DevnetScenario:
    def __init__(self, run: Run, devnet: SplitDevnet, pair: InstalledPair) -> None:
        self._run, self._devnet, self._pair = run, devnet, pair
        self._reader = ChainReader([devnet.urls[OBSERVER]])
        self._time = ChainTime(self._reader.genesis_time, self._reader.slot_ms, EPOCH)
        self._events = [Events(url) for url in devnet.urls]
        self._committees: dict[tuple[int, int], list[int]] = {}
        self._missing_slot = 0  # of the first block that the faulty node lacks; 0 while the nodes agree
        self._probing = threading.Lock()
        self._figures: Figures = {}
        self._problems: list[str] = []

    def _run_phases(self, proof: str, phases: Iterable[Callable[[], None]]) -> Figures:
        threading.Thread(target=self._watch, daemon=True).start()
        version = self._node_data("/eth/v1/node/version")["version"]
        self._pair.install(self._devnet.keystores, self._devnet.urls[FAULTY], self._devnet.urls[HEALTHY])
        self._until(EPOCH)  # the first epoch is special: Fulu has not begun, and Lodestar never refuses duties
        self._fail_back()
        for phase in phases:
            try:
                phase()
            except (ProcessError, http_json.HttpError) as error:
                self._expect(False, str(error))
        self._check_slashable()
        for one in self._pair.receiver.received:
            self._say("notification: {severity} {instance} {event}: {text}".format_map(one))
        return {"proof": proof, "holds": not self._problems, "node": version, "slot_ms": self._time.slot_ms, **self._figures,
                "problems": self._problems}

    def _expect_common_chain(self) -> None:
        self._expect(self._pair.on_duty(PRIMARY) and self._node_follows(), "the primary is not on duty on the common chain")

    def _expect_failover(self) -> int:
        """Returns the number of slots since the first block that the node lacks."""
        self._within(EPOCH, lambda: self._pair.on_duty(SECONDARY), "the secondary does not take over")
        slots = self._time.slot() - self._missing_slot
        self._say("the secondary is on duty")
        self._expect(slots <= FAILOVER_SLOTS, "the failover was late")
        return slots

    def _expect_no_hold(self) -> None:
        for name in INSTANCES:
            self._expect(not self._pair.has_held(name), f"the {name} held although the chain lost no stake")
        self._expect(not self._pair.notified(), "the pair has notified a hold")

    def _node_returns(self, slots: int) -> bool:
        """One slot is not enough: a node can catch up, and then fail to import the blocks that arrive by gossip."""
        follows: collections.deque[bool] = collections.deque([False] * FOLLOWING_SLOTS, FOLLOWING_SLOTS)

        def has_returned() -> bool:
            follows.append(self._node_follows())
            return all(follows)

        if not self._within(slots, has_returned):
            return False
        self._missing_slot = 0
        self._say("the node follows the chain again")
        return True

    def _await_repair(self, slots: int, needs_restart: bool = False) -> None:
        """Prysm 7.1.6 sometimes never ends its initial sync, and Lodestar can run into its peers' rate limits. A node that has not
        returned after that many slots is restarted, which the figures report."""
        for restarts in range(int(needs_restart), 4):
            if restarts:
                self._say("restarting the node")
                self._devnet.restart_node()
            if self._node_returns(slots):
                self._figures.setdefault("node_restarts", []).append(restarts)
                return
        raise ProcessError("the repaired node does not return to the chain")

    def _fail_back(self) -> None:
        pair = self._pair
        self._within(EPOCH, lambda: pair.on_duty(PRIMARY) or pair.command(PRIMARY, "failback")[0] == 0, "the primary does not return to duty")

    def _node_data(self, path: str) -> Figures:
        """Of the faulty node; empty if the request fails."""
        status, text = send(self._devnet.urls[FAULTY] + path, None)
        return json.loads(text)["data"] if status == 200 else {}

    def _node_follows(self) -> bool:
        head, state = "/eth/v1/beacon/blocks/head/root", self._node_data("/eth/v1/node/syncing")
        return bool(state) and not (state["is_syncing"] or state["is_optimistic"]) and self._node_data(head) == self._reader.get(head)["data"]

    def _duties(self, slots: range) -> set[tuple[int, int]]:
        """The pair's attestations on the majority's branch, as slot and validator."""
        return {(slot, key) for (slot, _), members in self._committees.items() for key in members if slot in slots and key in PAIR_KEYS}

    def _await_duties(self, first: int) -> None:
        """Waits until each of the pair's keys has had an attestation duty since that slot."""
        self._within(2 * EPOCH, lambda: {key for _, key in self._duties(range(first, self._time.slot()))} == set(PAIR_KEYS),
                     "not every key has had a duty")

    def _count(self, slots: range) -> dict[str, int]:
        blocks = filter(None, map(self._reader.block, range(slots.start, self._reader.head_slot() + 1)))
        included = {(int(one["data"]["slot"]), key) for block in blocks for one in block.attestations for key in attesters(one, self._committees)}
        return {"due": len(self._duties(slots)), "included": len(self._duties(slots) & included)}

    def _expect_all_included(self, slots: range) -> dict[str, int]:
        count = self._count(slots)
        self._expect(count["included"] == count["due"] >= len(PAIR_KEYS), f"attestations in slots {slots[0]} to {slots[-1]}: {count}")
        return count

    def _attestations(self) -> set[Attestation]:
        return {one for node in self._events for one in node.attestations.copy()}

    def _check_slashable(self) -> None:
        attestations = {one for one in self._attestations() if one.validator in PAIR_KEYS}
        blocks = {one for node in self._events for one in node.blocks.copy() if one[0] in PAIR_KEYS}
        offences = slashable(attestations, blocks)
        self._problems += offences
        self._expect({one.validator for one in attestations} == set(PAIR_KEYS), "the nodes reported too few attestations")
        self._figures |= {"messages_checked": len(attestations) + len(blocks), "slashable": len(offences)}

    def _watch(self) -> None:
        """Reads the committees, and records the faulty node's responses in every second slot."""
        previous: Figures = {}
        while True:
            slot = self._time.slot() // 2 * 2 + 2
            self._time.wait_slot(slot, 0.5)  # Prysm keeps the attestation data of a slot's first request
            with contextlib.suppress(http_json.HttpError), self._probing:
                if (slot, 0) not in self._committees:
                    self._committees = self._committees | self._reader.committees(slot // EPOCH)
                if self._missing_slot and (state := self._record(slot)) != previous:
                    self._say(f"the node responds: {json.dumps(state)}")
                    previous = state

    def _record(self, slot: int) -> Figures:
        node = self._devnet.urls[FAULTY]
        responses = probe(node, self._devnet.urls[OBSERVER], self._missing_slot, slot, self._devnet.engine.faulty)
        responses["publish attestation"] = send(node + "/eth/v2/beacon/pool/attestations", [self._events[OBSERVER].latest])
        responses["publish empty list"] = send(node + "/eth/v2/beacon/pool/attestations", [])
        self._write(slot, responses)
        return summary(responses)

    def _write(self, slot: int, responses: Responses) -> None:
        shortened = {name: (status, text[:600]) for name, (status, text) in responses.items()}
        with open(self._run.path("responses.jsonl"), "a", encoding="utf-8") as file:
            print(json.dumps({"slot": slot, "events": self._events[FAULTY].counts.copy(), **shortened}), file=file)

    def _until(self, slot: int) -> int:
        """Waits until that slot's duties are done."""
        self._time.wait_slot(slot, 0.8)
        return slot

    def _within(self, slots: int, condition: Callable[[], bool], problem: str = "") -> bool:
        for slot in range(self._time.slot(), self._time.slot() + slots + 1):
            self._until(slot)
            if condition():
                return True
        self._expect(not problem, problem)
        return False

    def _expect(self, condition: bool, problem: str) -> None:
        if not condition:
            self._say("FAILED: " + problem)
            self._problems.append(problem)
            self._run.keep()

    def _say(self, text: str) -> None:
        print(f"slot {self._time.slot()}: {text}", file=sys.stderr, flush=True)


def scenario_parser(proof: str, description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="scripts/prove " + proof, description=description, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", metavar="DIR", required=True,
                        help="directory with geth, Prysm's prysmctl and beacon-chain for the mainnet preset, and lodestar if it is used")
    parser.add_argument("--slot-seconds", type=int, choices=range(3, 13), default=5, metavar="N", help="length of a slot, 3 to 12 (default 5)")
    parser.add_argument("--keep", action="store_true", help="keep the logs and the recorded responses")
    return parser
