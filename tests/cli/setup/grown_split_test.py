"""A pair that `holdfast setup grow` has made holds in a chain split, whichever node is wrong (invariant S6)."""
import re

from harness import http_json
from harness.processes import free_ports
from harness.split_pair import set_branch, signed_sources
from machine import FEE_RECIPIENT, LONG, SetupTest


class GrownPair(SetupTest):
    preset = "mainnet"
    nodes = 2
    validators = 8
    sim_options = ("--others", 800, "--start-slot", 3200)

    def grow(self) -> None:
        first, second, witness = (self.make_machine(name) for name in ("first", "secondary", "witness"))
        self.instances = first, second
        first.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], "--keystores", self.keystores, "--slashing-protection-file", "none",
                       "--fee-recipient", FEE_RECIPIENT, *first.ports())
        protector, control = free_ports(2)
        growing = first.begin("setup", "grow", "--address", "127.0.0.2", "--secondary", "127.0.0.3", "--witness", "127.0.0.4",
                              "--protector-port", protector, "--control-port", control)
        growing.wait_line("^Waiting for `holdfast setup install` of p2", LONG)
        archives = {name: path for path, name in re.findall(r"(\S+\.tar\.gz) +\S+ +sudo holdfast setup install (\w+)\.tar\.gz", growing.out())}
        installs = [second.begin("setup", "install", archives["secondary"], "--status-port", second.status_port, "--beacon-nodes", self.chain.nodes[1]),
                    witness.begin("setup", "install", archives["witness"])]
        for process in growing, *installs:
            self.assertEqual(process.wait(LONG), 0, process.printed())

    def assert_holds(self, wrong_node: int) -> None:
        self.grow()
        time, epoch = self.chain.time, self.next_epoch()
        time.wait_slot(time.first_slot(epoch) + 4, 0.9)
        set_branch(self.chain, 1, nodes=[wrong_node], participation=75, block_percent=100)
        set_branch(self.chain, 0, participation=25, block_percent=0)
        held = range(time.first_slot(epoch + 1), time.first_slot(epoch + 2))
        time.wait_slot(held[-1], 0.9)
        data = http_json.get(f"{self.chain.nodes[wrong_node]}/eth/v1/validator/attestation_data?slot={held[-1]}&committee_index=0")
        self.assertEqual(int(data["data"]["source"]["epoch"]), epoch)
        self.assertEqual(set(signed_sources(self.chain, held)), {None})
        for machine in self.instances:
            self.assertIn("accept-branch", machine.check(code=1))

    def test_the_first_machine_is_wrong(self) -> None:
        self.assert_holds(0)

    def test_the_new_machine_is_wrong(self) -> None:
        self.assert_holds(1)
