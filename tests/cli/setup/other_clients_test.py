"""Goal: `holdfast setup` refuses, and `check` warns of, another validator client's enabled unit while a copy of the keys remains, and never
of a plain beacon node. Method: units in the forms that staking guides use, below each machine's root."""
import re
import shutil
from pathlib import Path

from installed_pair import PairTest
from machine import Machine

FILES = {
    "etc/teku.yaml": 'network: hoodi\nvalidator-keys:\n  - "/srv/keys:/srv/passwords"\n',
    "etc/teku-node.yaml": 'data-path: "/srv/empty"\n# validator-keys: "/srv/keys:/srv/keys"\nvalidators-graffiti: x\n',
    "etc/nimbus.toml": 'data-dir = "/srv/nimbus"\n',
    "etc/client.env": 'ARGS="--network hoodi vc --token SECRET"\n',
    "opt/start.sh": '#!/bin/sh\nBIN=/opt/lighthouse\nexec "$BIN" vc\n',
    "opt/prysm.sh": '#!/bin/sh\nvalidator "$@"\n',
    "etc/systemd/system/overridden.service.d/override.conf": "[Service]\nExecStart=\nExecStart=/usr/bin/teku --data-path=/srv/empty\n",
}
# Their own folders do not show the keys.
CLIENTS = {
    "lighthousevalidator": "/usr/local/bin/lighthouse \\\n# comment\n  --network hoodi \\\n  vc",
    "prysm": "/usr/local/bin/validator --wallet-dir=/srv/empty",
    "prysm-script": "/opt/prysm.sh validator --hoodi",
    "teku-separate": "/usr/local/bin/teku/bin/teku validator-client",
    "nimbus_validator_client": "/usr/bin/nimbus_validator_client --data-dir=/srv/empty",
    "lodestar": "/usr/bin/node /opt/lodestar/bin/lodestar.js validator",
    "environment": "/usr/bin/lighthouse $ARGS\nEnvironmentFile=-/etc/client.env",
    "script": "/opt/start.sh",
    "shell": "/bin/bash -c 'cd /opt && ./lighthouse vc'",
    "container": "/usr/bin/docker run --name beacon sigp/lighthouse:latest lighthouse vc",
    "screen": "/usr/bin/screen -DmS teku /usr/bin/lighthouse vc",
    "yarn": "/usr/bin/yarn lodestar validator",
    "validator-mainnet": "/usr/bin/docker compose up",
    "validator": "/usr/bin/docker compose up",
}
CLIENTS_WITH_KEYS = {
    "lighthouse": "/usr/bin/lighthouse validator_client --datadir /srv/nimbus",
    "teku": "/usr/local/bin/teku/bin/teku --validator-keys=/srv/keys:/srv/passwords",
    "teku-file": "/usr/bin/teku -c /etc/teku.yaml",
    "teku-api": "/usr/bin/teku --data-path /srv/teku",
    "teku-environment": '/usr/bin/teku\nEnvironment="TEKU_VALIDATOR_KEYS=/srv/keys:/srv/keys"',
    "nimbus": "/usr/bin/nimbus_beacon_node --data-dir=${DIR}/nimbus\nEnvironment=DIR=/srv",
    "nimbus-file": "/usr/bin/nimbus_beacon_node --config-file=/etc/nimbus.toml",
    "template@nimbus": "/usr/bin/nimbus_beacon_node --data-dir=/srv/%i",
    "consensus": "/usr/local/bin/grandine --keystore-dir /srv/keys",
}
HARMLESS = {
    "lighthousebeacon": "/usr/bin/lighthouse bn --datadir /srv/nimbus --validator-monitor-auto --graffiti validator",
    "prysmbeacon": "/opt/prysm.sh beacon-chain --datadir /srv",
    "lodestarbeacon": "/usr/bin/lodestar beacon --dataDir /srv",
    "tekubeacon": "/usr/bin/teku --config-file=/etc/teku-node.yaml --validators-proposer-default-fee-recipient=0x1",
    "nimbusbeacon": "/usr/bin/nimbus_beacon_node --data-dir=/srv/empty",
    "grandine": "/usr/bin/grandine --data-dir /srv",
    "overridden": "/usr/bin/teku --validator-keys=/srv/keys:/srv/keys",
    "geth": "/usr/bin/geth --datadir /home/validator",
    "validator-monitor": "/usr/bin/validator-monitor",
    "eth-validator": "/usr/bin/holdfast run --keystores /srv/keys",
}


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def enable(machine: Machine, name: str, command: str = "/usr/bin/lighthouse vc", folder: str = "etc/systemd/system") -> Path:
    file = Path(folder, re.sub("@.*", "@", name) + ".service")
    write(machine.root / file, f"[Unit]\nDescription=Validator node\n\n[Service]\nExecStart = {command}\n")
    link = Path(machine.root, folder, "default.target.wants", name + ".service")
    link.parent.mkdir(exist_ok=True)
    link.symlink_to("/" / file)
    return link


def warned(output: str) -> set[str]:
    return set(re.findall(r"(\S+)\.service is enabled", output))


class OtherClients(PairTest):
    nodes = 2
    validators = 2
    proposals_of_ours = 0

    def test_only_units_that_can_sign_are_reported_while_the_keys_remain(self) -> None:
        machine = self.make_machine()
        for name, text in FILES.items():
            write(Path(machine.root, name), text)
        for folder in ("keys", "nimbus/validators/one", "teku/validator/key-manager/local"):
            shutil.copytree(self.keystores, machine.path("srv", folder))
        enable(machine, "first")
        self.assertEqual(warned(machine.holdfast("setup", *self.inputs(), *machine.ports(), code=1)), {"first"})
        self.assertFalse(Path(machine.settings("primary.toml")).exists())
        Path(machine.root, "etc/systemd/system/default.target.wants/first.service").unlink()
        machine.holdfast("setup", *self.inputs(), *machine.ports())
        for name, command in (CLIENTS | CLIENTS_WITH_KEYS | HARMLESS).items():
            enable(machine, name, command)
        enable(machine, "of-user", folder="home/staker/.config/systemd/user")
        enable(machine, "disabled").unlink()
        enable(machine, "masked", folder="lib/systemd/system")
        Path(machine.root, "etc/systemd/system/masked.service").symlink_to("/dev/null")
        for output in (machine.holdfast("setup"), machine.check()):
            self.assertEqual(warned(output), {*CLIENTS, *CLIENTS_WITH_KEYS, "of-user"})
            self.assertIn("sudo systemctl disable --now lighthousevalidator.service", output)
            self.assertNotIn("disable --now teku.service", output)
            self.assertNotIn("SECRET", output)
        shutil.rmtree(self.keystores)
        self.assertEqual(warned(machine.check()), set(CLIENTS_WITH_KEYS))
        shutil.rmtree(machine.path("srv"))
        self.assertEqual(warned(machine.check()), set())

    def test_a_client_with_only_other_keys_permits_the_setup(self) -> None:
        machine = self.make_machine()
        shutil.copytree(self.set_aside(0), machine.path("srv", "other", "validators"))
        enable(machine, "other", "/usr/bin/lighthouse vc --datadir /srv/other")
        self.assertEqual(warned(machine.holdfast("setup", *self.inputs(), *machine.ports())), {"other"})

    def test_a_pair_knows_where_its_keys_came_from(self) -> None:
        key, source = self.pubkeys()[0], self.set_aside(0)
        self.install()
        machine = self.machines["secondary"]
        link = enable(machine, "validator")
        for output in (machine.holdfast(*self.install_words("secondary")), machine.check()):
            self.assertIn(self.keystores + " still holds 1 of", output)
        shutil.rmtree(self.keystores)
        add = ("secondary", "add", "--from", source, "--new-validators")
        self.assertIn(source + " still holds 1 of", self.keys(*add, code=1))
        link.unlink()
        self.keys(*add)
        enable(machine, "validator")
        self.assertIn(source + " still holds 1 of", machine.check(code=None))
        self.keys("secondary", "delete", key)
        self.assertEqual(warned(machine.check(code=None)), set())
