"""Runs real validator clients as the signers of a distributed validator cluster: each of four nodes serves the validator API to
a client that holds its key shares.

There are two simulated chains, on which the cluster proposes every block. On the first, all nodes have a client; on the second,
two nodes have a client and two sign locally. The clients get one epoch to fetch their duties. Some epochs without a fault
follow, then one client is killed and one more epoch is counted. It passes if every duty was performed correctly, except in the
two slots around the kill, and nothing is slashable.

  scripts/prove distributed-clients --client prysm=/opt/prysm/validator

The clients run without Internet access. Prysm must be built for the minimal preset (`-tags minimal`); Lodestar is configured
for it automatically. Prints one JSON line at the end.
"""
import argparse
import os
import sys
import time

from harness.clients import WITH_SHARES, Client, write_spec
from harness.cluster import Chain, Cluster, Primary
from harness.processes import ProcessError, Run, free_port
from harness.proof import conclude
from harness.rig import start_rig
from harness.shares import deal
from harness.slot_book import SlotBook
from harness.slot_range import describe, judge

NODES = 4
EPOCH = 8  # slots, in the minimal preset
HEALING_SLOTS = 2
# The nodes that have a client on each chain. The last client is killed.
SCENARIOS = {"all": range(NODES), "half": range(NODES // 2)}


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove distributed-clients", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--client", required=True, metavar="NAME=COMMAND", help=f"the command that starts one of {', '.join(WITH_SHARES)}")
    parser.add_argument("--epochs", type=int, default=5, help="epochs without a fault (default 5)")
    parser.add_argument("--only", choices=SCENARIOS, help="run only this chain")
    parser.add_argument("--validators", type=int, default=64)
    parser.add_argument("--slot-ms", type=int, default=6000, help="length of a slot, enough for four nodes and four clients (default 6000)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    name, _, command = options.client.partition("=")
    if name not in WITH_SHARES or not command:
        parser.error(f"--client {options.client}: expected NAME=COMMAND with one of {', '.join(WITH_SHARES)}")
    return options


class Node:
    """One node with its protector. If it has a client, the client holds the key shares and uses the node as its beacon node."""

    def __init__(self, run: Run, chain: Chain, folder: str, number: int, has_client: bool) -> None:
        self.keys = os.path.join(folder, "validator_keys")
        self.url = f"http://127.0.0.1:{free_port()}"
        protectors = Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"], name=f"node{number}", prefix=f"protector{number}-")
        listen = ["--clients-listen", self.url.removeprefix("http://")] if has_client else []
        self.instance = Primary(run, [chain.nodes[number]], None, protectors.start(), ["--dv-node-dir", folder, *listen], instance=f"node{number}")


class Scenario:
    def __init__(self, run: Run, name: str, options: argparse.Namespace) -> None:
        self._name, self._options = name, options
        # The releases of the third-party clients lack Gloas.
        rig = start_rig(run, fork="fulu", nodes=NODES, validators=options.validators, slot_ms=options.slot_ms, block_at=1 / 10, genesis_delay_ms=30000,
                        proposals_of_ours=1, members=0)
        self.chain = rig.chain
        folder = deal(run, self.chain, rig.keystores, NODES)
        self._nodes = [Node(run, self.chain, os.path.join(folder, f"node{number}"), number, number in SCENARIOS[name]) for number in range(NODES)]
        for node in self._nodes:
            node.instance.wait_ready()
        spec = write_spec(run, self.chain)
        self._clients = [Client(run, options.client, f"client{number}", self._nodes[number].url, spec) for number in SCENARIOS[name]]
        for client, node in zip(self._clients, self._nodes):
            client.start_with_shares(node.keys)
        self._next = self.chain.time.first_slot(max(1, self.chain.time.epoch_of(self.chain.time.slot()) + 2))
        self._book = SlotBook(self.chain, self._next)

    def go(self) -> list[dict[str, object]]:
        results = [self._stretch("no fault", self._options.epochs * EPOCH)]
        self._clients.pop().process.kill()
        return [*results, self._stretch("a client killed", EPOCH)]

    def _stretch(self, what: str, slots: int) -> dict[str, object]:
        first = max(self._next, self.chain.time.slot() + HEALING_SLOTS)
        self._next = first + slots
        self._book.sleep_to_slot(self._next - 1, 0.95)
        for process in [client.process for client in self._clients] + [node.instance.process for node in self._nodes]:
            if not process.running:
                raise ProcessError(f"{process.name} has exited:\n{process.last_lines()}")
        self._book.close(self._next - 1)
        result: dict[str, object] = judge(f"{self._name}: {what}", self._book.of(range(first, self._next)))
        if result["attestations"] == [0, 0]:
            result["problems"] = ["no attestation was due: the chain has no blocks"]
        if not self._options.json:
            print(describe(result), flush=True)
        return result


def prove(options: argparse.Namespace) -> dict[str, object]:
    started = time.time()
    results: list[dict[str, object]] = []
    slashable = 0
    for name in [options.only] if options.only else SCENARIOS:
        with Run("distributed-clients", keep=options.keep_logs) as run:
            scenario = Scenario(run, name, options)
            results += scenario.go()
            slashable += scenario.chain.totals([]).slashable
            if any(result["problems"] for result in results):
                run.keep()
    return {"proof": "distributed-clients", "holds": slashable == 0 and not any(result["problems"] for result in results),
            "client": options.client.partition("=")[0], "validators": options.validators, "slot_ms": options.slot_ms, "slashable": slashable,
            "stretches": results, "took_seconds": round(time.time() - started)}


def main() -> int:
    options = arguments()
    return conclude("distributed-clients", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
