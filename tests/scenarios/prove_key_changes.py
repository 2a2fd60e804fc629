"""Imports and deletes keys through an instance's Keymanager API, and kills the instance during each change, 200 times.

Each key is imported with unique slashing-protection data: an attestation in the current epoch and a block in a distinct slot.
After each kill, the restarted instance must not use a key whose data a quorum of protectors has not recorded, nor one that was
reported as `deleted`. Every key reported as `imported` must be present. A key counts as used if it is listed or signs an exit.
Meanwhile the keys perform their duties, and every attestation that reaches the chain is checked against its key's presence and
slashing-protection data.

Prints one JSON line at the end, which shows how far the interrupted changes had progressed. Exits 0 only if there was no
violation and both imports and deletions were interrupted.
"""
import argparse
import collections
import contextlib
import dataclasses
import glob
import json
import os
import random
import sqlite3
import statistics
import sys
import threading
import time

from harness import http_json
from harness.cluster import Primary
from harness.processes import Run, free_port, wait_until
from harness.proof import conclude
from harness.rig import FINALIZING, start_rig

MEMBERS, QUORUM = 4, 3
CONFIGURED, COMING = 8, 6  # permanent keys, and keys that are imported and deleted
PATIENCE = 60.0
LONGER = 1.15  # the kill comes within this multiple of a change's median duration


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove key-changes", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kills", type=int, default=200, help="number of kills (default 200)")
    parser.add_argument("--slot-ms", type=int, default=1000)
    parser.add_argument("--seed", type=int, default=1, help="seed for the kill times")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if options.kills < 1:
        parser.error("--kills must be at least 1")
    return options


@dataclasses.dataclass
class Change:
    """An import or deletion of one key, with the times of its request and of its response, if any."""
    asked: float
    kind: str  # "import" or "delete"
    epoch: int = -1  # of the attestation in its slashing-protection data
    answered: float | None = None


@dataclasses.dataclass
class Key:
    validator: int
    pubkey: str
    keystore: str
    password: str
    changes: list[Change] = dataclasses.field(default_factory=list)
    slots: set[int] = dataclasses.field(default_factory=set)  # of the blocks in its imported slashing-protection data
    used: bool = False  # by the instance since its last start


class KeyChanges:
    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self.run = run
        rig = start_rig(run, nodes=1, validators=CONFIGURED + COMING, slot_ms=options.slot_ms, sim_options=FINALIZING, members=MEMBERS, quorum=QUORUM)
        self.chain, self.cluster, keystores = rig.chain, rig.cluster, rig.keystores
        self.keys = [self._take(path) for path in sorted(glob.glob(os.path.join(keystores, "*.json")))[CONFIGURED:]]
        self.data, self.port = run.path("data"), free_port()
        os.mkdir(self.data)
        self.primary = Primary(run, self.chain.nodes, keystores, self.cluster,
                               ["--doppelganger-detection", "off", "--data-dir", self.data, "--keymanager-listen", f"127.0.0.1:{self.port}"])
        self.wrong: list[str] = []
        self.steps: collections.Counter[str] = collections.Counter()
        self.votes = 0
        self._looked = 0  # slots below this one have been checked
        self._slot = 0  # of the block in the last imported data
        self._took: dict[str, list[float]] = {"import": [], "delete": []}

    @staticmethod
    def _take(path: str) -> Key:
        """Removes a keystore from the key directory, so that the instance gets it only through the API."""
        beside = path.removesuffix(".json") + ".txt"
        with open(path) as keystore, open(beside) as password:
            text, word = keystore.read(), password.read().strip()
        os.remove(path)
        os.remove(beside)
        number = int(os.path.basename(path).removesuffix(".json").rsplit("-", 1)[1])
        return Key(number, "0x" + json.loads(text)["pubkey"].removeprefix("0x"), text, word)

    def ask(self, method: str, path: str, body: object = None) -> tuple[int, dict[str, list[dict[str, str]]]]:
        with open(os.path.join(self.data, "keymanager-token")) as file:
            token = file.read().strip()
        status, text = http_json.request(method, f"http://127.0.0.1:{self.port}{path}", body, PATIENCE, {"Authorization": "Bearer " + token})
        return status, json.loads(text) if text else {}

    def listed(self) -> set[str] | None:
        """The keys that were imported through the API; None while the API does not respond."""
        try:
            status, answer = self.ask("GET", "/eth/v1/keystores")
        except (http_json.HttpError, OSError):
            return None
        return {str(key["validating_pubkey"]) for key in answer["data"] if not key["readonly"]} if status == 200 else None

    def wait_started(self) -> set[str]:
        return set(wait_until(lambda: [found] if (found := self.listed()) is not None else None, PATIENCE, "the Keymanager API to respond")[0])

    def signs(self, key: Key) -> bool:
        """Whether the instance signs an exit with this key. The exit is only returned, never published."""
        def answer() -> int | None:
            status = self.ask("POST", f"/eth/v1/validator/{key.pubkey}/voluntary_exit")[0]
            return status if status in (200, 404) else None
        return bool(wait_until(answer, PATIENCE, f"a response to the exit request for {key.pubkey}") == 200)

    def recorded(self, key: Key) -> int:
        """The number of protectors that have the key's last imported slashing-protection data, or newer data."""
        wanted = max(key.slots)
        count = 0
        for member in self.cluster.members:
            status, text = http_json.request("GET", f"{member.url}/v1/records?pubkey={key.pubkey}",
                                             headers={"holdfast-cluster": member.status()["cluster"]})
            record = json.loads(text) if status == 200 else {}  # a kill may precede the key's first record
            count += int((record.get("block") or {"slot": "-1"})["slot"]) >= wanted
        return count

    def change(self, key: Key, chance: random.Random, kill: bool = True) -> None:
        """Requests an import or deletion, kills the instance during it, and restarts the instance."""
        kind = "delete" if key.used else "import"
        body: dict[str, object]
        if kind == "delete":
            method, body = "DELETE", {"pubkeys": [key.pubkey]}
            change = Change(time.time(), kind)
        else:
            self._slot = max(self._slot + 1, self.chain.time.slot())
            self.chain.time.wait_slot(self._slot)  # data from the future is rejected
            key.slots.add(self._slot)
            epoch = self.chain.time.epoch_of(self.chain.time.slot())
            history = {"metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
                       "data": [{"pubkey": key.pubkey, "signed_blocks": [{"slot": str(self._slot)}],
                                 "signed_attestations": [{"source_epoch": "0", "target_epoch": str(epoch)}]}]}
            method, body = "POST", {"keystores": [key.keystore], "passwords": [key.password], "slashing_protection": json.dumps(history)}
            change = Change(time.time(), kind, epoch)
        key.changes.append(change)
        word = ""

        def ask() -> None:
            nonlocal word
            try:
                answer = self.ask(method, "/eth/v1/keystores", body)[1]
            except (http_json.HttpError, OSError, ValueError):
                return
            change.answered = time.time()
            word = answer["data"][0]["status"]

        asking = threading.Thread(target=ask)
        asking.start()
        if kill:
            time.sleep(chance.uniform(0, LONGER * statistics.median(self._took[kind])))
            self.primary.kill()
        asking.join()
        if kill:
            self.steps[f"{kind}: {word or self._step(key)}"] += 1
            self.primary.start()
        elif change.answered:
            self._took[kind].append(change.answered - change.asked)
        if word and word != {"import": "imported", "delete": "deleted"}[kind]:
            self.wrong.append(f"the {kind} of {key.pubkey} returned '{word}'")
        self._judge(key, kind, word)

    def _step(self, key: Key) -> str:
        """Describes the state on disk of a change that got no response."""
        folder = os.path.join(self.data, "keymanager")
        row = "none"
        database = os.path.join(folder, "registry.sqlite")
        if os.path.exists(database):
            with contextlib.closing(sqlite3.connect(database)) as registry:
                found = registry.execute("SELECT content FROM registry WHERE name = ?", ["key " + key.pubkey]).fetchone()
            row = json.loads(found[0])["state"] if found else row
        keystore = os.path.exists(os.path.join(folder, "keys", key.pubkey + ".json"))
        history = self.recorded(key) >= QUORUM
        return f"row {row}, {'with' if keystore else 'no'} keystore, history {'recorded' if history else 'not yet recorded'}"

    def _judge(self, changed: Key, kind: str, word: str) -> None:
        listed = self.wait_started()
        for key in self.keys:
            before, key.used = key.used, key.pubkey in listed
            if key is not changed and before != key.used:
                self.wrong.append(f"{key.pubkey} is {'present' if key.used else 'missing'}, although no such change was requested")
            signs = self.signs(key) if key is changed or key.used else False
            if signs != key.used:
                self.wrong.append(f"{key.pubkey} is {'' if key.used else 'not '}listed, but {'signs' if signs else 'does not sign'}")
            if (signs or key.used) and self.recorded(key) < QUORUM:
                self.wrong.append(f"{key.pubkey} is used, but too few protectors have its slashing-protection data")
        if word and changed.used != (kind == "import"):
            self.wrong.append(f"the {kind} of {changed.pubkey} returned '{word}', but was lost in the restart")

    def look_at_votes(self, until: int) -> None:
        """Checks the attestations of the unchecked slots before `until`."""
        keys = {key.validator: key for key in self.keys}
        for slot in range(self._looked, until):
            for vote in self.chain.received(slot)["received"]:
                if vote["validator"] in keys:
                    self.votes += 1
                    self._judge_vote(keys[vote["validator"]], slot, self.chain.time.start_of(slot) + vote["us"] / 1e6)
        self._looked = max(self._looked, until)

    def _judge_vote(self, key: Key, slot: int, when: float) -> None:
        before = [change for change in key.changes if change.asked < when]
        imports = [change for change in before if change.kind == "import"]
        what = f"{key.pubkey} attested in slot {slot}"
        if not imports:
            self.wrong.append(f"{what} before it was imported")
        elif self.chain.time.epoch_of(slot) <= imports[-1].epoch:
            self.wrong.append(f"{what}, in an epoch that its imported data already covers")
        # An attestation in flight may arrive just after the deletion, but one for a later slot was signed after it.
        last = before[-1] if before else None
        if last and last.kind == "delete" and last.answered and last.answered < self.chain.time.start_of(slot):
            self.wrong.append(f"{what} after it was deleted")


def prove(options: argparse.Namespace) -> dict[str, object]:
    chance = random.Random(options.seed)
    with Run("key-changes", keep=options.keep_logs) as run:
        rig = KeyChanges(run, options)
        rig.primary.wait_ready()
        rig.chain.time.wait_slot(rig.chain.time.first_slot(2))  # from then on exits are signed
        for key in [*rig.keys[:3], *rig.keys[:3]]:
            rig.change(key, chance, kill=False)
        for number in range(1, options.kills + 1):
            rig.change(chance.choice(rig.keys), chance)
            rig.look_at_votes(rig.chain.time.slot())
            if not options.json and number % 20 == 0:
                print(f"{number} kills, {rig.votes} attestations, violations: {rig.wrong}", flush=True)
        rig.primary.wait_ready()
        for key in [key for key in rig.keys if not key.used]:
            rig.change(key, chance, kill=False)
        last = rig.chain.time.slot() + 2 * rig.chain.time.slots_per_epoch
        for slot in range(rig.chain.time.slot(), last):  # the simulator keeps only recent epochs
            rig.chain.time.wait_slot(slot + 1)
            rig.look_at_votes(slot)
        slashable = rig.chain.totals([]).slashable
        unanswered = {kind: sum(count for step, count in rig.steps.items() if step.startswith(f"{kind}: row")) for kind in ("import", "delete")}
        holds = not rig.wrong and not slashable and rig.votes > 0 and all(unanswered.values())
        if not holds:
            run.keep()
    return {"proof": "key-changes", "holds": holds, "kills": options.kills, "interrupted": unanswered, "steps": dict(rig.steps.most_common()),
            "votes": rig.votes, "slashable": slashable, "wrong": rig.wrong[:20]}


def main() -> int:
    options = arguments()
    return conclude("key-changes", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
