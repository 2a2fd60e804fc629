"""A distributed validator cluster on 127.0.0.1. Each node has its own instance, protector and beacon node."""
import os
import re
import shutil

from . import http_json
from .cluster import Cluster, Primary, program
from .pair import ARMED, ON_DUTY, Secondary, times_for
from .processes import ProcessError, free_ports, run_program

FEE_RECIPIENT = "0x" + "ab" * 20
_LINK = re.compile(r"http://(127\.0\.0\.\d+):(\d+)")


class ShareNode:
    """One distributed validator node. Its protector keeps running when its instance stops."""

    def __init__(self, run, number, beacon_nodes, folder, protectors, options, name="node"):
        self._run = run
        self._beacon_nodes = beacon_nodes
        self._options = ["--dv-node-dir", folder, *options]
        self.number = number
        self.folder = folder
        self.protectors = protectors
        self.instance = Primary(run, beacon_nodes, self.keystores, protectors, self._options, instance=f"{name}{number}", control=True)
        self.secondary = None

    @property
    def keystores(self):
        return os.path.join(self.folder, "validator_keys")

    def stop_for_good(self):
        """Stops the node's key shares permanently. Returns the path of the stop receipt, which records what they signed."""
        _distributed("stop", self.folder, "--yes", "--cluster", self.protectors.file)
        return os.path.join(self.folder, f"stopped-node{self.number}.json")

    def kill(self):
        """Sends SIGKILL to the instance and the protector, as if the machine had failed."""
        self.instance.kill()
        for member in self.protectors.members:
            member.kill()

    def start(self):
        """Restarts the protector and the instance."""
        for member in self.protectors.members:
            member.launch().ready()
        self.instance.start()

    def stand_by(self, slot_ms):
        """Adds a secondary with the same directory and waits until it is armed. The node must have two addresses."""
        self.instance.wait_state(ON_DUTY)
        self.secondary = Secondary(self._run, self._beacon_nodes, self.keystores, self.protectors, self.instance.control_url,
                                   [*times_for(slot_ms), *self._options], instance=f"node{self.number}-secondary").start()
        self.secondary.wait_state(ARMED)


def _distributed(*words):
    run_program([program("holdfast"), "distributed", *words], 600.0, check=True)


def take(folder, receipts, protectors):
    """Imports the old nodes' stop receipts into a new node's protectors."""
    _distributed("take", folder, *receipts, "--cluster", protectors.file)


def deal(run, chain, keystores, nodes, pairs=(), dv_options=(), scheme="http"):
    """Splits the keys and returns the directory with node0, node1, ... The nodes in `pairs` get two addresses, one for each
    instance. `dv_options` are extra options for `holdfast distributed create`."""
    folder = run.path("shares")
    genesis = http_json.get(chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]
    urls = [f"{scheme}://127.0.0.1:{port}" for port in free_ports(nodes)]
    _distributed("create", "--dir", folder, "--split", keystores, "--nodes", nodes, "--fork-version", genesis["genesis_fork_version"],
                 "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT, "--urls", ",".join(urls), *dv_options)
    for node in range(nodes):
        path = os.path.join(folder, f"node{node}", "nodes.toml")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        for pair in pairs:
            text = text.replace(f'"{urls[pair]}"', f'["{urls[pair]}", "{urls[pair].replace("127.0.0.1", "127.0.0.2")}"]')
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
    return folder


def make_outbound_only(folder: str, node: int) -> None:
    """From its next start the node listens on a port that its peers do not know, so they cannot connect to it."""
    _distributed("identity", os.path.join(folder, f"node{node}"), "--listen", f"127.0.0.1:{free_ports(1)[0]}")


def reshare_keys(run, folder, nodes, dv_options=()):
    """Reshares the keys of a cluster from deal(), with one process per node, and replaces the old node directories. The old
    shares must not have signed anything."""
    old = [os.path.join(folder, f"node{node}") for node in range(nodes)]
    new = [path + "-new" for path in old]
    with open(os.path.join(old[0], "nodes.toml"), encoding="utf-8") as file:
        urls = [f"http://{host}:{port}" for host, port in _LINK.findall(file.read())]
    for node in range(nodes):
        _distributed("identity", new[node], "--url", urls[node], "--old", old[node], *dv_options)
    plan = os.path.join(folder, "plan.toml")
    _distributed("plan", *(os.path.join(path, "identity.toml") for path in new), "--old-lock", os.path.join(old[0], "cluster-lock.json"),
                 "--out", plan)
    for process in [run.start("generate", [program("holdfast"), "distributed", "generate", new[node], "--plan", plan, "--old", old[node],
                                           "--yes"]) for node in range(nodes)]:
        if process.wait(120):
            raise ProcessError(f"resharing failed:\n{process.last_lines()}")
    for node in range(nodes):
        shutil.rmtree(old[node])
        os.remove(os.path.join(new[node], "old-cluster-lock.json"))
        os.rename(new[node], old[node])


def start_nodes(run, chain, keystores, nodes=4, options=(), pairs=(), dv_options=(), prepare=None, scheme="http"):
    """Starts one node for each beacon node of the chain, and waits until all are ready. `options` is a list for all instances,
    or a function of the node number. `prepare` is called with the cluster's directory before the nodes start."""
    folder = deal(run, chain, keystores, nodes, pairs, dv_options, scheme)
    if prepare:
        prepare(folder)
    root = chain.info["genesis_validators_root"]
    protectors = [Cluster(run, 1, 1, chain.time, root, name=f"node{number}", prefix=f"protector{number}-") for number in range(nodes)]
    started = [ShareNode(run, number, [chain.nodes[number]], os.path.join(folder, f"node{number}"), protectors[number].start(),
                         options(number) if callable(options) else options) for number in range(nodes)]
    for node in started:
        node.instance.wait_ready()
    return started
