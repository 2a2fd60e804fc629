"""Goal: `holdfast keys delete` loses no key or setting, and gives no key to two clients. Method: drawn additions and removals in
every folder layout, and directed cases on an installed pair, in virtual time. HOLDFAST_TEST_SEED selects the sequences."""
import collections
import json
import os
import random
import re
import shlex
import shutil
import tomllib
from pathlib import Path

from harness import clock
from harness.processes import program, run_program, wait_until
from harness.rig import RigTest
from harness.scrypt_keystores import backup_password
from installed_pair import HOSTS, PairTest
from intent import can_decrypt
from key_layouts import LAYOUTS, KeyFolder
from machine import LONG

KEYS_PER_LAYOUT = 6
CLIENT_OWNED = ("lighthouse", "web3signer", "prysm")  # without a running instance, only --all takes keys from them
DESTINATIONS = ("out/a", "out/a/", "out/a/old", "out/a-disabled", "out/b", "out/b/../a", "out", "link", ".", "keys/old", "keys/new",
                "keys-passwords", "volume", "volume/leaving", "secrets", "passwords")


def keys_below(folder: Path) -> set[str]:
    """What a client finds that searches subfolders, and ignores Holdfast's settings."""
    files = [Path(at, name) for at, _, names in os.walk(folder, followlinks=True) for name in names if name.endswith(".json")]
    return {"0x" + content["pubkey"] for content in (json.loads(file.read_text()) for file in files) if "crypto" in content}


class DrawnRemovals(RigTest):
    nodes = members = quorum = 1
    validators = KEYS_PER_LAYOUT * len(LAYOUTS)
    writes_keys = False

    def start_instances(self) -> None:
        self.indices = {key: index for index, key in enumerate(self.chain.public_keys()[:self.validators])}
        self.outcomes: collections.Counter[str] = collections.Counter()

    def settings_of(self, key: str) -> dict[str, object]:
        return {"fee_recipient": f"0x{self.indices[key] + 1:040}", "gas_limit": 30_000_000 + self.additions[key]}

    def add(self) -> None:
        """A key that returns is taken from its client first. Its files may stay there."""
        absent = [key for key in self.keys if key not in self.signing]
        if not absent:
            return
        key = self.draw.choice(absent) if self.additions else absent[0]
        if key in self.additions:
            self.protection("lift", key)
        for keys in self.clients.values():
            keys.discard(key)
        self.additions[key] += 1
        self.signing.add(key)
        self.folder.add(key, self.indices[key])
        (self.folder.path / "settings.toml").write_text("".join(
            f'[keys."{one}"]\n' + "".join(f"{name} = {json.dumps(value)}\n" for name, value in self.settings_of(one).items())
            for one in sorted(self.additions)))

    def halt(self) -> None:
        """The operator runs the key in a client that got it from a backup."""
        key = self.draw.choice(sorted(self.additions))
        self.protection("halt", key)
        self.signing.discard(key)

    def remove(self, to: str = "", everything: bool = False) -> int:
        to = f"{self.folder.base}/{to or self.draw.choice(DESTINATIONS)}"
        named = [] if everything or self.draw.random() < (0.6 if self.folder.layout in CLIENT_OWNED else 0.1) else self.draw.sample(sorted(self.additions), self.draw.randint(1, 2))
        before = {folder: keys_below(folder) for folder in self.clients}
        done = run_program([program("holdfast"), "keys", "delete", *(named or ["--all"]), "--to", to, "--keystores", self.folder.path,
                            *self.folder.options, "--cluster", self.cluster.file])
        self.log += f"\ndelete {[self.indices[key] for key in named]} --to {to}: {done.returncode}\n{done.stderr}"
        moved, destination = done.returncode in (0, 3), Path(to).resolve()
        self.outcomes["moved" if moved else "refused"] += 1
        if moved:
            leaving = self.signing.intersection(named or self.signing)
            self.signing -= leaving
            # Each command that stops keys is for a new client.
            self.clients[destination] = leaving or self.clients.get(destination, set())
            self.assertEqual(keys_below(destination), self.clients[destination], self.log)
            before.pop(destination, None)
            for key in leaving:
                self.assertEqual(tomllib.loads((destination / "settings.toml").read_text())["keys"][key], self.settings_of(key), self.log)
                self.assertIn(key, (destination / "slashing_protection.json").read_text())
        for folder, keys in before.items():
            self.assertTrue(not self.clients[folder] or keys_below(folder) == keys, f"{folder} has changed: {self.log}")
        return int(done.returncode)

    def judge(self) -> None:
        halts = self.protection("halts", "--json")
        for key in self.additions:
            self.assertEqual(key in halts, key not in self.signing, self.log)
            intact = self.folder.is_intact(key)
            self.assertTrue(intact or (key not in self.signing and can_decrypt(key, self.indices[key], self.folder.base)), key + self.log)
        for folder, keys in self.clients.items():
            self.assertTrue(all(can_decrypt(key, self.indices[key], folder) for key in keys), self.log)

    def run_sequence(self, layout: str, first: int) -> None:
        self.draw = random.Random(os.environ.get("HOLDFAST_TEST_SEED", "1") + layout)
        self.folder = KeyFolder(Path(self.make_directory(layout)), layout, first)
        (self.folder.base / "out/a").mkdir(parents=True)
        (self.folder.base / "link").symlink_to("out/a")
        self.keys = list(self.indices)[first:first + KEYS_PER_LAYOUT]
        self.additions: collections.Counter[str] = collections.Counter()
        self.signing: set[str] = set()
        self.clients: dict[Path, set[str]] = {}
        self.log = ""
        for step in ["add"] * 4 + self.draw.choices(("add", "halt", "remove"), (4, 1, 8), k=24) + ["add"]:
            getattr(self, step)()
            self.judge()
        self.assertIn(self.remove("last", everything=True), (0, 3), self.log)
        self.judge()

    def test_no_key_is_lost_or_given_to_two_clients(self) -> None:
        for number, layout in enumerate(LAYOUTS):
            with self.subTest(layout):
                self.run_sequence(layout, number * KEYS_PER_LAYOUT)
        self.assertGreater(min(self.outcomes["moved"], self.outcomes["refused"]), 2 * len(LAYOUTS))


class PairRemovals(PairTest):
    nodes = 2
    validators = 4
    proposals_of_ours = 0

    def test_a_key_reaches_only_the_destination_of_the_command_that_stopped_it(self) -> None:
        keys, (first, second, third) = self.pubkeys(), (Path(self.run_.path(name)) for name in ("a", "b", "c"))
        self.install()
        self.keys("primary", "delete", keys[0], "--to", first)
        for selection in ([keys[1]], keys[:2], ["--all"]):
            self.assertIn("may be running elsewhere", self.keys("secondary", "delete", *selection, "--to", first, code=1))
        self.assertIn("for another client", self.keys("primary", "backup", *backup_password(self.run_.folder),
                                                      "--all", "--to", first / "backup", "--keystores",
                                                      self.machines["primary"].settings("keystores"), code=2))
        self.assertIn("give them to no other", self.keys("primary", "delete", keys[0], "--to", first))
        self.cluster_command("primary", "lift", keys[0])
        self.keys("primary", "add", "--from", first)
        self.keys("primary", "delete", keys[0], "--to", second)
        self.assertIn("may be running elsewhere", self.keys("secondary", "delete", keys[0], "--to", first, code=1))
        self.keys("secondary", "delete", *keys[:2], "--to", third)
        self.assertEqual((keys_below(third), keys_below(Path(f"{third}-disabled"))), ({keys[1]}, {keys[0]}))

    def test_an_index_selects_its_key_or_is_reported_as_unknown(self) -> None:
        to = Path(self.run_.path("to"))
        self.install()
        self.assertIn("lists a validator with the index 123456", self.keys("primary", "delete", "1", "123456", "--to", to, code=2))
        self.assertFalse(to.exists())
        self.keys("primary", "delete", "1", "--to", to)
        self.assertEqual(keys_below(to), {self.pubkeys()[1]})

    def test_a_halted_key_is_reported_by_the_standby_and_by_its_removal(self) -> None:
        key, to = self.pubkeys()[0], Path(self.run_.path("to"))
        self.install()
        self.instance("primary", "failover")
        self.cluster_command("primary", "halt", key)
        self.wait_verdict("primary", "Signing", "NOT FOR ALL VALIDATORS")
        self.assertIn(f'"disabled_folder":"{to}-disabled"', self.keys("primary", "delete", key, "--to", to, "--json", code=3))
        self.assertIn(f"Keep {to}-disabled", self.keys("primary", "delete", key, "--to", to))
        self.assertIn("for another client", self.keys("primary", "backup", *backup_password(self.run_.folder),
                                                      "--all", "--to", f"{to}-disabled/backup", "--keystores",
                                                      self.machines["primary"].settings("keystores"), code=2))

    def test_a_copy_must_not_depend_on_the_original(self) -> None:
        key, to = self.pubkeys()[0], Path(self.make_directory("to"))
        self.install()
        original = Path(self.machines["primary"].settings("keystores", key + ".json"))
        shutil.copy(original, to)
        (to / f"{key}.txt").symlink_to(original.with_suffix(".txt"))
        self.assertIn("is outside that folder", self.keys("primary", "delete", key, "--to", to, code=1))

    def test_a_key_that_only_the_other_instance_has_is_not_destroyed(self) -> None:
        key, source, to = self.pubkeys()[0], self.set_aside(0), self.make_directory("to")
        self.install()
        self.keys("primary", "add", "--from", source, "--new-validators")
        self.keys("primary", "delete", key, "--to", self.run_.path("away"))
        self.machines["primary"].stop("primary")
        self.cluster_command("secondary", "lift", key)
        self.keys("secondary", "add", "--from", self.run_.path("away"), code=3)
        self.machines["secondary"].stop("secondary")
        self.restart("primary")
        self.keys("primary", "delete", "--all", "--to", to + "/first", code=3)
        self.machines["secondary"].holdfast(*self.install_words("secondary"), "--wait", "1s", code=None)
        clock.sleep(30)
        self.keys("secondary", "delete", "--all", "--to", to + "/second")
        self.assertTrue(can_decrypt(key, 0, to))

    def leave_during_growth(self, step: int) -> None:
        first, secondary, witness = (self.make_machine(name) for name in ("first", "secondary", "witness"))
        self.machines = {"primary": first}
        first.holdfast("setup", *self.inputs(), *first.ports())
        growing = first.begin("setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"])
        growing.wait_line("continues automatically", 60)
        secondary.begin("setup", "install", first.settings("cluster/archives/secondary.tar.gz"), "--status-port", secondary.status_port,
                        "--beacon-nodes", self.chain.nodes[1])
        witness.begin("setup", "install", first.settings("cluster/archives/witness.tar.gz"))
        growing.wait_line(f"Step {step} of 2", LONG)
        before = first.read("primary.toml").partition("\ncluster")[2].splitlines()[0]
        wait_until(lambda: before not in first.read("primary.toml"), LONG, "the handover to the standby")
        first.interrupt(growing)
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators)
        refusals = first.holdfast("setup", "grow", "--cancel", code=1), self.keys("primary", "delete", "--all", code=1)
        advice = [re.findall(r"second instance.*`holdfast protection halt KEY\.\.\. (.*?)`", refusal) for refusal in refusals]
        self.assertEqual((advice[0], len(advice[0])), (advice[1], 1), refusals)
        self.holdfast("protection", "halt", *self.pubkeys(), *shlex.split(advice[0][0]))
        self.assertEqual(self.attested(self.next_epoch()), set())
        self.holdfast("protection", "export", "--while-signing", self.run_.path("export.json"), *shlex.split(advice[0][0]))

    def test_the_advice_stops_the_standby_of_the_first_growth_step(self) -> None:
        self.leave_during_growth(1)

    def test_the_advice_stops_the_standby_of_the_second_growth_step(self) -> None:
        self.leave_during_growth(2)
