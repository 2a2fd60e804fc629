"""Checks that HAProxy and keepalived, with the files in packaging/, follow a pair's duty through /activez, and measures how fast.

All programs run in one new network namespace. Each instance has a keepalived on one end of a veth pair, which stands for its
machine's interface. In every round the primary is killed, and then gets duty back through a planned handover. It passes if
HAProxy's port and the floating address reach the instance on duty each time. Times do not affect the exit code.
"""
import argparse
import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

from harness import http_json
from harness.cluster import ROOT, Instance
from harness.distribution import distribution
from harness.pair import Pair
from harness.processes import ProcessError, Run, free_port, wait_until
from harness.proof import conclude
from harness.rig import start_rig

FLOATING_ADDRESS = "10.0.0.50"  # as in packaging/keepalived/holdfast.conf
TIMEOUT = 60.0


def ip(words: str) -> str:
    return subprocess.run(["ip", *words.split()], capture_output=True, text=True, check=True).stdout


def configure(run: Run, name: str, example: str, replacements: dict[str, str]) -> str:
    text = pathlib.Path(ROOT, "packaging", example).read_text(encoding="utf-8")
    for old, new in replacements.items():
        if old not in text:
            raise ProcessError(f"packaging/{example} does not contain '{old}'")
        text = text.replace(old, new)
    path = pathlib.Path(run.path(name))
    path.write_text(text, encoding="utf-8")
    path.chmod(0o644)
    return str(path)


def start_haproxy(run: Run, pair: Pair) -> Callable[[], str | None]:
    """Returns a function that names the instance behind its port."""
    address = f"127.0.0.1:{free_port()}"
    servers = {f"10.0.0.{number}:7770": f"127.0.0.1:{instance.port}" for number, instance in enumerate(pair.both, 1)}
    run.start("haproxy", ["haproxy", "-db", "-f", configure(run, "haproxy.cfg", "haproxy/holdfast.cfg", {"bind :7780": f"bind {address}", **servers})])

    def reached() -> str | None:
        try:
            return str(json.loads(http_json.request("GET", f"http://{address}/healthz", timeout=0.15)[1])["instance"])
        except (http_json.HttpError, ValueError):
            return None

    return reached


def start_keepalived(run: Run, pair: Pair) -> Callable[[], str | None]:
    """Returns a function that names the only instance whose interface has the floating address."""
    ip("link add primary type veth peer name secondary")
    for number, instance in enumerate(pair.both, 1):
        name = instance.name
        # Each end receives advertisements from an address of the same namespace.
        pathlib.Path(f"/proc/sys/net/ipv4/conf/{name}/accept_local").write_text("1", encoding="utf-8")
        ip(f"address add 10.0.0.{number}/24 dev {name}")
        ip(f"link set {name} up")
        file = configure(run, name + ".conf", "keepalived/holdfast.conf",
                         {"interface eth0": f"interface {name}", "127.0.0.1:7770": f"127.0.0.1:{instance.port}"})
        run.start("keepalived-" + name, ["keepalived", "--dont-fork", "--log-console", "--vrrp", "-f", file, "-p", run.path(name + ".pid"),
                                         "-r", run.path(name + "-vrrp.pid")])

    def reached() -> str | None:
        interfaces = [line.split()[1] for line in ip(f"-oneline address show to {FLOATING_ADDRESS}").splitlines()]
        return interfaces[0] if len(interfaces) == 1 else None

    return reached


def seconds_until(followers: dict[str, Callable[[], str | None]], instance: Instance, began: float) -> dict[str, float]:
    seconds: dict[str, float] = {}

    def all_arrived() -> bool:
        seconds.update({name: time.time() - began for name, reached in followers.items() if name not in seconds and reached() == instance.name})
        return len(seconds) == len(followers)

    wait_until(all_arrived, TIMEOUT, f"all followers to reach the {instance.name}", describe=lambda: f"; these did: {list(seconds)}")
    return seconds


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("followers", keep=options.keep_logs) as run:
        rig = start_rig(run, nodes=1, validators=16, slot_ms=4000, members=3, quorum=2)
        chain, pair = rig.chain, rig.start_pair(secondary_options=["--failback", "manual"])
        followers = {"HAProxy": start_haproxy(run, pair), "keepalived": start_keepalived(run, pair)}
        seconds_until(followers, pair.primary, time.time())
        measured: dict[str, list[dict[str, float]]] = {"Primary killed": [], "Failback": []}
        for number in range(options.rounds):
            chain.time.wait_slot(chain.time.slot() + 2, (number + 0.5) / options.rounds)
            measured["Primary killed"].append(seconds_until(followers, pair.secondary, pair.primary.kill()))
            pair.primary.start()
            pair.wait_primary_standby()
            began = time.time()
            pair.primary.begin_command("failback")
            measured["Failback"].append(seconds_until(followers, pair.primary, began))
            pair.wait_armed()
        slashable = chain.totals([]).slashable
    return {"proof": "followers", "holds": slashable == 0, "slashable": slashable,
            "seconds": {name: {event: distribution([one[name] for one in rounds]) for event, rounds in measured.items()} for name in followers}}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove followers", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=10, metavar="N", help="kills, and as many planned handovers (default 10)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    return int(conclude("followers", lambda: prove(options)))


if __name__ == "__main__":
    sys.exit(main())
