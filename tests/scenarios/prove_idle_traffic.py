"""The traffic between the machines of a healthy pair with a witness and one validator, beside that of 0.3.0.

Each release installs its own pair with `holdfast setup`, on mainnet's timing. The kernel's counters give the bytes and segments of
every TCP connection between two of its machines, including TLS. No machine may have over 2 % more traffic than with 0.3.0.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import re
import signal
import subprocess
import sys
from typing import Any

from harness.processes import ProcessError, Run, free_ports, program, run_program
from harness.proof import conclude
from harness.rig import SLOT_MS, Rig, start_rig

from cli.setup.machine import FEE_RECIPIENT, Machine

from .prove_upgrade import HOSTS, INSTANCES, older

HEADER_BYTES = 52  # IPv4, and TCP with timestamps
MONTH_S = 30 * 24 * 3600
WARM_UP_SLOTS = 20  # until the lists of recent heads are full
NOISE = 1.02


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


def sent_bytes(machines: dict[str, Machine]) -> dict[tuple[str, ...], int]:
    """By sending machine, receiving machine and the connection's two addresses."""
    machine_of = {pid: name for name, machine in machines.items() for pid in machine.pids().values()}
    listing = subprocess.run(["ss", "-tinpHO", "state", "established"], capture_output=True, text=True, check=True).stdout
    ends = {}
    for line in listing.replace("[::ffff:", "").replace("]", "").splitlines():
        fields = {name: int(value) for name, value in re.findall(r"\b(pid|bytes_sent|segs_out)[=:](\d+)", line)}
        if fields.get("pid") in machine_of:
            local, remote = line.split()[2:4]
            ends[local, remote] = machine_of[fields["pid"]], fields.get("bytes_sent", 0) + HEADER_BYTES * fields.get("segs_out", 0)
    return {(sender, ends[remote, local][0], local, remote): size for (local, remote), (sender, size) in ends.items()
            if (remote, local) in ends and ends[remote, local][0] != sender}


def measure(is_baseline: bool, slots: int) -> dict[str, float]:
    """GB a month that each machine sends and receives."""
    with Run("idle-traffic") as run, contextlib.ExitStack() as cleanup:
        # A chain's first two epochs have no doppelganger wait.
        rig = start_rig(run, preset="mainnet", validators=1, nodes=2, members=0, sim_options=["--others", 8192, "--sync-seats", 0])
        machines = {name: Machine(run, name) for name in HOSTS}
        for machine in machines.values():
            cleanup.callback(machine.end, signal.SIGKILL)
        with older() if is_baseline else contextlib.nullcontext():
            install(run, rig, machines)
        start = max(WARM_UP_SLOTS, rig.chain.time.slot() + 1)
        rig.chain.time.wait_slot(start)
        first = sent_bytes(machines)
        last = dict(first)
        for slot in range(1, slots + 1):  # connections may close in between
            rig.chain.time.wait_slot(start + slot)
            last |= sent_bytes(machines)
        total: collections.Counter[str] = collections.Counter()
        for connection, size in last.items():
            total.update(dict.fromkeys(connection[:2], size - first.get(connection, 0)))
        if not all(total[name] for name in HOSTS):
            raise ProcessError("ss shows no traffic for one of the machines")
        return {name: round(total[name] * MONTH_S / (slots * SLOT_MS / 1000) / 1e9, 1) for name in HOSTS}


def prove(slots: int) -> dict[str, Any]:
    with concurrent.futures.ProcessPoolExecutor(2) as pool:
        result, baseline = pool.map(measure, [False, True], [slots, slots])
    return {"proof": "idle-traffic", "holds": all(result[name] <= NOISE * baseline[name] for name in HOSTS),
            "gb_per_month": result, "baseline": baseline}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove idle-traffic", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slots", type=int, choices=range(1, 1000), default=32, metavar="N", help="slots to measure (default 32)")
    options = parser.parse_args()
    return int(conclude("idle-traffic", lambda: prove(options.slots)))


if __name__ == "__main__":
    sys.exit(main())
