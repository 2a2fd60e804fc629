"""The validators of a SplitDevnet: a pair as `holdfast setup` installs it, and single instances for the other keys."""
import json
import signal
import sys

from cli.setup.machine import FEE_RECIPIENT, Machine

from .cluster import Chain
from .processes import ProcessError, Run, program, run_program
from .rejection_probe import send
from .rig import check_of
from .webhook import Receiver

HOSTS = {"witness": "127.0.0.4", "secondary": "127.0.0.3", "primary": "127.0.0.2"}
INSTANCES = PRIMARY, SECONDARY = "primary", "secondary"


class InstalledPair:
    """What `holdfast setup` installs, as background processes that send their notifications to `receiver`."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self.machines = {name: Machine(run, name) for name in HOSTS}
        self.receiver = Receiver()

    def install(self, keystores: str, primary_node: str, secondary_node: str) -> None:
        run_program([program("holdfast"), "setup", "pair", "--yes", "--dir", self._run.path("pair"), "--keystores", keystores,
                     *(f"--{name}={host}" for name, host in HOSTS.items()), "--primary-beacon-nodes", primary_node,
                     "--secondary-beacon-nodes", secondary_node, "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none"], check=True)
        commands = []
        for name, machine in self.machines.items():
            commands.append(machine.begin(*self._install_words(name)))
            commands[-1].wait_line(r"^Protector p\d: started")
        for command in commands:
            if command.wait(900):  # it ends with the first included attestation
                raise ProcessError("the installation failed:\n" + command.last_lines())
        for name in INSTANCES:
            self.machines[name].set_option(name, "notify", [self.receiver.url])
            self.machines[name].stop(name)
            self.machines[name].holdfast(*self._install_words(name), "--wait", "5s", code=None)

    def _install_words(self, name: str) -> list[object]:
        port = ["--status-port", self.machines[name].status_port] if name in INSTANCES else []
        return ["setup", "install", self._run.path(f"pair/{name}.tar.gz"), "--yes", *port]

    def close(self) -> None:
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)

    def command(self, name: str, word: str) -> tuple[int, str]:
        """The exit code and the output, which is also logged."""
        machine = self.machines[name]
        done = run_program(machine.argv(word) if word == "check" else [program("holdfast"), word, "--socket", machine.socket(name)])
        print(f"{name}$ holdfast {word}\n{done.stdout}{done.stderr}", file=sys.stderr, flush=True)
        return done.returncode, done.stdout + done.stderr

    def _get(self, name: str, path: str) -> tuple[int, str]:
        return send(f"http://127.0.0.1:{self.machines[name].status_port}{path}", None)

    def on_duty(self, name: str) -> bool:
        return self._get(name, "/activez")[0] == 200

    def alarms(self, name: str) -> bool:
        status, text = self._get(name, "/healthz")
        return status != 0 and check_of(json.loads(text), "chain_split")["ok"] is False

    def has_held(self, name: str) -> bool:
        return "Chain split: holding" in self.machines[name].logs(sys.maxsize)

    def notified(self) -> list[str]:
        """The severities of the notifications about a hold. Each is sent by only one of the instances."""
        return [one["severity"] for one in self.receiver.of("check") if one.get("code") == "chain_split"]


class OtherStake:
    """A single instance, which has no holds and follows its one node. It stands in for Prysm's validator client, which needs
    far more CPU time for hundreds of sync committee seats."""

    def __init__(self, run: Run, name: str, keys: range, node: str) -> None:
        self._machine, keystores = Machine(run, name), run.path(name + "-keys")
        Chain(run, nodes=1, validators=keys.stop, keystores=keystores, keys=f"{keys.start}:{len(keys)}").process.stop()
        self._machine.begin("setup", "--yes", "--beacon-nodes", node, "--keystores", keystores, "--slashing-protection-file", "none",
                            "--fee-recipient", FEE_RECIPIENT, *self._machine.ports())

    def follow(self, node: str) -> None:
        run_program(self._machine.argv("set", "--beacon-nodes", node), check=True)

    def close(self) -> None:
        self._machine.end(signal.SIGKILL)
