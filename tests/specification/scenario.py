"""Runs a pair across the fork and through a failover, and prints the Report as JSON. launch.py starts it."""
import argparse
import dataclasses
import importlib.metadata
import json
import sys
import threading
from collections.abc import Callable

from harness import clock, cluster
from harness.pair import Secondary
from harness.processes import Run, SimulatedRun, program, run_program

from . import forks, mock_bls
from .chain import Chain
from .encoding import from_hex, to_json
from .expected import Report
from .node import Node

VALIDATORS = 64  # the fewest that give a slot two committees
SLOT_MS = 12000
GLOAS_EPOCH = 2
LAST_SLOT = 62  # the node knows only the first sync committee period
GENESIS_DELAY_S = 30
INSTANCE_OPTIONS = ("--doppelganger-detection", "off", "--fee-recipient", "0x" + "ab" * 20, "--builder",
                    "--builder-urls", "https://builder.example")


def write_keystores(run: Run, folder: str) -> list[bytes]:
    """Returns the public keys. The simulator does nothing else in this run."""
    simulator = cluster.Chain(run, nodes=1, validators=VALIDATORS, keystores=folder, fork="fulu")
    keys = [from_hex(key) for key in simulator.public_keys()]
    simulator.process.kill()
    return keys


class Scenario:
    def __init__(self, run: Run, misreported: dict[str, str], primary_uses_ssz: bool) -> None:
        self._keystores = run.path("keystores")
        keys = write_keystores(run, self._keystores)
        self._time = cluster.ChainTime(int(clock.now()) + GENESIS_DELAY_S, SLOT_MS, forks.SLOTS_PER_EPOCH)
        chain = Chain(keys, self._time)
        self.report = Report(importlib.metadata.version("eth-consensus-specs"))
        self.node = node = Node(chain, self.report, misreported)
        protectors = cluster.Cluster(run, 3, 2, self._time, to_json(chain.validators_root)).start()
        primary_node, secondary_node = node.listen("primary", primary_uses_ssz), node.listen("secondary", not primary_uses_ssz)
        self._primary = cluster.Primary(run, [primary_node], self._keystores, protectors, INSTANCE_OPTIONS, control=True)
        Secondary(run, [secondary_node], self._keystores, protectors, self._primary.control_url, INSTANCE_OPTIONS).start()

    def play(self) -> None:
        """Each step waits for its outcome. A rejection or LAST_SLOT ends the run early."""
        if not self._wait(lambda: not self.report.missing("primary, gloas")):
            return
        run_program([program("holdfast"), "exit", "5", "--yes", "--keystores", self._keystores,
                     "--beacon-nodes", self.node.listen("command")], check=True)
        killed = threading.Event()

        def kill_primary() -> None:
            self._primary.kill()
            killed.set()

        self.node.before_payload = kill_primary
        if self._wait(killed.is_set):
            self.node.before_payload = lambda: None
            self._wait(lambda: not self.report.missing("secondary, gloas"))

    def _wait(self, done: Callable[[], bool]) -> bool:
        """Checks at the end of each slot."""
        while self.report.slots <= LAST_SLOT:
            self._time.wait_slot(self.report.slots, 0.95)
            with self.node.lock:
                self.report.slots += 1
                if self.report.rejected:
                    return False
                if done():
                    return True
        return False


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--real", action="store_true", help="real processes and signatures instead of virtual time")
    parser.add_argument("--swap-encodings", action="store_true", help="JSON for the primary, and SSZ for the secondary")
    parser.add_argument("--wrong-fork-version", action="store_true", help="make Holdfast sign with wrong domains")
    parser.add_argument("--keep", action="store_true", help="keep the logs")
    options = parser.parse_args()
    forks.configure(SLOT_MS, GLOAS_EPOCH)
    if not options.real:
        mock_bls.install()
    with (Run if options.real else SimulatedRun)("specification", options.keep) as run:
        misreported = {"FULU_FORK_VERSION": "0x06ffffff"} if options.wrong_fork_version else {}
        scenario = Scenario(run, misreported, primary_uses_ssz=not options.swap_encodings)
        scenario.play()
        with scenario.node.lock:
            json.dump({field.name: getattr(scenario.report, field.name) for field in dataclasses.fields(Report)}, sys.stdout)
            if scenario.report.faults() and not options.wrong_fork_version:
                run.keep()


if __name__ == "__main__":
    main()
