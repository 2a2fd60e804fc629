"""Goal: a backup restores the default settings, as defaults. Method: the programs in virtual time; each machine is a folder."""
import tomllib

from harness.scrypt_keystores import backup_password
from machine import SetupTest

LATER = "0x" + "5c" * 20


class Defaults(SetupTest):
    validators = 1

    def test_setup_restores_them_and_an_import_reports_them(self) -> None:
        old, new, backup = self.make_machine("old"), self.make_machine("new"), self.run_.path("backup")
        old.holdfast("setup", *self.inputs(), *old.ports())
        old.holdfast("set", "--fee-recipient", LATER, "--graffiti", "ours", "--builder", "on", "--builder-urls", "none", "--gas-limit", 45_000_000)
        option, password = backup_password(self.run_.folder)
        self.holdfast("keys", "backup", "--all", "--to", backup, option, password, "--keystores", old.settings("keystores"),
                      "--cluster", old.settings("cluster.toml"))
        old.end()

        new.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], "--keystores", backup, "--password-file", password,
                     "--slashing-protection-file", backup + "/slashing_protection.json", *new.ports(), start="print")
        wanted = {"fee-recipient": LATER, "graffiti": "ours", "builder": True, "builder-urls": ["none"], "gas-limit": 45_000_000}
        options = tomllib.loads(new.read("primary.toml"))
        self.assertEqual({name: options.get(name) for name in wanted}, wanted)
        self.assertEqual(self.holdfast_json("keys", "list", "--keystores", new.settings("keystores"))["keys"][0]["origins"]["fee_recipient"], "options")

        # A folder without an instance has no defaults.
        folder = self.run_.path("plain")
        printed = self.holdfast("keys", "import", "--from", backup, "--password-file", password, "--to", folder, "--slashing-protection-file", "none")
        self.assertIn("the backup's default graffiti is ours, but this installation's is not set", printed)
        self.assertEqual(self.holdfast_json("keys", "list", "--keystores", folder)["keys"][0]["fee_recipient"], LATER)
