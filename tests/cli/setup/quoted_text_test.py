"""Goal: no command lets a name or a file control the terminal, or echoes megabytes of it. Method: an installed pair in virtual time."""
import json
import pathlib
import signal

from harness import clock
from harness.cluster import program
from harness.processes import run_program
from harness.scrypt_keystores import backup_password
from installed_pair import PairTest

ODD = "a\x1b[2J\r\u009b\u202eb"
HUGE = {"word": "x" * 900_000, "words": "x y " * 200_000, "lines": "x\\n" * 300_000}


class QuotedText(PairTest):
    nodes = 2
    validators = 2

    def assert_harmless(self, *words: object, name: str = "holdfast", size: int = 20_000) -> str:
        done = run_program([program(name), *words], 600)
        printed: str = done.stdout + done.stderr
        self.assertNotRegex(printed[:size], "[\x1b\r\u009b\u202e]", words)
        self.assertLess(len(printed), size, f"{words}: {printed[:300]}")
        return printed

    def test_names_with_control_characters(self) -> None:
        self.install()
        primary = self.machines["primary"]
        cluster = ("--cluster", primary.settings("cluster.toml"))
        keys = ("--keystores", primary.settings("keystores"))
        odd = self.run_.path(ODD)
        for words in (("keys", "backup", *backup_password(self.run_.folder),
                       "--all", "--to", odd + "1", *keys, *cluster), ("protection", "export", "--while-signing", odd + ".json", *cluster),
                      ("protection", "import", odd + ".json", *cluster),
                      ("keys", "delete", self.pubkeys()[0], "--to", odd + "2", *keys, *cluster),
                      ("cluster", "create", "--dir", odd + "3", "--name", "a", "--chain", "hoodi", "--quorum", 1, "--member",
                       "p1=http://127.0.0.1:7701"),
                      ("distributed", "identity", odd + "4", "--url", "https://127.0.0.1:3610"), ("keys", ODD)):
            self.assertIn("a?[2J???b", self.assert_harmless(*words), words)
        self.assert_harmless("--log-format", "json", "--config", odd, name="holdfast-protector")
        self.assert_harmless("--" + ODD, name="holdfast-sim")
        primary.holdfast("set", "--graffiti", "a\u009b\u202eb")
        listed = json.loads(self.assert_harmless("keys", "list", "--json", *keys))
        self.assertIn(json.dumps("a\u009b\u202eb"), json.dumps(listed))

    def test_huge_names_and_values(self) -> None:
        key, folder = self.pubkeys()[0], self.set_aside(0)
        self.install()
        primary = self.machines["primary"]
        root = ("--root", primary.root, "--start", "background")
        for kind, text in HUGE.items():
            for entry in (f'"{text}" = 1', f'fee_recipient = "{text}"', f'gas_limit = "{text}"'):
                with self.subTest(kind=kind, entry=entry[:12]):
                    pathlib.Path(folder, "settings.toml").write_text(f'[keys."{key}"]\n{entry}\n')
                    self.assertIn("settings.toml", self.assert_harmless("keys", "list", "--keystores", folder))
            with self.subTest(kind=kind, file="the running instance's settings"):
                primary.write("keystores/settings.toml", f'[keys."{self.pubkeys()[0]}"]\n"{text}" = 1\n')
                primary.send_signal(primary.pids()["primary"], signal.SIGHUP)
                clock.sleep(90)
                self.assert_harmless("status", "--socket", primary.socket())
                self.assert_harmless("status", "--json", "--socket", primary.socket(), size=60_000)  # it has several copies
                self.assert_harmless("check", *root)
                self.assertLess(max(map(len, primary.logs(1000).splitlines())), 20_000)
            with self.subTest(kind=kind, file="configuration"):
                file = pathlib.Path(self.run_.path("odd.toml"))
                file.write_text(f'"{text}" = 1\n')
                self.assertIn("odd.toml", self.assert_harmless("--config", file, name="holdfast-primary"))
                self.assertIn("odd.toml", self.assert_harmless("cluster", "show", "--cluster", file))
        file.write_text("".join(f"option{number} = 1\n" for number in range(5000)))
        self.assert_harmless("--config", file, name="holdfast-primary")
