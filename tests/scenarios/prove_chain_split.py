"""Takes a pair through a chain split on three Prysm nodes with the mainnet preset.

`holdfast setup pair` installs two instances with one node each, and a witness. A proxy in front of the execution client of the
primary's node declares a block invalid, twice:

1. No other stake follows that node. The secondary must take over and keep attesting, and neither instance may hold.
2. A quarter of the stake follows it. Both instances must report the split, and no attestation may appear for a whole epoch whose
   source only the majority has justified. Meanwhile, the execution client is repaired for a while without a restart of the node, and
   the node is restarted without a repair. Then the operator follows the manual, and attestations must resume.

Single instances of Holdfast run the other validators. Attestations are read from the blocks and from the events of all nodes.
The file responses.jsonl in the run's folder records what the rejecting node responded. Needs root, and takes about 290 slots.
"""
import argparse
import collections
import contextlib
import json
import os
import signal
import sys
import threading
from collections.abc import Callable
from typing import Any

from harness import http_json
from harness.block_count import ChainReader, attesters
from harness.cluster import Chain, ChainTime
from harness.duty_count import Attestation, SignedMessages, slashable
from harness.processes import ProcessError, Run, program, run_program
from harness.proof import conclude
from harness.rejection_probe import probe, send, summary
from harness.rig import check_of
from harness.split_devnet import (
    ACCEPTING,
    MAJORITY_KEYS,
    OBSERVER,
    PAIR_KEYS,
    PROGRAMS,
    QUARTER_KEYS,
    REJECTING,
    SplitDevnet,
)
from harness.webhook import Receiver

from cli.setup.machine import FEE_RECIPIENT, Machine

Figures = dict[str, Any]

HOSTS = {"witness": "127.0.0.4", "secondary": "127.0.0.3", "primary": "127.0.0.2"}
INSTANCES = PRIMARY, SECONDARY = "primary", "secondary"
EPOCH = 32  # slots
FAILOVER_SLOTS = 3
INCLUSION_SLOTS = 3
# A restarted Prysm can end its initial sync short of the head, and syncs again only when it is two epochs behind.
SYNC_SLOTS = 3 * EPOCH
# Late in an epoch, because Prysm begins to sync again only when its peers are two epochs ahead.
ALONE_OFFSET = 26
# Early in an epoch, so that only the majority justifies it.
SPLIT_OFFSET = 12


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


class InstalledPair:
    """What `holdfast setup` installs, as background processes that send their notifications to `receiver`."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self.machines = {name: Machine(run, name) for name in HOSTS}
        self.receiver = Receiver()

    def install(self, keystores: str, primary_node: str, secondary_node: str) -> None:
        run_program([program("holdfast"), "setup", "pair", "--yes", "--dir", self._run.path("pair"), "--keystores", keystores,
                     *(f"--{name}={host}" for name, host in HOSTS.items()), "--primary-beacon-nodes", primary_node,
                     "--secondary-beacon-nodes", secondary_node, "--fee-recipient", FEE_RECIPIENT, "--history", "none"], check=True)
        commands = []
        for name, machine in self.machines.items():
            commands.append(machine.begin(*self._install_words(name)))
            commands[-1].wait_line(r"^Protector p\d: started")
        for command in commands:
            if command.wait(900):  # it ends with the first included attestation
                raise ProcessError("the installation failed:\n" + command.last_lines())
        for name in INSTANCES:
            self.machines[name].set_option(name, "notify", [self.receiver.url])
            self.machines[name].stop(name)
            self.machines[name].holdfast(*self._install_words(name), "--wait", "5s", code=None)

    def _install_words(self, name: str) -> list[object]:
        port = ["--status-port", self.machines[name].status_port] if name in INSTANCES else []
        return ["setup", "install", self._run.path(f"pair/{name}.tar.gz"), "--yes", *port]

    def close(self) -> None:
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)

    def command(self, name: str, word: str) -> tuple[int, str]:
        """The exit code and the output, which is also logged."""
        machine = self.machines[name]
        done = run_program(machine.argv(word) if word == "check" else [program("holdfast"), word, "--socket", machine.socket(name)])
        print(f"{name}$ holdfast {word}\n{done.stdout}{done.stderr}", file=sys.stderr, flush=True)
        return done.returncode, done.stdout + done.stderr

    def _get(self, name: str, path: str) -> tuple[int, str]:
        return send(f"http://127.0.0.1:{self.machines[name].status_port}{path}", None)

    def on_duty(self, name: str) -> bool:
        return self._get(name, "/activez")[0] == 200

    def alarms(self, name: str) -> bool:
        status, text = self._get(name, "/healthz")
        return status != 0 and check_of(json.loads(text), "chain_split")["ok"] is False

    def has_held(self, name: str) -> bool:
        return "Chain split: holding" in self.machines[name].logs(sys.maxsize)

    def notified(self, name: str) -> list[str]:
        """The severities of an instance's notifications about a hold."""
        return [one["severity"] for one in self.receiver.of("check") if one["instance"] == name and "chain_split" in one["text"]]


class OtherStake:
    """A single instance, which has no holds and follows its one node. It stands in for Prysm's validator client, which needs
    far more CPU time for hundreds of sync committee seats."""

    def __init__(self, run: Run, name: str, keys: range, node: str) -> None:
        self._machine, keystores = Machine(run, name), run.path(name + "-keys")
        Chain(run, nodes=1, validators=keys.stop, keystores=keystores, keys=f"{keys.start}:{len(keys)}").process.stop()
        self._machine.begin("setup", "--yes", "--beacon-nodes", node, "--keystores", keystores, "--history", "none",
                            "--fee-recipient", FEE_RECIPIENT, *self._machine.ports())

    def follow(self, node: str) -> None:
        run_program(self._machine.argv("set", "--beacon-nodes", node), check=True)

    def close(self) -> None:
        self._machine.end(signal.SIGKILL)


class ChainSplit:
    def __init__(self, run: Run, devnet: SplitDevnet, pair: InstalledPair, quarter: OtherStake) -> None:
        self._run, self._devnet, self._pair, self._quarter = run, devnet, pair, quarter
        self._reader = ChainReader([devnet.urls[OBSERVER]])
        self._time = ChainTime(self._reader.genesis_time, self._reader.slot_ms, EPOCH)
        self._events = [Events(url) for url in devnet.urls]
        self._committees: dict[tuple[int, int], list[int]] = {}
        self._rejected_slot = 0  # 0 while the nodes agree
        self._probing = threading.Lock()
        self._figures: Figures = {}
        self._problems: list[str] = []

    def go(self) -> Figures:
        threading.Thread(target=self._watch, daemon=True).start()
        self._pair.install(self._devnet.keystores, self._devnet.urls[REJECTING], self._devnet.urls[ACCEPTING])
        self._until(EPOCH)  # the fork
        self._fail_back()
        for phase in (self._reject_alone, self._reject_with_quarter, self._follow_manual):
            try:
                phase()
            except (ProcessError, http_json.HttpError) as error:
                self._expect(False, str(error))
        self._check_slashable()
        for one in self._pair.receiver.received:
            self._say("notification: {severity} {instance} {event}: {text}".format_map(one))
        return {"proof": "chain-split", "holds": not self._problems, "node": self._reader.get("/eth/v1/node/version")["data"]["version"],
                "slot_ms": self._time.slot_ms, **self._figures, "problems": self._problems}

    def _reject_alone(self) -> None:
        pair = self._pair
        rejected = self._reject(ALONE_OFFSET)
        self._within(EPOCH, lambda: pair.on_duty(SECONDARY), "the secondary does not take over")
        self._figures["failover_slots"] = self._time.slot() - rejected
        self._expect(self._figures["failover_slots"] <= FAILOVER_SLOTS, "the failover was late")
        self._within(3 * EPOCH, lambda: self._node_data("/eth/v1/node/syncing").get("is_syncing", False), "the node never tries to sync")
        self._until(self._time.slot() + 6)
        for name in INSTANCES:
            pair.command(name, "status")
        self._repair()
        self._figures["alone"] = self._expect_all_included(range(rejected + FAILOVER_SLOTS, self._time.slot() - INCLUSION_SLOTS))
        for name in INSTANCES:
            self._expect(not pair.has_held(name) and not pair.notified(name), f"the {name} held although the chain lost no stake")
        self._fail_back()

    def _reject_with_quarter(self) -> None:
        self._quarter.follow(self._devnet.urls[REJECTING])
        self._until(self._time.slot() + 1)
        rejected = self._reject(SPLIT_OFFSET)
        epoch = rejected // EPOCH
        held = range((epoch + 1) * EPOCH, (epoch + 2) * EPOCH)
        self._within(held.start - self._time.slot(), lambda: bool(self._pair.notified(SECONDARY)), "no notification before the new source")
        self._figures["alarm_slots"] = self._time.slot() - rejected
        self._until(held[2])
        self._expect_alarm()
        self._expect(self._reader.checkpoints()[0][0] == epoch, "the majority has not justified the epoch of the split")
        self._expect(self._pair.on_duty(SECONDARY), "the instance on the majority's branch is not on duty")

        self._set_faulty(False)
        self._until(held[12])
        self._expect(not self._node_follows(), "the node has accepted the block without a restart")
        minority = ChainReader([self._devnet.urls[REJECTING]])
        self._expect(minority.head_slot() > rejected, "the quarter has built no branch")
        source = http_json.get(f"{self._devnet.urls[REJECTING]}/eth/v1/validator/attestation_data?committee_index=0&slot={self._until(held[13])}")
        self._expect(int(source["data"]["source"]["epoch"]) < epoch, "the quarter's branch has justified the epoch of the split")
        self._set_faulty(True)
        self._say("restarting the node without a repair")
        self._devnet.restart_rejecting_node()

        self._until(held[-1] + INCLUSION_SLOTS)
        self._expect_alarm()
        published = [one for one in self._attestations() if one.validator in PAIR_KEYS and one.source >= epoch]
        self._figures["held"] = self._count(held) | {"published": len(published)}
        self._figures["sync_seats"] = [self._sync_seats(range(first, first + 4)) for first in (rejected - 3, held.start)]
        self._expect(self._figures["held"] == {"due": len(PAIR_KEYS), "included": 0, "published": 0},
                     f"attestations with the disputed source: {self._figures['held']}")

    def _expect_alarm(self) -> None:
        pair = self._pair
        self._expect(pair.alarms(SECONDARY), "the secondary's check chain_split does not fail")
        self._expect(pair.notified(SECONDARY) == ["critical"], f"the secondary has notified {pair.notified(SECONDARY)}")
        for name in INSTANCES:
            status = pair.command(name, "status")[1]
            self._expect("HELD" in status.partition("\n")[0] and "accept-branch" in status, f"the {name}'s status does not lead with the hold")
            code, text = pair.command(name, "check")
            self._expect(code != 0 and "accept-branch" in text, f"holdfast check does not report the hold at the {name}")

    def _follow_manual(self) -> None:
        """The steps under "Chain splits" in docs/operate/alerts.md."""
        pair = self._pair
        self._expect("Invalid payload status" in self._devnet.nodes[REJECTING].printed(), "the node's log names no rejected block")
        self._devnet.stop_rejecting_node()
        self._until(self._time.slot() + 2)
        self._expect(pair.alarms(SECONDARY), "the hold has ended without the operator's decision")
        self._expect(pair.command(SECONDARY, "accept-branch")[0] == 0, "accept-branch has failed")
        accepted = self._time.slot()
        self._repair()
        self._fail_back()
        returned = self._time.slot()
        self._within(2 * EPOCH, lambda: {key for _, key in self._duties(range(returned, self._time.slot()))} == set(PAIR_KEYS),
                     "not every key has had a duty")
        end = self._until(self._time.slot() + INCLUSION_SLOTS) - INCLUSION_SLOTS
        self._figures["resumed"] = self._expect_all_included(range(accepted + 1, end))
        for name in INSTANCES:
            expected = ["critical", "info"] if name == SECONDARY or pair.notified(name) else []
            self._expect(pair.notified(name) == expected, f"the {name} has notified {pair.notified(name)}")
            self._expect(not pair.alarms(name) and "HELD" not in pair.command(name, "status")[1], f"the {name} still reports a hold")

    def _reject(self, offset: int) -> int:
        """Waits for that slot of an epoch, and returns the slot of the rejected block."""
        engine, now = self._devnet.engine, self._time.slot()
        self._until(now + (offset - 1 - now) % EPOCH)
        self._expect(self._pair.on_duty(PRIMARY) and self._node_follows(), "the primary is not on duty on the common chain")
        engine.reject_next()
        if not self._within(EPOCH, lambda: bool(engine.first_rejected)):
            raise ProcessError("no block has reached the proxy")
        self._rejected_slot = self._time.slot(int(engine.first_rejected["timestamp"], 16))
        self._say(f"block {self._rejected_slot} is rejected")
        return self._rejected_slot

    def _set_faulty(self, faulty: bool) -> None:
        with self._probing:
            self._devnet.engine.faulty = faulty
        self._say("the execution client is " + ("faulty" if faulty else "repaired"))

    def _repair(self) -> None:
        """Prysm 7.1.6 sometimes never ends its initial sync. It is then restarted again, which the figures report."""
        self._set_faulty(False)
        for restarts in range(1, 4):
            self._devnet.restart_rejecting_node()
            if self._within(SYNC_SLOTS, self._node_follows):
                self._figures.setdefault("node_restarts", []).append(restarts)
                self._rejected_slot = 0
                self._say("the node follows the chain again")
                return
        raise ProcessError("the repaired node does not return to the chain")

    def _fail_back(self) -> None:
        pair = self._pair
        self._within(EPOCH, lambda: pair.on_duty(PRIMARY) or pair.command(PRIMARY, "failback")[0] == 0, "the primary does not return to duty")

    def _node_data(self, path: str) -> Figures:
        """Of the rejecting node; empty if the request fails."""
        status, text = send(self._devnet.urls[REJECTING] + path, None)
        return json.loads(text)["data"] if status == 200 else {}

    def _node_follows(self) -> bool:
        head, state = "/eth/v1/beacon/blocks/head/root", self._node_data("/eth/v1/node/syncing")
        return bool(state) and not (state["is_syncing"] or state["is_optimistic"]) and self._node_data(head) == self._reader.get(head)["data"]

    def _sync_seats(self, slots: range) -> int:
        return max((sum(block.sync_bits) for block in map(self._reader.block, slots) if block), default=0)

    def _duties(self, slots: range) -> set[tuple[int, int]]:
        """The pair's attestations on the majority's branch, as slot and validator."""
        return {(slot, key) for (slot, _), members in self._committees.items() for key in members if slot in slots and key in PAIR_KEYS}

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
        """Reads the committees, and records the rejecting node's responses in every second slot."""
        previous: Figures = {}
        while True:
            slot = self._time.slot() // 2 * 2 + 2
            self._time.wait_slot(slot, 0.5)  # Prysm keeps the attestation data of a slot's first request
            with contextlib.suppress(http_json.HttpError), self._probing:
                if (slot, 0) not in self._committees:
                    self._committees = self._committees | self._reader.committees(slot // EPOCH)
                if self._rejected_slot and (state := self._record(slot)) != previous:
                    self._say(f"the node responds: {json.dumps(state)}")
                    previous = state

    def _record(self, slot: int) -> Figures:
        node = self._devnet.urls[REJECTING]
        responses = probe(node, self._devnet.urls[OBSERVER], self._rejected_slot, slot, self._devnet.engine.faulty)
        responses["publish attestation"] = send(node + "/eth/v2/beacon/pool/attestations", [self._events[OBSERVER].latest])
        shortened = {name: (status, text[:600]) for name, (status, text) in responses.items()}
        with open(self._run.path("responses.jsonl"), "a", encoding="utf-8") as file:
            print(json.dumps({"slot": slot, "events": self._events[REJECTING].counts.copy(), **shortened}), file=file)
        return summary(responses)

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


def prove(options: argparse.Namespace) -> Figures:
    with Run("chain-split", options.keep) as run, contextlib.ExitStack() as cleanup:
        devnet = SplitDevnet(run, options.programs, options.slot_seconds)
        cleanup.callback(OtherStake(run, "majority", MAJORITY_KEYS, devnet.urls[OBSERVER]).close)
        quarter = cleanup.enter_context(contextlib.closing(OtherStake(run, "quarter", QUARTER_KEYS, devnet.urls[OBSERVER])))
        return ChainSplit(run, devnet, cleanup.enter_context(contextlib.closing(InstalledPair(run))), quarter).go()


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove chain-split", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", metavar="DIR", required=True, help=f"directory with {', '.join(PROGRAMS)}, for the mainnet preset")
    parser.add_argument("--slot-seconds", type=int, default=5, metavar="N", help="length of a slot, at least 3 (default 5)")
    parser.add_argument("--keep", action="store_true", help="keep the logs and the recorded responses")
    options = parser.parse_args()
    if not all(os.access(os.path.join(options.programs, name), os.X_OK) for name in PROGRAMS):
        parser.error(f"--programs must name a directory with {', '.join(PROGRAMS)}")
    if options.slot_seconds < 3:
        parser.error("--slot-seconds must be at least 3")
    return conclude("chain-split", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
