"""A Prysm devnet with the mainnet preset, whose first node can reject a block, with or without a quarter of the stake.

The nodes are each other's static peers, which Prysm never bans. The first node therefore keeps its peers, and can publish its own
branch. It needs both of the others to sync again.
"""
import dataclasses

from .devnet import Devnet
from .devnet_clients import Place, prysm
from .engine_proxy import EngineProxy
from .processes import Process, Run

PAIR_KEYS, QUARTER_KEYS, MAJORITY_KEYS = range(3), range(3, 15), range(15, 48)
REJECTING, ACCEPTING, OBSERVER = range(3)  # the nodes
GENESIS_DELAY = 60
PROGRAMS = ("geth", "prysmctl", "beacon-chain")


class SplitDevnet(Devnet):
    preset = "mainnet"
    validators = MAJORITY_KEYS.stop
    keys = f"{PAIR_KEYS.start}:{len(PAIR_KEYS)}"

    def __init__(self, run: Run, programs: str, slot_seconds: int) -> None:
        self.engine = EngineProxy()
        super().__init__(run, ["prysm"] * 3, programs, slot_seconds, GENESIS_DELAY)

    def stop_rejecting_node(self) -> None:
        self.nodes[REJECTING].kill()

    def restart_rejecting_node(self) -> None:
        self.stop_rejecting_node()
        self.nodes[REJECTING] = self._run.start(f"prysm{REJECTING + 1}", self.nodes[REJECTING].argv)

    def _start_beacon_node(self, number: int, client: str, place: Place) -> Process:
        if number == REJECTING + 1:
            self.engine.port = int(place.engine.rpartition(":")[2])
            place = dataclasses.replace(place, engine=self.engine.url)
        return self._run.start(f"{client}{number}", [*prysm(self._programs, place), "--disable-ephemeral-log-file", "--gc-percent", 300])
