"""Kills the relayer repeatedly at random moments, while the StakeWise operator registers validators and unrelated deposits
change the validator index. It passes if every validator is registered, none is offered twice, the vault rejects nothing, and no
node's partial signature is lost or rejected. With --speed, it measures a registration of many validators at once instead, and
passes if that takes at most 3 s and no sidecar waits more than 50 ms for a response."""
import argparse
import random
import sys
import threading
import time
from typing import Any

from harness.http_json import HttpError
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.vault import ETHER, Operator, Relayer, Sidecar, VaultCluster, VaultWorld
from harness.vault_ledger import Ledger
from harness.vault_speed import measure

NODES = 4


class Killer:
    """Kills and restarts the relayer until end() is called."""

    def __init__(self, relayer: Relayer) -> None:
        self.relayer, self.kills, self._ending = relayer, 0, threading.Event()
        self.thread = threading.Thread(target=self._run)

    def _run(self) -> None:
        while not self._ending.wait(random.uniform(0.05, 1.5)):
            self.relayer.process.kill()
            self.relayer.start()
            self.kills += 1

    def end(self) -> None:
        self._ending.set()
        self.thread.join()


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("prove-stakewise") as run:
        cluster = VaultCluster(run.folder, options.validators, NODES)
        world = VaultWorld(cluster.manager)
        world.queue_seconds = options.queue_seconds
        relayer = Relayer(run, world, cluster).start()
        ledger = Ledger(relayer.url)
        for node in range(1, NODES + 1):
            Sidecar(run, [ledger.start_proxy()], cluster, node, "--beacon-nodes", world.url).start()
        operator = Operator(world, relayer.operator_url)
        wait_until(relayer.healthy, 30, "a relayer that knows chain and oracles")
        killer = Killer(relayer)
        killer.thread.start()
        refused: list[str] = []
        end = time.monotonic() + options.minutes * 60
        # The operator keeps requesting after all are registered: no key with a deposit may be offered again.
        while time.monotonic() < end and (killer.kills < options.kills or not set(cluster.keys) <= set(world.deposits)):
            if random.random() < 0.3:
                world.add_unrelated_deposit()
            try:
                operator.register([32 * ETHER])
                time.sleep(random.uniform(0, 3))  # the vault receives its next 32 ETH
            except HttpError:
                time.sleep(0.1)  # the relayer is down, so the operator retries
            except AssertionError as error:
                if "503" not in str(error):
                    refused.append(str(error))
        killer.end()
        ledger.close()
        world.close()
        mine = [key for key in world.deposits if key in cluster.keys]
        wrong = refused + ledger.lost + ledger.refused
        return {"validators": options.validators, "registered": len(set(mine)), "twice": len(mine) - len(set(mine)), "kills": killer.kills,
                "signatures": len(ledger.answered), "lost": ledger.lost[:5], "refused": (refused + ledger.refused)[:5],
                "holds": len(mine) == len(set(mine)) == options.validators and killer.kills >= options.kills and not wrong}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove stakewise", description=__doc__)
    parser.add_argument("--validators", type=int, help="number of validators (default 40; with --speed 100)")
    parser.add_argument("--kills", type=int, default=100, help="minimum number of kills (default 100)")
    parser.add_argument("--queue-seconds", type=float, default=0, help="how long a registered validator is only a pending deposit")
    parser.add_argument("--minutes", type=float, default=20, help="time limit in minutes (default 20)")
    parser.add_argument("--speed", action="store_true", help="measure speed instead; needs an idle machine")
    options = parser.parse_args()
    options.validators = options.validators or (100 if options.speed else 40)
    return conclude("stakewise", lambda: measure(options.validators) if options.speed else prove(options))


if __name__ == "__main__":
    sys.exit(main())
