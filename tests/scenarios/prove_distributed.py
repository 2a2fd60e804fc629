"""Runs a distributed validator cluster of four nodes, each with its own instance, protector and beacon node.

The cluster proposes every block of one simulated chain, and every fourth block comes from a builder. The stages, in order:
  plain   epochs without a fault
  faults  one epoch with each fault at one node's beacon node
  byzantine    one epoch with a Byzantine node that has valid keys
  frozen  one node is frozen at a random moment, and resumes after an epoch
  cut     one node is partitioned from its peers for an epoch
  clock   one node's clock is set two slots ahead for an epoch; then it restarts with its clock two slots behind
  signer  one node's key shares are at a remote signer, and the threshold cannot be met without it
  kills   nodes are killed at random moments and restarted, one at a time; only the block of that slot may be missed
  pair    one node gets a secondary, and its primary is killed
  two     two nodes are killed, and nothing may be signed; one restarts, and the pending duties are signed too

It passes if all other duties were performed correctly, no attestation has a wrong head, and nothing is slashable.
"""
import argparse
import os
import random
import shutil
import sys
import time

from harness.cluster import Chain, Cluster, program
from harness.lab_rig import ClockShim
from harness.processes import ProcessError, Run
from harness.proof import conclude
from harness.relays import Relays
from harness.shares import lead_through, start_nodes
from harness.signer import Signer, fork_versions
from harness.slot_book import SlotBook
from harness.slot_range import describe, judge

NODES = 4
PAIR = 1
EPOCH = 8  # slots, in the minimal preset
HEALING_SLOTS = 2
KILLS = 4
CUT = 2
CLOCK = 3
WITH_SIGNER = 3
STAGES = ("plain", "faults", "byzantine", "frozen", "cut", "clock", "signer", "kills", "pair", "two")
# Faults that would make a lone node attest incorrectly or late.
FAULTS = {"lag": {"lag_ms": 1500}, "stale head": {"stale_head": True}, "wrong head": {"wrong_head": True},
          "wrong checkpoints": {"wrong_checkpoints": True}, "hang": {"hang": True}, "frozen data": {"freeze_first": True}}


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove distributed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--validators", type=int, default=64)
    parser.add_argument("--slot-ms", type=int, help="default 3000; with more than 200 validators 6000")
    parser.add_argument("--epochs", type=int, default=6, help="epochs without a fault (default 6)")
    parser.add_argument("--gloas", action="store_true", help="fork to Gloas after the epochs without a fault")
    parser.add_argument("--stages", help="run only these stages, as NAME,NAME (default all)")
    parser.add_argument("--faults", help="inject only these faults, as NAME,NAME (default all)")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    options.slot_ms = options.slot_ms or (3000 if options.validators <= 200 else 6000)
    options.stages = some_of(parser, "stage", options.stages, STAGES)
    options.faults = some_of(parser, "fault", options.faults, FAULTS)
    return options


def some_of(parser, what, wanted, there):
    names = wanted.split(",") if wanted else list(there)
    unknown = [name for name in names if name not in there]
    if unknown:
        parser.error(f"unknown {what}: {', '.join(unknown)}; choose from {', '.join(there)}")
    return names


class Proof:
    def __init__(self, options, run):
        self._options = options
        self._run = run
        self._random = random.Random(options.seed)
        keystores = run.path("keystores")
        chain_options = ["--block-ms", options.slot_ms // 10, "--seed", options.seed, "--proposals-of-ours", 1, "--builder-every", 4]
        if options.gloas:
            chain_options += ["--gloas-epoch", options.epochs + 1]
        self._chain = Chain(run, nodes=NODES, validators=options.validators, slot_ms=options.slot_ms, keystores=keystores,
                            genesis_delay_ms=12000 + 20 * options.validators, options=chain_options)
        self._relays = Relays() if "cut" in options.stages else None
        self._clocks = ClockShim(run.folder) if "clock" in options.stages else None
        self._nodes = start_nodes(run, self._chain, keystores, NODES, options=["--builder"],
                                  pairs=[PAIR] if "pair" in options.stages else [],
                                  environments={CLOCK: self._clocks.environment("clock")} if self._clocks else None,
                                  prepare=self._prepare)
        self._next = max(2, self._chain.time.slot() + 2)
        self._book = SlotBook(self._chain, self._next)
        self._results = []

    def _prepare(self, folder):
        if self._relays:
            lead_through(self._relays, folder, NODES, CUT)

    def say(self, text):
        if not self._options.json:
            print(text, flush=True)

    def go(self):
        started, load = time.time(), os.getloadavg()[0]
        late = {}
        for stage in self._options.stages:
            late = getattr(self, "_" + stage)() or late
        slashable = self._chain.totals([]).slashable
        problems = [problem for result in self._results for problem in result["problems"]]
        holds = not problems and slashable == 0 and late.get("silent_with_two", True)
        return {"proof": "distributed", "holds": holds, "nodes": NODES,
                "validators": self._options.validators, "slot_ms": self._options.slot_ms, "slashable": slashable,
                "stretches": self._results, **late, "problems": problems[:20], "seed": self._options.seed,
                "load_before": round(load, 2), "took_seconds": round(time.time() - started)}

    def _plain(self):
        self._stretch("no fault", self._options.epochs * EPOCH)
        if self._options.gloas:
            self._stretch("fork to Gloas", 2 * EPOCH)

    def _faults(self):
        for number, name in enumerate(self._options.faults):
            node = number % NODES
            self._chain.faults(node, **FAULTS[name])
            self._stretch(f"{name} at node {node}", EPOCH)
            self._chain.faults(node)

    def _liar(self):
        node = self._nodes[0]
        node.instance.kill()  # its protector stays up: as the only one, it would refuse blocks for epochs after an outage
        byzantine = self._run.start("byzantine", [program("holdfast-byzantine-node"), node.folder, "--genesis-time",
                                        int(self._chain.time.genesis_time), "--slot-ms", self._chain.time.slot_ms])
        byzantine.wait_line("lying")
        self._stretch("node 0 is Byzantine", EPOCH)
        byzantine.stop()
        node.instance.start()
        node.instance.wait_ready()

    def _trouble(self, name, begin, end):
        """Calls `begin` at a random moment of a slot and `end` an epoch later. From the next slot on, no duty may be missed."""
        self._book.sleep_to_slot(self._chain.time.slot() + HEALING_SLOTS, self._random.random())
        begin()
        first = self._chain.time.slot() + 1
        self._judge(name, first, first + EPOCH - 1)
        end()

    def _frozen(self):
        node = self._nodes[CUT]
        self._trouble(f"node {CUT} frozen", node.pause, node.resume)
        self._stretch("after resuming", EPOCH // 2)

    def _cut(self):
        self._trouble(f"node {CUT} cut off", self._relays.cut, self._relays.restore)
        self._stretch("after reconnecting", EPOCH // 2)

    def _clock(self):
        node, two_slots = self._nodes[CLOCK], 2 * self._options.slot_ms / 1000

        def begin_anew(seconds):
            node.kill()
            self._clocks.set("clock", seconds)
            node.start()

        self._trouble(f"clock of node {CLOCK} set ahead", lambda: self._clocks.set("clock", two_slots), lambda: self._clocks.set("clock", 0))
        self._trouble(f"node {CLOCK} starts late", lambda: begin_anew(-two_slots), lambda: begin_anew(0))
        node.instance.wait_ready()
        self._stretch("after correcting the clock", EPOCH // 2)

    def _signer(self):
        node = self._nodes[WITH_SIGNER]
        memory = Cluster(self._run, 1, 1, self._chain.time, self._chain.info["genesis_validators_root"], "shared", "signer", "protector-signer-")
        keystores = shutil.copytree(node.keystores, self._run.path("signer-keystores"))  # nobody signs with one folder for two clusters
        signer = Signer(self._run, "signer", keystores, memory.start().file, "--fork-versions", fork_versions(self._chain)).start()
        node.sign_at(signer.url)
        self._nodes[0].instance.kill()  # without its protector, as in _liar()
        self._stretch(f"shares of node {WITH_SIGNER} at a signer", EPOCH)
        self._nodes[0].instance.start()
        self._nodes[0].instance.wait_ready()

    def _kills(self):
        first = max(self._next, self._chain.time.slot() + HEALING_SLOTS)
        killed = set()
        for number in range(KILLS):
            slot = max(first, self._chain.time.slot() + 1)
            self._book.sleep_to_slot(slot, self._random.random())
            node = self._nodes[(number + 1) % NODES]
            node.kill()
            killed.add(self._chain.time.slot())
            self._book.sleep_to_slot(slot + HEALING_SLOTS)
            self._bring_back(node)
        self._judge(f"{KILLS} nodes killed in turn", first, self._chain.time.slot(), killed)

    def _pair(self):
        node = self._nodes[PAIR]
        node.stand_by(self._options.slot_ms)
        slot = self._chain.time.slot() + 1
        self._book.sleep_to_slot(slot, self._random.random())
        node.instance.kill()
        first = self._chain.time.slot() + 1
        self._judge(f"primary of node {PAIR} killed", first, first + EPOCH - 1)
        # Make the threshold depend on this node.
        self._nodes[3].kill()
        self._stretch("node 3 killed as well", EPOCH)
        self._bring_back(self._nodes[3])
        node.secondary.process.stop()
        node.instance.start()
        node.instance.wait_ready()

    def _two(self):
        self._nodes[3].kill()
        self._stretch("node 3 killed", EPOCH)
        self._nodes[0].kill()
        first = self._chain.time.slot() + 2
        self._chain.time.wait_slot(first + 2)
        silent = sum(self._chain.accepted(slot) for slot in (first, first + 1)) == 0
        self.say(f"{'node 0 killed, too':28}    2 slots: " + ("nothing signed" if silent else "FAILED: attestations were signed"))
        self._bring_back(self._nodes[0])
        back = self._chain.time.slot() + 1
        self._stretch("node 0 back", EPOCH)
        late = [entry for entry in self._book.of(range(first, back)) if entry.due]
        due, included = sum(entry.due for entry in late), sum(entry.included for entry in late)
        self.say(f"{'signed late':28} {len(late):4} slots: attestations {included} of {due}")
        self._bring_back(self._nodes[3])
        return {"silent_with_two": silent, "late": [due, due - included]}

    def _bring_back(self, node):
        node.start()
        node.instance.wait_ready()

    def _stretch(self, name, slots):
        """Checks `slots` slots, starting two slots from now: a change may cost the duties that are in progress."""
        first = max(self._next, self._chain.time.slot() + HEALING_SLOTS)
        self._judge(name, first, first + slots - 1)

    def _judge(self, name, first, last, without_block=()):
        self._next = last + 1
        self._book.sleep_to_slot(first)
        before = self._effort()
        self._book.sleep_to_slot(last, 0.95)
        after = self._effort()
        for node in self._nodes:
            exit_code = node.instance.process.exit_code
            if exit_code is not None and exit_code >= 0:
                raise ProcessError(f"{node.instance.name} has exited:\n{node.instance.process.last_lines()}")
        self._book.close(last)
        result = judge(name, self._book.of(range(first, last + 1)), without_block)
        if before.keys() == after.keys():
            for what in ("letters", "cpu_ms"):
                result[what + "_per_slot"] = round(sum(after[key][what] - before[key][what] for key in after) / (last - first + 1))
        self._results.append(result)
        self.say(describe(result))
        if result["problems"]:
            self._run.keep()

    def _effort(self):
        """The peer messages received and the CPU time used so far by each running instance, by process name."""
        return {node.instance.process.name: {"letters": node.frame_count(), "cpu_ms": 1000 * node.instance.process.cpu_seconds()}
                for node in self._nodes if node.instance.process.running and not node.paused}


def prove(options):
    with Run("distributed", keep=options.keep_logs) as run:
        return Proof(options, run).go()


def main():
    options = arguments()
    return conclude("distributed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
