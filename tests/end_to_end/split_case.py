"""The base of the tests in which the two instances of a pair follow different branches."""
import json
import pathlib
import re
from collections.abc import Sequence

from harness import simulation
from harness.cluster import Instance
from harness.http_server import Handler, Server
from harness.rig import (
    FEE_RECIPIENT,
    NO_DETECTION,
    RigTest,
)
from harness.split_pair import EPOCH, START, set_branch, signed_sources
from harness.webhook import Receiver


class SyncingNode(Server):
    """A beacon node without events that lacks the slots before `oldest`, and reports `head` as its head if that is set."""

    def __init__(self, node: str) -> None:
        self.node, self.oldest, self.head = node, 0, 0
        self.orphans: dict[str, str] = {}  # slots and roots of blocks, each with the node that serves it instead
        self.roots: dict[int, object] = {}  # responses to blocks/{slot}/root
        super().__init__(_SyncingHandler)


class _SyncingHandler(Handler):
    server: SyncingNode

    def do_GET(self) -> None:
        slot = re.search(r"/(?:blocks|headers)/(\d+)(/root)?$", self.path)
        if "/events" in self.path or (slot and int(slot[1]) < self.server.oldest):
            self.respond(404, '{"code":404,"message":"not found"}')
        elif slot and slot[2] and int(slot[1]) in self.server.roots:
            self.respond(200, json.dumps(self.server.roots[int(slot[1])]))
        elif self.path.endswith("/syncing") and self.server.head:
            self.respond(200, json.dumps({"data": {"head_slot": str(self.server.head), "sync_distance": "30", "is_syncing": True,
                                                   "is_optimistic": False, "el_offline": False}}))
        else:
            self.do_POST()

    def do_POST(self) -> None:
        simulated = simulation.current()
        assert simulated
        block = re.search(r"/(?:blocks|headers)/(\w+)(/root)?$", self.path)
        self.forward(simulated, self.server.orphans.get(block[1] if block else "", self.server.node))


class SplitTest(RigTest):
    """Branch 0 is the valid one. From slot 32 on, the source is EPOCH wherever that epoch was justified."""

    preset = "mainnet"
    nodes = 2
    makes: Sequence[str] = ("lighthouse", "teku")
    validators = 32
    members = 1
    quorum = 1
    sim_options = ("--others", 3200, "--start-slot", START - 1)
    instance_options: Sequence[object] = ()

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        options = [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--notify", self.receiver.url, *self.instance_options]
        urls = [url.replace("//", "//user:hunter2@") for url in self.chain.nodes]
        self.start_pair(primary_nodes=urls[0::2], secondary_nodes=urls[1::2],
                        primary_options=[*options, "--data-dir", self.make_directory("primary")],
                        secondary_options=[*options, "--data-dir", self.make_directory("secondary")])

    def until(self, slot: int) -> None:
        self.chain.time.wait_slot(START + slot, 0.9)

    def branch(self, number: int, **fields: object) -> None:
        set_branch(self.chain, number, **fields)

    def split(self, *invalid_nodes: int, valid_blocks: int = 0) -> None:
        self.branch(1, nodes=invalid_nodes, participation=75, block_percent=100)
        self.branch(0, participation=25, block_percent=valid_blocks)

    def restart(self, instance: Instance) -> None:
        instance.kill()
        instance.start()

    def restart_on_syncing_node(self, instance: Instance) -> SyncingNode:
        node = SyncingNode(self.chain.nodes[self.pair.both.index(instance)])
        self.addCleanup(node.close)
        instance.argv[instance.argv.index("--beacon-nodes") + 1] = node.url
        self.restart(instance)
        return node

    def file_of(self, instance: Instance) -> pathlib.Path:
        return pathlib.Path(self.run_.path(instance.name), "chain-split.json")

    def lose_copies(self) -> None:
        for protector in self.protectors:
            protector.kill()
            pathlib.Path(protector.data, "split-states.json").unlink()
            protector.launch().ready()

    def notified(self) -> list[str]:
        return [one["severity"] for one in self.receiver.of("check") if one.get("code") == "chain_split"]

    def sources(self, first: int, last: int) -> list[int | None]:
        """For each attestation that was due in these slots, its source, or None."""
        self.until(last)
        sources = signed_sources(self.chain, range(START + first, START + last + 1))
        self.assertTrue(sources, "no attestation was due")
        return sources

    def assert_held(self, first: int, last: int) -> None:
        self.assertNotIn(EPOCH, self.sources(first, last))

    def assert_attests(self, first: int, last: int) -> None:
        self.assertNotIn(None, self.sources(first, last))
