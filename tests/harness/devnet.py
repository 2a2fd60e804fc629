"""A private chain of real beacon nodes on 127.0.0.1, of one or several consensus clients, each with its own geth.

The programs are not part of this project. They must be built for the chain's preset and placed in one directory. The nodes have
no keys, so all blocks, attestations and aggregates come from the validator client under test.
"""
import argparse
import json
import os
import secrets
import subprocess
import time

from . import http_json
from .cluster import Chain
from .devnet_clients import CLIENTS, INTRODUCE, Place
from .p2p_identity import as_json, new_identity
from .processes import ProcessError, free_ports, wait_until

VALIDATORS = 64
START_TIMEOUT = 180.0
PORTS = 7  # per node: P2P, API, metrics, the execution client's P2P and API, and two spare ones
UNWANTED = "0x" + "de" * 20  # a node's fallback fee recipient, used if the proposer has set none
NEVER = 2**64 - 1

# Fulu starts at epoch 1, so that the fork fills in the proposer lookahead. prysmctl leaves it empty in a Fulu genesis state,
# and the clients then disagree about it. Values in which the minimal configuration differs from mainnet are explicit, because
# not every client takes them from the preset.
CONFIG = """\
PRESET_BASE: '{preset}'
CONFIG_NAME: 'devnet'
MIN_GENESIS_ACTIVE_VALIDATOR_COUNT: {validators}
MIN_GENESIS_TIME: {genesis_time}
GENESIS_DELAY: 0
TERMINAL_TOTAL_DIFFICULTY: 0
{forks}BLOB_SCHEDULE: []
SECONDS_PER_SLOT: {slot_seconds}
SLOT_DURATION_MS: {slot_ms}
SECONDS_PER_ETH1_BLOCK: {slot_seconds}
ETH1_FOLLOW_DISTANCE: 16
SHARD_COMMITTEE_PERIOD: 64
EJECTION_BALANCE: 16000000000
MIN_PER_EPOCH_CHURN_LIMIT: 2
CHURN_LIMIT_QUOTIENT: 32
MAX_PER_EPOCH_ACTIVATION_CHURN_LIMIT: 4
MIN_PER_EPOCH_CHURN_LIMIT_ELECTRA: 64000000000
MAX_PER_EPOCH_ACTIVATION_EXIT_CHURN_LIMIT: 128000000000
DEPOSIT_CHAIN_ID: 1337
DEPOSIT_NETWORK_ID: 1337
DEPOSIT_CONTRACT_ADDRESS: 0x4242424242424242424242424242424242424242
"""
FORKS = {"ALTAIR": 0, "BELLATRIX": 0, "CAPELLA": 0, "DENEB": 0, "ELECTRA": 0, "FULU": 1, "GLOAS": NEVER}


def forks(epochs=FORKS):
    lines = ["GENESIS_FORK_VERSION: 0x10000042\n"]
    for number, (name, epoch) in enumerate(epochs.items(), 2):
        lines.append(f"{name}_FORK_VERSION: 0x{number}0000042\n{name}_FORK_EPOCH: {epoch}\n")
    return "".join(lines)


class Devnet:
    """Starts the chain and waits until every node responds and is connected to all others. Its processes end with the run."""

    preset = "minimal"
    fork_epochs = FORKS
    validators = VALIDATORS
    keys: str | None = None  # FIRST:COUNT of the keystores to write; default: all

    def __init__(self, run, clients, programs, slot_seconds, delay):
        self._run, self._programs = run, programs
        self._check(clients)
        self.keystores = run.path("keystores")
        Chain(run, nodes=1, validators=self.validators, keystores=self.keystores, keys=self.keys).process.stop()  # it only writes the keys
        self._write(round(time.time()) + delay, slot_seconds)
        self.places = places = self._places(len(clients))
        self.urls = [f"http://{place.host}:{place.http}" for place in places]
        self.metrics = [f"http://127.0.0.1:{place.metrics}/metrics" for place in places]
        self.execution_clients = []
        self.nodes = [self._start(number, client, place) for number, (client, place) in enumerate(zip(clients, places), 1)]
        for url, node in zip(self.urls, self.nodes):
            wait_until(lambda url=url, node=node: self._peers(url, node) is not None, START_TIMEOUT, f"{node.name} to respond")
        for client, url, place in zip(clients, self.urls, places):
            if client in INTRODUCE:
                INTRODUCE[client](url, place)
        for url, node in zip(self.urls, self.nodes):
            wait_until(lambda url=url, node=node: (self._peers(url, node) or 0) + 1 >= len(clients), START_TIMEOUT,
                       f"{node.name} to connect to its peers")

    def _program(self, name):
        return os.path.join(self._programs, name)

    def _check(self, clients):
        """Checks that all programs exist before anything is started."""
        place = Place("", "", "", "", "", "", 0, 0, 0, ("", ""), (), "")
        needed = {self._program("geth"), self._program("prysmctl")} | {CLIENTS[client](self._programs, place)[0] for client in clients}
        missing = sorted(path for path in needed if not os.access(path, os.X_OK))
        if missing:
            raise ProcessError("missing programs: " + ", ".join(missing))

    def _write(self, genesis_time, slot_seconds):
        """Writes the chain configuration, the genesis states and the JWT secret."""
        with open(self._run.path("config.yaml"), "w") as file:
            file.write(CONFIG.format(validators=self.validators, genesis_time=genesis_time, forks=forks(self.fork_epochs),
                                     slot_seconds=slot_seconds, slot_ms=slot_seconds * 1000, preset=self.preset))
        with open(self._run.path("jwt.hex"), "w") as file:
            file.write("0x" + secrets.token_hex(32))
        self._do(self._program("prysmctl"), "testnet", "generate-genesis", "--chain-config-file", self._run.path("config.yaml"),
                 "--num-validators", self.validators, "--fork", "electra", "--genesis-time", genesis_time,
                 "--output-ssz", self._run.path("genesis.ssz"), "--geth-genesis-json-out", self._run.path("genesis.json"))

    @staticmethod
    def _do(*argv):
        done = subprocess.run([str(word) for word in argv], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode:
            raise ProcessError(f"{argv[0]} failed ({done.returncode}): {(done.stdout + done.stderr).strip()[-600:]}")

    def _places(self, count):
        ports = free_ports(PORTS * count)
        identities = [new_identity() for _ in range(count)]
        peers = [(f"/ip4/127.0.0.1/tcp/{ports[PORTS * i]}/p2p/{identity.peer_id}", identity.peer_id) for i, identity in enumerate(identities)]
        enodes = [f"enode://{identity.public_key}@127.0.0.1:{ports[PORTS * i + 1]}" for i, identity in enumerate(identities)]
        for i, identity in enumerate(identities):
            self._write_node(f"node{i + 1}", identity, ports[PORTS * i + 1], enodes[:i] + enodes[i + 1:])
        return [self._place(f"node{i + 1}", ports[PORTS * i + 2:PORTS * (i + 1)], ports[PORTS * i], peers[:i] + peers[i + 1:])
                for i in range(count)]

    def _write_node(self, name, identity, geth_port, enodes):
        """Writes a node's directory and key, and the geth settings that have no flag."""
        os.mkdir(self._run.path(name))
        with open(self._run.path(name + ".key"), "w") as file:
            file.write(identity.private_key)
        with open(self._run.path(name) + "/peer-id.json", "w") as file:
            file.write(as_json(identity))
        with open(self._run.path(name + ".toml"), "w") as file:
            file.write(f'[Node.P2P]\nListenAddr = "127.0.0.1:{geth_port}"\nNoDiscovery = true\nStaticNodes = {json.dumps(enodes)}\n')

    def _place(self, name, ports, p2p, peers):
        engine, http, metrics, *spare = ports
        folder = self._run.path(name)
        return Place(folder=folder, config=self._run.path("config.yaml"), genesis=self._run.path("genesis.ssz"), jwt=self._run.path("jwt.hex"),
                     key_file=folder + ".key", engine=f"http://127.0.0.1:{engine}", http=http, p2p=p2p, metrics=metrics,
                     spare=tuple(spare), peers=tuple(peers), fee_recipient=UNWANTED, preset=self.preset)

    def _start(self, number, client, place):
        """Starts the execution client and then the beacon node, without waiting for either."""
        geth = [self._program("geth"), "--datadir", place.folder + "-geth"]
        self._do(geth[0], "init", *geth[1:], self._run.path("genesis.json"))
        geth += ["--config", place.folder + ".toml", "--nodekey", place.key_file, "--networkid", 1337,
                 "--syncmode", "full", "--gcmode", "archive", "--cache", 64, "--nodiscover", "--nat", "none",
                 "--netrestrict", "127.0.0.0/8", "--ipcdisable", "--authrpc.addr", "127.0.0.1",
                 "--authrpc.port", place.engine.rpartition(":")[2], "--authrpc.jwtsecret", place.jwt]
        self.execution_clients.append(self._run.start(f"geth{number}", geth))
        return self._start_beacon_node(number, client, place)

    def _start_beacon_node(self, number, client, place):
        return self._run.start(f"{client}{number}", CLIENTS[client](self._programs, place))

    @staticmethod
    def _peers(url, node):
        """The node's number of connected peers; None while it does not respond."""
        if not node.running:
            raise ProcessError(f"{node.name} exited with code {node.exit_code}:\n{node.last_lines()}")
        try:
            return int(http_json.get(url + "/eth/v1/node/peer_count", timeout=2)["data"]["connected"])
        except http_json.HttpError:
            return None


def clients(text):
    """Parses a list such as 'prysm,grandine,prysm'."""
    found = text.split(",")
    if len(found) < 3 or not set(found) <= set(CLIENTS):
        raise argparse.ArgumentTypeError(f"expected at least three of {', '.join(CLIENTS)}, separated by commas")
    return found


def add_clients(group):
    group.add_argument("--clients", type=clients, metavar="CLIENT,...",
                       help=f"the beacon nodes to start ({', '.join(CLIENTS)}); the last one "
                       "only observes, and the one before it is killed at the end. Give at least four, "
                       "because an instance with two nodes needs both by default")
    group.add_argument("--programs", metavar="DIR", default=os.environ.get("HOLDFAST_DEVNET_PROGRAMS"),
                       help="directory with geth, prysmctl and the consensus clients (default: HOLDFAST_DEVNET_PROGRAMS)")
    group.add_argument("--slot-seconds", type=int, default=6, metavar="N", help="length of a slot (default 6)")
    group.add_argument("--genesis-delay", type=int, default=90, metavar="N", help="seconds until genesis, by which everything must be ready (default 90)")


def start_chain(options, run):
    """Starts the chain for --clients, and fills in the options that would otherwise describe an existing chain."""
    chain = Devnet(run, options.clients, options.programs, options.slot_seconds, options.genesis_delay)
    *options.beacon_nodes, options.observer = chain.urls
    options.keystores = chain.keystores
    options.observer_metrics = chain.metrics[-1]
    options.kill_node = options.kill_node or f"kill -KILL {chain.nodes[-2].pid}"
