"""Takes a pair through a chain split on three real beacon nodes with the mainnet preset.

`holdfast setup pair` installs two instances with one node each, and a witness. The primary's node runs the consensus client that
--client names, and the others run Prysm. A proxy in front of that node's execution client declares a block invalid:

1. No other stake follows that node. The secondary must take over and keep attesting, and neither instance may hold.
2. A quarter of the stake follows it. Both instances must report the split, and no attestation may appear for a whole epoch whose
   source only the majority has justified. Meanwhile, Prysm's execution client is repaired for a while without a restart of the node,
   and the node is restarted without a repair. Then the operator follows the manual, and attestations must resume.
3. With Lodestar, which retries rejected blocks: the quarter follows it again, and the execution client is repaired during the hold.
   The node must leave its branch, and the hold must end without a command.

Single instances of Holdfast run the other validators. Attestations are read from the blocks and from the events of all nodes.
The file responses.jsonl in the run's folder records what the rejecting node responded. Needs root, and takes about 300 slots.
"""
import argparse
import contextlib
import sys

from harness import http_json
from harness.block_count import ChainReader
from harness.devnet_pair import INSTANCES, SECONDARY, InstalledPair, OtherStake
from harness.devnet_scenario import (
    EPOCH,
    FAILOVER_SLOTS,
    INCLUSION_SLOTS,
    DevnetScenario,
    Figures,
    scenario_parser,
)
from harness.processes import ProcessError, Run
from harness.proof import conclude
from harness.rejection_probe import BEACON, send
from harness.split_devnet import (
    FAULTY,
    MAJORITY_KEYS,
    OBSERVER,
    PAIR_KEYS,
    QUARTER_KEYS,
    SplitDevnet,
)

# What each client logs when its execution client declares a block invalid.
REJECTION_IN_LOG = {"prysm": "Invalid payload status", "lodestar": "execStatus=INVALID"}
# A restarted Prysm can end its initial sync short of the head, and syncs again only when it is two epochs behind.
SYNC_SLOTS = 3 * EPOCH
# Late in an epoch, because Prysm begins to sync again only when its peers are two epochs ahead.
ALONE_OFFSETS = range(24, 29)
# So early that the earlier attesters, the quarter and the pair together cannot justify the epoch on the quarter's branch.
SPLIT_OFFSETS = range(6, 11)
# The rejecting node's validators do not propose in this many slots. A slot has only one or two attesters, so an early block of the
# quarter can win. A block of the pair would turn a stuck node into one with a branch.
LEAD_SLOTS = 4
MAX_EPOCHS_TO_CHOOSE = 10


class ChainSplit(DevnetScenario):
    def __init__(self, run: Run, devnet: SplitDevnet, pair: InstalledPair, quarter: OtherStake) -> None:
        super().__init__(run, devnet, pair)
        self._quarter = quarter
        self._remembers_rejections = devnet.client == "prysm"  # until it restarts

    def go(self) -> Figures:
        phases = [self._reject_alone, self._reject_with_quarter, self._follow_manual]
        return self._run_phases("chain-split", phases if self._remembers_rejections else [*phases, self._repair_without_operator])

    def _reject_alone(self) -> None:
        pair = self._pair
        rejected = self._reject(self._choose_slot(ALONE_OFFSETS, {*PAIR_KEYS}))
        self._figures["failover_slots"] = self._expect_failover()
        self._within(3 * EPOCH, lambda: self._node_data("/eth/v1/node/syncing").get("is_syncing", False), "the node never tries to sync")
        self._await_duties(rejected + FAILOVER_SLOTS)
        self._until(self._time.slot() + 6)
        for name in INSTANCES:
            pair.command(name, "status")
        self._repair()
        self._figures["alone"] = self._expect_all_included(range(rejected + FAILOVER_SLOTS, self._time.slot() - INCLUSION_SLOTS))
        self._expect_no_hold()
        self._fail_back()

    def _reject_with_quarter(self) -> None:
        self._quarter.follow(self._devnet.urls[FAULTY])
        self._until(self._time.slot() + 1)
        rejected = self._reject(self._choose_slot(SPLIT_OFFSETS, {*PAIR_KEYS, *QUARTER_KEYS}))
        epoch = rejected // EPOCH
        held = range((epoch + 1) * EPOCH, (epoch + 2) * EPOCH)
        self._within(held.start - self._time.slot(), lambda: bool(self._pair.notified()), "no notification before the new source")
        self._figures["alarm_slots"] = self._time.slot() - rejected
        self._until(held[2])
        self._expect_alarm()
        self._expect(self._reader.checkpoints()[0][0] == epoch, "the majority has not justified the epoch of the split")
        self._expect(self._pair.on_duty(SECONDARY), "the instance on the majority's branch is not on duty")

        self._set_faulty(not self._remembers_rejections)
        self._until(held[12])
        self._expect(not self._node_follows(), "the node has accepted the block")
        minority = ChainReader([self._devnet.urls[FAULTY]])
        self._expect(minority.head_slot() > rejected, "the quarter has built no branch")
        source = http_json.get(f"{self._devnet.urls[FAULTY]}/eth/v1/validator/attestation_data?committee_index=0&slot={self._until(held[13])}")
        self._expect(int(source["data"]["source"]["epoch"]) < epoch, "the quarter's branch has justified the epoch of the split")
        self._set_faulty(True)
        self._say("restarting the node without a repair")
        self._devnet.restart_node()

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
        self._expect(pair.notified() == ["critical"], f"the pair has notified {pair.notified()}")
        for name in INSTANCES:
            status = pair.command(name, "status")[1]
            self._expect("HELD" in status.partition("\n")[0] and "accept-branch" in status, f"the {name}'s status does not lead with the hold")
            code, text = pair.command(name, "check")
            self._expect(code != 0 and "accept-branch" in text, f"holdfast check does not report the hold at the {name}")

    def _follow_manual(self) -> None:
        """The steps under "Chain splits" in docs/operate/alerts.md."""
        pair = self._pair
        self._expect(REJECTION_IN_LOG[self._devnet.client] in self._devnet.node_log(), "the node's log names no rejected block")
        self._devnet.stop_node()
        self._until(self._time.slot() + 2)
        self._expect(pair.alarms(SECONDARY), "the hold has ended without the operator's decision")
        self._expect(pair.command(SECONDARY, "accept-branch")[0] == 0, "accept-branch has failed")
        accepted = self._time.slot()
        self._repair()
        self._fail_back()
        self._await_duties(self._time.slot())
        end = self._until(self._time.slot() + INCLUSION_SLOTS) - INCLUSION_SLOTS
        self._figures["resumed"] = self._expect_all_included(range(accepted + 1, end))
        self._expect(pair.notified() == ["critical", "info"], f"the pair has notified {pair.notified()}")
        for name in INSTANCES:
            self._expect(not pair.alarms(name) and "HELD" not in pair.command(name, "status")[1], f"the {name} still reports a hold")

    def _repair_without_operator(self) -> None:
        pair, node = self._pair, self._devnet.urls[FAULTY]
        minority = ChainReader([node])
        for _ in range(3):
            rejected = self._reject(self._time.slot() + 2)
            self._until(rejected + 4)
            if self._reader.block(rejected):
                break
            # A slot has only one or two attesters, so the quarter's next block can win.
            self._say("the majority has orphaned the rejected block")
            self._fail_back()
        self._within(EPOCH, lambda: pair.alarms(SECONDARY) and minority.head_slot() > rejected, "no hold, or the quarter has built no branch")
        orphan = self._node_data(BEACON + "/headers/head")
        self._set_faulty(False)
        repaired = self._time.slot()
        self._expect(self._node_returns(SYNC_SLOTS), "the repaired node does not return to the chain")
        root, slot = orphan["root"], orphan["header"]["message"]["slot"]
        requests = {"orphan": f"/eth/v2/beacon/blocks/{root}", "orphan header": f"{BEACON}/headers/{root}",
                    "root in the orphan's slot": f"{BEACON}/blocks/{slot}/root", "header in the orphan's slot": f"{BEACON}/headers/{slot}"}
        self._write(self._time.slot(), {name: send(node + path, None) for name, path in requests.items()})
        self._within(EPOCH, lambda: not any(map(pair.alarms, INSTANCES)), "the hold outlasts the split")
        self._figures["hold_after_repair_slots"] = self._time.slot() - repaired

    def _choose_slot(self, offsets: range, followers: set[int]) -> int:
        """The next slot at one of these offsets in its epoch that begins LEAD_SLOTS without a proposal of those validators."""
        first = self._time.slot() // EPOCH
        for epoch in range(first, first + MAX_EPOCHS_TO_CHOOSE):
            self._until(epoch * EPOCH)
            duties = self._reader.get(f"/eth/v1/validator/duties/proposer/{epoch}")["data"]
            theirs = {int(duty["slot"]) for duty in duties if int(duty["validator_index"]) in followers}
            for slot in (epoch * EPOCH + offset for offset in offsets):
                if slot > self._time.slot() + 1 and theirs.isdisjoint(range(slot, slot + LEAD_SLOTS)):
                    return slot
        raise ProcessError("no epoch has suitable proposers")

    def _reject(self, slot: int) -> int:
        """Returns the slot of the rejected block, which is later if that slot is empty."""
        engine = self._devnet.engine
        self._until(slot - 1)
        self._expect_common_chain()
        engine.reject_next()
        if not self._within(EPOCH, lambda: bool(engine.first_rejected)):
            raise ProcessError("no block has reached the proxy")
        self._missing_slot = self._time.slot(int(engine.first_rejected["timestamp"], 16))
        self._say(f"block {self._missing_slot} is rejected")
        return self._missing_slot

    def _set_faulty(self, faulty: bool) -> None:
        with self._probing:
            self._devnet.engine.faulty = faulty
        self._say("the execution client is " + ("faulty" if faulty else "repaired"))

    def _repair(self) -> None:
        self._set_faulty(False)
        self._await_repair(SYNC_SLOTS if self._remembers_rejections else EPOCH,
                           self._remembers_rejections or not self._devnet.nodes[FAULTY].running)

    def _sync_seats(self, slots: range) -> int:
        return max((sum(block.sync_bits) for block in map(self._reader.block, slots) if block), default=0)


def prove(options: argparse.Namespace) -> Figures:
    with Run("chain-split", options.keep) as run, contextlib.ExitStack() as cleanup:
        devnet = SplitDevnet(run, options.client, options.programs, options.slot_seconds)
        cleanup.callback(OtherStake(run, "majority", MAJORITY_KEYS, devnet.urls[OBSERVER]).close)
        quarter = cleanup.enter_context(contextlib.closing(OtherStake(run, "quarter", QUARTER_KEYS, devnet.urls[OBSERVER])))
        return ChainSplit(run, devnet, cleanup.enter_context(contextlib.closing(InstalledPair(run))), quarter).go()


def main() -> int:
    parser = scenario_parser("chain-split", __doc__)
    parser.add_argument("--client", choices=REJECTION_IN_LOG, default="prysm", help="of the node that rejects the block (default prysm)")
    options = parser.parse_args()
    return conclude("chain-split", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
