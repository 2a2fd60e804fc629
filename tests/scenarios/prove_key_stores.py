"""Measures large key stores with real processes: `holdfast keys add` of many keys while 64 other validators perform duties, and
the processor time of a start from each kind of store, until the keys are loaded.

Exits 0 only if the import costs no attestation, the stores of `holdfast setup` and `keys add` take at most 1.5 times the processor
time of standard keystores with their key cache, and each start extends the packaged unit's timeout in time.
"""
import argparse
import contextlib
import json
import math
import os
import pathlib
import shutil
import socket
import statistics
import sys
import time
from typing import Any

from harness.cluster import Chain, Instance, primary_argv
from harness.processes import Run, program, run_program
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, Rig, start_rig
from harness.scrypt_keystores import LIGHT, ORDINARY, write_keystores

from scenarios.prove_start_speed import key_cache

ACTIVE = 64
RATIO_MAX = 1.5
START_TIMEOUT_S = 90  # of holdfast-primary.service
LONG = 1800


def import_under_duty(run: Run, rig: Rig) -> dict[str, float]:
    """Leaves the keys in the data directory `added`."""
    options = {"keystores": rig.keystores, "data-dir": run.path("added"), "control-socket": run.path("primary.sock"), "listen": "127.0.0.1:0",
               "cluster": rig.cluster.file, "beacon-nodes": rig.chain.nodes, "fee-recipient": FEE_RECIPIENT}
    config = pathlib.Path(rig.cluster.file).with_name("primary.toml")
    config.write_text("".join(f"{name} = {json.dumps(value)}\n" for name, value in options.items()))
    primary = run.start("importing", [program("holdfast-primary"), "--config", config])
    primary.wait_line(r"[1-9]\d* of \d+ attested", 60)
    first = slot = rig.chain.time.slot()
    command = run.start("add", [program("holdfast"), "keys", "add", "--from", run.path("setup"), "--new-validators", "--cluster", rig.cluster.file])
    due, included, last = 0, 0, math.inf
    while slot <= last + 2:
        rig.chain.time.wait_slot(slot + 2, 0.6)
        score = rig.chain.slot_totals(slot)
        due, included, slot = due + score.due, included + score.included, slot + 1
        if not command.running:
            last = min(last, rig.chain.time.slot())
    assert command.wait() == 0, command.printed()
    primary.stop()
    return {"import_s": (last - first) * rig.slot_ms // 1000, "due": due, "missed": due - included}


def start(run: Run, rig: Rig, keystores: str, data: str) -> tuple[float, bool]:
    """Returns the processor time, and whether systemd would have waited."""
    address = run.path("notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(address)
        manager.settimeout(0.02)
        primary = Instance(run, "primary", lambda *listeners: ["env", "NOTIFY_SOCKET=" + address, *primary_argv(
            rig.chain.nodes, keystores, rig.cluster.file, *listeners, "--data-dir", data)], control=False).start()
        deadline = time.monotonic() + START_TIMEOUT_S
        while " keys loaded" not in primary.process.log() and time.monotonic() < deadline:
            assert primary.process.running, primary.process.printed()
            with contextlib.suppress(TimeoutError):
                name, _, value = manager.recv(4096).decode().partition("=")
                if name == "EXTEND_TIMEOUT_USEC":
                    deadline = max(deadline, time.monotonic() + int(value) / 1e6)
        result = primary.process.cpu_seconds(), time.monotonic() < deadline
        primary.kill()
    os.remove(address)
    return result


def prove(count: int, starts: int) -> dict[str, Any]:
    with Run("key-stores") as run:
        Chain(run, nodes=1, validators=count, keystores=run.path("sources"), genesis_delay_ms=3_600_000).process.kill()  # for its keys
        write_keystores(run.path("light"), run.path("sources"), count, LIGHT)
        write_keystores(run.path("standard"), run.path("sources"), count, ORDINARY)
        # This writes the same files as `holdfast setup`.
        run_program([program("holdfast"), "keys", "import", "--from", run.path("light"), "--to", run.path("setup"), "--new-validators"], LONG, check=True)
        for name in ("sources", "light"):
            shutil.rmtree(run.path(name))
        for name in ("cached", "plain", "added"):
            os.mkdir(run.path(name), 0o700)
        pathlib.Path(run.path("cached/opened-keystores")).write_bytes(key_cache(run.path("standard"), count))
        os.sync()
        rig = start_rig(run, validators=ACTIVE, nodes=1, members=3, quorum=2, slot_ms=3000, genesis_delay_ms=3000)
        figures = import_under_duty(run, rig)
        stores = {"standard": (run.path("standard"), "cached"), "setup": (run.path("setup"), "plain"), "keys add": (rig.keystores, "added")}
        rounds = [{name: start(run, rig, folder, run.path(data)) for name, (folder, data) in stores.items()} for _ in range(starts)]
    cpu = {name: round(statistics.median(one[name][0] for one in rounds), 2) for name in stores}
    in_time = all(waited for one in rounds for _, waited in one.values())
    holds = in_time and figures["missed"] == 0 and max(cpu.values()) <= RATIO_MAX * cpu["standard"]
    return {"proof": "key-stores", "holds": holds, "keys": count, "cpu_s": cpu, "in_time": in_time, **figures}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove key-stores", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=10_000, help="number of keys (default 10,000)")
    parser.add_argument("--starts", type=int, default=3, help="starts from each store (default 3)")
    options = parser.parse_args()
    return conclude("key-stores", lambda: prove(options.keys, options.starts))


if __name__ == "__main__":
    sys.exit(main())
