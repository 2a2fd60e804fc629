"""What a healthy pair with a witness costs, beside the baseline release: traffic, bytes from the beacon nodes, and CPU time.

Each release installs its own pairs with `holdfast setup`, one with one validator and one with 1,000. All run at the same time, on
mainnet's timing and with blocks of mainnet's size. The kernel's counters give the bytes and segments of every TCP connection,
including TLS, and the CPU time of the two instances and three protectors.

With one validator, an instance's machine may exchange 25 GB a month with the others, and the witness 16. An instance may read
1.5 times the baseline's bytes from its beacon node. CPU time may be 1.1 times the baseline's.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import re
import signal
import subprocess
import sys
import time
import urllib.parse
from typing import Any

from harness.baseline import Samples, baseline_programs, baseline_version, judge
from harness.processes import ProcessError, Run, free_ports, program, run_program
from harness.proof import conclude
from harness.rig import SETTLE_SLOTS, SLOT_MS, Rig, start_rig

from cli.setup.machine import FEE_RECIPIENT, Machine

from .prove_upgrade import HOSTS, INSTANCES

HEADER_BYTES = 52  # IPv4, and TCP with timestamps
MONTH_S = 30 * 24 * 3600
WARM_UP_SLOTS = 20  # until the lists of recent heads are full
OTHER_VALIDATORS = 1_000_000  # which give a block's attestations their size
TRAFFIC_MAX_GB = {"witness": 16.0, "secondary": 25.0, "primary": 25.0}
CPU_RATIO_MAX = 1.1
VALIDATORS = (1, 1000)

# By sending machine, receiving machine and the connection's two addresses.
Sizes = dict[tuple[str, ...], int]


def install(run: Run, rig: Rig, machines: dict[str, Machine]) -> None:
    protector_port, control_port = free_ports(2)
    run_program([program("holdfast"), "setup", "pair", "--yes", "--dir", run.path("pair"), "--keystores", rig.keystores,
                 *(f"--{name}={host}" for name, host in HOSTS.items()), "--beacon-nodes", rig.chain.nodes[0],
                 "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none",
                 "--protector-port", protector_port, "--control-port", control_port], check=True)
    commands = []
    for name, machine in machines.items():
        words = ["setup", "install", run.path(f"pair/{name}.tar.gz"), "--yes"]
        if name in INSTANCES:
            words += ["--status-port", machine.status_port, "--beacon-nodes", rig.chain.nodes[INSTANCES.index(name)]]
        commands.append(machine.begin(*words))
        commands[-1].wait_line(r"^Protector p\d: started")
    for command in commands:
        if command.wait(900):  # it ends with the first included attestation
            raise ProcessError("the installation failed:\n" + command.last_lines())


def sent_bytes(machines: dict[str, Machine], nodes: list[str]) -> Sizes:
    """The beacon nodes are the machine "node". Only the data that they send is counted."""
    machine_of = {pid: name for name, machine in machines.items() for pid in machine.pids().values()}
    node_addresses = {urllib.parse.urlsplit(url).netloc for url in nodes}
    listing = subprocess.run(["ss", "-tinpHO", "state", "established"], capture_output=True, text=True, check=True).stdout
    ends, from_nodes = {}, {}
    for line in listing.replace("[::ffff:", "").replace("]", "").splitlines():
        fields = {name: int(value) for name, value in re.findall(r"\b(pid|bytes_sent|bytes_received|segs_out)[=:](\d+)", line)}
        if fields.get("pid") not in machine_of:
            continue
        local, remote = line.split()[2:4]
        if remote in node_addresses:
            from_nodes["node", machine_of[fields["pid"]], remote, local] = fields.get("bytes_received", 0)
        ends[local, remote] = machine_of[fields["pid"]], fields.get("bytes_sent", 0) + HEADER_BYTES * fields.get("segs_out", 0)
    return from_nodes | {(sender, ends[remote, local][0], local, remote): size for (local, remote), (sender, size) in ends.items()
                         if (remote, local) in ends and ends[remote, local][0] != sender}


def cpu_seconds(machines: dict[str, Machine]) -> float:
    """From each process's CPU clock, as clock_getcpuclockid(3) names it. The ticks in /proc are too coarse."""
    return sum(time.clock_gettime(~pid << 3 | 2) for machine in machines.values() for pid in machine.pids().values())


def add_traffic(samples: Samples, first: Sizes, last: Sizes, seconds: float) -> None:
    between: collections.Counter[str] = collections.Counter()
    from_node: collections.Counter[str] = collections.Counter()
    for connection, size in last.items():
        total, names = (from_node, connection[1:2]) if connection[0] == "node" else (between, connection[:2])
        total.update(dict.fromkeys(names, size - first.get(connection, 0)))
    if not all(between[name] for name in HOSTS) or not all(from_node[name] for name in INSTANCES):
        raise ProcessError("ss shows no traffic for one of the machines")
    for name in HOSTS:
        samples.add(traffic_name(name), between[name] * MONTH_S / seconds / 1e9)
    for name in INSTANCES:
        samples.add(node_name(name), from_node[name] * MONTH_S / seconds / 1e9)


def traffic_name(machine: str) -> str:
    return f"{machine}: traffic with the other machines, GB a month"


def node_name(machine: str) -> str:
    return f"{machine}: read from its beacon node, GB a month"


def cpu_name(validators: int) -> str:
    return f"CPU time with {validators:,} validator{'s' * (validators > 1)}, ms per second"


def measure(is_baseline: bool, validators: int, slots: int) -> Samples:
    samples = Samples()
    with Run("idle-traffic") as run, contextlib.ExitStack() as cleanup:
        cleanup.enter_context(baseline_programs() if is_baseline else contextlib.nullcontext())
        # A chain's first two epochs have no doppelganger wait.
        rig = start_rig(run, preset="mainnet", validators=validators, nodes=2, members=0,
                        sim_options=["--others", OTHER_VALIDATORS, "--sync-seats", 0, "--transactions"])
        machines = {name: Machine(run, name) for name in HOSTS}
        for machine in machines.values():
            cleanup.callback(machine.end, signal.SIGKILL)
        install(run, rig, machines)
        start = max(WARM_UP_SLOTS, rig.chain.time.slot() + 1)
        rig.chain.time.wait_slot(start)
        first, cpu_before = sent_bytes(machines, rig.chain.nodes), cpu_seconds(machines)
        last = dict(first)
        for slot in range(start + 1, start + slots + 1):  # connections may close in between
            rig.chain.time.wait_slot(slot)
            last |= sent_bytes(machines, rig.chain.nodes)
        seconds = slots * SLOT_MS / 1000
        samples.add(cpu_name(validators), (cpu_seconds(machines) - cpu_before) * 1000 / seconds)
        if validators == 1:
            add_traffic(samples, first, last, seconds)
        rig.chain.time.wait_slot(start + slots + SETTLE_SLOTS)
        scores = [rig.chain.slot_totals(slot) for slot in range(start, start + slots)]
        if any(score.included < score.due for score in scores) or rig.chain.totals([]).slashable:
            samples.problems.append(f"{validators:,} validators: missed or slashable attestations")
    return samples


def prove(slots: int) -> dict[str, Any]:
    current, baseline = Samples(), Samples()
    with concurrent.futures.ProcessPoolExecutor(2 * len(VALIDATORS)) as pool:
        runs = [(side, pool.submit(measure, side is baseline, validators, slots))
                for side in (current, baseline) for validators in VALIDATORS]
        for side, run in runs:
            side.values |= run.result().values
            side.problems += run.result().problems
    limits = {name: CPU_RATIO_MAX * baseline.values[name][0] for name in map(cpu_name, VALIDATORS)}
    limits |= {traffic_name(name): limit for name, limit in TRAFFIC_MAX_GB.items()}
    return judge(current, baseline, limits) | {"baseline_version": baseline_version()}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove idle-traffic", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slots", type=int, choices=range(1, 1000), default=32, metavar="N", help="slots to measure (default 32)")
    options = parser.parse_args()
    return int(conclude("idle-traffic", lambda: prove(options.slots)))


if __name__ == "__main__":
    sys.exit(main())
