"""The environment of one sequence: the chain, the servers and the machines, with the operator's basic operations."""
import datetime
import json
import random
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ..cluster import ChainTime, program
from ..processes import ProcessError
from .machine import Machine, wait_for
from .observer import (
    ADMIN_PORT,
    FIRST_NODE_PORT,
    PROPOSAL_EVERY,
    Observer,
    call,
    health_of,
)
from .record import SLOTS_PER_EPOCH, Downtime, Record, Report, StepRecord
from .sequence import Sequence
from .servers import Servers

KEYS, OTHER_VALIDATORS = 8, 248
SIGNER_PORT = 9000
COMMAND_SLOTS = 5 * SLOTS_PER_EPOCH


def host_name(address: str) -> str:
    return f"machine{address.rpartition('.')[2]}.test"


class Command:
    """A running `holdfast` command."""

    def __init__(self, argv: list[str], output: Path) -> None:
        self.argv, self._output = argv, output
        with open(output, "wb") as file:
            self.process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True)

    @property
    def running(self) -> bool:
        return self.process.poll() is None

    def output(self) -> str:
        return self._output.read_text(errors="replace")

    def interrupt(self) -> None:
        self.process.send_signal(signal.SIGINT)
        self.process.wait()

    def finish(self, seconds: float, codes: tuple[int, ...] | None = (0,)) -> "Command":
        """Raises ProcessError unless it ends in time with one of the exit codes (None: any)."""
        try:
            code = self.process.wait(seconds)
            problem = "" if codes is None or code in codes else f"exited with {code}"
        except subprocess.TimeoutExpired:
            self.process.kill()
            problem = "did not end in time"
        if problem:
            name = " ".join(word for word in self.argv[1:3] if word.replace("-", "").isalpha() and word[0] != "-")
            raise ProcessError(f"holdfast {name} {problem}: {' | '.join(self.output().strip().splitlines()[-3:])}")
        return self


class Site:
    def __init__(self, sequence: Sequence, folder: Path, programs: Path, slot_ms: int) -> None:
        self.config, self.folder, self.programs = sequence.config, folder, programs
        self.record = Record(notifications=self.has("notifications"), old_client=sequence.has("old-client"))
        self.chance = random.Random(sequence.seed)
        self.machines: list[Machine] = []
        self.away: list[Machine] = []  # whose instance the sequence has stopped or frozen
        self.slot_seconds = slot_ms / 1000
        self._names = 0
        self.servers = Servers(folder, self.has("names"), self.has("tls"), self.has("proxy"))
        if self.has("tls"):
            # Setup has no option for a CA, so this mount namespace gets a trust store of its own.
            subprocess.run(["mount", "--bind", self.servers.certificate, "/etc/ssl/certs/ca-certificates.crt"], check=True)
        self.nodes = [self.servers.url_of(FIRST_NODE_PORT + number) for number in range(2)]
        self.signer_url = self.servers.url_of(SIGNER_PORT)
        self.keystores = folder / "keys"
        self.observer = self._start_chain(sequence.seed, slot_ms)
        self.signer = self.start_signer() if self.config["keys"] == "remote" else None

    def has(self, option: str) -> bool:
        return self.config[option] == "on"

    def offers(self, option: str, *command: str) -> bool:
        """Whether the installed version has this option. Older versions lack some."""
        argv = [str(self.programs / command[0]), *command[1:], "--help"]
        return f"  {option} " in subprocess.run(argv, capture_output=True, text=True, check=True).stdout

    @property
    def follows_settings(self) -> bool:
        """Both came in one version: this option, and following --proposer-settings without a restart."""
        return self.offers("--fee-recipient-file", "holdfast-primary")

    def _start_chain(self, seed: int, slot_ms: int) -> Observer:
        first_slot = 0 if self.config["chain"] == "new" else 8 * SLOTS_PER_EPOCH + SLOTS_PER_EPOCH // 2
        options = {"nodes": 3, "base-port": FIRST_NODE_PORT, "admin-port": ADMIN_PORT, "fork": "fulu", "slot-ms": slot_ms,
                   "block-ms": slot_ms // 12, "validators": KEYS, "others": OTHER_VALIDATORS, "start-slot": first_slot,
                   "proposals-of-ours": PROPOSAL_EVERY, "builder-every": 1, "seed": seed, "genesis-delay-ms": 100,
                   "write-keystores": self.keystores}
        chain = Command([program("holdfast-sim"), "--json", *(f"--{name}={value}" for name, value in options.items())],
                        self.folder / "chain.log")
        wait_for(lambda: "}\n" in chain.output(), 60, "the simulated chain")
        genesis = float(json.loads(chain.output().splitlines()[0])["genesis_time"])
        observer = Observer(self.record, ChainTime(genesis, slot_ms, SLOTS_PER_EPOCH), first_slot, self.instances)
        observer.start()
        return observer

    def start_signer(self) -> Command:
        spec = call(FIRST_NODE_PORT + 2, "/eth/v1/config/spec")[1]["data"]
        signer = Command([program("holdfast-mock-signer"), f"--port={SIGNER_PORT}", f"--keys={KEYS}", "--first-key=0",
                          f"--slots-per-epoch={SLOTS_PER_EPOCH}", "--genesis-version", spec["GENESIS_FORK_VERSION"],
                          "--capella-version", spec["CAPELLA_FORK_VERSION"]], self.new_path("signer.log"))
        wait_for(lambda: "}\n" in signer.output(), 60, "the remote signer")
        return signer

    def new_path(self, name: str) -> Path:
        self._names += 1
        return self.folder / f"{self._names:02}-{name}"

    def new_machine(self, number: int, role: str = "") -> Machine:
        return Machine(self.new_path(f"machine{number}"), self.programs, number, role)

    def host(self, machine: Machine) -> str:
        return host_name(machine.address) if self.has("names") else machine.address

    def now(self) -> float:
        return self.observer.now()

    def sleep(self, slots: float) -> None:
        time.sleep(max(0.0, slots * self.slot_seconds))

    def note(self, text: str) -> None:
        with open(self.folder / "operator.log", "a") as file:
            print(f"{datetime.datetime.now(datetime.UTC):%T.%f}"[:-3], f"slot {self.now():.1f}: {text}", file=file)

    @property
    def step(self) -> StepRecord:
        return self.record.steps[-1]

    @property
    def is_pair(self) -> bool:
        return len(self.machines) > 1

    def instances(self) -> list[Machine]:
        return [machine for machine in self.machines if machine.role and machine not in self.away]

    def active(self) -> Machine:
        """The machine that is on duty, or else the first with a running instance."""
        return next((machine for machine in self.instances() if health_of(machine).get("on_duty")), self.instances()[0])

    def begin(self, *words: object) -> Command:
        output = self.new_path(f"{words[0]}.out")
        self.note(f"holdfast {' '.join(map(str, words))} > {output.name}")
        return Command([str(self.programs / "holdfast"), *map(str, words)], output)

    def run(self, *words: object, modifier: str = "", codes: tuple[int, ...] | None = (0,)) -> Command:
        """Runs a command that may be run again after an interruption or a success."""
        if modifier == "interrupted":
            self.interrupt(*words)
        elif modifier == "repeated":
            self.run(*words, codes=codes)
        return self.begin(*words).finish(COMMAND_SLOTS * self.slot_seconds, codes)

    def interrupt(self, *words: object) -> Command:
        command = self.begin(*words)
        time.sleep(self.chance.uniform(0.01, 0.3))
        command.interrupt()
        return command

    def keymanager(self, method: str, path: str, body: object, timeout: float = 30) -> tuple[int, Any]:
        options = self.machines[0].options()
        token = Path(options["data-dir"], "keymanager-token").read_text().split()[-1]
        self.note(f"{method} {path}")
        return call(int(options["keymanager-listen"].rpartition(":")[2]), path, method, body, token, timeout)

    def wait_started(self, machine: Machine) -> None:
        def has_started() -> bool:
            if health_of(machine).get("state", "starting") != "starting":
                return True
            if not machine.pids(machine.role):
                raise ProcessError(f"the {machine.role} ended: {(machine.logs / f'{machine.role}.log').read_text()[-300:]}")
            return False

        self.sleep(0.2)
        wait_for(has_started, COMMAND_SLOTS * self.slot_seconds, f"the {machine.role} to start", 0.2)

    def wait_ready(self, machine: Machine) -> None:
        self.wait_started(machine)
        wait_for(lambda: health_of(machine).get("ready"), COMMAND_SLOTS * self.slot_seconds,
                 f"the {machine.role} to be ready", 0.3)

    @contextmanager
    def downtime(self, applies: bool = True, validators: frozenset[int] | None = None) -> Iterator[None]:
        start = self.now()
        try:
            yield
        finally:
            if applies:
                self.record.downtimes.append(Downtime(start, self.now(), validators))

    def restart(self, machine: Machine, part: str) -> None:
        self.note(f"restart the {part} of {machine.root.name}")
        with self.downtime(not self.is_pair):
            machine.stop(part)
            machine.start(part)

    def hand_over(self, to: Machine, modifier: str = "") -> None:
        if self.active() is to:
            return
        self.step.handovers += 1
        words = ["failback" if to.role == "primary" else "failover", *self.machines[1].socket]
        # Once the first command has moved duty, the second one may be refused.
        self.run(*words, modifier=modifier, codes=(0, 1) if modifier else (0,))
        wait_for(lambda: health_of(to).get("on_duty"), SLOTS_PER_EPOCH * self.slot_seconds, f"the {to.role} to go on duty")

    def restart_instances(self, drift: str = "") -> None:
        """The rolling restart of docs/operate/pair.md. `drift` names what differs between the instances meanwhile."""
        if not self.is_pair:
            self.restart(self.machines[0], "primary")
            self.wait_started(self.machines[0])
            return
        primary, secondary = self.machines[:2]
        self.hand_over(primary)
        secondary.configure({"accept-drift": drift.split(",") if drift else None})
        for standby in secondary, primary:
            self.restart(standby, standby.role)
            self.wait_ready(standby)
            self.hand_over(standby)
        if drift:
            secondary.configure({"accept-drift": None})
            self.restart(secondary, "secondary")
            self.wait_ready(secondary)

    def restart_protectors(self, machines: list[Machine], cluster: list[str]) -> None:
        for machine in machines:
            self.restart(machine, "protector")
            self.run("protection", "wait", machine.member, *cluster)
            self.sleep(1)

    def probe(self) -> None:
        """Records what `holdfast status` and `holdfast check` say on the machine that is on duty."""
        machine = self.active()
        status = self.run("status", *machine.socket, codes=None)
        problems = [line for line in status.output().splitlines() if line.startswith("! ")]
        self.record.reports.append(Report(self.now(), "status", problems or ["no response"] * status.process.returncode))
        check = self.run("check", *machine.place, codes=None)
        lines = [line for line in check.output().splitlines() if line and not line.startswith("ok ")]
        self.record.reports.append(Report(self.now(), "check", lines if check.process.returncode else []))

    def finish(self) -> Record:
        self.observer.finish()
        for seconds, message in self.servers.notifications:
            if message["severity"] != "info":
                self.record.reports.append(Report(self.observer.slot_at(seconds), "notification", [message["text"]]))
        for log in self.folder.glob("*-machine?/var/log/holdfast/*ary.log"):
            for stamp in re.findall(r"(?m)^(\S+ \S+) info +on duty with generation", log.read_text(errors="replace")):
                seconds = datetime.datetime.fromisoformat(stamp + "Z").timestamp()
                self.record.on_duty.append((self.observer.slot_at(seconds), str(log.relative_to(self.folder))))
        return self.record
