"""A devnet with the mainnet preset, whose first node can reject a block, get stuck, or lose its execution client or its peers.

The other two nodes run Prysm. They have the first as a static peer, which Prysm never bans. It therefore keeps its peers in a split,
and can publish its own branch. It needs both of the others to sync again.
"""
import dataclasses

from . import http_json
from .devnet import FORKS, NEVER, Devnet
from .devnet_clients import CLIENTS, Place, introduce_to_lodestar
from .engine_proxy import EngineProxy
from .processes import Process, Run

PAIR_KEYS, QUARTER_KEYS, MAJORITY_KEYS = range(3), range(3, 15), range(15, 48)
FAULTY, HEALTHY, OBSERVER = range(3)  # the nodes
GENESIS_DELAY = 60
OPTIONS: dict[str, list[object]] = {
    "prysm": ["--disable-ephemeral-log-file", "--gc-percent", 300,  # these save CPU time
              # Lodestar requests the blocks that it cannot import again and again, and has no other peers to ask.
              *(word for kind in ("block", "blob") for word in (f"--{kind}-batch-limit-burst-factor", 10_000))],
    "lodestar": []}


class SplitDevnet(Devnet):
    preset = "mainnet"
    validators = MAJORITY_KEYS.stop
    keys = f"{PAIR_KEYS.start}:{len(PAIR_KEYS)}"

    def __init__(self, run: Run, client: str, programs: str, slot_seconds: int) -> None:
        """`client` is the faulty node's."""
        self.client = client
        if client == "lodestar":
            # From Fulu on, it syncs only from peers that custody data columns. Without discovery, Prysm advertises none.
            self.fork_epochs = FORKS | {"FULU": NEVER}
        self.engine = EngineProxy()
        super().__init__(run, [client, "prysm", "prysm"], programs, slot_seconds, GENESIS_DELAY)

    def stop_node(self) -> None:
        self.nodes[FAULTY].kill()

    def restart_node(self) -> None:
        self.stop_node()
        self.nodes[FAULTY] = self._start_again(self.nodes[FAULTY])

    def node_log(self) -> str:
        """Includes the output before its restarts."""
        name = self.nodes[FAULTY].name.partition("#")[0]
        return "".join(process.printed() for process in self._run.processes if process.name.partition("#")[0] == name)

    def stop_execution_client(self) -> None:
        """Also closes the proxy's port, so that the node's connections are refused."""
        self.engine.close()
        self.execution_clients[FAULTY].stop()

    def start_execution_client(self) -> None:
        self.execution_clients[FAULTY] = self._start_again(self.execution_clients[FAULTY])
        self.engine, closed = EngineProxy(self.engine.server_port), self.engine
        self.engine.port = closed.port

    def disconnect_lodestar(self) -> None:
        """A firewall rule keeps Prysm from redialling. Lodestar without discovery redials no peer."""
        place = self.places[FAULTY]
        self._do("nft", "add table ip peers; add chain ip peers input { type filter hook input priority 0; }; "
                 f"add rule ip peers input tcp dport {place.p2p} tcp flags syn / syn,ack drop")
        for _, peer_id in place.peers:
            http_json.post(f"{self.urls[FAULTY]}/eth/v1/lodestar/disconnect_peer?peerId={peer_id}", None)

    def connect_lodestar(self) -> None:
        self._do("nft", "delete table ip peers")
        introduce_to_lodestar(self.urls[FAULTY], self.places[FAULTY])

    def _start_again(self, process: Process) -> Process:
        return self._run.start(process.name.partition("#")[0], process.argv)

    def _start_beacon_node(self, number: int, client: str, place: Place) -> Process:
        if number == FAULTY + 1:
            self.engine.port = int(place.engine.rpartition(":")[2])
            place = dataclasses.replace(place, engine=self.engine.url)
        return self._run.start(f"{client}{number}", [*CLIENTS[client](self._programs, place), *OPTIONS[client]])
