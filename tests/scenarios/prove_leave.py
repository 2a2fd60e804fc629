"""The manual's procedures for leaving Holdfast and for changing the network, typed on booted Debian machines with the packages.

One machine moves to another simulated chain, leaves for another client, and comes back. A pair with a witness moves to another
chain. Then its primary's machine is upgraded without the metapackage, loses its packages and gets them back. Last, the pair leaves.

The other client is a `holdfast run` on a further machine, with its own database and no doppelganger check. Its beacon node gets
blocks late, so it votes for another head than the installation would. Nothing may be slashable, also after a reboot.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 25 minutes.
"""
import os
import re
import sys
from typing import Any

from harness import manual
from harness.cluster import Chain
from harness.debian import Machine
from harness.login import Login
from harness.package_pair import FEE_RECIPIENT, SECONDARY
from harness.package_rig import OUTSIDE, PRIMARY, PROTECTOR, next_version
from harness.proof import conclude

from .prove_witness import HOME, USER, WAIT, Proof, as_user, make_parser, prove

PAGE = "operate/leave.md"
LEAVING = "/srv/leaving"
OTHER_CLIENT, OTHER_DATA = "other-client.service", "/srv/other"
COMMAND_EPOCHS = 30  # the time limit of one command
KEYS, OTHERS = 4, 60


class Leaving(Proof):
    def go(self) -> dict[str, Any]:
        self._chains: list[Chain] = []
        self._procedures = 0
        self._other = self._rig.add_machine("delta", "10.78.0.14")
        self._responses = {"Folder with your keys": "~/validator_keys", "Fee recipient address": FEE_RECIPIENT, "have never signed": "none",
                           "Use builders": "no", "Start validating": "yes", "Set up alarms now": "no", "Type delete": "delete",
                           "continue connecting": "yes", "Do you want to continue": "y"}
        self._install("--proposals-of-ours", "2", others=OTHERS)
        self._rig.apt("update", machine=self._other)
        self._rig.apt("install", "holdfast", machine=self._other)
        self._use_chain()
        self._type(self._primary, ["sudo holdfast setup"])
        if self._options.only != "pair":
            self._change_network([self._primary])
            self._leave([self._primary])
            self._come_back()
        if self._options.only != "one":
            self._grow()
            self._change_network(list(self._machines.values()))
            self._upgrade_without_metapackage()
            self._remove_from_one_machine()
            self._leave([self._primary, self._secondary, self._witness])
        slashable = sum(chain.score()["slashable_pairs"] for chain in self._chains)
        self._expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "leave", "holds": not self._problems, "slot_ms": self._options.slot_ms, "procedures": self._procedures,
                "slashable": slashable, "problems": self._problems[:20]}

    def _type(self, machine: Machine, commands: list[str]) -> str:
        """Logs in, runs the commands in one terminal, and returns their output."""
        login = Login(machine, USER, self._responses)
        limit = COMMAND_EPOCHS * self._rig.chain.time.slots_per_epoch * self._options.slot_ms / 1000
        printed = "".join(login.run(command, limit) for command in commands)
        login.terminal.press("exit\n")
        login.terminal.wait()
        return printed

    def _follow(self, machine: Machine, heading: str) -> str:
        commands = manual.commands(PAGE, heading)
        self._expect(bool(commands), f"'{heading}' has no commands")
        for number, one in enumerate((self._primary, self._secondary, self._witness), 1):
            commands = [command.replace(f"10.0.1.{number}", one.address) for command in commands]
        return self._type(machine, commands)

    def _use_chain(self) -> None:
        """A proxy serves one of the chain's nodes on each instance's machine, on a consensus client's default port."""
        self._chains.append(self._rig.chain)
        for machine, node in zip((self._primary, self._secondary), self._rig.chain.nodes, strict=False):
            machine.write("/etc/systemd/system/node.socket", "[Socket]\nListenStream=127.0.0.1:5052\n[Install]\nWantedBy=sockets.target\n")
            machine.write("/etc/systemd/system/node.service",
                          f"[Service]\nExecStart=/lib/systemd/systemd-socket-proxyd {node.removeprefix('http://')}\n")
            machine.must("sh", "-ec", "systemctl daemon-reload; systemctl enable --now node.socket; systemctl stop node.service")

    def _start_another_chain(self) -> None:
        """It has other validators, and the user gets new keys for it."""
        rig, first = self._rig, OTHERS + KEYS * len(self._chains)
        folder = f"/keystores-{first}"
        rig.chain = Chain(rig.run, validators=first + KEYS, slot_ms=self._options.slot_ms, keystores=folder, keys=f"{first}:{KEYS}",
                          options=["--address", OUTSIDE, "--block-ms", self._options.slot_ms // 6, "--attest-rest", f"0:{first}"])
        as_user(self._primary, "rm -r validator_keys")
        self._primary.copy(os.path.dirname(rig.path_of_keys()) + folder, HOME + "/validator_keys")
        self._primary.must("chown", "-R", USER + ":", HOME)
        self._use_chain()

    def _attestations_of_next_epoch(self) -> int:
        time = self._rig.chain.time
        epoch = time.epoch_of(time.slot()) + 1
        time.wait_slot(time.first_slot(epoch + 1) + 2)
        return int(self._rig.chain.totals([epoch]).included)

    def _expect_attestations(self, by: str) -> None:
        """A doppelganger check or a new database delays the first ones."""
        self._expect(any(self._attestations_of_next_epoch() == KEYS for _ in range(4)), f"{by} does not attest with all keys")

    def _expect_no_programs(self, machine: Machine) -> None:
        self._expect(machine.call("pgrep", "holdfast")[0] == 1, f"a program still runs on {machine.name}")

    def _reboot(self, machine: Machine) -> None:
        machine.begin_reboot()
        self._rig.wait(machine.is_down, WAIT, f"{machine.name} to shut down")
        self._boot(machine)
        machine.call("systemctl", "is-system-running", "--wait")

    def _grow(self) -> None:
        self._follow(self._primary, "3. For a pair, grow again")
        self._wait_until_whole()

    def _change_network(self, machines: list[Machine]) -> None:
        self._start_another_chain()
        code, said = self._primary.call("holdfast", "setup")
        self._expect(code == 2 and "is on another chain" in said and PAGE in said, f"setup does not name the network: {said}")
        for machine in machines:
            self._follow(machine, "1. Retire the installation")
            self._expect_no_programs(machine)
        self._follow(self._primary, "2. Set up the first machine")
        if len(machines) > 1:
            self._grow()
        self._expect_attestations("the installation on the new chain")
        self._procedures += 1

    def _upgrade_without_metapackage(self) -> None:
        rig, names = self._rig, ("holdfast-common", "holdfast-validator", "holdfast-protector")
        rig.publish(next_version(rig.packages, rig.run.path("next")))
        rig.apt("update")
        said = rig.apt("install", "--only-upgrade", *names)
        self._expect("Removing holdfast" not in said and "Stopped" not in said, f"the upgrade removed or stopped something:\n{said}")
        for unit in (PRIMARY, PROTECTOR):
            self._primary.must("systemctl", "is-enabled", unit)
        self._wait_until_whole()

    def _remove_from_one_machine(self) -> None:
        """First only the metapackage, and then the others."""
        on_duty = "`secondary` is ON DUTY"
        said = self._type(self._primary, ["sudo apt remove holdfast"])
        self._expect(on_duty in said, "the removal of the metapackage does not name the secondary")
        self._expect(set(re.findall(r"The instance `(.*?)`", said)) == {"primary", "secondary"}, "the removal names other instances")
        self._expect_no_programs(self._primary)
        self._reboot(self._primary)
        self._expect_no_programs(self._primary)
        for command in (["status"], ["check"], ["protection", "export", "--while-signing", "/srv/export.json"]):
            said = self._primary.call("holdfast", *command)[1]
            self._expect(on_duty in said, f"{command} does not name the secondary:\n{said}")
        said = self._type(self._primary, ["sudo apt purge holdfast-common"])
        self._expect(said.count(on_duty) == 1, "the purge does not name the secondary exactly once")
        self._expect_attestations("the secondary")
        self._rig.apt("install", "holdfast")
        self._primary.must("systemctl", "enable", "--now", PROTECTOR, PRIMARY)
        self._secondary.must("systemctl", "is-enabled", SECONDARY)
        self._wait_until_whole()

    def _leave(self, machines: list[Machine]) -> None:
        said = self._follow(self._primary, "1. Stop the keys")
        self._expect("No instance can sign:" in said, "the keys are not reported as stopped")
        if len(machines) > 1:
            self._follow(self._secondary, "2. In a pair, remove the other copies")
            self._expect(not self._secondary.must("find", "/etc/holdfast/keystores", "-name", "*.json"), "the secondary still has keys")
        self._expect(self._attestations_of_next_epoch() == 0, "the installation still attests")
        self._start_other_client(int(re.findall(r"no earlier than epoch (\d+)", said)[0]))
        # A power cut before the last step starts the installation again, beside the other client.
        for machine in machines:
            self._reboot(machine)
        self._expect_attestations("the other client")
        for machine in machines:
            said = self._follow(machine, "4. Remove Holdfast")
            self._expect(machine is self._witness or "No instance can sign" in said, f"the removal on {machine.name} does not confirm the halt")
            self._expect_no_programs(machine)
            self._expect(machine.call("sh", "-c", "ls /usr/bin/holdfast*")[0] != 0, f"{machine.name} still has programs")
        self._expect_attestations("the other client")
        self._procedures += 1

    def _start_other_client(self, epoch: int) -> None:
        chain = self._rig.chain
        self._other.must("rm", "-rf", LEAVING, OTHER_DATA)
        self._other.copy(self._primary.path(LEAVING), LEAVING)
        chain.faults(2, lag_ms=int(self._options.slot_ms * 0.6))
        chain.time.wait_slot(chain.time.first_slot(epoch))
        self._other.must("systemd-run", "--collect", "--unit", OTHER_CLIENT, "holdfast", "run", "--data-dir", OTHER_DATA,
                         "--beacon-nodes", chain.nodes[2], "--keystores", LEAVING, "--fee-recipient", FEE_RECIPIENT,
                         "--slashing-protection-file", LEAVING + "/slashing_protection.json", "--doppelganger-detection", "off")
        self._expect_attestations("the other client")

    def _come_back(self) -> None:
        """The other client's own commands stand in for steps 2 and 3 of the migration checklist."""
        self._other.must("holdfast", "keys", "delete", "--all", "--yes", "--keystores", LEAVING, "--to", "/srv/returning",
                         "--cluster", OTHER_DATA + "/etc/holdfast/cluster.toml")
        self._other.must("systemctl", "stop", OTHER_CLIENT)
        self._rig.chain.faults(2)
        self._primary.copy(self._other.path("/srv/returning"), "/var/lib/lighthouse/validators")
        self._primary.copy(self._other.path("/srv/returning/slashing_protection.json"), HOME + "/slashing_protection.json")
        self._rig.apt("install", "holdfast")
        self._primary.must("rm", "-r", LEAVING)
        self._follow(self._primary, "1. Retire the installation")
        setup = manual.commands("start/migrate.md", "4. Run setup")[0]
        self._type(self._primary, [setup.replace("ADDRESS", FEE_RECIPIENT).replace(" --builder", "")])
        self._expect_attestations("the installation that came back")
        self._procedures += 1


if __name__ == "__main__":
    PARSER = make_parser("leave", __doc__)
    PARSER.add_argument("--only", choices=["one", "pair"], help="run only the part with one machine, or with a pair")
    PARSER.set_defaults(validators=KEYS)
    OPTIONS = PARSER.parse_args()
    sys.exit(conclude("leave", lambda: prove("leave", Leaving, OPTIONS)))
