"""Runs the commands of the committed README as written, as an ordinary user with sudo. Each block of commands gets a new
minimal Debian that has only git, sudo and micromamba added.

For `sudo holdfast setup`, that system boots the systemd which the packages depend on. The test answers the questions in a
terminal, and a simulated chain must include an attestation of the one validator.

Needs root and a network. HOLDFAST_BLST_ARCHIVE is passed on, for machines that cannot download blst.
"""
import argparse
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from typing import Any

from harness.debian import Machine, Machines, check_rights, make_bridge
from harness.fresh_root import HOME, NAMESPACES, USER, FreshRoot, as_user
from harness.package_rig import ALPHA, OUTSIDE, PREFIX
from harness.processes import ROOT, ProcessError, Run, wait_until
from harness.proof import conclude
from harness.terminal import Terminal
from packager.apt_archives import run as output_of
from packager.package import RELEASES, system_name

SETUP = "sudo holdfast setup"
ANSWERS = {"Folder with your keys": "~/validator_keys", "Fee recipient address": "0x" + "12" * 20,
           "if these keys have never signed": "none", "Use builders?": "", "Start validating": "yes",
           "Set up alarms now": "no"}
ADMIN_PORT = 5999
SETUP_TIMEOUT = 600.0


def command_blocks(readme: str) -> list[list[str]]:
    """The commands of each shell block, without their comments."""
    return [[command for line in block.replace("\\\n", "").splitlines() if (command := re.sub(r"(^|\s+)#.*", "", line))]
            for block in re.findall(r"(?ms)^```sh\n(.*?)^```", readme)]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove fresh", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--release", choices=RELEASES, default="bookworm", help="default: bookworm")
    parser.add_argument("--skip", action="append", default=[], metavar="TEXT",
                        help="leave out the commands that start with TEXT, such as scripts/test; may be repeated")
    parser.add_argument("--compiler-cache", type=pathlib.Path, metavar="DIR", help="keep ccache's files in DIR between runs")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR", help="keep the root file systems in this new directory")
    parser.add_argument("--boot", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.keep and options.keep.exists():
        parser.error(f"--keep: {options.keep} exists: name a new directory")
    return options


def score(machine: Machine) -> dict[str, Any]:
    """Empty until the simulator listens."""
    script = f"import urllib.request as r; print(r.urlopen('http://127.0.0.1:{ADMIN_PORT}/score').read().decode())"
    code, text = machine.call(*as_user(f'"$(scripts/toolchain)"/python3 -c "{script}"'))
    return {} if code else dict(json.loads(text))


def start_chain(machine: Machine) -> None:
    """The simulator is only unpacked, because the README does not install it. The build has installed its libraries."""
    for name in ("sim", "common"):
        machine.must(*as_user(f"dpkg-deb --extract build/packages/*/holdfast-{name}_*.deb ~/simulator"))
    machine.must("systemd-run", f"--uid={USER}", f"{HOME}/simulator/usr/bin/holdfast-sim", "--nodes=1", "--base-port=5052",
                 f"--admin-port={ADMIN_PORT}", "--slot-ms=4000", "--start-slot=80", "--keys=0:1", "--attest-rest=1:63",
                 f"--write-keystores={HOME}/validator_keys")
    wait_until(lambda: score(machine), 120, "the simulated chain", lambda: time.sleep(1))


def answer_setup(machine: Machine) -> None:
    # `script` gives sudo a terminal that exists inside the machine.
    terminal = Terminal(["nsenter", f"--target={machine.leader()}", "--all", *as_user(f"script -qec '{SETUP}' /dev/null")])
    unanswered = dict(ANSWERS)

    def finished() -> bool:
        for question in [question for question in unanswered if question in terminal.shown]:
            terminal.press(unanswered.pop(question) + "\n")
        return terminal.process.poll() is not None

    wait_until(finished, SETUP_TIMEOUT, f"`{SETUP}`", lambda: time.sleep(0.5), lambda: "\n" + terminal.shown)
    code = terminal.wait()
    print(terminal.shown, file=sys.stderr)
    if code:
        raise ProcessError(f"`{SETUP}` exited with code {code}")


def boot_and_set_up(tree: str) -> dict[str, Any]:
    """Only for use in new network, mount and PID namespaces."""
    make_bridge(OUTSIDE + PREFIX)
    with Run("fresh") as run, Machines(run, tree) as machines:
        machine = machines.add("fresh", ALPHA + PREFIX)
        machine.write("/etc/hosts", "127.0.0.1 localhost fresh\n")
        machine.boot()
        machine.call("systemctl", "is-system-running", "--wait")
        start_chain(machine)
        answer_setup(machine)
        wait_until(lambda: any(epoch["included"] for epoch in score(machine)["epochs"]), 120, "an included attestation",
                   lambda: time.sleep(2))
        slashable = score(machine)["slashable_pairs"]
        return {"holds": slashable == 0, "slashable": slashable}


def run_block(root: FreshRoot, commands: list[str]) -> None:
    for command in commands:
        print(f"$ {command}", file=sys.stderr, flush=True)
        if command != SETUP:
            root.run(command)
        elif subprocess.run([*NAMESPACES, "--net", "--mount-proc", sys.executable, "-m", "scenarios.prove_fresh", "--boot",
                             str(root.tree)], stdout=sys.stderr, check=False).returncode:
            raise ProcessError(f"`{SETUP}` failed; see the messages above")


def prove(options: argparse.Namespace) -> dict[str, Any]:
    check_rights()
    blocks = command_blocks(output_of(["git", "-C", ROOT, "show", "HEAD:README.md"]))
    commands = [command for block in blocks for command in block]
    for text in options.skip:
        if not any(command.startswith(text) for command in commands):
            raise ProcessError(f"--skip: no command of the README starts with '{text}'")
    skipped = [command for command in commands if command.startswith(tuple(options.skip))]
    if skipped == commands:
        raise ProcessError("no command of the README is left to run")
    # /tmp may be in memory.
    with tempfile.TemporaryDirectory(prefix="holdfast-fresh-", dir="/var/tmp") as temporary:
        directory = pathlib.Path(options.keep or temporary).resolve()
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        for number, block in enumerate(blocks, 1):
            if selected := [command for command in block if command not in skipped]:
                run_block(FreshRoot(directory / f"block-{number}", options.release, options.compiler_cache), selected)
    return {"proof": "fresh", "holds": True, "system": system_name(options.release), "commands": len(commands),
            "passed": len(commands) - len(skipped), "skipped": skipped}


def main() -> int:
    options = arguments()
    return int(conclude("fresh", lambda: boot_and_set_up(options.boot) if options.boot else prove(options)))


if __name__ == "__main__":
    sys.exit(main())
