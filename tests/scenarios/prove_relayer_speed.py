"""Measures a relayer while a vault registers many validators at once: the time from the last required partial signature until
the signatures are ready for the operator, and the sidecars' response times meanwhile. It passes if the medians of the first
and of the slowest response are within 1.5 times the baseline release's and 50 ms, respectively."""
import argparse
import sys
import threading
import time

from harness import http_json
from harness.baseline import Samples, compare
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.vault import ETHER, Operator, Relayer, Sidecar, VaultCluster, VaultWorld

NODES, THRESHOLD, ORACLES = 4, 3, 11
SLOWEST = "Slowest response, ms"
LIMITS = {SLOWEST: 50.0}


class Asker:
    """Polls for messages to sign, as sidecars do, until end() is called."""

    def __init__(self, relayer: Relayer) -> None:
        self.waited: list[float] = []
        self._url, self._ending = relayer.url + "/validators", threading.Event()
        self.thread = threading.Thread(target=self._run)

    def _run(self) -> None:
        while not self._ending.wait(0.01):
            began = time.monotonic()
            listed = http_json.get(self._url)["validators"]
            # Once everything is signed, the relayer delays its response on purpose.
            if any(not one["is_signatures_ready"] for one in listed):
                self.waited.append(time.monotonic() - began)

    def end(self) -> None:
        self._ending.set()
        self.thread.join()


def measure(validators: int, samples: Samples) -> None:
    with Run("relayer-speed") as run:
        cluster = VaultCluster(run.folder, validators, NODES, THRESHOLD)
        world = VaultWorld(cluster.manager, ORACLES)
        relayer = Relayer(run, world, cluster).start()
        wait_until(relayer.healthy, 30, "a relayer that knows chain and oracles")
        Operator(world, relayer.operator_url).asked([32 * ETHER] * validators)
        asker = Asker(relayer)
        asker.thread.start()

        def state() -> tuple[int, int]:
            status = relayer.status()
            return sum(node["shares"] > 0 for node in status["nodes"]), status["vaults"][0]["ready"]

        for node in range(1, THRESHOLD):
            Sidecar(run, [relayer.url], cluster, node, "--beacon-nodes", world.url).start()
        wait_until(lambda: state()[0] == THRESHOLD - 1, 60, "the first nodes' signatures")
        Sidecar(run, [relayer.url], cluster, THRESHOLD, "--beacon-nodes", world.url).start()
        began = 0.0
        while state()[1] < validators:
            if not began and state()[0] == THRESHOLD:
                began = time.monotonic()
            time.sleep(0.005)
        seconds = time.monotonic() - (began or time.monotonic())
        asker.end()
        world.close()
        samples.add(f"{validators} validators ready, s", seconds)
        samples.add(SLOWEST, 1000 * max(asker.waited))


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove relayer-speed", description=__doc__)
    parser.add_argument("--validators", type=int, default=100, metavar="N", help="default 100")
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="default 5")
    options = parser.parse_args()
    steps = [lambda samples: measure(options.validators, samples)] * options.rounds
    return int(conclude("relayer-speed", lambda: compare(*steps, limits=LIMITS)))


if __name__ == "__main__":
    sys.exit(main())
