"""Measures the time from the exec of holdfast-primary until its keys are loaded, it is ready (/readyz), and the chain has
accepted its first attestation. The chain is already running: the mainnet preset, 3 simulated beacon nodes, and 4 protectors
with fsync and a quorum of 3.

The first start has an empty data directory and no doppelganger detection, which would add two to three epochs. Its keystores
use scrypt with n = 2, so it measures everything except the key derivations; `scripts/prove keystores` measures those. Its keys
have no slashing-protection data, so they attest only from the next epoch on.

The restarts use default settings, standard keystores (scrypt, n = 262,144, r = 8, p = 1) and the key cache. They begin after a
full epoch of attestations, at evenly spaced points of the slot, and alternate between SIGTERM and SIGKILL. To avoid one
derivation per key, this script writes the key cache itself.

Exits 0 only if attestations reach the chain after every start, nothing is slashable, and the restarts' medians are within 1.5
times the baseline release's. The first start is a single sample, and has no limit.
"""
import argparse
import hashlib
import os
import sys
import time

from harness.baseline import Samples, compare
from harness.cluster import Chain, Instance, primary_argv
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.rig import start_rig
from harness.scrypt_keystores import (
    LIGHT,
    ORDINARY,
    aes_ctr,
    derive,
    secret,
    write_keystores,
)

SLOTS_PER_EPOCH = 32
# The first full epoch. Doppelganger detection is inactive in a chain's first two epochs.
EPOCH = 4
BLOCK_MS = 500
OTHER_VALIDATORS = 100_000
FIRST_START = "First start: ready, s"
CACHE_MAGIC = b"holdfast opened keystores 1\n"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove start-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--validators", type=int, default=10_000, help="number of keys (default 10,000)")
    parser.add_argument("--restarts", type=int, default=4, help="number of restarts (default 4)")
    parser.add_argument("--slot-ms", type=int, help="slot duration (default 2,000; longer with more than 20,000 keys)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if not 1000 <= options.validators <= 1_000_000:
        parser.error("--validators must be from 1000 to 1000000")
    if options.restarts < 1:
        parser.error("--restarts must be at least 1")
    if options.slot_ms is None:
        options.slot_ms = min(12, max(2, options.validators // 10_000)) * 1000
    if options.slot_ms < 1000 or options.slot_ms % 1000:
        parser.error("--slot-ms must be a positive multiple of 1000")
    return options


def read_files(folder: str) -> dict[str, bytes]:
    contents = {}
    for name in os.listdir(folder):
        with open(os.path.join(folder, name), "rb", buffering=0) as file:
            contents[name] = file.read()
    return contents


def gcm_multiples(hash_key: int) -> list[list[int]]:
    """For each byte of a block, the products of its 256 values with the hash key (NIST SP 800-38D)."""
    tables = []
    for _ in range(16):
        table = [0]
        for _ in range(8):
            table = [entry ^ term for entry in table for term in (0, hash_key)]
            hash_key = (hash_key >> 1) ^ (0xE1 << 120 if hash_key & 1 else 0)
        tables.append(table)
    return tables


def aes_gcm(key: bytes, nonce: bytes, associated: bytes, plain: bytes) -> bytes:
    """Returns the ciphertext and the tag. `openssl enc` has no GCM mode."""
    tables = gcm_multiples(int.from_bytes(aes_ctr(key, bytes(16), bytes(16)), "big"))
    stream = aes_ctr(key, nonce + (1).to_bytes(4, "big"), bytes(16) + plain)
    mask, cipher = stream[:16], stream[16:]
    hashed = b"".join(part + bytes(-len(part) % 16) for part in (associated, cipher))
    hashed += b"".join((8 * len(part)).to_bytes(8, "big") for part in (associated, cipher))
    state = 0
    for offset in range(0, len(hashed), 16):
        block = (state ^ int.from_bytes(hashed[offset:offset + 16], "big")).to_bytes(16, "big")
        state = 0
        for table, byte in zip(tables, block, strict=True):
            state ^= table[byte]
    return cipher + (state ^ int.from_bytes(mask, "big")).to_bytes(16, "big")


def key_cache(keystores: str, count: int) -> bytes:
    """The key cache that a first start with these keystores would write (shared/signing/keystore_cache.cpp)."""
    files = read_files(keystores)
    salt, nonce = os.urandom(32), os.urandom(12)
    digests = b"".join(hashlib.sha256(files[f"keystore-{index:04}.json"]).digest() for index in range(count))
    head = salt + count.to_bytes(4, "big") + digests
    return CACHE_MAGIC + head + nonce + aes_gcm(derive(salt, ORDINARY), nonce, head, b"".join(map(secret, range(count))))


class Starts:
    """The chain, the protectors and the primary's files."""

    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self.run, self.count = run, options.validators
        self.timeout = 60 + self.count / 500
        sources = run.path("sources")
        Chain(run, nodes=1, validators=self.count, keystores=sources, genesis_delay_ms=3_600_000).process.kill()  # for its keys
        write_keystores(run.path("light"), sources, self.count, LIGHT)
        write_keystores(run.path("standard"), sources, self.count, ORDINARY)
        self.cache = key_cache(run.path("standard"), self.count)
        os.mkdir(run.path("data"), 0o700)
        os.sync()  # so that the protectors' flushes do not wait for these files
        # Leaves time for the first start before EPOCH begins.
        lead = 1 + (10_000 + self.count) // options.slot_ms
        rig = start_rig(run, validators=self.count, preset="mainnet", slot_ms=options.slot_ms, block_at=BLOCK_MS / options.slot_ms,
                        genesis_delay_ms=0, writes_keys=False,
                        sim_options=["--others", OTHER_VALIDATORS, "--start-slot", EPOCH * SLOTS_PER_EPOCH - lead])
        self.chain, self.cluster = rig.chain, rig.cluster

    def primary(self, keystores: str, *options: str) -> Instance:
        """Not started."""
        return Instance(self.run, "primary", lambda *listeners: primary_argv(
            self.chain.nodes, self.run.path(keystores), self.cluster.file, *listeners, "--data-dir", self.run.path("data"),
            "--fee-recipient", "0x" + "f0" * 20, *options), control=False)

    def install_cache(self) -> None:
        with open(os.open(self.run.path("data/opened-keystores"), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
            file.write(self.cache)

    def arrivals(self, slot: int) -> list[float]:
        """The wall-clock times at which the chain accepted the slot's attestations."""
        return [self.chain.time.start_of(slot) + item["us"] / 1e6 for item in self.chain.received(slot)["received"]]

    def measure(self, primary: Instance, samples: Samples, restart: bool) -> None:
        """Starts the primary and returns once a slot that began after it was ready is over."""
        clock = self.chain.time
        begun = time.time()
        first = clock.slot(begun)
        primary.start().process.wait_line(r"\d+ keys loaded", self.timeout)
        loaded = time.time()
        wait_until(lambda: primary.ask("/readyz")[0] == 200, self.timeout, "the primary to be ready",
                   describe=lambda: "\n" + primary.process.last_lines())
        ready = time.time()
        wait_until(lambda: self.arrivals(clock.slot()) and clock.slot() > clock.slot(ready), self.timeout, "an attestation",
                   meanwhile=lambda: time.sleep(0.2), describe=lambda: "\n" + primary.process.last_lines())
        last = clock.slot()
        clock.wait_slot(last, 0.9)
        arrivals = {slot: self.arrivals(slot) for slot in range(first, last + 1)}
        attested = min(at for times in arrivals.values() for at in times if at > begun)
        if restart:
            for name, moment in (("keys loaded", loaded), ("ready", ready), ("first attestation", attested)):
                samples.add(f"Restart: {name}, s", moment - begun)
        else:
            samples.add(FIRST_START, ready - begun)


def measure(options: argparse.Namespace, samples: Samples) -> None:
    with Run("start-speed", keep=options.keep_logs) as run:
        rig = Starts(run, options)
        clock = rig.chain.time
        primary = rig.primary("light", "--doppelganger-detection", "off")
        rig.measure(primary, samples, restart=False)
        # A restart skips the doppelganger wait only for keys that this installation has signed with.
        full_epoch = clock.epoch_of(clock.slot() - 2) + 1
        rig.install_cache()
        clock.wait_slot(clock.first_slot(full_epoch + 1))
        for number in range(options.restarts):
            killed, point = number % 2 == 1, (number + 0.5) / options.restarts
            if not killed:
                primary.process.stop()  # finishes the slot's duties first
            slot = clock.slot()
            clock.wait_slot(slot + 1 if clock.slot(time.time() - point * clock.slot_ms / 1000) == slot else slot, point)
            primary.kill()
            primary = rig.primary("standard")
            rig.measure(primary, samples, restart=True)
        if rig.chain.totals([]).slashable:
            samples.problems.append("slashable messages")
            run.keep()


def main() -> int:
    options = arguments()
    return conclude("start-speed", lambda: compare(lambda samples: measure(options, samples), limits={FIRST_START: None}))


if __name__ == "__main__":
    sys.exit(main())
