"""Takes a pair through three faults of a real Lodestar node, on a chain with two Prysm nodes and the mainnet preset.

`holdfast setup pair` installs two instances with one node each, and a witness. The primary has Lodestar, and is on duty at the start
of each fault:

  stuck      The execution client stops responding to new payloads, so the node keeps its peers but imports no block.
  execution  The execution client is stopped.
  peers      The node loses all its peers.

Each fault lasts for more than an epoch, because Lodestar responds differently once its head is that old. The secondary must take
over and keep attesting, neither instance may hold, and nothing may be slashable. After the repair, duty must return to the primary.

A single instance of Holdfast runs the other validators. The file responses.jsonl in the run's folder records what Lodestar responded.
Needs root, and takes about 200 slots.
"""
import argparse
import contextlib
import functools
import sys

from harness.devnet_pair import INSTANCES, InstalledPair, OtherStake
from harness.devnet_scenario import (
    EPOCH,
    FAILOVER_SLOTS,
    INCLUSION_SLOTS,
    DevnetScenario,
    Figures,
    scenario_parser,
)
from harness.processes import Run
from harness.proof import conclude
from harness.split_devnet import (
    MAJORITY_KEYS,
    OBSERVER,
    PAIR_KEYS,
    SplitDevnet,
)

FAULT_SLOTS = EPOCH + 6
# How each fault begins and ends.
FAULTS = {"stuck": (lambda devnet: devnet.engine.verifying.clear(), lambda devnet: devnet.engine.verifying.set()),
          "execution": (SplitDevnet.stop_execution_client, SplitDevnet.start_execution_client),
          "peers": (SplitDevnet.disconnect_lodestar, SplitDevnet.connect_lodestar)}


class NodeFaults(DevnetScenario):
    def go(self, faults: list[str]) -> Figures:
        self._figures["faults"] = {}
        return self._run_phases("node-faults", [functools.partial(self._suffer, fault) for fault in faults])

    def _suffer(self, fault: str) -> None:
        begin, end = FAULTS[fault]
        began = self._until(self._time.slot() + 2)
        self._expect_common_chain()
        begin(self._devnet)
        self._say("the fault begins: " + fault)
        self._within(EPOCH, lambda: self._reader.head_slot() > began, "the chain has no new block")
        self._missing_slot = missing = self._reader.head_slot()
        failover = self._expect_failover()
        self._until(missing + FAULT_SLOTS)
        self._await_duties(missing + FAILOVER_SLOTS)
        self._expect(int(self._node_data("/eth/v1/node/syncing")["head_slot"]) < missing, "the fault has not stopped the node")
        for name in INSTANCES:
            self._pair.command(name, "status")
        end(self._devnet)
        self._say("the fault ends")
        self._await_repair(EPOCH)
        self._fail_back()
        returned = self._time.slot()
        self._until(returned + INCLUSION_SLOTS)
        self._figures["faults"][fault] = {"failover_slots": failover, **self._expect_all_included(range(missing + FAILOVER_SLOTS, returned))}
        self._expect_no_hold()


def prove(options: argparse.Namespace) -> Figures:
    with Run("node-faults", options.keep) as run, contextlib.ExitStack() as cleanup:
        devnet = SplitDevnet(run, "lodestar", options.programs, options.slot_seconds)
        cleanup.callback(OtherStake(run, "others", range(PAIR_KEYS.stop, MAJORITY_KEYS.stop), devnet.urls[OBSERVER]).close)
        return NodeFaults(run, devnet, cleanup.enter_context(contextlib.closing(InstalledPair(run)))).go(options.faults)


def main() -> int:
    parser = scenario_parser("node-faults", __doc__)
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=list(FAULTS), help="default: all")
    options = parser.parse_args()
    return conclude("node-faults", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
