"""Measures holdfast-signer with realistic client requests and four protectors (mutual TLS, quorum of three), all on this
machine.

The part `disk` measures the time from a slot's first request to its last signature, for 1, 64 and 3,000 keys. Each size runs
once with one request and connection per key, as validator clients do, and once with one batch request.

The part `crowd` loads 10,000 keys into one signer. It sends all registrations at once, each on a new connection, with one
attestation in the middle. It then requests two selection proofs per key, sequentially on one connection, and repeats them.

Exits 0 only if everything was signed, the attestation overtook nearly all queued registrations, and each median is within 1.5
times the baseline release's.
"""
import argparse
import functools
import json
import os
import pathlib
import subprocess
import sys
import time
from typing import Any

from harness.baseline import Samples, compare
from harness.cluster import Chain, program
from harness.processes import ProcessError, Run, free_ports
from harness.proof import conclude, declare_history_complete
from harness.signer import Signer

PARTS = ("disk", "crowd")
SIZES = (1, 64, 3000)
WAYS = {"votes": "separate requests", "batches": "one batch"}
MANY, MEMBERS, QUORUM = 10_000, 4, 3
GENESIS = 1  # seconds since 1970
SLOT = 4.0  # seconds; the protectors maintain their databases in the second half of a slot
# The fraction of the registrations queued before the attestation (half of all) that must still be queued when it is signed.
GOAL_WAITING = 0.9


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove signer-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--passes", type=int, default=4, help="number of passes over all measurements (default 4)")
    parser.add_argument("--slots", type=int, default=200, help="slots with one key in a pass; fewer with more keys (default 200)")
    parser.add_argument("--part", action="append", choices=PARTS, help="run only this part; may be repeated (default: all)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if min(options.passes, options.slots) < 1:
        parser.error("--passes and --slots must be at least 1")
    return options


def slots_of(keys: int, slots: int) -> int:
    """The number of slots for this many keys, chosen so that all sizes take about the same time."""
    return max(5, slots // (1 if keys == 1 else 4 if keys < 1000 else 40))


class Signers:
    """Keys, signers, and protectors."""

    def __init__(self, run: Run, keys: int) -> None:
        self.run = run
        self._target = 0
        self._all = run.path("keystores")
        chain = Chain(run, nodes=1, validators=keys, keystores=self._all, genesis_delay_ms=3_600_000)  # for its keys
        chain.process.kill()
        self._root = str(chain.info["genesis_validators_root"])
        files = run.path("cluster")
        members = [f"--member=p{number}=https://127.0.0.1:{port}" for number, port in enumerate(free_ports(MEMBERS), 1)]
        # One slot per epoch, so that all keys attest in every slot. The early genesis provides hundreds of millions of past
        # epochs.
        subprocess.run([program("holdfast"), "cluster", "create", "--dir", files, "--name", "speed", "--mode", "shared", "--quorum",
                        str(QUORUM), *members, "--instance", "signer", "--operator", "admin",
                        "--genesis-time", str(GENESIS), "--genesis-validators-root", self._root,
                        "--slot-duration-ms", str(round(SLOT * 1000)), "--slots-per-epoch", "1"], check=True, stdout=subprocess.DEVNULL)
        self._cluster = os.path.join(files, "signer", "cluster.toml")
        protectors = []
        for name in (f"p{number}" for number in range(1, MEMBERS + 1)):
            protectors.append(run.start(name, [program("holdfast-protector"), "--cluster", os.path.join(files, name, "cluster.toml"),
                                               "--node-id", name, "--data-dir", run.path("data-" + name), "--init"]))
        for process in protectors:
            process.wait_line("now voting|voting: ", 60)
        records = [{"pubkey": "0x" + json.loads(file.read_text())["pubkey"], "signed_blocks": [], "signed_attestations": []}
                   for file in pathlib.Path(self._all).glob("*.json")]
        with open(run.path("history.json"), "w") as history:
            json.dump({"metadata": {"interchange_format_version": "5", "genesis_validators_root": self._root}, "data": records}, history)
        declare_history_complete(files, history.name)

    def start(self, keys: int) -> Signer:
        folder = self.run.path(f"keys-{keys}")
        os.mkdir(folder)
        for name in sorted(os.listdir(self._all))[:2 * keys]:  # each keystore has a password file
            os.link(os.path.join(self._all, name), os.path.join(folder, name))
        return Signer(self.run, "signer", folder, self._cluster, "--fork-versions",
                      "genesis=0x00000001,capella=0x40000001,gloas=0x80000001").start(timeout=60 + keys / 10)

    def ask(self, signer: Signer, what: str, keys: int, slots: int = 1) -> dict[str, Any]:
        """Runs holdfast_signer_bench and returns its results."""
        self._target += slots
        return call([program("holdfast_signer_bench"), "--port", signer.url.rsplit(":", 1)[1], "--root", self._root, "--what", what,
                     "--keys", str(keys), "--slots", str(slots), "--first-target", str(self._target + 1 - slots)])


def call(argv: list[str]) -> dict[str, Any]:
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    try:
        answer: dict[str, Any] = json.loads(done.stdout)
    except ValueError:
        raise ProcessError(f"{argv[0]} exited with code {done.returncode}: {done.stderr.strip()[-1000:]}") from None
    return answer


def wait_for_early_slot() -> None:
    """Keeps short measurements clear of the protectors' maintenance."""
    elapsed = (time.time() - GENESIS) % SLOT
    if elapsed > SLOT / 4:
        time.sleep(SLOT - elapsed)


def measure_attestations(rig: Signers, slots: int, samples: Samples) -> None:
    for keys in SIZES:
        signer = rig.start(keys)
        rig.ask(signer, "votes", keys, 2)  # warm-up: opens connections and fills caches
        for way, title in WAYS.items():
            wait_for_early_slot()
            samples.add(f"{keys:,} per slot, {title}, ms", *rig.ask(signer, way, keys, slots_of(keys, slots))["slots"])


def measure_crowd(rig: Signers, samples: Samples) -> None:
    signer = rig.start(MANY)
    rig.ask(signer, "votes", 1)
    wait_for_early_slot()
    overtaken = rig.ask(signer, "registrations", MANY)["waiting"]
    if overtaken < GOAL_WAITING * MANY / 2:
        samples.problems.append(f"the attestation overtook only {overtaken} of {MANY // 2} queued registrations")
    proofs = rig.ask(signer, "proofs", MANY)
    samples.add("Selection proof, ms", 1000 / proofs["per_second"])
    samples.add("Repeated selection proof, ms", 1000 / proofs["again_per_second"])
    samples.add(f"Peak memory with {MANY:,} keys, MB", signer.process.rss_bytes(peak=True) / 1e6)


def measure(part: str, options: argparse.Namespace, samples: Samples) -> None:
    with Run("signer-speed", keep=options.keep_logs) as run:
        if part == "crowd":
            measure_crowd(Signers(run, MANY), samples)
        else:
            measure_attestations(Signers(run, max(SIZES)), options.slots, samples)


def prove(options: argparse.Namespace) -> dict[str, Any]:
    return compare(*(functools.partial(measure, part, options) for part in options.part or PARTS for _ in range(options.passes)))


def main() -> int:
    options = arguments()
    return conclude("signer-speed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
