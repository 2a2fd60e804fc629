"""A rolling upgrade of an installed pair while duties continue, with real processes on the simulated chain.

The earlier release installs two machines and a witness with its own `holdfast setup`; each is a folder and a loopback address. It
adds keys, deletes one, changes fee recipients, graffiti and beacon nodes, halts a key and pauses failover. The primary follows a file with
more fee recipients and a disabled key, and the secondary has setup's copy of it. The machines are upgraded in the order of
docs/operate/upgrade.md, and then the secondary is rolled back and upgraded again. In both mixed states, each instance is asked for a
failover and a failback. The chain then forks from Fulu to Gloas, and each instance is on duty after the fork.

The chain must receive every duty, nothing from the three stopped keys and nothing slashable. Every block must have its key's settings.
Both instances must then list all keys as before, and an edit of the file must reach the secondary. Finally the primary is killed:
nothing may attest until `holdfast resume`, and the halted key must attest after a lift.

The earlier release also gets a notification target and ping URLs, and warns of the halt. Each upgraded instance must
notify and ping while it is on duty. The warning must get its all-clear after the lift, and not before.
"""
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import signal
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from cli.setup.alarm_services import AlarmService
from harness import http_json
from harness.cluster import Chain, fee_recipient_of
from harness.processes import (
    Process,
    ProcessError,
    Run,
    free_ports,
    program,
    run_program,
    wait_until,
)
from harness.proof import conclude
from harness.rig import FINALIZING, start_rig
from harness.slot_book import SlotBook

from cli.setup.machine import FEE_RECIPIENT, Machine

HOSTS = {"witness": "127.0.0.4", "secondary": "127.0.0.3", "primary": "127.0.0.2"}
INSTANCES = ("primary", "secondary")
VALIDATORS = 128
DISABLED, DELETED, HALTED = STOPPED = range(VALIDATORS - 3, VALIDATORS)
ADDED, WITH_OWN_SETTING, IN_FILE = range(32), range(32, 64), range(64, 96)
ADDED_RECIPIENT, OWN_RECIPIENT, NEW_DEFAULT_RECIPIENT, FILE_RECIPIENT, EDITED_RECIPIENT = ("0x" + digit * 40 for digit in "12345")
GRAFFITI = "set before the upgrade"
GENESIS_DELAY_MS = 12000
QUIET_SLOTS = 3
TIMEOUT_SLOTS = 48


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove upgrade", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--from", metavar="COMMIT",
                        help="the release to build and upgrade from, unless HOLDFAST_OLDER_BIN is set: cd8e1f75 (default) or a later one")
    parser.add_argument("--no-pause", action="store_true", help="leave automatic failover on")
    parser.add_argument("--gloas-epoch", type=int, default=22, metavar="N",
                        help="the epoch of the fork, which must follow the upgrade (default 22); 0: Gloas from the start")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    return parser.parse_args()


@contextlib.contextmanager
def older() -> Iterator[None]:
    """Within the context, program() finds the older release's programs."""
    today = os.environ["HOLDFAST_BIN"]
    os.environ["HOLDFAST_BIN"] = os.environ["HOLDFAST_OLDER_BIN"]
    try:
        yield
    finally:
        os.environ["HOLDFAST_BIN"] = today


def version() -> str:
    return str(run_program([program("holdfast"), "--version"], check=True).stdout.split()[-1])


def attesters(chain: Chain, slot: int) -> set[int]:
    return {item["validator"] for item in chain.received(slot)["received"]}


def recipient_of(validator: int) -> str:
    groups = ((ADDED, ADDED_RECIPIENT), (WITH_OWN_SETTING, OWN_RECIPIENT), (IN_FILE, FILE_RECIPIENT))
    return next((recipient for group, recipient in groups if validator in group), NEW_DEFAULT_RECIPIENT)


class Judge:
    """Compares the chain with the operator's instructions, from the next slot on. Call turn() every few seconds."""

    def __init__(self, chain: Chain) -> None:
        self._chain = chain
        self._next = chain.time.slot() + 1
        self.book = SlotBook(chain, self._next)
        self.expected_recipients: dict[int, str] = {}  # by the slot of each block
        self.problems: list[str] = []

    def turn(self) -> None:
        self.book.turn()
        while self._next < self._chain.time.slot():
            self._check(self._next)
            self._next += 1

    def _check(self, slot: int) -> None:
        for validator in attesters(self._chain, slot).intersection(STOPPED):
            self.problems.append(f"slot {slot}: the stopped validator {validator} attested")
        block = http_json.get_or_none(f"{self._chain.nodes[-1]}/eth/v2/beacon/blocks/{slot}")
        if not block:
            self.problems.append(f"slot {slot}: no block")
            return
        proposer, body = int(block["data"]["message"]["proposer_index"]), block["data"]["message"]["body"]
        expected = recipient_of(proposer)
        self.expected_recipients[slot] = expected
        if (paid := fee_recipient_of(body)) != expected:
            self.problems.append(f"slot {slot}: validator {proposer} paid {paid} instead of {expected}")
        if bytes.fromhex(body["graffiti"][2:]).rstrip(b"\0") != GRAFFITI.encode():
            self.problems.append(f"slot {slot}: validator {proposer} used the graffiti {body['graffiti']}")

    def all_groups_proposed(self, first: int) -> bool:
        """Whether the blocks since that slot cover an added key, a key with its own setting, one of the file, and one with the default."""
        return len({recipient for slot, recipient in self.expected_recipients.items() if slot >= first}) == 4

    def close(self) -> dict[str, int]:
        self.turn()
        self.book.close(self._next - 1)
        entries = self.book.of(range(self._next))
        for entry in entries:
            if entry.missing or not entry.due:
                self.problems.append(entry.describe())
            self.problems += [f"slot {entry.slot}: {kind}: {duties.accepted} of {duties.expected}; {duties.missed[:1]}"
                              for kind, duties in entry.kinds.items() if duties.accepted < duties.expected]
        return {"slots": len(entries), "due": sum(entry.due for entry in entries),
                "included": sum(entry.included for entry in entries), "blocks": len(self.expected_recipients)}


class Alarms:
    """One notification target for the pair, and a ping monitor for each instance."""

    def __init__(self) -> None:
        self.target = AlarmService()
        self.monitors = {name: AlarmService() for name in INSTANCES}

    def about_halt(self, all_clear: bool) -> list[str]:
        """The texts of the warnings or all-clears."""
        return [one["text"] for one in self.target.received if (one["severity"] == "info") == all_clear and one["event"] == "check"
                and "halt" in one["code"]]

    def takeovers(self, name: str) -> int:
        return self.target.senders("takeover").count(name)


class Upgrade:
    def __init__(self, run: Run, machines: dict[str, Machine], options: argparse.Namespace) -> None:
        self._run, self._machines, self._options = run, machines, options
        fork = ["--gloas-epoch", options.gloas_epoch] if options.gloas_epoch else []
        rig = start_rig(run, validators=VALIDATORS, slot_ms=options.slot_ms, block_at=1 / 6, genesis_delay_ms=GENESIS_DELAY_MS,
                        members=0, nodes=4, proposals_of_ours=1, sim_options=["--score", f"0:{STOPPED.start}", *FINALIZING, *fork])
        self._chain, self._keystores = rig.chain, pathlib.Path(rig.keystores)
        self._keys = self._chain.public_keys()
        self._added = pathlib.Path(run.path("added"))
        self._followed = pathlib.Path(run.path("proposers.toml"))
        self._handovers = 0
        self._while_waiting: Callable[[], None] = lambda: None
        with older():
            self._cli = dict.fromkeys(HOSTS, program("holdfast"))  # each machine uses the release that it has
        self._alarms = Alarms()

    def go(self) -> dict[str, Any]:
        started = time.time()
        with older():
            earlier = version()
            self._install()
            self._configure()
        if self._chain.info["fork"] == "gloas":  # published proposer preferences stay in force for up to two epochs
            self._chain.time.wait_slot(self._chain.time.slot() + 2 * self._chain.time.slots_per_epoch)
        judge = Judge(self._chain)
        self._while_waiting = judge.turn
        try:
            self._upgrade(judge)
            self._roll_back_and_upgrade_secondary(judge)
            if self._options.gloas_epoch:
                self._cross_fork(judge)
        finally:
            figures = judge.close()
            for problem in judge.problems:
                self._say("FAILED: " + problem)
        self._while_waiting = lambda: None
        problems = judge.problems + self._compare_keys() + self._end_pause_and_halt()
        slashable = self._chain.totals([]).slashable
        return {"proof": "upgrade", "holds": not problems and not slashable, "from": earlier, "to": version(),
                "paused": not self._options.no_pause, "handovers": self._handovers, **figures, "slashable": slashable,
                "problems": problems[:20], "took_seconds": round(time.time() - started)}

    def _install(self) -> None:
        self._added.mkdir(0o700)
        for index in ADDED:
            for file in self._keystores.glob(f"keystore-{index:04}.*"):
                shutil.move(file, self._added)
        protector_port, control_port = free_ports(2)
        self._holdfast("primary", "setup", "pair", "--yes", "--dir", self._run.path("pair"), "--keystores", self._keystores,
                       *(f"--{name}={host}" for name, host in HOSTS.items()), "--beacon-nodes", self._chain.nodes[0],
                       "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none",
                       "--protector-port", protector_port, "--control-port", control_port)
        installs = []
        for name, machine in self._machines.items():
            words = ["setup", "install", self._run.path(f"pair/{name}.tar.gz"), "--yes"]
            if name in INSTANCES:
                words += ["--status-port", machine.status_port, "--beacon-nodes", self._chain.nodes[INSTANCES.index(name)]]
            installs.append(machine.begin(*words))
            installs[-1].wait_line(r"^Protector p\d: started")
        for install in installs:
            self._finish(install)
        self._wait_standby("secondary")
        self._say(f"{version()} is installed")

    def _configure(self) -> None:
        self._configure_with_commands()
        self._configure_followed_file()
        self._configure_alarms(self._alarms)
        self._protection("primary", "halt", self._keys[HALTED])
        if not self._options.no_pause:
            self._instance("secondary", "pause")
        silent = set(range(STOPPED.start))

        def all_have_attested() -> bool:
            silent.difference_update(self._attesting())
            return not silent

        self._wait(all_have_attested, "an attestation of every key")
        self._say("all keys have attested")
        self._wait(lambda: self._alarms.about_halt(all_clear=False), "the warning about the halt")
        self._wait(lambda: self._alarms.monitors["primary"].pings, "the first ping")

    def _write_followed_file(self, recipient: str) -> None:
        self._followed.write_text("".join(f'[keys."{self._keys[index]}"]\nfee_recipient = "{recipient}"\n' for index in IN_FILE)
                                  + f'[keys."{self._keys[DISABLED]}"]\nenabled = false\n')

    def _configure_followed_file(self) -> None:
        """As the earlier release's `setup grow` leaves it. It takes effect at the next restart."""
        self._write_followed_file(FILE_RECIPIENT)
        copy = pathlib.Path(self._machines["secondary"].settings("files", "proposer-settings-1.toml"))
        copy.parent.mkdir(0o700, exist_ok=True)
        shutil.copy(self._followed, copy)
        for name, file in (("primary", self._followed), ("secondary", copy)):
            self._machines[name].set_option(name, "proposer-settings", str(file))

    def _configure_alarms(self, alarms: Alarms) -> None:
        for name in reversed(INSTANCES):
            self._machines[name].set_option(name, "notify", [alarms.target.secret_url])
            self._machines[name].set_option(name, "ping-url", alarms.monitors[name].secret_url)
            self._restart(name, name)
            self._wait_standby(name)
        self._instance("primary", "failback")
        self._wait_standby("secondary")

    def _configure_with_commands(self) -> None:
        primary = self._machines["primary"]
        self._wait(lambda: "Paired with primary" in self._machines["secondary"].logs(1000), "the instances to pair")
        self._wait_slots(2)
        (self._added / "settings.toml").write_text(
            "".join(f'[keys."{self._keys[index]}"]\nfee_recipient = "{ADDED_RECIPIENT}"\n' for index in ADDED))
        self._finish(primary.begin("set", "--yes", "--fee-recipient", NEW_DEFAULT_RECIPIENT, "--graffiti", GRAFFITI))
        self._finish(primary.begin("set", "--yes", "--fee-recipient", OWN_RECIPIENT, "--validators",
                                   ",".join(self._keys[index] for index in WITH_OWN_SETTING)))
        for node, name in enumerate(INSTANCES):
            self._finish(self._machines[name].begin("set", "--yes", "--beacon-nodes", self._chain.nodes[node + 2]))
            self._chain.restart(node, 3_600_000)  # an instance that returns to this node misses its duties
        self._holdfast("primary", "keys", "add", "--from", self._added, "--new-validators", "--cluster", primary.settings("cluster.toml"))
        self._holdfast("primary", "keys", "delete", self._keys[DELETED], "--to", self._run.path("deleted"),
                       "--keystores", primary.settings("keystores"), "--cluster", primary.settings("cluster.toml"))

    def _upgrade(self, judge: Judge) -> None:
        self._wait_slots(QUIET_SLOTS)
        self._replace_programs("witness", "protector")
        shutil.copytree(self._secondarys_key_store(), self._run.path("keymanager-before"))
        self._replace_programs("secondary", "protector", "secondary")
        self._instance("secondary", "drill", "--slots", QUIET_SLOTS)
        self._hand_over_from_each()
        self._watch("secondary", judge)
        self._replace_programs("primary", "protector", "primary")
        self._watch("primary", judge)

    def _secondarys_key_store(self) -> str:
        return str(self._machines["secondary"].path("var/lib/holdfast/secondary/keymanager"))

    def _roll_back_and_upgrade_secondary(self, judge: Judge) -> None:
        """As docs/operate/upgrade.md says, the earlier release gets its own key store back."""
        self._machines["secondary"].stop("secondary")
        shutil.rmtree(self._secondarys_key_store())
        shutil.copytree(self._run.path("keymanager-before"), self._secondarys_key_store())
        with older():
            self._replace_programs("secondary", "secondary")
        self._hand_over_from_each()
        self._replace_programs("secondary", "secondary")
        self._watch("secondary", judge)
        self._hand_over("primary", "primary")
        self._wait_slots(QUIET_SLOTS)

    def _cross_fork(self, judge: Judge) -> None:
        fork = self._chain.time.first_slot(self._options.gloas_epoch)
        if self._chain.time.slot() >= fork:
            raise ProcessError("the chain forked before the upgrade had ended; give a later --gloas-epoch")
        while self._chain.time.slot() < fork + QUIET_SLOTS:
            self._wait_slots(1)
        self._say("the chain has forked to Gloas")
        self._watch("secondary", judge)
        self._watch("primary", judge)

    def _enabled(self, name: str) -> dict[int, str]:
        """The fee recipient of each validator that the instance may sign with."""
        url = f"http://127.0.0.1:{self._machines[name].status_port}/v1/validators"
        listed = http_json.get(url)["validators"]
        while listed and (page := http_json.get(f"{url}?after={listed[-1]['pubkey']}")["validators"]):
            listed += page
        return {self._keys.index(one["pubkey"]): one["fee_recipient"] for one in listed if one["status"] == "enabled"}

    def _compare_keys(self) -> list[str]:
        """The halt of the deleted key would hide its return from the chain."""
        expected = {validator: recipient_of(validator) for validator in (*range(STOPPED.start), HALTED)}
        problems = [f"the {name} differs in {sorted(differences)[:5]}" for name in INSTANCES
                    if (differences := self._enabled(name).items() ^ expected.items())]
        self._write_followed_file(EDITED_RECIPIENT)
        self._wait(lambda: self._enabled("secondary")[IN_FILE.start] == EDITED_RECIPIENT, "the edit to reach the secondary")
        return problems

    def _end_pause_and_halt(self) -> list[str]:
        problems = []
        self._wait_standby("secondary")
        self._machines["primary"].stop("primary", signal.SIGKILL)
        if not self._options.no_pause:
            self._wait_slots(QUIET_SLOTS + 1)
            if self._attesting():
                problems.append("the secondary took over during the pause")
            self._instance("secondary", "resume")
        self._wait_slots(2)
        self._wait(self._attesting, "an attestation of the secondary")
        problems += [f"an all-clear during the halt: {text}" for text in self._alarms.about_halt(all_clear=True)]
        self._protection("secondary", "lift", self._keys[HALTED])
        self._wait(lambda: HALTED in self._attesting(), "an attestation of the lifted key")
        self._wait(lambda: self._alarms.about_halt(all_clear=True), "the all-clear of the halt")
        return problems

    def _replace_programs(self, name: str, *parts: str) -> None:
        """Restarts a machine's services one at a time, like the packages, with the programs that program() currently finds."""
        self._cli[name] = program("holdfast")
        for part in parts:
            self._restart(name, part)
            self._protection(name if name in INSTANCES else "primary", "wait")  # the witness has no operator certificate
        if name in INSTANCES:
            self._wait_standby(name)
        for instance in INSTANCES:
            if (paused := self._status(instance)["paused"]) == self._options.no_pause:
                raise ProcessError(f"after the restart of the {name}, the {instance} reports paused = {paused}")
        self._say(f"the {name} runs {version()}")

    def _restart(self, name: str, part: str) -> None:
        machine = self._machines[name]
        if part in machine.pids():
            machine.stop(part)
        process = self._run.start(f"{name}-{part}", [program("holdfast-" + part), "--config", machine.settings(part + ".toml")])
        pathlib.Path(machine.path("run", "holdfast", part + ".pid")).write_text(f"{process.pid}\n")

    def _watch(self, name: str, judge: Judge) -> None:
        """Puts the instance on duty for the length of an epoch, until each group of keys has proposed, and until its alarms work."""
        alarms = self._alarms
        takeovers, pings = alarms.takeovers(name), alarms.monitors[name].pings
        self._hand_over(name, name)
        first = self._chain.time.slot() + 1
        self._wait_slots(self._chain.time.slots_per_epoch)
        self._wait(lambda: judge.all_groups_proposed(first), "a block of each group of keys")
        self._wait(lambda: alarms.takeovers(name) > takeovers, f"the {name}'s notification of its takeover")
        self._wait(lambda: alarms.monitors[name].pings > pings, f"a ping of the {name}")

    def _hand_over_from_each(self) -> None:
        for at in INSTANCES:
            self._hand_over("secondary", at)
            self._hand_over("primary", at)

    def _hand_over(self, to: str, at: str) -> None:
        self._wait_standby(to)
        self._instance(at, "failover" if to == "secondary" else "failback")
        self._wait(lambda: self._status(to).get("state") == "on_duty", f"the {to} to be on duty")
        self._handovers += 1
        self._say(f"the {to} is on duty, as requested at the {at}")

    def _wait_standby(self, name: str) -> None:
        """Until the instance is ready to take over, and the other one knows it."""
        def is_ready(health: dict[str, Any]) -> bool:
            return health.get("rules_state") in ("standby", "armed") and health["ready"]

        def is_known() -> bool:
            if name == "secondary":
                return "off duty and ready" in self._status("primary").get("seen", "")
            return is_ready((self._status("secondary").get("peer") or {}).get("health") or {})

        self._wait(lambda: is_ready(self._status(name)) and is_known(), f"the {name} to be ready on standby")

    def _status(self, name: str) -> dict[str, Any]:
        """Empty while the instance does not respond."""
        try:
            return dict(json.loads(http_json.request("GET", f"http://127.0.0.1:{self._machines[name].status_port}/status")[1]))
        except http_json.HttpError:
            return {}

    def _attesting(self) -> set[int]:
        """The validators whose attestations arrived for the previous slot."""
        return attesters(self._chain, max(0, self._chain.time.slot() - 1))

    def _instance(self, name: str, *words: object) -> None:
        self._holdfast(name, *words, "--socket", self._machines[name].socket(name))

    def _protection(self, name: str, *words: object) -> None:
        self._holdfast(name, "protection", *words, "--cluster", self._machines[name].settings("cluster.toml"))

    def _holdfast(self, name: str, *words: object) -> None:
        self._finish(self._run.start("holdfast", [self._cli[name], *words]))

    def _finish(self, command: Process) -> None:
        self._wait(lambda: not command.running, " ".join(command.argv))
        if command.exit_code:
            raise ProcessError(f"{' '.join(command.argv)} exited with code {command.exit_code}:\n{command.last_lines()}")

    def _wait_slots(self, count: int) -> None:
        end = self._chain.time.slot() + count
        self._wait(lambda: self._chain.time.slot() >= end, f"slot {end}")

    def _wait(self, condition: Callable[[], object], what: str) -> None:
        def meanwhile() -> None:
            self._while_waiting()
            time.sleep(0.2)

        wait_until(condition, TIMEOUT_SLOTS * self._chain.time.slot_ms / 1000, what, meanwhile)

    def _say(self, text: str) -> None:
        if not self._options.json:
            print(f"slot {self._chain.time.slot()}: {text}", flush=True)


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("upgrade", keep=options.keep_logs) as run, contextlib.ExitStack() as cleanup:
        machines = {name: Machine(run, name) for name in HOSTS}
        for machine in machines.values():
            cleanup.callback(machine.end, signal.SIGKILL)
        figures = Upgrade(run, machines, options).go()
        if not figures["holds"]:
            run.keep()
        return figures


def main() -> int:
    options = arguments()
    return int(conclude("upgrade", lambda: prove(options)))


if __name__ == "__main__":
    sys.exit(main())
