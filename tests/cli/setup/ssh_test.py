"""Goal: with --ssh, `setup grow` and `setup replace` check all machines first, leave no archive behind, and can be repeated.
Method: real processes in real time. Scripts replace ssh and sudo, and run the real remote command with each machine's own PATH.
`scripts/prove home` uses the real ones."""
import os
import pathlib
import shutil
import signal
import subprocess

from harness.cluster import program
from harness.processes import free_ports, run_program, wait_until
from harness.rig import FINALIZING
from machine import Machine, SetupTest, Typist
from page import compare

SECONDARY, WITNESS = "127.0.0.3", "127.0.0.4"
PASSWORD = "it's $ecret"
TIMEOUT = 180
SHORT_DETECTION = {"polls-to-suspect": 1, "witness-age": "750ms", "look-interval": "50ms", "look-timeout": "150ms", "poll-timeout": "300ms"}

# SIGUSR1 breaks the connection. While the file ssh.hold exists, the connection outlasts its command.
SSH = """
[ "$1" = -G ] && exit
echo "$*" >> "$0.log"
while [ "$1" != -- ]; do shift; done
host="${0%/*}/$2"
[ -d "$host" ] || { echo "Host key verification failed."; exit 255; }
echo $$ > "$host/pid"
trap 'exit 255' USR1
exec 3<&0
PATH=$host sh -c "$3" <&3 3<&- &
wait $! || exit
while [ -f "$0.hold" ]; do sleep 0.1; done
"""
SUDO = """
while [ -f "$0.password" ]; do
    printf %s "$3" >&2
    read -r typed || exit 1
    grep -qxF "$typed" "$0.password" && break
    echo "Sorry, try again." >&2
done
shift 3
exec "$@"
"""


def write_script(path: pathlib.Path, text: str) -> None:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class Ssh(SetupTest):
    simulated = False
    slot_ms = 1000
    genesis_delay_ms = 1000
    validators = 1
    sim_options = FINALIZING

    def setUp(self) -> None:
        super().setUp()
        self.hosts = pathlib.Path(self.make_directory("hosts"))
        write_script(self.hosts / "ssh", SSH)
        self.first = self.make_machine("first")
        self.first.holdfast("setup", *self.inputs(), *self.first.ports(), start="print")
        for name, value in SHORT_DETECTION.items():
            self.first.set_option("primary", name, value)
        self.secondary, self.witness = self.add_host(SECONDARY), self.add_host("me@vps")
        ports = free_ports(2)
        self.grow = ["grow", "--address", "127.0.0.2", "--secondary", SECONDARY, "--witness", WITNESS,
                     "--protector-port", str(ports[0]), "--control-port", str(ports[1])]
        self.nodes = ["--secondary-beacon-nodes", self.chain.nodes[0]]
        self.options = [*self.nodes, "--ssh-to", "witness=me@vps"]

    def add_host(self, destination: str) -> Machine:
        machine: Machine = self.make_machine(destination)
        folder = self.hosts / destination
        folder.mkdir()
        for tool in ("sh", "grep", "tar", "gzip", "setpriv"):
            (folder / tool).symlink_to(str(shutil.which(tool)))
        write_script(folder / "id", "echo me")
        write_script(folder / "sudo", SUDO)
        write_script(folder / "holdfast", f"""[ "$1" = setup ] && set -- "$@" --root {machine.root} --start background \\
                                                  --status-port {machine.status_port}
                                              exec {program("holdfast")} "$@" """)
        return machine

    def argv(self, *words: str) -> list[str]:
        return ["env", "-u", "SUDO_USER", f"PATH={self.hosts}:{os.environ['PATH']}", *self.first.argv("setup", *words, "--ssh")]

    def type_command(self, *words: str) -> Typist:
        user = Typist(self.argv(*words))
        self.addCleanup(user.process.kill)
        return user

    def wait_for(self, user: Typist, text: str) -> None:
        wait_until(lambda: text in user.shown or user.process.poll() is not None, TIMEOUT, text, describe=lambda: user.shown)
        self.assertIn(text, user.shown)

    def archives(self) -> list[pathlib.Path]:
        return [pathlib.Path(folder, name) for folder, folders, files in os.walk(self.run_.path("")) for name in folders + files
                if ".tar.gz" in name or name == ".unpacked"]

    def refusal(self, *words: str, code: int = 1) -> str:
        def files() -> dict[pathlib.Path, bytes]:
            return {file: file.read_bytes() for file in pathlib.Path(self.run_.path("")).glob("*/etc/**/*") if file.is_file()}

        before = files()
        done: subprocess.CompletedProcess[str] = run_program(self.argv(*words))
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertEqual(files(), before)
        return done.stderr

    def test_problems_are_reported_before_any_change(self) -> None:
        for text in ("-oProxyCommand=id", "a;id", "$(id)@a", "a@-b", "a b", "a:22", ""):
            self.assertIn("is not MACHINE=", self.refusal(*self.grow, "--ssh-to", "witness=" + text, code=2))
        self.assertIn("MACHINE is secondary or witness", self.refusal(*self.grow, "--ssh-to", "wittness=vps"))
        self.assertFalse((self.hosts / "ssh.log").exists())
        self.assertIn(f"witness ({WITNESS}): ssh failed (Host key verification failed.)", self.refusal(*self.grow, *self.nodes))
        self.assertIn("-oStrictHostKeyChecking=yes -oBatchMode=yes", (self.hosts / "ssh.log").read_text())
        self.assertIn("the same machine", self.refusal(*self.grow, *self.nodes, "--ssh-to", "witness=" + SECONDARY))
        self.assertIn("no beacon node responds there", self.refusal(*self.grow, self.nodes[0], f"http://127.0.0.1:{free_ports(1)[0]}"))
        (self.hosts / SECONDARY / "sudo.password").write_text(PASSWORD)
        self.witness.holdfast("setup", *self.inputs(), *self.witness.ports(), start="print")
        self.assertRegex(self.refusal(*self.grow, *self.options), "(?s)secondary .* sudo needs a password.*witness .* another cluster")
        (self.hosts / "me@vps/holdfast").unlink()
        for script in ("echo holdfast 0.3.0+fd46cc1", '[ "$1" = setup ] && echo holdfast setup receive || echo holdfast 0.2.10'):
            write_script(self.hosts / SECONDARY / "holdfast", script)
            self.assertRegex(self.refusal(*self.grow, *self.options),
                             r"(?s)is too old.*not installed; install the package holdfast-protector there, of release [0-9.]+ or later")

    def test_an_interrupt_during_a_restart_leaves_the_protector_running(self) -> None:
        self.first.holdfast("setup")
        before = self.first.pids()["protector"]
        os.kill(before, signal.SIGSTOP)  # so that its stop takes as long as this test needs
        user = Typist(self.first.argv("setup", *self.grow))
        self.addCleanup(user.process.kill)
        try:
            wait_until(lambda: "ShdPnd:\t0000000000004000" in pathlib.Path(f"/proc/{before}/status").read_text(), TIMEOUT, "SIGTERM")
            user.press("\x03")
            self.wait_for(user, "^C")
        finally:
            os.kill(before, signal.SIGCONT)
        self.assertEqual(user.wait(TIMEOUT), -signal.SIGINT, user.shown)
        wait_until(lambda: self.first.pids().get("protector", before) != before, 10, "a new protector")

    def test_a_growth_finishes_without_its_terminal(self) -> None:
        self.first.holdfast("setup")
        user = self.type_command(*self.grow, *self.options)
        self.wait_for(user, "[primary] Step 1 of 2")
        user.hang_up()
        self.assertRegex(self.first.holdfast("setup", "grow", code=1), f"stop it with `kill {user.process.pid}`")
        self.assertEqual(user.wait(2 * TIMEOUT), 0, self.first.logs())
        self.assertIn("3 of 3 protectors are available", self.secondary.check(code=None))
        self.assertEqual(set(self.secondary.pids()), {"protector", "secondary"})
        self.assertEqual(self.archives(), [])

    def test_interrupted_growth_and_replacement(self) -> None:
        self.first.holdfast("setup")
        user = self.type_command(*self.grow, *self.options)
        self.wait_for(user, "[witness] Syncing")
        self.assertEqual({path.stat().st_mode & 0o077 for path in self.archives()}, {0})
        user.process.kill()
        user.wait()
        wait_until(lambda: not self.archives(), TIMEOUT, "the archives to be deleted")
        shown = user.shown

        # As 8e54cabd wrote it, without options.
        self.first.write("ssh-grow.pending", "`holdfast setup grow --ssh` has not finished.\n")
        password = self.hosts / SECONDARY / "sudo.password"
        password.write_text(PASSWORD)
        hold = self.hosts / "ssh.hold"
        hold.touch()
        user = self.type_command(*self.grow, *self.options)
        for typed in ("wrong", PASSWORD):
            user.answer(f"sudo password for me on {SECONDARY}: ", typed)
        self.wait_for(user, "[secondary] Protector p2 has joined")
        os.kill(int((self.hosts / SECONDARY / "pid").read_text()), signal.SIGUSR1)
        self.wait_for(user, "[secondary] The connection was lost")
        self.wait_for(user, "Progress: primary done")
        user.press("\x03")
        self.assertEqual(user.wait(TIMEOUT), 1, user.shown)
        wait_until(lambda: not self.archives(), TIMEOUT, "the archives to be deleted")
        shown += user.shown

        password.unlink()
        hold.unlink()
        shown += run_program(self.argv("grow"), TIMEOUT, check=True).stdout
        compare(self, "sudo holdfast setup grow --ssh", shown)
        self.assertNotIn(PASSWORD, shown + (self.hosts / "ssh.log").read_text())
        self.assertIn("Result: unchanged", run_program(self.argv(*self.grow, *self.options), check=True).stdout)
        self.assertIn("already installed as the witness", self.refusal("replace", "witness", "--ssh-to", "me@vps"))

        replacement = self.add_host("new")
        words = ["replace", "secondary", "--ssh-to", "new", "--beacon-nodes", self.chain.nodes[0]]
        self.assertIn("still responds", self.refusal(*words))
        self.secondary.end()
        hold.touch()
        user = self.type_command(*words)
        self.wait_for(user, "[secondary] The secondary: started")
        self.assertEqual(user.end(), 1, user.shown)
        hold.unlink()
        self.assertIn("continue with `holdfast setup replace secondary --ssh", self.first.check(code=1))
        self.assertIn("has joined", self.first.holdfast("setup", "replace", "--cancel", code=1))
        repeated = [word for word in self.argv("replace") if word != "--ssh"]
        self.assertIn("The new secondary is installed", run_program(repeated, TIMEOUT, check=True).stdout)
        self.assertEqual(replacement.read("p2.pem"), self.first.read("cluster/p2/p2.pem"))
        self.assertIn("3 of 3 protectors are available", replacement.check(code=None))
        self.assertEqual(self.archives(), [])

    def test_cancellation_after_the_witness_has_joined(self) -> None:
        self.first.holdfast("setup")
        user = self.type_command(*self.grow, *self.options)
        self.wait_for(user, "[witness] Protector p3: started")
        self.assertEqual(user.end(), 1, user.shown)
        wait_until(lambda: not self.archives(), TIMEOUT, "the archives to be deleted")
        self.assertIn(f"1. On {SECONDARY} and {WITNESS}, interrupt", self.first.holdfast("setup", "grow", "--cancel", code=1))
        self.secondary.end()
        self.assertIn("no longer be cancelled", self.first.holdfast("setup", "grow", "--cancel", code=1))
        self.witness.end()
        self.assertIn("--yes does not confirm this", self.first.holdfast("setup", "grow", "--cancel", "--yes", code=1))
        user = Typist(self.first.argv("setup", "grow", "--cancel"))
        user.answer("Type erased", "erased")
        self.assertEqual(user.wait(TIMEOUT), 0, user.shown)
        wait_until(lambda: "1 of 1 protector is available" in self.first.check(code=None), TIMEOUT, "the protector")
        self.assertNotIn("grow", self.first.check(code=None))

    def test_replacement_after_a_power_cut_in_step_2(self) -> None:
        self.first.holdfast("setup")
        user = self.type_command(*self.grow, *self.options)
        self.wait_for(user, "[witness] Protector p3: started")
        self.assertEqual(user.end(), 1, user.shown)
        wait_until(lambda: not self.archives(), TIMEOUT, "the archives to be deleted")
        self.secondary.end(signal.SIGKILL)
        self.first.end(signal.SIGKILL)
        self.assertIn("On the machine of p3", self.first.holdfast("setup", "replace", "secondary", code=1))
        words = ["replace", "secondary", "--ssh-to", "witness=me@vps", "--beacon-nodes", self.chain.nodes[0]]
        self.assertIn("already installed as the secondary", self.refusal(*words))

        self.witness.end()
        for machine in (self.secondary, self.witness):
            shutil.rmtree(machine.root)
        user = self.type_command(*words, "--yes")
        user.answer("Type erased", "yes")
        self.assertEqual(user.wait(TIMEOUT), 1, user.shown)
        user = self.type_command(*words)
        user.answer("Type erased", "erased")
        self.wait_for(user, "[secondary] Protector p2 has joined")
        user.end()
        wait_until(lambda: not self.archives(), TIMEOUT, "the archives to be deleted")
