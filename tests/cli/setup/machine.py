"""A simulated machine: the files that `holdfast setup` creates below --root, and the programs that it starts there."""
import glob
import json
import os
import pathlib
import signal
import tomllib

from harness import clock
from harness.cluster import program
from harness.processes import ProcessError, free_ports, run_program, wait_until
from harness.rig import RigTest
from harness.terminal import Terminal

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
LONG = 600


def has_exited(pid: int) -> bool:
    """A process that is exiting loses its command line before its sockets are closed, so pids() cannot tell."""
    try:
        status = pathlib.Path(f"/proc/{pid}/status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return True
    # The main thread can be a zombie while other threads still hold the sockets.
    return "\nState:\tZ" in status and "\nThreads:\t1\n" in status


class Machine:
    """A root folder with its own free ports."""

    def __init__(self, run, name="machine"):
        self._run = run
        self.root = run.path(name)
        self.protector_port, self.status_port = free_ports(2)

    def path(self, *names):
        return os.path.join(self.root, *names)

    def settings(self, *names):
        return self.path("etc", "holdfast", *names)

    def read(self, *names):
        with open(self.settings(*names), encoding="utf-8") as file:
            return file.read()

    def write(self, name, text, encoding="utf-8"):
        """The file's modification time is that of the programs' clock."""
        with open(self.settings(name), "w", encoding=encoding) as file:
            file.write(text)
        os.utime(self.settings(name), (clock.now(),) * 2)

    def set_option(self, part, name, value):
        """None removes it."""
        lines = [line for line in self.read(part + ".toml").splitlines(True) if not line.startswith(name + " =")]
        self.write(part + ".toml", "".join(lines) + ("" if value is None else f"{name} = {json.dumps(value)}\n"))

    def set_entry(self, key, name, value):
        """Changes a key's setting in settings.toml, which is written with indentation. None removes it."""
        file = "keystores/settings.toml"
        entries = tomllib.loads(self.read(file) if os.path.exists(self.settings(file)) else "").get("keys", {})
        entries.setdefault(key, {})[name] = value
        self.write(file, "[keys]\n" + "".join(
            f"  [keys.'{one}']\n" + "".join(f"  {field} = {json.dumps(text)}\n" for field, text in entry.items() if text is not None)
            for one, entry in entries.items()))

    def socket(self, part="primary"):
        return self.path("run", "holdfast", part + ".sock")

    def argv(self, *args, start="background"):
        return [program("holdfast"), *map(str, args), "--root", self.root, "--start", start]

    def holdfast(self, *args, code=0, start="background", timeout=LONG):
        """Runs the command and returns stdout and stderr. Raises AssertionError if the exit code is not `code`."""
        done = run_program(self.argv(*args, start=start), timeout)
        if code not in (None, done.returncode):
            raise AssertionError(f"{args}: exit code {done.returncode}, expected {code}\n{done.stdout}{done.stderr}{self.logs()}")
        return done.stdout + done.stderr

    def check(self, code=0):
        """Runs `holdfast check`. With `code` None, it may end with any exit code."""
        if getattr(self._run, "children", None):
            self._run.children.prepare_check(self.settings(""))
        return self.holdfast("check", code=code)

    def begin(self, *args):
        """Starts the command, and returns its process."""
        return self._run.start("holdfast", self.argv(*args))

    def interrupt(self, command):
        """Kills a command in virtual time. A temporary protector, which has a further option, gets SIGTERM, as it would from the kernel."""
        command.kill()
        for process, child in list(self._run.children.running.items()):
            if self.settings("protector.toml") in child.program.args[:-1] and process not in self.pids().values():
                self.send_signal(process, signal.SIGTERM)

    def ports(self):
        return ["--protector-port", self.protector_port, "--status-port", self.status_port]

    def pids(self):
        """Returns {role: pid} for the running programs."""
        found = {}
        for file in glob.glob(self.path("run", "holdfast", "*.pid")):
            with open(file, encoding="utf-8") as text:
                process = int(text.read())
            try:
                with open(f"/proc/{process}/cmdline", encoding="utf-8") as cmdline:
                    ours = self.root in cmdline.read()
            except FileNotFoundError:
                ours = False
            if ours:
                found[os.path.basename(file)[:-4]] = process
        return found

    def send_signal(self, pid, number):
        children = getattr(self._run, "children", None)
        (children.send_signal if children else os.kill)(pid, number)

    def stop(self, part, number=signal.SIGTERM):
        process = self.pids()[part]
        self.send_signal(process, number)
        wait_until(lambda: has_exited(process), LONG, f"the {part} to end")

    def end(self, number=signal.SIGTERM):
        """Stops the programs that setup started on this machine."""
        processes = self.pids().values()
        for process in processes:
            self.send_signal(process, number)
        wait_until(lambda: all(map(has_exited, processes)), 60, f"the programs in {self.root} to end")

    def logs(self, lines=15):
        text = ""
        for file in sorted(glob.glob(self.path("var", "log", "holdfast", "*.log"))):
            with open(file, encoding="utf-8", errors="replace") as log:
                text += f"\n{file}\n" + "".join(log.readlines()[-lines:])
        return text


class SetupTest(RigTest):
    """A chain without protectors or instances."""

    starts_programs = True
    slot_ms = 3000
    nodes = 1
    validators = 16
    members = 0

    def make_machine(self, name="machine"):
        machine = Machine(self.run_, name)
        if not self.simulated:
            self.addCleanup(machine.end)
        return machine

    def inputs(self):
        """The options for new validators on this chain."""
        return ["--yes", "--beacon-nodes", ",".join(self.chain.nodes), "--keystores", self.keystores, "--fee-recipient", FEE_RECIPIENT,
                "--slashing-protection-file", "none", *(["--attestation-threshold", 2] if len(self.chain.nodes) == 2 else [])]

    def assert_all_included(self, first_epoch):
        """From that epoch to the current one."""
        epochs = range(first_epoch, self.next_epoch())
        self.chain.time.wait_slot(self.chain.time.first_slot(epochs.stop) + 4)
        score = self.chain.totals(epochs)
        self.assertEqual((score.due, score.included), (self.validators * len(epochs),) * 2)


class Typist(Terminal):
    """A simulated user who waits for prompts and types the replies."""

    _consumed = 0  # offset in the output just after the last prompt

    @property
    def seen(self):
        return self.shown[self._consumed:]

    def answer(self, question, text, timeout=60):
        try:
            wait_until(lambda: question in self.seen or self.process.poll() is not None, timeout, question)
            self._consumed = self.shown.index(question, self._consumed) + len(question)
        except (ProcessError, ValueError):
            self.process.kill()
            raise ProcessError(f"'{question}' was not prompted for: {self.seen}") from None
        self.press(text + "\n")

    def finish(self, timeout=60):
        """Returns the exit code and the output after the last prompt."""
        return self.wait(timeout), self.seen
