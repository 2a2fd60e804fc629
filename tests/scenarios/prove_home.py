"""Two home machines behind a NAT router and a witness outside, set up with the manual's commands and configuration.

The machines are booted Debian systems with sshd and the manual's WireGuard tunnel. An ordinary user, whose sudo asks for a password,
takes one validator over from eth-docker's files. At most five commands in one terminal must then lead to a tested pair.

The growth is disturbed twice. In step 1 the user's own ssh connection is cut, and the growth must continue. In step 2 its connection
to the secondary is cut, which needs a password to reopen. No service may stop, `holdfast check` must fail on all three machines, and
the command that it prints must finish the growth.

Each machine in turn loses power at the start of a slot in which the validator attests, and stays off for the whole next epoch.
Then the home's public address changes, the primary's machine reboots, and `setup replace` installs a new secondary over ssh.
The simulated chain counts the duties. No attestation may be missed, and other duties only in the slot of the primary's power cut.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 20 minutes.
"""
import contextlib
import json
import pathlib
import re
import shlex
import sys
import time
from collections.abc import Iterator
from typing import Any

from harness import http_json, manual
from harness.debian import Machine
from harness.home_network import (
    INTERNET,
    NAT_TIMEOUT,
    ROLES,
    WITNESS_ADDRESS,
    Router,
    Tunnel,
)
from harness.login import Login
from harness.package_pair import PRIMARY, PROTECTOR, SECONDARY
from harness.proof import conclude

from .prove_witness import HOME, TOOLS, USER, WAIT, Proof, as_user, make_parser, prove

COMMANDS_MAX = 5
COMMAND_EPOCHS = 20  # the time limit of one command
ETH_DOCKER = "integrate/eth-docker.md"
GROWTH_SECTIONS = ["2. Grow", "3. Test the failover"]
PASSWORD = "correct horse $battery"


class Home(Proof):
    tools = (*TOOLS, "wireguard-tools", "wireguard-go", "iputils-ping", "jq")

    def _add_witness(self) -> Machine:
        self._router = Router()
        witness: Machine = self._rig.add_machine("gamma", WITNESS_ADDRESS, INTERNET)
        return witness

    def go(self) -> dict[str, Any]:
        self._phases: dict[str, range] = {}
        self._tunnel = Tunnel()
        self._responses = {r"sudo]? password": PASSWORD, "'s password": PASSWORD, "continue connecting": "yes", "Start validating": "yes"}
        self._install("--proposals-of-ours", "2", "--sync-seats", "1", others=63)
        for role in ROLES[:2]:
            self._publish_beacon_node(role)
        for role in reversed(ROLES):
            self._tunnel.start(role)
        self._tunnel.test()
        idle_since = time.time()
        self._leave_eth_docker()
        self._rig.begin_book()
        self._rig.book.sleep_until(idle_since + 2 * NAT_TIMEOUT)
        self._test_nat()
        with self._phase("growth"):
            self._grow()
        for role in reversed(ROLES):
            with self._phase(f"{role} loses power"):
                self._switch_off(role)
        with self._phase("new public address"):
            self._change_public_address()
        with self._phase("primary reboots"):
            self._reboot_primary()
        with self._phase("secondary is replaced"):
            self._replace_secondary()
        return self._score()

    def _install_packages(self) -> None:
        """The user logs in to the witness with a key, and to the secondary with a password. No host key is known yet."""
        for role in ROLES:
            self._prepare(role)
        key = as_user(self._primary, "ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 && cat .ssh/id_ed25519.pub")
        as_user(self._witness, f"mkdir -m 700 .ssh && echo {shlex.quote(key)} > .ssh/authorized_keys")

    def _prepare(self, role: str) -> None:
        machine = self._machines[role]
        if role != "witness":
            self._router.connect(machine)
        self._rig.apt("update", machine=machine)
        self._rig.apt("install", "holdfast-protector" if role == "witness" else "holdfast", machine=machine)
        machine.write("/etc/hosts", f"127.0.0.1 localhost {machine.name}\n")
        machine.must("sh", "-ec", f"""useradd --create-home --shell /bin/bash --groups sudo {USER}
                                      echo {USER}:{shlex.quote(PASSWORD)} | chpasswd
                                      rm /etc/ssh/ssh_host_*
                                      ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
                                      systemctl restart ssh""")
        self._tunnel.create_key(role, machine)

    def _publish_beacon_node(self, role: str) -> None:
        """A proxy stands in for Docker: it serves one of the chain's nodes on eth-docker's port."""
        machine, node = self._machines[role], self._rig.chain.nodes[ROLES.index(role)].removeprefix("http://")
        machine.write("/etc/systemd/system/docker.socket", "[Socket]\nListenStream=127.0.0.1:5052\n[Install]\nWantedBy=sockets.target\n")
        machine.write("/etc/systemd/system/docker.service", f"[Service]\nExecStart=/lib/systemd/systemd-socket-proxyd {node}\n")
        machine.must("systemctl", "enable", "--now", "docker.socket")
        machine.must("bash", "-ec", manual.code_blocks(ETH_DOCKER, "1. Prepare the beacon nodes")[1])

    def _leave_eth_docker(self) -> None:
        """Sets up one machine from the files that `ethd keys delete all` leaves."""
        as_user(self._primary, "mkdir -p eth-docker/.eth && mv validator_keys eth-docker/.eth")
        folder = pathlib.Path(self._primary.path(HOME), "eth-docker/.eth/validator_keys")
        keystore, = folder.glob("keystore*.json")
        self._responses["Password of the keystores"] = keystore.with_suffix(".txt").read_text().strip()
        keystore.with_suffix(".txt").unlink()
        key = "0x" + json.loads(keystore.read_text())["pubkey"]
        export = {"metadata": {"interchange_format_version": "5", "genesis_validators_root": self._rig.chain.info["genesis_validators_root"]},
                  "data": [{"pubkey": key, "signed_blocks": [], "signed_attestations": [{"source_epoch": "0", "target_epoch": "0"}]}]}
        (folder / f"slashing_protection-{key[:10]}--{key[90:]}.json").write_text(json.dumps(export))
        commands = manual.commands(ETH_DOCKER, "3. Set up Holdfast")
        self._type(["cd eth-docker", *(command.replace(" ADDRESS", " 0x" + "ab" * 20) for command in commands)])

    def _test_nat(self) -> None:
        """The witness reaches the home machines through the idle tunnel, and in no other way."""
        self._tunnel.test()
        self._witness.must("ip", "route", "add", self._primary.address, "via", self._router.address)
        self._expect(self._witness.call("ping", "-c1", "-W1", self._primary.address)[0] != 0, "the router lets the witness in")
        self._expect_public_address()

    def _expect_public_address(self) -> None:
        endpoints = self._witness.must("wg", "show", "wg0", "endpoints")
        self._expect(endpoints.count(self._router.address + ":") == 2, f"the witness has the endpoints {endpoints}")

    def _type(self, commands: list[str]) -> None:
        """Logs in to the primary's machine, and runs the commands in one terminal."""
        login = Login(self._primary, USER, self._responses)
        limit = COMMAND_EPOCHS * self._rig.chain.time.slots_per_epoch * self._options.slot_ms / 1000
        self._meanwhile(lambda: "".join(login.run(command, limit) for command in commands), limit * len(commands))
        self._expect(PASSWORD in login.typed, "sudo asked for no password")
        self._expect(PASSWORD not in login.terminal.shown, "the terminal showed the password")
        login.terminal.press("exit\n")
        login.terminal.wait()

    def _grow(self) -> None:
        commands = [command for section in GROWTH_SECTIONS for command in manual.commands("start/setup.md", section)]
        self._figures["commands"] = len(commands)
        self._expect(len(commands) <= COMMANDS_MAX, f"the manual needs these commands: {commands}")
        self._type([self._interrupt_growth(commands[0]), *commands[1:]])
        self._expect(bool(self._takeovers()), "the manual's commands did not test the secondary")
        self._expect_no_archives()

    def _cut_ssh(self, machine: Machine) -> None:
        """Kills the ssh server's process for each of the user's connections."""
        found = machine.must("sh", "-c", f"grep -las '^sshd[a-z-]*: {USER}@' /proc/[0-9]*/cmdline; true")
        machine.must("sh", "-c", "kill -KILL " + " ".join(path.split("/")[2] for path in found.split()))

    def _interrupt_growth(self, command: str) -> str:
        """Returns the command that `holdfast check` gives for resuming."""
        def check(role: str) -> str:
            return self._meanwhile(lambda: str(self._machines[role].call("holdfast", "check")[1]))

        def begin() -> str:
            login = Login(self._witness, USER, self._responses)
            address = command.split("--address ")[1].split()[0]
            login.run(f"ssh -t {address} {command}", WAIT, until="Step 1 of 2")
            self._cut_ssh(self._primary)
            login.terminal.press("exit\n")
            return ""

        self._meanwhile(begin, WAIT)
        cluster = pathlib.Path(self._primary.path("/etc/holdfast/cluster.toml"))
        self._rig.wait(lambda: "quorum = 2" in cluster.read_text(), WAIT, "the growth to reach step 2 without its terminal")
        self._cut_ssh(self._secondary)
        self._poll(self._primary, "sh", "-c", "holdfast status | grep '^Action:.*setup grow --ssh'")
        self._rig.book.sleep_to_slot(self._next_attestation() + 1)
        for machine, unit in ((self._primary, PROTECTOR), (self._primary, PRIMARY), (self._secondary, PROTECTOR)):
            self._expect(machine.show(unit)["ActiveState"] == "active", f"{unit} does not run on {machine.name}")
        self._expect_no_archives()
        reports = {role: check(role) for role in ROLES}
        for role, report in reports.items():
            print(f"{role}$ sudo holdfast check\n{report}", file=sys.stderr)
            self._expect(re.search("WRONG .* is unfinished", report) is not None, f"the {role} does not report the growth")
        return str(re.findall("resume it with `(.*?)`", reports["primary"])[0])

    def _takeovers(self) -> list[str]:
        """The secondary's log lines about going on duty."""
        return [line for entry in self._secondary.journal("--unit", SECONDARY) if " -> on_duty" in (line := str(entry["MESSAGE"]))]

    def _expect_no_archives(self) -> None:
        for role, machine in self._machines.items():
            found = machine.must("find", "/etc/holdfast", "/home", "/mnt", "/root", "/run", "/tmp", "/var/tmp", "-ignore_readdir_race", "-name", "*.tar.gz")
            self._expect(not found, f"the {role} still has {found}")

    def _next_attestation(self) -> int:
        """The validator's next attestation slot."""
        chain = self._rig.chain
        now = chain.time.slot()
        slots = (int(http_json.post(f"{chain.nodes[2]}/eth/v1/validator/duties/attester/{chain.time.epoch_of(now) + ahead}", ["0"])["data"][0]["slot"])
                 for ahead in (0, 1))
        return next(slot for slot in slots if slot > now)

    def _switch_off(self, name: str) -> None:
        rig, machine, first = self._rig, self._machines[name], self._next_attestation()
        rig.book.sleep_to_slot(first, 0.02)
        machine.power_off()
        self._outages[name] = range(first, rig.chain.time.first_slot(rig.chain.time.epoch_of(first) + 2))
        rig.book.sleep_to_slot(self._outages[name].stop)
        machine.boot()
        self._wait_until_whole()

    def _change_public_address(self) -> None:
        self._router.change_address()
        self._rig.book.sleep_to_slot(self._next_attestation() + 1)
        self._expect_public_address()
        self._tunnel.test()

    def _reboot_primary(self) -> None:
        """The handover needs the tunnel and the beacon node while the machine shuts down."""
        before = len(self._takeovers())
        self._primary.begin_reboot()
        self._rig.wait(self._primary.is_down, 120, "the primary's machine to shut down")
        takeovers = self._takeovers()[before:]
        self._expect(any("is handing over" in line for line in takeovers), f"the primary did not hand over: {takeovers}")
        self._primary.boot()
        self._wait_until_whole()

    def _replace_secondary(self) -> None:
        """The new machine has another LAN address, WireGuard key and host key."""
        def prepare() -> str:
            self._prepare("secondary")
            self._publish_beacon_node("secondary")
            self._tunnel.start("secondary")
            self._tunnel.reload("witness")
            self._tunnel.reload("primary")
            self._tunnel.test()
            return ""

        self._secondary.power_off()
        # A machine ends with the thread that has booted it.
        self._secondary = self._machines["secondary"] = self._rig.add_machine("delta", "10.78.0.14")
        self._meanwhile(prepare)
        self._primary.must("sh", "-c", "mkdir /mnt/usb && cp -a /etc/holdfast/cluster /mnt/usb")
        replace, = manual.commands("operate/recovery.md", "Replace a machine")
        self._type(["ssh-keygen -R 10.0.1.2", replace.replace("primary", "secondary")])
        self._expect_no_archives()
        self._wait_until_whole()
        self._type(["sudo holdfast failover"])
        self._rig.book.sleep_to_slot(self._next_attestation() + 1)

    @contextlib.contextmanager
    def _phase(self, name: str) -> Iterator[None]:
        first = max((slots.stop for slots in self._phases.values()), default=0)
        yield
        self._phases[name] = range(first, self._rig.chain.time.slot() + 1)
        self._note(name, {"last_slot": self._rig.chain.time.slot()})

    def _score(self) -> dict[str, Any]:
        book = self._rig.book
        book.close(self._rig.chain.time.slot())
        for name, slots in self._phases.items():
            entries = book.of(slots)
            others = [(entry.slot, kind, duties) for entry in entries for kind, duties in entry.kinds.items()]
            self._figures[name] = {
                "slots": len(entries),
                "attestations": f"{sum(entry.included for entry in entries)} of {sum(entry.due for entry in entries)}",
                "other_duties": f"{sum(duties.accepted for *_, duties in others)} of {sum(duties.expected for *_, duties in others)}"}
            self._problems += [f"{name}: {entry.describe()}" for entry in entries if entry.missing]
            self._problems += [f"{name}: {kind}, {text}" for slot, kind, duties in others for text in duties.missed
                               if slot != self._outages["primary"].start]
        for role, slots in self._outages.items():
            self._expect(sum(entry.included for entry in book.of(slots)) == 2, f"the chain lacks an attestation from while the {role} was off")
        slashable = self._rig.chain.score()["slashable_pairs"]
        self._expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "home", "holds": not self._problems, "slot_ms": self._options.slot_ms, "slashable": slashable,
                **self._figures, "problems": self._problems[:20]}


if __name__ == "__main__":
    PARSER = make_parser("home", __doc__)
    PARSER.set_defaults(validators=1)
    OPTIONS = PARSER.parse_args()
    sys.exit(conclude("home", lambda: prove("home", Home, OPTIONS)))
