"""The architectures of a release, and how to run their programs on this machine."""
import dataclasses
import os
import pathlib
import platform
import shlex
import signal
import subprocess
import sys
from collections.abc import Sequence

from .. import ProcessError

# Everything is built against this Debian release.
SUITE = "bookworm"
PROGRAMS = ["holdfast", "holdfast-primary", "holdfast-secondary", "holdfast-dv-node", "holdfast-protector", "holdfast-signer",
            "holdfast-relayer", "holdfast-sidecar", "holdfast-sim"]


@dataclasses.dataclass(frozen=True)
class Architecture:
    name: str  # as Debian and OCI spell it
    processor: str  # as uname and qemu spell it
    elf_machine: int

    @property
    def triplet(self) -> str:
        return f"{self.processor}-linux-gnu"

    @property
    def is_native(self) -> bool:
        return platform.machine() == self.processor


ARCHITECTURES = {"amd64": Architecture("amd64", "x86_64", 62), "arm64": Architecture("arm64", "aarch64", 183)}


def architecture_of(program: pathlib.Path) -> Architecture:
    with open(program, "rb") as file:
        header = file.read(20)
    for architecture in ARCHITECTURES.values():
        if header[:4] == b"\x7fELF" and int.from_bytes(header[18:20], "little") == architecture.elf_machine:
            return architecture
    raise ProcessError(f"{program} is not a program for {' or '.join(ARCHITECTURES)}")


def run_emulated(architecture: Architecture, argv: Sequence[str]) -> int:
    """Runs a command as root in private mount and PID namespaces in which programs of `architecture` can be executed.

    Unless the machine has registered qemu for them, it is registered in a private user namespace (Linux 6.7 or later), so
    that no setting of the machine changes. Returns the exit code.
    """
    unshare = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if architecture.is_native or pathlib.Path(f"/proc/sys/fs/binfmt_misc/qemu-{architecture.processor}").exists():
        return subprocess.run([*unshare, *argv], stdin=subprocess.DEVNULL, check=False).returncode
    register = f"""
        mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc || {{
            echo "cannot run {architecture.name} programs: use Linux 6.7 or later, or register qemu with systemd-binfmt" >&2
            exit 1
        }}
        cat /usr/lib/binfmt.d/qemu-{architecture.processor}.conf >/proc/sys/fs/binfmt_misc/register
        exec {shlex.join(argv)}
    """
    # The shell stops itself until its user IDs are mapped; the next exec then gives it root's capabilities in the namespace.
    child = subprocess.Popen(["unshare", "--user", "sh", "-c", 'kill -STOP $$; exec "$@"', "sh", *unshare, "sh", "-ec", register],
                             stdin=subprocess.DEVNULL)
    try:
        event = os.waitid(os.P_PID, child.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        if event and event.si_code == os.CLD_STOPPED:
            for name in ("uid_map", "gid_map"):
                pathlib.Path(f"/proc/{child.pid}/{name}").write_text("0 0 65536\n")
            child.send_signal(signal.SIGCONT)
        return child.wait()
    finally:
        child.kill()


def emulated(architecture: Architecture, argv: Sequence[str]) -> list[str]:
    """run_emulated() as a command line, for callers that do not want to wait."""
    return [sys.executable, "-m", __name__, architecture.name, *argv]


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))
    sys.exit(run_emulated(ARCHITECTURES[sys.argv[1]], sys.argv[2:]))
