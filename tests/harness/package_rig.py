"""A machine that installs Holdfast from an apt repository, and a simulated chain from the same packages."""
import glob
import json
import os
import re

from packager.apt_archives import add_to_archive, run

from .cluster import Chain
from .debian import BRIDGE, make_bridge
from .processes import ProcessError, wait_until
from .slot_book import SlotBook
from .unit_rig import UnitInstance

OUTSIDE, ALPHA, PREFIX = "10.78.0.1", "10.78.0.11", "/24"
PRIMARY, PROTECTOR = "holdfast-primary.service", "holdfast-protector.service"
KEYSTORES, DATABASE = "/etc/holdfast/keystores", "/var/lib/holdfast/protector"
VALIDATOR_KEYS = "/srv/validator_keys"  # in the layout that the deposit tool writes
ARCHIVE = "/srv/holdfast"
GENESIS_DELAY_MS = 30000
_CHANGING = ["/dev", "/proc", "/run", "/srv", "/sys", "/tmp", "/var/cache", "/var/lib/apt", "/var/lib/dpkg", "/var/lib/systemd",
             "/var/log", "/var/tmp"]
_APT = ["env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "--quiet", "--yes", "--no-install-recommends"]


def packages_in(folder):
    """The newest packages in the directory, as {name: file}."""
    found = {}
    for path in sorted(glob.glob(os.path.join(folder, "*.deb")), key=os.path.getmtime):
        found[os.path.basename(path).split("_")[0]] = path
    wanted = ("holdfast", "holdfast-common", "holdfast-validator", "holdfast-protector", "holdfast-signer", "holdfast-stakewise",
              "holdfast-sim")
    missing = [name for name in wanted if name not in found]
    if missing:
        raise ProcessError(f"{folder} lacks the package {missing[0]}: build it with scripts/package")
    return {name: path for name, path in found.items() if not name.endswith("-dbgsym")}


def needs_of(packages):
    """The Debian packages that these packages depend on, using the first of any alternatives."""
    needs = set()
    for path in packages.values():
        for entry in run(["dpkg-deb", "--field", path, "Depends"]).split(","):
            needs.add(re.split(r"[ (|]", entry.strip())[0])
    return sorted(needs - {"", *packages})


def next_version(packages, folder):
    """Repacks the packages with a higher version number."""
    os.makedirs(folder)
    newer = {}
    for name, path in packages.items():
        tree = os.path.join(folder, name)
        run(["dpkg-deb", "--raw-extract", path, tree])
        control = os.path.join(tree, "DEBIAN", "control")
        with open(control) as file:
            version = re.search(r"(?m)^Version: (.*)$", text := file.read())
        with open(control, "w") as file:
            file.write(text.replace(version[1], version[1] + "+next") if version else text)
        # The repository index includes only files whose names end in their architecture.
        stem, architecture = os.path.basename(path).rsplit("_", 1)
        newer[name] = os.path.join(folder, f"{stem}+next_{architecture}")
        run(["dpkg-deb", "--root-owner-group", "-Zgzip", "--build", tree, newer[name]])
    return newer


class LocalInstance(UnitInstance):
    """An instance whose status endpoints are reachable only from its own machine, as `holdfast setup` configures it."""

    def active(self):
        code, text = self.command("status", "--json")
        return code == 0 and json.loads(text)["on_duty"]


class PackageRig:
    """Boots the machine alpha with the repository configured, but installs nothing. add_machine() adds more."""

    def __init__(self, proof_run, machines, release, packages):
        self.run, self._release, self.packages = proof_run, release, packages
        make_bridge(OUTSIDE + PREFIX)
        self._machines, self._booted = machines, []
        self._make_key()
        self.alpha = self.add_machine("alpha", ALPHA)
        self._chain_tree = machines.add("chain", OUTSIDE + PREFIX)  # never booted
        self.primary = LocalInstance(self.alpha, "primary", PRIMARY, 7770)
        self.chain = self.book = None

    def add_machine(self, name, address, bridge=BRIDGE):
        """Boots another machine like alpha."""
        machine = self._machines.add(name, address + PREFIX, bridge)
        self._fill_archive(machine)
        machine.copy(machine.path(ARCHIVE + "/holdfast.asc"), "/etc/apt/keyrings/holdfast.asc", 0o644)
        for path in [machine.path("/etc/apt/sources.list"), *glob.glob(machine.path("/etc/apt/sources.list.d/*"))]:
            if os.path.exists(path):
                os.remove(path)  # the machine has no Internet access
        machine.write("/etc/apt/sources.list.d/holdfast.list",
                      f"deb [signed-by=/etc/apt/keyrings/holdfast.asc] file:{ARCHIVE} {self._release} main\n")
        self._booted.append(machine.boot())
        machine.must("systemctl", "start", "basic.target")  # before that, the boot may empty /tmp under apt
        return machine

    def _make_key(self):
        home = self.run.path("gnupg")
        os.makedirs(home, mode=0o700)
        os.environ["GNUPGHOME"] = home
        run(["gpg", "--batch", "--passphrase", "", "--quick-generate-key", "proof", "default", "default", "never"])

    def publish(self, packages):
        """Adds the packages to the repositories of all machines."""
        self.packages = packages
        for machine in self._booted:
            self._fill_archive(machine)

    def _fill_archive(self, machine):
        add_to_archive(machine.path(ARCHIVE), self._release, self.packages.values(), "proof")

    def apt(self, *words, machine=None):
        return (machine or self.alpha).must(*_APT, *words, timeout=600.0)

    def path_of_keys(self):
        """The directory of the validator keys, outside all booted machines."""
        return self._chain_tree.path("/keystores")

    def start_chain(self, slot_ms, validators, options=()):
        """Starts the packaged simulator with the libraries of the machines' Debian release."""
        tree = self._chain_tree.tree
        for name in ("holdfast-sim", "holdfast-common"):
            run(["dpkg-deb", "--extract", self.packages[name], tree])
        folder = self.run.path("bin")
        os.makedirs(folder)
        with open(os.path.join(folder, "holdfast-sim"), "w") as file:
            file.write(f'#!/bin/sh\nexec chroot {tree} /usr/bin/holdfast-sim "$@"\n')
        os.chmod(file.name, 0o755)
        os.environ["HOLDFAST_BIN"] = folder
        self.chain = Chain(self.run, validators=validators, slot_ms=slot_ms, keystores="/keystores",
                           genesis_delay_ms=GENESIS_DELAY_MS, options=["--address", OUTSIDE, "--block-ms", slot_ms // 6, *options])
        self.alpha.copy(self.path_of_keys(), VALIDATOR_KEYS)

    def begin_book(self):
        self.book = SlotBook(self.chain, self.chain.time.slot() + 1)

    def wait(self, condition, timeout, what):
        """Waits until condition() is true and returns its value. Keeps recording slots meanwhile."""
        return wait_until(condition, timeout, what, lambda: self.book and self.book.turn(), lambda: "\n" + self.primary.last_lines())

    def files(self):
        """All files of the machine, except those that a running system changes anyway."""
        found = set()
        for folder, folders, names in os.walk(self.alpha.tree):
            inside = folder.removeprefix(self.alpha.tree)
            folders[:] = [name for name in folders if f"{inside}/{name}" not in _CHANGING]
            found.update(f"{inside}/{name}" for name in [*folders, *names])
        return found
