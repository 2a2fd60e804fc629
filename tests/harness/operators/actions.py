"""The operator's actions, done as the manual describes them."""
import shutil
import signal
from pathlib import Path
from typing import Any

from .judge import due_from
from .key_plan import KeyPlan
from .machine import Machine, cut_power, wait_for
from .observer import ADMIN_PORT, FIRST_NODE_PORT, SPARE_NODE, call, health_of
from .record import SLOTS_PER_EPOCH, Trouble
from .site import Command, Site

# A secondary refuses to start unless it can notice a dead primary within a slot. These times need 1.2 s.
SHORT_TIMES = {"poll-interval": "350ms", "poll-timeout": "300ms", "polls-to-suspect": 2, "look-interval": "250ms",
               "look-timeout": "200ms", "witness-age": "750ms"}
PROTECTOR_PORT = 7711
GROW_SLOTS = 12 * SLOTS_PER_EPOCH
SAFETY_STOP_HOLD_SECONDS = 10
KEY_SYNC_SECONDS = 5
NOT_YET = (0, 1)  # exit codes of a setup that does not wait for the first attestation


class Actions:
    """One method for each kind of step. The argument is the step's modifier."""

    def __init__(self, site: Site, newer_programs: Path) -> None:
        self._site, self._newer_programs = site, newer_programs
        self.keys = KeyPlan(site)
        self._cluster_folder = Path()
        self._setups: dict[Machine, list[object]] = {}  # the command that set up each machine with an instance

    def _setup_options(self, keystores: Path, history: object = "none") -> list[object]:
        site = self._site
        options = ["--yes", "--beacon-nodes", site.nodes[0], "--keystores", keystores, "--history", history]
        for flag, wanted in ("--new-validators", history != "none"), ("--builder", site.has("builder")):
            if wanted and site.offers(flag, "holdfast", "setup"):
                options.append(flag)
        if site.config["keys"] == "remote" and site.offers("--remote-signer", "holdfast", "setup"):
            listed = site.new_path("remote-keys.txt")
            listed.write_text(self.keys.signer_list())
            options += ["--remote-signer", site.signer_url, "--remote-signer-keys", listed]
        return options

    def _configure(self, machine: Machine, restored: bool = False) -> None:
        """Adds the options that setup does not ask for."""
        site = self._site
        options: dict[str, Any] = SHORT_TIMES | self.keys.options_for(machine)
        if site.has("builder"):
            options["builder"] = True
        if site.has("earnings"):
            options["history"] = 30
        if site.has("notifications"):
            options["notify"] = [site.servers.notify_url]
        machine.configure(options)
        machine.pin_control_listener()
        if "remote-signer" in options:
            self.keys.write_signer_list(machine)
        # Setup and the backup include the settings of the keys that they copy.
        elsewhere = self.keys.at("signer", "api-remote") if restored else self.keys.at("signer", "api")
        if self.keys.source in ("file", "url") or (self.keys.source == "folder" and elsewhere):
            self.keys.write_settings(machine)

    def _install_single(self, options: list[object], modifier: str, restored: bool = False) -> None:
        site, machine = self._site, self._site.new_machine(1, "primary")
        self._setups = {machine: ["setup", *options]}
        site.run("setup", *options, "--fee-recipient", self.keys.default, "--root", machine.root, "--start", "print",
                 modifier=modifier)
        self._configure(machine, restored)
        site.run("setup", *machine.place, "--wait", "0s", codes=NOT_YET)
        site.machines, self._cluster_folder = [machine], machine.etc / "cluster"

    def _new_machines(self) -> list[Machine]:
        machines = [self._site.new_machine(2, "secondary"), self._site.new_machine(3), self._site.new_machine(4)]
        if self._site.has("names"):
            for machine in machines:
                machine.write_protector_file(PROTECTOR_PORT)
        return machines

    def _hosts(self, others: list[Machine]) -> list[object]:
        second, third, fourth = map(self._site.host, others)
        return ["--secondary", second, "--protector", third, "--protector", fourth, "--protector-port", PROTECTOR_PORT]

    def _install_words(self, machine: Machine, archives: Path) -> list[object]:
        words: list[object] = ["setup", "install", archives / f"{machine.role or machine.member}.tar.gz"]
        if machine.role:
            self._setups[machine] = words
            words += ["--beacon-nodes", self._site.nodes[machine.number - 1]]
        return words

    def _install_pair(self, options: list[object], modifier: str) -> None:
        site, archives = self._site, self._site.new_path("pair")
        primary, others = site.new_machine(1, "primary"), self._new_machines()
        if site.has("names"):
            primary.write_protector_file(PROTECTOR_PORT)
        site.run("setup", "pair", *options, "--fee-recipient", self.keys.default, "--dir", archives,
                 "--primary", site.host(primary), *self._hosts(others))
        for machine in others[1:]:
            site.run(*self._install_words(machine, archives), *machine.place)
        for machine in primary, others[0]:
            site.run(*self._install_words(machine, archives), "--root", machine.root, "--start", "print", modifier=modifier)
            self._configure(machine)
        for machine in primary, others[0]:
            machine.boot()
        site.machines, self._cluster_folder = [primary, *others], archives / "cluster"

    def old_client(self, _modifier: str) -> None:
        """The previous client keeps running. Its node sees blocks late, so its attestations differ from ours."""
        site = self._site
        old = Machine(site.new_path("old-client"), site.programs, 9, "primary")
        site.run("setup", "--yes", "--beacon-nodes", f"http://127.0.0.1:{FIRST_NODE_PORT + SPARE_NODE}", "--keystores",
                 self.keys.folder_with(list(self.keys.places)), "--history", "none", "--fee-recipient", self.keys.default,
                 "--root", old.root, "--start", "print", "--protector-port", 7601, "--status-port", old.status_port)
        old.configure({"doppelganger-detection": "off"})
        call(ADMIN_PORT, "/faults", "POST", {"node": SPARE_NODE, "faults": {"lag_ms": int(site.slot_seconds * 600)}})
        old.boot()

    def install(self, modifier: str) -> None:
        site, keys = self._site, self.keys
        keys.record_settings(list(keys.places), site.now())
        options = self._setup_options(keys.folder_with(keys.at("folder")))
        (self._install_pair if site.config["topology"] == "pair" else self._install_single)(options, modifier)
        for machine in site.instances():
            site.wait_started(machine)
        keys.record_import(keys.at("folder", "signer"))
        if keys.at("api"):
            site.wait_ready(site.machines[0])
            keys.import_through_api(keys.at("api"))
            keys.record_import(keys.at("api"))
        if keys.source == "api":
            keys.own = {key: keys.new_address() for key in range(3)}
            keys.set_through_api(list(keys.own))
        if site.record.old_client:
            found = max(map(due_from, site.record.keys)) - SLOTS_PER_EPOCH
            hold = SAFETY_STOP_HOLD_SECONDS / site.slot_seconds
            site.sleep(found + SLOTS_PER_EPOCH + max(hold * site.record.notifications, 3) - site.now())
            site.probe()
            site.record.troubles.append(Trouble("another client signs with our keys", found, site.now(), hold))

    def setup(self, modifier: str) -> None:
        """Repeats the command that set up a machine. Later actions may have made its options outdated."""
        site, machine = self._site, self._site.chance.choice(self._site.instances())
        site.step.harmless = True
        site.run(*self._setups[machine], *machine.place, "--wait", "0s", modifier=modifier, codes=(*NOT_YET, 2))

    def setup_other(self, _modifier: str) -> None:
        """Setup with another default fee recipient must either apply it or fail."""
        site, address, start = self._site, self.keys.new_address(), self._site.now()
        command = site.run("setup", "--yes", "--fee-recipient", address, *site.machines[0].place, codes=(0, 2))
        site.step.harmless = command.process.returncode != 0
        if command.process.returncode == 0:
            self.keys.default = address
            self.keys.record_settings(list(self.keys.places), start)

    def grow(self, modifier: str) -> None:
        site, first, others = self._site, self._site.machines[0], self._new_machines()
        site.step.handovers += 4  # to the temporary standby and back, twice
        words = ["setup", "grow", *first.place, "--address", site.host(first), *self._hosts(others)]
        growing = site.begin(*words)
        wait_for(lambda: "holdfast setup install" in growing.output() or not growing.running, 60, "grow to write the archives")
        if not growing.running:
            growing.finish(0, (1,) if site.record.old_client else (0,))
            return
        installs = [site.begin(*self._install_words(machine, first.etc / "cluster" / "archives"), *machine.place)
                    for machine in others]
        end = site.now() + (GROW_SLOTS // 2 if site.record.old_client else GROW_SLOTS)
        interruption = site.now() + site.chance.uniform(0, 4 * SLOTS_PER_EPOCH) if modifier == "interrupted" else end
        while site.now() < end and self._are_at_work([growing, *installs]):
            for machine in first, others[0]:
                machine.pin_control_listener()
            if site.now() > interruption and growing.running:
                growing.interrupt()
                growing, interruption = site.begin("setup", "grow", *first.place), end
            site.sleep(0.5)
        if site.record.old_client:
            return
        for command in sorted([growing, *installs], key=lambda each: each.running):
            command.finish(0)
        site.machines += others
        if modifier == "repeated":
            site.run(*words, codes=(0, 1, 2))

    @staticmethod
    def _are_at_work(commands: list[Command]) -> bool:
        codes = [command.process.poll() for command in commands]
        return None in codes and not any(codes)

    def import_(self, modifier: str) -> None:
        site, keys, key = self._site, self.keys, self.keys.spare.pop()
        keys.places[key] = {"local": "folder", "remote": "api-remote", "api": "api"}[site.config["keys"]]
        if keys.places[key] == "folder" and keys.source == "folder":
            keys.own[key] = keys.new_address()
        keys.record_settings([key], site.now())
        if keys.places[key] == "folder":
            folder = keys.folder_with([key])
            for machine in site.instances():
                site.run("keys", "import", "--from", folder, "--to", machine.etc / "keystores", "--history", "none",
                         *machine.cluster, modifier=modifier)
            site.restart_instances("keys,fee_recipients")
        else:
            keys.import_through_api([key], modifier)
            # Each instance begins its doppelganger wait when it receives the key, which can be in the next epoch.
            wait_for(self._instances_have_same_keys, KEY_SYNC_SECONDS, "the other instance to receive the key")
        keys.record_import([key])

    def _instances_have_same_keys(self) -> bool:
        return len({health_of(machine).get("configuration", {}).get("keys") for machine in self._site.instances()}) == 1

    def delete(self, modifier: str) -> None:
        site, keys = self._site, self.keys
        key = site.chance.choice(sorted(keys.places)[1:])
        place, period, pubkey = keys.places.pop(key), keys.period(key), keys.pubkey(key)
        period.leaving = site.now()
        if place in ("api", "api-remote"):
            keys.request("DELETE", "/eth/v1/keystores" if place == "api" else "/eth/v1/remotekeys", {"pubkeys": [pubkey]}, modifier)
            period.deleted = site.now()
            return
        for machine in site.instances():
            if place == "signer":
                site.run("protection", "halt", pubkey, *machine.cluster, modifier=modifier)
                keys.write_signer_list(machine)
            else:
                self._delete_from_folder(machine, pubkey, modifier)
            period.deleted = min(period.deleted, site.now())
        site.restart_instances("keys,fee_recipients")

    def _delete_from_folder(self, machine: Machine, pubkey: str, modifier: str) -> None:
        site, folder = self._site, machine.etc / "keystores"
        words = ["keys", "delete", pubkey, "--keystores", folder, "--while-running", *machine.cluster]
        if modifier == "interrupted":
            site.interrupt(*words)
        if pubkey[2:] in site.run("keys", "list", "--json", "--keystores", folder).output():
            site.run(*words)
        if modifier == "repeated":
            site.run(*words, codes=(0, 1, 2))

    def fee(self, modifier: str) -> None:
        """Changes the default fee recipient, or those of three keys in the place where the configuration keeps them."""
        site, keys, start = self._site, self.keys, self._site.now()
        changed = site.chance.sample(sorted(keys.places), 3)
        if keys.source == "default":
            keys.default = keys.new_address()
        else:
            keys.own |= {key: keys.new_address() for key in changed}
        if keys.source == "api":
            site.step.harmless = modifier != "interrupted"
            keys.set_through_api(changed, modifier)
            return
        for machine in site.instances():
            if keys.source == "default":
                machine.configure({"fee-recipient": keys.default})
            else:
                keys.write_settings(machine)
        if keys.source in ("file", "url") and site.follows_settings:
            site.step.harmless = True
        else:
            site.restart_instances("fee_recipients")
        keys.record_settings(list(keys.places), start)

    def restore(self, modifier: str) -> None:
        """A backup, the loss of all machines, and a new single machine from the backup."""
        site, keys, machine = self._site, self.keys, self._site.chance.choice(self._site.instances())
        backup = site.new_path("backup")
        site.run("keys", "backup", "--all", "--to", backup, "--keystores", machine.etc / "keystores", *machine.cluster)
        site.step.faults += 1
        for key in keys.places:
            keys.period(key).leaving = site.now()
        cut_power(site.machines)
        site.machines = []
        keys.places = {key: "folder" if place == "api" else place for key, place in keys.places.items()}
        start = site.now()
        self._install_single(self._setup_options(backup, backup / "slashing_protection.json"), modifier, restored=True)
        site.wait_started(site.machines[0])
        # A backup has no keys of remote signers, so the operator adds them and their settings again.
        if keys.at("api-remote"):
            site.wait_ready(site.machines[0])
            keys.import_through_api(keys.at("api-remote"))
        if keys.source == "api":
            remote = [key for key in keys.at("signer", "api-remote") if key in keys.own]
            own, keys.own = keys.own, {}
            keys.record_settings(remote, start)
            keys.own = own
            keys.set_through_api(remote)
        keys.record_import(list(keys.places))

    def upgrade(self, _modifier: str) -> None:
        site = self._site
        site.programs = self._newer_programs
        for machine in site.machines:
            machine.programs = site.programs
        for machine in site.instances():
            machine.configure(self.keys.options_for(machine))
        site.restart_protectors(site.machines, site.machines[0].cluster)
        site.restart_instances("version")

    def failover(self, modifier: str) -> None:
        """Moves duty to the other instance, with `holdfast failover` or `holdfast failback`."""
        active = self._site.active()
        self._site.hand_over(next(machine for machine in self._site.instances() if machine is not active), modifier)

    def replace(self, modifier: str) -> None:
        """A machine with only a protector dies, and a new one at another address takes its name."""
        site, old = self._site, self._site.chance.choice(self._site.machines[2:])
        site.step.faults += 1
        cut_power([old])
        new = site.new_machine(old.number)
        new.address = f"127.0.0.{10 + len(site.record.steps)}"
        site.run("cluster", "replace-member", "--dir", self._cluster_folder, "--member",
                 f"{new.member}=https://{site.host(new)}:{PROTECTOR_PORT}", modifier=modifier if modifier == "repeated" else "")
        shutil.copytree(self._cluster_folder / new.member, new.etc)
        new.write_protector_file(PROTECTOR_PORT)
        new.start("protector", "--rejoin")
        if modifier == "interrupted":
            site.sleep(site.chance.uniform(0.5, 4))
            new.stop("protector", signal.SIGKILL)
            new.start("protector", *([] if any(new.root.glob("var/lib/holdfast/protector/*.sqlite")) else ["--rejoin"]))
        site.machines[site.machines.index(old)] = new
        kept = [machine for machine in site.machines if machine is not new]
        for machine in kept:
            shutil.copy(new.etc / "cluster.toml", machine.etc / "cluster-new.toml")
        site.run("protection", "wait", "--cluster", kept[0].etc / "cluster-new.toml", "--operator", "admin")
        for machine in kept:
            (machine.etc / "cluster-new.toml").replace(machine.etc / "cluster.toml")
        # The instances know the new address only after their restart, and until then need all other protectors.
        site.restart_instances()
        site.restart_protectors(kept, kept[0].cluster)

    def reboot(self, _modifier: str) -> None:
        site, machine = self._site, self._site.chance.choice(self._site.machines[:3])
        site.step.faults += 1
        with site.downtime(not site.is_pair):
            machine.shut_down()
            site.sleep(site.chance.uniform(1, 3))
            machine.boot()
        if machine.role:
            site.wait_started(machine)

    def power_cut(self, modifier: str) -> None:
        site = self._site
        site.step.faults += 1
        with site.downtime():
            cut_power(site.machines)
            site.sleep(site.chance.uniform(3, 4) * (SLOTS_PER_EPOCH if modifier == "long" else 1))
            for machine in site.chance.sample(site.machines, len(site.machines)):
                machine.boot()
        for machine in site.instances():
            site.wait_started(machine)
