"""Shared by the container scenarios: namespaces, a private podman, the image, a chain, and the commands of
docs/start/containers.md and docs/integrate/container-pairs.md."""
import argparse
import contextlib
import functools
import glob
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

from . import http_json
from .cluster import Chain, program
from .processes import ProcessError, Run, wait_until
from .proof import conclude
from .scrypt_keystores import LIGHT, ORDINARY, write_keystores

ROOT = pathlib.Path(__file__).resolve().parents[2]
IMAGE = "holdfast:latest"
HOST = "10.200.0.1"  # on the loopback of the scenario's network namespace, where containers reach the chain
FEE_RECIPIENT = "0x" + "12" * 20
VALIDATORS = 128  # The chain must justify without the keys under test, or their import locks them out.
START_EPOCH = 10  # of 8 slots each
LOG_FIELDS = {"time", "level", "program", "msg"}
DUTY_LOG_FIELDS = {"slot", "duty", "validators", "validator_count", "result", "reason", "payee"}  # docs/reference/status.md

STORAGE_CONF = """[storage]
driver = "overlay"
graphroot = "{folder}/graph"
runroot = "/run/containers/storage"
"""
CONTAINERS_CONF = """[containers]
cgroups = "no-conmon"
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
http_proxy = false
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "{folder}/networks"
"""


def say(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", file=sys.stderr, flush=True)


def require(condition: object, what: str) -> None:
    if not condition:
        raise ProcessError(what)


def manual(heading: str, number: int = 0) -> str:
    """The shell block with this number below a heading of the pages on containers."""
    pages = "\n".join((ROOT / "docs" / page).read_text() for page in ("start/containers.md", "integrate/container-pairs.md"))
    section = pages.split(f"# {heading}\n")[1].split("\n##")[0]
    return str(re.findall(r"(?ms)^```sh\n(.*?)^```", section)[number])


def answers(url: str) -> bool:
    try:
        return bool(http_json.request("GET", url, timeout=2.0)[0] == 200)
    except http_json.HttpError:
        return False


def json_log(text: str) -> list[dict[str, str]]:
    lines = []
    for line in text.splitlines():
        try:
            lines.append(json.loads(line))
        except ValueError:
            raise ProcessError(f"a log line is not JSON: {line}") from None
        require(LOG_FIELDS <= set(lines[-1]) <= LOG_FIELDS | DUTY_LOG_FIELDS, f"a log line has other fields: {line}")
    require(lines, "a log is empty")
    return lines


class Rig:
    """Only for use inside the namespaces that main() creates."""

    chain: Chain

    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self.run = run
        self.options = options
        self.folder = pathlib.Path(run.folder)
        self.cgroup: str = options.cgroup
        self.meanwhile: Callable[[], None] = lambda: None  # called during every wait
        self.env = {name: value for name, value in os.environ.items()
                    if not name.lower().endswith("_proxy") and not name.startswith(("HOLDFAST_", "DOCKER_", "COMPOSE_", "KUBE", "HELM_"))}
        self.env |= {"HOME": run.folder, "HOLDFAST_IMAGE": IMAGE, "FEE_RECIPIENT": FEE_RECIPIENT,
                     "PATH": f"{self.folder / 'bin'}:{os.path.dirname(program('holdfast'))}:{os.environ['PATH']}"}
        for variable, text in (("CONTAINERS_STORAGE_CONF", STORAGE_CONF), ("CONTAINERS_CONF", CONTAINERS_CONF)):
            self.env[variable] = str(self.write(variable.lower(), text.format(folder=options.storage)))
        resolver = self.write("resolv.conf", f"nameserver {HOST}\n")
        self.shell(f"ip link set lo up; ip address add {HOST}/32 dev lo; mount --bind {resolver} /etc/resolv.conf\n"
                   "mount -t tmpfs tmpfs /dev/shm; mount -t tmpfs tmpfs /run")
        self.call("podman", "load", "-i", options.image)

    def write(self, name: str, text: str) -> pathlib.Path:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def provide(self, name: str, script: str) -> None:
        """Puts a command on the PATH of the manual's commands."""
        self.write(f"bin/{name}", f"#!/bin/bash\n{script}\n").chmod(0o755)

    def attempt(self, *argv: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(argv, env=self.env, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False)

    def call(self, *argv: str) -> str:
        done = self.attempt(*argv)
        require(done.returncode == 0, f"{' '.join(argv)}: exit code {done.returncode}: {done.stderr}")
        return done.stdout

    def shell(self, script: str, folder: str = ".", succeeds: bool = True) -> str:
        """Runs commands in a folder of the run; returns their standard output, then their standard error."""
        process = self.run.start("shell", ["bash", "-euo", "pipefail", "-c", f"cd {self.folder / folder}\n{script}"], self.env)
        self.wait(lambda: not process.running, 600, script)
        require((process.exit_code == 0) == succeeds, f"exit code {process.exit_code} of:\n{script}\n{process.last_lines()}")
        return str(process.printed())

    def wait(self, condition: Callable[[], object], timeout: float, what: str) -> None:
        end = time.monotonic() + timeout
        while not condition():
            require(time.monotonic() < end, f"timed out after {timeout:.0f} s waiting for: {what}")
            self.meanwhile()
            time.sleep(0.5)

    def pin_bridges(self) -> None:
        """A bridge takes the lowest MAC address of its ports unless it is given one, and netavark 1.4 gives it none. Replacing a
        container could then cut the others off from their gateway, and so from the chain, until their ARP entries expire."""
        for bridge in json.loads(self.call("ip", "-json", "link", "show", "type", "bridge")):
            self.call("ip", "link", "set", bridge["ifname"], "address", bridge["address"])

    def start_chain(self, name: str, keys: int, ordinary: int) -> None:
        """Also writes NAME/keys, whose first `ordinary` keystores take standard scrypt, and NAME/slashing_protection.json."""
        sources, folder = self.run.path(f"{name}-sources"), self.folder / name
        # Doppelganger detection is skipped in a chain's first two epochs.
        self.chain = Chain(self.run, nodes=1, validators=VALIDATORS, slot_ms=self.options.slot_ms, keystores=sources, keys=f"0:{keys}",
                           genesis_delay_ms=2000, options=["--address", "0.0.0.0", "--attest-rest", f"{keys}:{VALIDATORS - keys}",
                                                           "--start-slot", str(START_EPOCH * 8)])
        self.env["CL_NODE"] = self.env["CHAIN"] = f"http://{HOST}:{self.chain.nodes[0].rsplit(':', 1)[1]}"
        folder.mkdir(exist_ok=True)
        write_keystores(str(folder / "keys"), sources, keys, LIGHT)
        if ordinary:
            write_keystores(sources + "-ordinary", sources, ordinary, ORDINARY)
            shutil.copytree(sources + "-ordinary", folder / "keys", dirs_exist_ok=True)
        vote = {"source_epoch": "0", "target_epoch": str(START_EPOCH - 1)}
        data = [{"pubkey": "0x" + json.loads(file.read_text())["pubkey"].removeprefix("0x"), "signed_blocks": [], "signed_attestations": [vote]}
                for file in (folder / "keys").glob("*.json")]
        metadata = {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]}
        self.write(f"{name}/slashing_protection.json", json.dumps({"metadata": metadata, "data": data}))

    def wait_slots(self, count: int) -> None:
        end = self.chain.time.slot() + count
        self.wait(lambda: self.chain.time.slot() >= end, (count + 1) * self.options.slot_ms / 1000, f"slot {end}")

    def wait_included(self) -> None:
        """Until the chain includes all attestations of a slot that begins from now on."""
        first = self.chain.time.slot() + 1

        def included() -> bool:
            slot = self.chain.time.slot() - 2
            score = self.chain.slot_totals(slot) if slot >= first else None
            return score is not None and 0 < score.due == score.included

        self.wait(included, 8 * self.chain.time.slots_per_epoch * self.options.slot_ms / 1000, "an included attestation")


class DutyCount:
    """Counts the duties of every slot after its creation. The chain keeps slots for an epoch or two: call update() meanwhile."""

    def __init__(self, rig: Rig) -> None:
        self._rig = rig
        self._next = rig.chain.time.slot() + 1
        self._slots = self._due = self._included = self._others = 0
        self._missed: list[str] = []

    def update(self) -> None:
        chain = self._rig.chain
        while self._next <= chain.time.slot() - 3:
            score = chain.slot_totals(self._next)
            self._slots += 1
            self._due += score.due
            self._included += score.included
            self._missed += [f"slot {self._next}: {why}" for why in chain.missed(self._next)]
            for kind, duties in chain.kinds([self._next]).items():
                self._others += duties.expected
                if duties.accepted < duties.expected:
                    self._missed.append(f"slot {self._next}: {duties.accepted} of {duties.expected} {kind}")
            self._next += 1

    def finish(self) -> dict[str, Any]:
        self._rig.wait_slots(5)
        self.update()
        slashable = self._rig.chain.score()["slashable_pairs"]
        return {"holds": 0 < self._due == self._included and not self._missed and slashable == 0, "slots": self._slots,
                "attestations": self._due, "included": self._included, "other_duties": self._others, "missed": self._missed[:20],
                "slashable": slashable}


def try_to_remove(cgroup: str) -> bool:
    with contextlib.suppress(OSError):  # busy until its killed processes are gone
        os.rmdir(cgroup)
    return not os.path.exists(cgroup)


def remove_cgroups(name: str) -> None:
    """podman leaves the empty parent behind, below this process's cgroup in each hierarchy."""
    own = {line.split(":", 2)[2].rstrip("/") for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines()}
    for path in own | {os.path.dirname(path).rstrip("/") for path in own}:
        for top in glob.glob(f"/sys/fs/cgroup/*{path}/{name}") + glob.glob(f"/sys/fs/cgroup{path}/{name}"):
            for folder, _, _ in os.walk(top, topdown=False):
                wait_until(functools.partial(try_to_remove, folder), 60, f"the removal of {folder}")


def main(name: str, parser: argparse.ArgumentParser, tools: list[str], prove: Callable[[Rig], dict[str, Any]]) -> int:
    """Builds the image and reruns the scenario in new namespaces, so that all its containers, mounts and networks end with
    it."""
    parser.add_argument("--image", help="an image archive of scripts/release (default: built from the programs)")
    parser.add_argument("--slot-ms", type=int, default=4000)
    parser.add_argument("--keep-logs", action="store_true")
    parser.add_argument("--cgroup", help=argparse.SUPPRESS)
    parser.add_argument("--storage", help=argparse.SUPPRESS)
    options = parser.parse_args()

    def inside() -> dict[str, Any]:
        with Run(name, keep=options.keep_logs) as run:
            figures = {"proof": name, **prove(Rig(run, options))}
            if not figures["holds"]:
                run.keep()
            return figures

    if options.cgroup:
        return int(conclude(name, inside))
    missing = [tool for tool in ["podman", "runc", "catatonit", *tools] if not shutil.which(tool)]
    if missing:
        parser.error(f"not on the PATH: {', '.join(missing)}; conda-forge has docker-compose, kubernetes-server, "
                     "kubernetes-client, kubernetes-helm and etcd")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="holdfast-podman-") as storage:
        if not options.image:
            release = [str(ROOT / "scripts" / "release"), "--programs", os.path.dirname(program("holdfast")), "--only", "image"]
            if subprocess.run([*release, "--output", f"{storage}/release"], stdout=sys.stderr, check=False).returncode != 0:
                return 1
            options.image = glob.glob(f"{storage}/release/*.image.tar")[0]
        cgroup = f"holdfast-{name}-{os.getpid()}"  # relative, so that the caller's limits cover the containers
        namespaces = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "catatonit", "--"]
        child = subprocess.Popen([*namespaces, sys.executable, "-m", f"scenarios.prove_{name}", *sys.argv[1:], "--image",
                                  os.path.abspath(options.image), "--cgroup", cgroup, "--storage", storage])
        try:
            return child.wait()
        except KeyboardInterrupt:
            return 130
        finally:
            child.kill()
            child.wait()
            remove_cgroups(cgroup)
