"""Holdfast performs all duties as the validator client of four real Charon nodes on the simulated chain. The cluster then moves to
Holdfast's own nodes, as docs/integrate/charon.md describes. Two nodes keep their protectors; the others import an export into new ones, as
after another validator client.

It passes if the chain shows every duty before and after the move, a changed fee recipient stays in force, and nothing is slashable.

Charon is not part of Holdfast; its licence allows such runs, but not production use. It runs without Internet access.

  scripts/prove charon --charon /opt/charon/charon
"""
import argparse
import os
import sys
from typing import Any

from harness import http_json
from harness.charon import CharonCluster
from harness.cluster import START_TIMEOUT, Cluster, Primary
from harness.processes import Run, free_ports, program, run_program, wait_until
from harness.proof import conclude
from harness.rig import start_rig
from harness.slot_book import SlotBook
from harness.slot_range import describe, judge

NODES = 4
OURS, VALIDATORS = 8, 512  # with more, four Charon nodes overload two cores
BLOCK_EVERY = 4
CHANGED_FEE = "0x" + "77" * 20
KINDS = ("proposal", "aggregation", "sync_message", "sync_contribution")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove charon", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--charon", required=True, metavar="COMMAND", help="the command that starts Charon")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    return parser.parse_args()


def holdfast(*words: object) -> str:
    output: str = run_program([program("holdfast"), *words], check=True).stdout
    return output


class Move:
    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self._run = run
        # Charon lacks Gloas.
        self._rig = start_rig(run, fork="fulu", nodes=NODES, validators=VALIDATORS, preset="mainnet", slot_ms=options.slot_ms, block_at=None, members=0,
                              genesis_delay_ms=20000, proposals_of_ours=BLOCK_EVERY, sim_options=["--attest-rest", f"{OURS}:{VALIDATORS - OURS}"])
        self._chain = self._rig.chain
        self._charon = CharonCluster(run, self._chain, options.charon, self._rig.keystores, mock_clients=False)
        self._book = SlotBook(self._chain, 1)
        self._protectors = [self._new_protector(f"node{number}") for number in range(NODES)]
        self._problems: list[str] = []

    def _new_protector(self, name: str) -> Cluster:
        cluster: Cluster = self._rig.make_cluster(name).start()
        return cluster

    def _change_fee_recipient(self) -> None:
        """Charon reads the same overrides file."""
        files = [self._run.path(f"partial{number}.json") for number in range(3)]
        timestamp = max(int(self._chain.time.start_of(self._chain.time.slot())), int(self._chain.time.genesis_time) + 1)
        for folder, file in zip(self._charon.folders, files, strict=False):
            holdfast("distributed", "fee-recipient", "sign", folder, "--all", "--fee-recipient", CHANGED_FEE, "--timestamp", timestamp,
                     "--output", file, "--yes")
        for folder in self._charon.folders:
            holdfast("distributed", "fee-recipient", "combine", folder, *files)

    def _judge_epoch(self, name: str, first: int) -> dict[str, Any]:
        slots = range(first, first + self._chain.time.slots_per_epoch)
        self._book.close(slots[-1])
        result: dict[str, Any] = judge(name, self._book.of(slots))
        print(describe(result), flush=True)
        self._problems += [*result["problems"], *(f"{name}: no {kind} was due" for kind in KINDS if kind not in result["expected_and_missed"])]
        block = http_json.get_or_none(f"{self._chain.nodes[0]}/eth/v2/beacon/blocks/{slots[-1] // BLOCK_EVERY * BLOCK_EVERY}")
        if not block or block["data"]["message"]["body"]["execution_payload"]["fee_recipient"] != CHANGED_FEE:
            self._problems.append(f"{name}: the last block does not pay the changed fee recipient")
        return result

    def run(self) -> dict[str, Any]:
        folders, time = self._charon.folders, self._chain.time
        clients = [Primary(self._run, [api], os.path.join(folder, "validator_keys"), protectors, ["--distributed", "--on-slashing", "halt-all"],
                           instance=f"client{number}")
                   for number, (api, folder, protectors) in enumerate(zip(self._charon.apis, folders, self._protectors, strict=True))]
        self._book.sleep_to_slot(2)
        self._change_fee_recipient()
        for folder, port in zip(folders, free_ports(NODES), strict=True):
            holdfast("distributed", "check", folder)
            holdfast("distributed", "identity", folder, "--url", f"https://127.0.0.1:{port}")
        for folder in folders:
            holdfast("distributed", "identity", folder, *(os.path.join(other, "identity.toml") for other in folders if other != folder))
        # Charon tells its beacon nodes the fee recipients at the start of an epoch, while it requests that slot's block. The change
        # is therefore certain to be in force only one slot later.
        before = self._judge_epoch("behind Charon", time.slots_per_epoch + 1)

        self._problems += [f"{client.name}: {check['detail']}" for client in clients for check in client.health()["checks"]
                           if check["name"] == "all_duties" and not check["ok"]]

        began = time.slot()
        for process in (*(client.process for client in clients), *self._charon.nodes):
            process.stop()
        for number in (2, 3):
            export = self._run.path(f"export{number}.json")
            holdfast("protection", "export", "--while-signing", export, "--cluster", self._protectors[number].file)
            self._protectors[number] = self._new_protector(f"new{number}")
            holdfast("protection", "import", export, "--cluster", self._protectors[number].file)
        for number, (folder, protectors) in enumerate(zip(folders, self._protectors, strict=True)):
            Primary(self._run, [self._chain.nodes[number]], None, protectors, ["--dv-node-dir", folder, "--on-slashing", "halt-all"],
                    instance=f"node{number}")
        test = [program("holdfast"), "distributed", "test", folders[0]]
        wait_until(lambda: run_program(test).returncode == 0, START_TIMEOUT + time.slots_per_epoch * time.slot_ms / 1000,
                   "`distributed test` to pass", self._book.turn, lambda: run_program(test).stdout)
        resumed = time.slot() + 2
        after = self._judge_epoch("after the move", resumed)
        slashable = self._chain.totals([]).slashable
        return {"proof": "charon", "holds": not self._problems and not slashable, "problems": self._problems, "slashable": slashable,
                "behind_charon": before, "moved": after, "move_slots": resumed - began}


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("charon", keep=options.keep_logs) as run:
        figures = Move(run, options).run()
        if not figures["holds"]:
            run.keep()
        return figures


def main() -> int:
    options = arguments()
    code: int = conclude("charon", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
