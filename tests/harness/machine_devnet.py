"""A Prysm devnet with a beacon node on each of two booted machines, and a third outside that keeps the chain alive.

Prysm's validator client runs on the first machine. Each node's execution client runs outside, behind a Link.
"""
import contextlib
import dataclasses
import os
import shlex
from collections.abc import Iterator, Sequence

from .debian import Machine
from .devnet import Devnet
from .devnet_clients import Place, prysm
from .link import Link
from .package_pair import FEE_RECIPIENT
from .package_rig import OUTSIDE
from .processes import Process, Run
from .unit_rig import UnitInstance

PROGRAMS = ("geth", "prysmctl", "beacon-chain", "validator")
BEACON_NODE, PLAIN_CLIENT = "beacon-chain.service", "validator.service"
HTTP_PORT, GRPC_PORT = 3500, 4000
FILES, DATA = "/srv/devnet", "/var/lib/prysm"
# Each has 5 % of the stake. With over a tenth, the plain client would turn a fault of its node into a chain split.
HOLDFAST_KEYS, PLAIN_KEYS = range(10), range(10, 20)
# Together these hold more than two thirds of the stake. Without FINALITY_KEYS, all others hold less.
OUTSIDE_KEYS, FINALITY_KEYS = range(20, 130), range(130, 200)
GENESIS_DELAY = 60

# RestartSec is that of Holdfast's instances.
UNIT = """\
[Unit]
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0
[Service]
Environment=HOME={home}
ExecStart={command}
Restart=always
RestartSec=3
[Install]
WantedBy=multi-user.target
"""


def validator_options(keys: range, nodes: Sequence[str], config: str, folder: str) -> list[object]:
    return ["--accept-terms-of-use", "--datadir", folder, "--chain-config-file", config, "--interop-start-index", keys.start,
            "--interop-num-validators", len(keys), "--beacon-rpc-provider", ",".join(f"{node}:{GRPC_PORT}" for node in nodes),
            "--suggested-fee-recipient", FEE_RECIPIENT, "--disable-monitoring", "--disable-log-colors", "--disable-ephemeral-log-file"]


class MachineDevnet(Devnet):
    validators = FINALITY_KEYS.stop
    keys = f"{HOLDFAST_KEYS.start}:{len(HOLDFAST_KEYS)}"

    def __init__(self, run: Run, machines: Sequence[Machine], programs: str, slot_seconds: int) -> None:
        self._machines = machines
        self.engines = [Link(OUTSIDE) for _ in machines]
        self.p2p_ports: list[int] = []
        super().__init__(run, ["prysm"] * (len(machines) + 1), programs, slot_seconds, GENESIS_DELAY)
        self.observer: str = self.urls[-1]
        self.start_plain_client(machines[0])
        self.start_outside_client(OUTSIDE_KEYS)
        self.finality_client = self.start_outside_client(FINALITY_KEYS)

    def start_plain_client(self, preferred: Machine) -> None:
        """Starts or restarts it, with that machine's beacon node as its first."""
        self.preferred, own = preferred, self._machines[0]
        nodes = ["127.0.0.1" if one is own else one.address for one in sorted(self._machines, key=lambda one: one is not preferred)]
        self._start_service(own, PLAIN_CLIENT, validator_options(PLAIN_KEYS, nodes, FILES + "/config.yaml", DATA + "/validator"))

    @contextlib.contextmanager
    def execution_client_stopped(self, machine: Machine) -> Iterator[None]:
        name = f"geth{self._machines.index(machine) + 1}"
        process = [one for one in self._run.processes if one.name.split("#")[0] == name][-1]
        process.stop()
        yield
        self._run.start(name, process.argv)

    def start_outside_client(self, keys: range) -> Process:
        name = f"validator{keys.start}"
        options = validator_options(keys, [OUTSIDE], self._run.path("config.yaml"), self._run.path(name))
        return self._run.start(name, [self._program("validator"), *options], env={"HOME": self._run.folder})

    def _places(self, count: int) -> list[Place]:
        hosts = [*(machine.address for machine in self._machines), OUTSIDE]
        places = []
        for host, place in zip(hosts, super()._places(count), strict=True):
            others = [other for other in hosts if other != host]
            peers = tuple((address.replace("127.0.0.1", other), name) for other, (address, name) in zip(others, place.peers, strict=True))
            places.append(dataclasses.replace(place, host=host, listen=host, peers=peers, http=HTTP_PORT, spare=(GRPC_PORT, place.spare[1])))
        return places

    def _start_beacon_node(self, number: int, client: str, place: Place) -> Process | UnitInstance:
        self.p2p_ports.append(place.p2p)
        if place.host == OUTSIDE:
            # Frequent stored states keep the rewards API fast.
            return self._run.start(f"{client}{number}", [*prysm(self._programs, dataclasses.replace(place, sync_peers=0)),
                                                         "--slots-per-archive-point", 8, "--disable-ephemeral-log-file"])
        machine, engine = self._machines[number - 1], self.engines[number - 1]
        engine.port = int(place.engine.rpartition(":")[2])
        for path in (place.config, place.genesis, place.jwt, place.key_file):
            machine.copy(path, path.replace(self._run.folder, FILES))
        inside = dataclasses.replace(place, folder=DATA + "/beacon", engine=engine.url, listen="0.0.0.0")
        options = [str(word).replace(self._run.folder, FILES) for word in prysm(FILES, inside)[1:]]
        self._start_service(machine, BEACON_NODE, [*options, "--disable-ephemeral-log-file"])
        return UnitInstance(machine, f"{client}{number}", BEACON_NODE, HTTP_PORT)

    def _start_service(self, machine: Machine, unit: str, options: Sequence[object]) -> None:
        name = unit.removesuffix(".service")
        if not os.path.exists(machine.path(f"{FILES}/{name}")):
            machine.copy(self._program(name), f"{FILES}/{name}", 0o755)
        machine.write("/etc/systemd/system/" + unit, UNIT.format(home=DATA, command=shlex.join([f"{FILES}/{name}", *map(str, options)])))
        machine.must("systemctl", "enable", unit)
        machine.must("systemctl", "restart", unit)
