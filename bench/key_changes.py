"""Measures changes of keys and settings in a pair, in real time. Fleet runs in virtual time, and needs a dev build.

    export PYTHONPATH=tests:tests/scenarios:tests/end_to_end:packaging
    HOLDFAST_BIN=build/release/bin python3 bench/key_changes.py OneSetting ManyKeys
    HOLDFAST_BIN=build/dev/bin python3 bench/key_changes.py Fleet
"""

import hashlib
import json
import os
import pathlib
import shutil
import statistics
import time
import unittest
from typing import Any
from unittest import mock

import key_moves_test
from harness import http_json
from harness.processes import free_port, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, NO_DETECTION, RigTest
from prove_loop_stall import LIMIT_MS, longest_turns, preload

TOKEN = "5" * 64
KEYS_PER_REQUEST = 1000
ADDED = 10_000


class PairBenchmark(RigTest):
    simulated = False
    nodes = members = quorum = 1
    validators = 4
    slot_ms = 12000

    def start_instances(self) -> None:
        token = pathlib.Path(self.run_.path("token"))
        token.write_text(TOKEN, encoding="ascii")
        token.chmod(0o600)
        self.ports = {name: free_port() for name in ("primary", "secondary")}
        options = {
            f"{name}_options": [
                *("--data-dir", self.make_directory(name), "--fee-recipient", FEE_RECIPIENT, *NO_DETECTION),
                *("--keymanager-listen", f"127.0.0.1:{port}", "--keymanager-token-file", str(token)),
            ]
            for name, port in self.ports.items()
        }
        with mock.patch.dict(os.environ, preload(self.run_)):
            self.start_pair(**options)

    def api(self, method: str, path: str, body: object) -> Any:
        url = f"http://127.0.0.1:{self.ports['primary']}/eth/v1/{path}"
        status, text = http_json.request(method, url, body, 300, {"Authorization": "Bearer " + TOKEN})
        self.assertIn(status, (200, 202), text)
        return json.loads(text) if text else None

    def change_keys(self, method: str, path: str, body: object, expected: str) -> None:
        self.assertEqual({one["status"] for one in self.api(method, path, body)["data"]}, {expected})

    def wait_for_keys(self, count: int) -> None:
        def has_them() -> bool:
            return all((one.health() or {}).get("configuration", {}).get("key_count") == count for one in self.pair.both)

        wait_until(has_them, 600, f"{count} keys at both instances")


class OneSetting(PairBenchmark):
    def written(self) -> int:
        """Bytes, by both instances, including those sent."""
        texts = [pathlib.Path(f"/proc/{one.process.pid}/io").read_text(encoding="ascii") for one in self.pair.both]
        return sum(int(text.split("wchar: ")[1].split()[0]) for text in texts)

    def test_its_cost_does_not_depend_on_the_number_of_keys(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 1))
        keys = ["0x" + hashlib.sha384(str(index).encode()).hexdigest() for index in range(50_000)]
        costs: list[tuple[float, float]] = []
        for first, end in (0, 100), (100, len(keys)):
            for at in range(first, end, 10 * KEYS_PER_REQUEST):
                part = [{"pubkey": key, "url": signer.url} for key in keys[at : min(end, at + 10 * KEYS_PER_REQUEST)]]
                self.change_keys("POST", "remotekeys", {"remote_keys": part}, "imported")
            self.wait_for_keys(self.validators + end)
            time.sleep(15)
            began, written, times = time.time(), self.written(), []
            for key in keys[:100]:
                before = time.monotonic()
                self.api("POST", f"validator/{key}/feerecipient", {"ethaddress": f"0x{end:040}"})
                times.append(time.monotonic() - before)
            costs.append((statistics.median(times) * 1000, (self.written() - written) / len(times) / 1000))
            time.sleep(5)
            longest = longest_turns(self.run_.path("turns"), self.primary.process.pid, began)["cpu_ms"]
            print(f"{end} keys: {costs[-1][0]:.1f} ms and {costs[-1][1]:.0f} kB per request; longest iteration {longest:.0f} ms")
        for few, many in zip(*costs, strict=True):
            self.assertLess(many, 2 * few)


class ManyKeys(PairBenchmark):
    validators = 4 + ADDED
    sim_options = ("--others", 128, "--undeposited", f"4:{ADDED}")

    def start_instances(self) -> None:
        self.aside = pathlib.Path(self.make_directory("aside"))
        for file in pathlib.Path(self.keystores).glob("keystore-*"):
            if int(file.stem.split("-")[1]) >= 4:
                shutil.move(file, self.aside)
        super().start_instances()

    def test_adding_and_deleting_them_moves_no_duty(self) -> None:
        files = sorted(self.aside.glob("*.json"))
        parts = [files[at : at + KEYS_PER_REQUEST] for at in range(0, len(files), KEYS_PER_REQUEST)]
        generation, began = self.protectors[0].status()["generation"], time.time()
        for part in parts:
            passwords = [file.with_suffix(".txt").read_text(encoding="utf-8").strip() for file in part]
            body = {"keystores": [file.read_text(encoding="utf-8") for file in part], "passwords": passwords}
            self.change_keys("POST", "keystores", body, "imported")
        self.wait_for_keys(4 + ADDED)
        added = time.time()
        for part in parts:
            keys = ["0x" + json.loads(file.read_text(encoding="utf-8"))["pubkey"] for file in part]
            self.change_keys("DELETE", "keystores", {"pubkeys": keys}, "deleted")
        self.wait_for_keys(4)
        longest = max(longest_turns(self.run_.path("turns"), one.process.pid, began)["cpu_ms"] for one in self.pair.both)
        moves = int(self.protectors[0].status()["generation"]) - int(generation)
        print(f"added in {added - began:.0f} s, deleted in {time.time() - added:.0f} s; {moves} moves; longest iteration {longest:.0f} ms")
        self.assertEqual(moves, 0)
        self.assertLess(longest, LIMIT_MS)


class Fleet(key_moves_test.CustomersMove):
    leaving, staying, arriving = range(100), range(100, 2000), range(2000, 2500)
    validators = arriving.stop
    slot_ms = 12000
    sim_options = ("--others", 6000)  # so that the chain finalizes during the outage, and the second signer can begin


if __name__ == "__main__":
    unittest.main()
