"""The base class of tests with two machines and a witness, installed by `holdfast setup`."""
import json
import pathlib
import shutil

from harness import http_json
from harness.processes import wait_until
from harness.rig import FINALIZING
from machine import FEE_RECIPIENT, LONG, Machine, SetupTest

BOTH = ("primary", "secondary")
HOSTS = {"witness": "127.0.0.4", "secondary": "127.0.0.3", "primary": "127.0.0.2"}
POOL, NEW = "0x" + "22" * 20, "0x" + "33" * 20


class PairTest(SetupTest):
    nodes = 3
    proposals_of_ours = 1
    sim_options = FINALIZING
    alarm_options = ("--external-monitoring",)

    def pair_words(self, *more):
        return ["setup", "pair", "--yes", "--dir", self.run_.path("pair"), *(f"--{name}={host}" for name, host in HOSTS.items()),
                "--primary-beacon-nodes", self.chain.nodes[0], "--secondary-beacon-nodes", self.chain.nodes[1], "--keystores", self.keystores,
                "--slashing-protection-file", "none", *self.alarm_options, *more]

    def install_words(self, name):
        port = [] if name == "witness" else ["--status-port", self.machines[name].status_port]
        return ["setup", "install", self.run_.path(f"pair/{name}.tar.gz"), "--yes", *port]

    def install(self, fee_recipient=FEE_RECIPIENT):
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        self.made = self.holdfast(*self.pair_words("--fee-recipient", fee_recipient))
        installs, kept = [], self.make_directory("kept-archives")
        for name, machine in self.machines.items():
            shutil.copy(self.run_.path(f"pair/{name}.tar.gz"), kept)
            installs.append(machine.begin(*self.install_words(name)))
            installs[-1].wait_line(r"^Protector p\d: started", LONG)
        for process in installs:
            self.assertEqual(process.wait(3 * LONG), 0, process.printed())
            self.assertTrue(process.out().endswith("Result: changed\n"), process.printed())
        self.assertEqual(list(pathlib.Path(self.run_.path("pair")).glob("*.tar.gz")), [], "installed archives must be deleted")

    def restore_archive(self, name):
        """Brings back the archive that install() has used, as from a copy that the operator has kept. Returns its path."""
        return shutil.copy(self.run_.path(f"kept-archives/{name}.tar.gz"), self.run_.path("pair"))

    def begin_epoch(self):
        epoch = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch))
        return epoch

    def keys(self, name, *words, code=0):
        return self.holdfast("keys", *words, "--cluster", self.machines[name].settings("cluster.toml"), code=code)

    def instance(self, name, *words):
        return self.holdfast(*words, "--socket", self.machines[name].socket(name))

    def recipients(self, name):
        self.next_slot()  # the instance caches the list briefly
        listed = json.loads(self.instance(name, "validators", "--json"))
        return {one["pubkey"]: one["fee_recipient"] for one in listed["validators"]}

    def verdict(self, name):
        return dict(map(str.strip, line.split(":", 1)) for line in self.instance(name, "status").splitlines()[:4])

    def wait_verdict(self, name, line, start):
        wait_until(lambda: self.verdict(name)[line].startswith(start), LONG, f"{line}: {start}", describe=lambda: self.instance(name, "status"))
        return self.verdict(name)

    def start(self, name):
        self.machines[name].holdfast(*self.install_words(name))

    def assert_blocks_pay(self, address, changed=True):
        """Beacon nodes learn a change within a slot, but published proposer preferences stay in force for up to two epochs."""
        if changed:
            self.chain.time.wait_slot(self.chain.time.slot() + 2 * self.chain.time.slots_per_epoch - 2)
        for slot in range(self.next_slot() + 2, self.chain.time.slot() + 5):
            self.chain.time.wait_slot(slot, 0.6)
            self.assertEqual(self.head_fee_recipient(), address)

    def pubkeys(self):
        """Of the keystores for setup, in the order of their validators."""
        return ["0x" + json.loads(file.read_text())["pubkey"] for file in sorted(pathlib.Path(self.keystores).glob("*.json"))]

    def set_aside(self, index):
        """Moves a keystore into a folder of its own, before setup."""
        folder = self.make_directory(f"key-{index}")
        for file in pathlib.Path(self.keystores).glob(f"keystore-{index:04}.*"):
            shutil.move(file, folder)
        return folder

    def get(self, name, path):
        """Empty while the instance does not respond."""
        try:
            return json.loads(http_json.request("GET", f"http://127.0.0.1:{self.machines[name].status_port}{path}")[1])
        except (OSError, http_json.HttpError):
            return {}

    def enabled(self, name):
        """The settings of each key that the running instance may sign with."""
        return {one["pubkey"]: one for one in self.get(name, "/v1/validators")["validators"] if one["status"] == "enabled"}

    def failing(self, name):
        return {check["name"]: check["detail"] for check in self.get(name, "/healthz")["checks"] if not check["ok"]}

    def restart(self, *names):
        """Unlike start(), this does not wait for a doppelganger check."""
        for name in names:
            if name in self.machines[name].pids():
                self.machines[name].stop(name)
            self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)
            wait_until(lambda name=name: self.get(name, "/healthz").get("ready"), 60, f"the {name}", describe=self.machines[name].logs)

    def cluster_command(self, name, *words, code=0):
        return self.holdfast("protection", *words, "--cluster", self.machines[name].settings("cluster.toml"), code=code)

    def replace(self, name, *more):
        """Loses a machine, and follows the manual. Returns the output of `setup replace`."""
        self.machines[name].end()
        shutil.rmtree(self.machines[name].root)
        survivor = self.machines["secondary" if name == "primary" else "primary"]
        printed = survivor.holdfast("setup", "replace", name, "--dir", self.run_.path("pair/cluster"), *more)
        self.install_replacement(name, printed)
        return printed

    def install_replacement(self, name, printed):
        shutil.copy(next(word for word in printed.split() if word.endswith(f"/{name}.tar.gz")), self.run_.path("pair"))
        self.machines[name] = Machine(self.run_, name)
        nodes = ["--beacon-nodes", self.chain.nodes[BOTH.index(name)]] if name in BOTH else []
        self.machines[name].holdfast(*self.install_words(name), *nodes)
        self.cluster_command(name, "wait", "p1", "p2", "p3")
