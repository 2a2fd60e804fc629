"""Goal: a growth that is interrupted anywhere ends like an uninterrupted one when it is resumed, and like no growth when it is
cancelled, with the commands that Holdfast prints. Method: several installations on one chain in virtual time, so that they share
the week in between. By default a seeded sample of the steps is taken; HOLDFAST_TEST_EVERY_WRITE=1 takes all."""
import json
import pathlib
import random
import re
import shlex
import shutil
import signal
import tomllib
from collections.abc import Callable
from typing import Any

from harness import child_processes, clock, http_json, simulation
from harness.cluster import program
from harness.processes import Process, free_ports, run_program, wait_until
from harness.rig import FINALIZING
from installed_pair import BOTH, HOSTS, NEW, POOL, PairTest
from interruption import EVERY_WRITE, KILL, SEED
from machine import FEE_RECIPIENT, Machine, SetupTest

LIMIT = 7200
KEYS_PER_SITE = 3  # one stays, one is deleted, and one is added


class Site:
    """One machine that attests, and two empty ones."""

    def __init__(self, test: "GrowthTest", number: int) -> None:
        self.test, self.folder = test, pathlib.Path(test.make_directory(f"site-{number}"))
        self.machines: dict[str, Machine] = {name: test.make_machine(f"site-{number}/{name}") for name in HOSTS}
        self.first = self.machines["primary"]
        self.ports = free_ports(2)
        self.commands: dict[str, Process] = {}
        self.keys = []
        for offset, name in enumerate(("keys", "keys", "added")):
            (self.folder / name).mkdir(exist_ok=True)
            stem = pathlib.Path(test.keystores, f"keystore-{number * KEYS_PER_SITE + offset:04}")
            self.keys.append("0x" + json.loads(stem.with_suffix(".json").read_text())["pubkey"])
            for suffix in (".json", ".txt"):
                shutil.copy(stem.with_suffix(suffix), self.folder / name)
        self.write_followed_file(FEE_RECIPIENT)
        self.first.holdfast("setup", "--yes", "--beacon-nodes", test.chain.nodes[0], "--keystores", self.folder / "keys", "--fee-recipient",
                            FEE_RECIPIENT, "--slashing-protection-file", "none", *self.first.ports(), start="print")
        self.first.set_option("primary", "proposer-settings", str(self.folder / "pool.toml"))
        self.first.holdfast("setup", timeout=LIMIT)
        cluster = ["--cluster", self.first.settings("cluster.toml")]
        self.changes = [self.first.argv("set", "--fee-recipient", NEW), self.first.argv("set", "--external-monitoring", "on"),
                        [program("holdfast"), "keys", "add", "--from", self.folder / "added", "--new-validators", *cluster],
                        [program("holdfast"), "keys", "delete", self.keys[1], "--to", self.folder / "deleted", *cluster]]

    def write_followed_file(self, address: str) -> None:
        (self.folder / "pool.toml").write_text(f'[keys."{self.keys[0]}"]\nfee_recipient = "{address}"\n')

    def change(self) -> None:
        """The operator's changes. One that is refused names the command that resumes the growth, and is kept for later."""
        self.write_followed_file(POOL)
        for argv in list(self.changes):
            done = run_program(argv, LIMIT)
            if done.returncode == 0 or (done.returncode == 3 and not self.is_installed("secondary")):  # 3: not yet confirmed
                self.changes.remove(argv)
            else:
                self.test.assertRegex(done.stderr, "resume it with `holdfast setup grow --root", f"{argv}: {done.stdout}")

    def grow(self) -> None:
        self.commands["primary"] = self.first.begin(
            "setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"],
            "--protector-port", self.ports[0], "--control-port", self.ports[1])

    def copy_archive(self, name: str) -> None:
        """A growth that has just finished has deleted its archives, and the machine then keeps its earlier copy."""
        archive = self.first.settings("cluster", "archives", name + ".tar.gz")
        if pathlib.Path(archive).exists() or not (self.folder / f"{name}.tar.gz").exists():
            shutil.copy(archive, self.folder)

    def install(self, name: str) -> None:
        self.copy_archive(name)
        more = ["--status-port", self.machines[name].status_port, "--beacon-nodes", self.test.chain.nodes[1]] if name == "secondary" else []
        self.commands[name] = self.machines[name].begin("setup", "install", self.folder / f"{name}.tar.gz", *more)

    def install_others(self) -> None:
        self.commands["primary"].wait_line("AND RUN THERE", 60)
        for name in ("secondary", "witness"):
            self.install(name)

    def interrupt(self, *names: str) -> None:
        for name in names or self.commands:
            self.machines[name].interrupt(self.commands[name])

    def finish(self) -> None:
        for command in self.commands.values():
            self.test.assertEqual(command.wait(LIMIT), 0, command.printed() + self.first.logs())

    def signal(self, number: int) -> None:
        for machine in self.machines.values():
            for process in machine.pids().values():
                machine.send_signal(process, number)

    def erase(self, name: str) -> None:
        self.machines[name].end()
        shutil.rmtree(self.machines[name].root)

    def end(self) -> None:
        for machine in self.machines.values():
            machine.end()

    def has_printed(self, name: str, pattern: str) -> bool:
        return re.search(pattern, self.commands[name].printed()) is not None

    def is_installed(self, name: str) -> bool:
        return ("protector" if name == "witness" else name) in self.machines[name].pids()

    def wait_for(self, step: str) -> None:
        """wait_until() polls too rarely for the short steps."""
        deadline = clock.Deadline(LIMIT)
        while not STEPS[step](self):
            self.test.assertFalse(deadline.passed, step)
            clock.sleep(0.5)

    def restarts_of_primary(self) -> int:
        file = self.first.settings("primary.toml")
        started = [one.args for one in self.test.run_.simulation.started if file in one.args]
        return sum("--check" not in args for args in started) - 1

    def advised(self, text: str, pattern: str) -> Process:
        """Starts the first command in `text` that matches, as it is printed."""
        command = next((one for one in re.findall("`(holdfast .*?)`", text) if re.search(pattern, one)), "")
        self.test.assertTrue(command, text)
        process: Process = self.test.run_.start("advised", [program("holdfast"), *shlex.split(command)[1:]])
        return process

    def state(self, *names: str) -> dict[str, Any]:
        """What an operator can see of those machines, without what tells one site from another."""
        state: dict[str, Any] = {}
        for name in names:
            machine = self.machines[name]
            settings = pathlib.Path(machine.settings())
            state[name] = {
                "programs": sorted(machine.pids()),
                "files": sorted(file.name for file in settings.iterdir()),
                **{file.name: tomllib.loads(file.read_text()) for file in settings.glob("*.toml")},
                "findings": re.findall("^WRONG.*", machine.check(code=None), re.MULTILINE)}
            if name not in BOTH:
                continue
            # The secondary's file has it only if it was set before the archive was written. `holdfast set` shows what applies.
            state[name][name + ".toml"].pop("external-monitoring", None)
            listed = http_json.get(f"http://127.0.0.1:{machine.status_port}/v1/validators")["validators"]
            state[name] |= {
                "keys": {self.keys.index(one["pubkey"]): one["fee_recipient"] for one in listed if one["status"] == "enabled"},
                "settings and alarms": machine.holdfast("set").split(),
                "pairing files": sorted(file.name for file in pathlib.Path(machine.path("var/lib/holdfast", name)).glob("keymanager/*ed-pairing-key")),
                "verdict": [line.split()[:2] for line in self.test.holdfast("status", "--socket", machine.socket(name)).splitlines()[:3]]}
        text = json.dumps(state).replace(str(self.folder), "")
        return dict(json.loads(re.sub(r"(?<=\d):\d{5}\b", ":PORT", text)))


# Only SIGKILL can end a command within a restart. AtWrites does that.
STEPS: dict[str, Callable[[Site], bool]] = {
    "the archives are written": lambda site: site.has_printed("primary", "Waiting for `holdfast setup install`"),
    "step 1 has begun": lambda site: site.has_printed("primary", "Waiting for p2"),
    "the secondary's protector has joined": lambda site: site.has_printed("secondary", "has joined"),
    "the first standby starts": lambda site: "secondary" in site.first.pids(),
    "the first standby is on duty": lambda site: site.restarts_of_primary() == 1,
    "step 2 has begun": lambda site: site.has_printed("primary", "Step 2 of 2.*\nWaiting"),
    "the witness has joined": lambda site: site.has_printed("witness", "Protector p3: started"),
    "the second standby is on duty": lambda site: site.restarts_of_primary() == 2,
    "only the secondary is unfinished": lambda site: site.has_printed("secondary", "Waiting for the primary"),
}
CANCELLABLE_STEPS = list(STEPS)[:6]  # the next one needs a terminal; see ssh_test.py


class GrowthTest(SetupTest):
    nodes = 2
    maxDiff = None
    sim_options = FINALIZING

    def setUp(self) -> None:
        super().setUp()
        self.sites = (Site(self, number) for number in range(self.validators // KEYS_PER_SITE))

    def settle(self) -> None:
        """Long enough for a doppelganger check."""
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 4))

    def assert_attests(self, site: Site) -> None:
        indices = {self.chain.public_keys().index(site.keys[offset]) for offset in (0, 2)}
        self.assertEqual(self.attested(self.next_epoch()), indices)

    def final_state(self, site: Site, *names: str) -> dict[str, Any]:
        """Makes the remaining changes, which must reach all instances."""
        site.change()
        self.assertEqual(site.changes, [])
        self.settle()
        self.assert_attests(site)
        state = site.state(*names)
        self.assertEqual(state["primary"]["keys"], {"0": POOL, "2": NEW})
        return state

    def assert_state(self, site: Site, expected: dict[str, Any]) -> None:
        for name, fields in self.final_state(site, *expected).items():
            for field, value in fields.items():
                self.assertEqual(value, expected[name][field], f"the {field} of the {name}")

    def grow_without_interruption(self) -> tuple[dict[str, Any], dict[str, Any]]:
        """Returns the states before and after."""
        site = next(self.sites)
        alone = self.final_state(site, "primary")
        site.grow()
        site.install_others()
        site.finish()
        grown = self.final_state(site, *HOSTS)
        site.end()
        return alone, grown


class AWeekLater(GrowthTest):
    slot_ms = 36000  # the week costs time for each slot and validator, and a growth for each second
    resumed = list(STEPS) if EVERY_WRITE else [*random.Random(SEED).sample(list(STEPS)[1:-1], 1), list(STEPS)[-1]]
    cancelled = CANCELLABLE_STEPS if EVERY_WRITE else random.Random(SEED).sample(CANCELLABLE_STEPS[1:], 1)
    validators = KEYS_PER_SITE * (1 + len(resumed) + len(cancelled))
    sim_options = ("--others", max(64, 3 * validators), "--json")  # enough to finalize, and no line for each epoch

    def interrupt_at(self, step: str) -> Site:
        site = next(self.sites)
        site.grow()
        site.commands["primary"].wait_line("AND RUN THERE", 60)
        if step != "the archives are written":
            site.install_others()
        if step == "step 2 has begun":  # to which the secondary's installation would react with a restart
            site.wait_for("the first standby is on duty")
            site.interrupt("secondary")
        site.wait_for(step)
        if step == "only the secondary is unfinished":
            site.interrupt("secondary")
            site.commands["primary"].wait(LIMIT)
        site.interrupt()
        clock.sleep(150)
        self.assertRegex(self.holdfast_status(site), "Action: +The growth into a pair is unfinished", step)
        for name in site.commands.keys() - {"primary"}:
            if not site.is_installed(name):
                self.assertIn("WRONG  the installation of this machine is unfinished", site.machines[name].check(code=1), step)
        site.change()
        site.signal(signal.SIGSTOP)
        return site

    def holdfast_status(self, site: Site) -> str:
        return str(run_program([program("holdfast"), "status", "--socket", site.first.socket()]).stdout)

    def pass_week(self) -> None:
        """The machines are suspended meanwhile, only because that is much faster to simulate."""
        usual, child_processes._POLL_SECONDS = child_processes._POLL_SECONDS, 600
        for _ in range(7):
            clock.sleep(simulation.DAY)
        child_processes._POLL_SECONDS = usual
        clock.sleep(601)

    def resume(self, site: Site) -> None:
        if site.restarts_of_primary() == 2:
            self.assertRegex(site.first.holdfast("setup", "grow", "--cancel", code=None), "no longer be cancelled|already those of a pair")
        site.commands["primary"] = site.advised(site.first.check(code=1), "grow --root")
        site.commands["primary"].wait_line("AND RUN THERE", 60)
        for name in ("secondary", "witness"):
            if name not in site.commands:
                site.install(name)
            elif site.is_installed(name):
                del site.commands[name]
            else:
                site.copy_archive(name)
                site.commands[name] = site.advised(site.machines[name].check(code=1), "setup install /")
        site.finish()

    def cancel(self, site: Site) -> None:
        command = site.advised(site.first.check(code=1), "--cancel")
        if command.wait(LIMIT) != 0:
            self.assertIn(f"1. On {HOSTS['secondary']}, interrupt", command.printed())
            site.erase("secondary")
            command = site.advised(command.printed(), "--cancel")
        if command.wait(LIMIT) != 0:
            self.assertRegex(command.printed(), "(?s)no response from p3 .* repeat `holdfast setup install` there")
            site.install("witness")
            clock.sleep(10)
            command = site.advised(command.printed(), "--cancel")
        self.assertEqual(command.wait(LIMIT), 0, command.printed())

    def test_resumed_or_cancelled(self) -> None:
        alone, grown = self.grow_without_interruption()
        rows = [(step, self.interrupt_at(step), self.resume, grown) for step in self.resumed]
        rows += [(step, self.interrupt_at(step), self.cancel, alone) for step in self.cancelled]
        self.pass_week()
        for step, site, action, expected in rows:
            with self.subTest(step, action=action.__name__):
                site.signal(signal.SIGCONT)
                self.settle()
                action(site)
                self.assert_state(site, expected)
            site.interrupt()
            site.end()


class AtWrites(GrowthTest):
    rounds = 8 if EVERY_WRITE else 1
    validators = KEYS_PER_SITE * (1 + rounds)

    def setUp(self) -> None:
        super().setUp()
        self.draws = random.Random(SEED)

    def repeat_with_kills(self, site: Site, starts: dict[str, Callable[[], None]]) -> None:
        """Kills each command at a write, and starts it again, until all have succeeded."""
        kills = dict.fromkeys(starts, 0)

        def start(name: str) -> None:
            starts[name]()
            self.run_.simulation.started[-1].begin_write_fault(self.draws.randint(0, 4 + 2 * kills[name]), KILL)

        def all_done() -> bool:
            for name in starts:
                if name not in site.commands:
                    if name == "primary" or pathlib.Path(site.first.settings("cluster-last.toml")).exists():
                        start(name)
                elif site.commands[name].exit_code not in (None, 0):
                    self.assertEqual(site.commands[name].exit_code, -signal.SIGKILL, site.commands[name].printed())
                    clock.sleep(0.3)  # until the processes that it has started are known
                    site.interrupt(name)
                    clock.sleep(0.5)
                    kills[name] += 1
                    start(name)
            return all(name in site.commands and site.commands[name].exit_code == 0 for name in starts)

        wait_until(all_done, LIMIT, "the commands", describe=lambda: "".join(one.printed() for one in site.commands.values()))
        self.assertTrue(all(kills.values()), kills)

    def test_resumed(self) -> None:
        _, grown = self.grow_without_interruption()
        for site in self.sites:
            site.change()
            self.settle()
            self.repeat_with_kills(site, {"primary": site.grow, "secondary": lambda site=site: site.install("secondary"),
                                          "witness": lambda site=site: site.install("witness")})
            self.assert_state(site, grown)
            site.end()

    def test_cancelled_after_the_loss_of_the_secondary(self) -> None:
        reference = next(self.sites)
        alone = self.final_state(reference, "primary")
        reference.end()
        for number, site in enumerate(self.sites):
            site.grow()
            site.install_others()
            site.wait_for("the secondary's protector has joined" if number % 2 else "the first standby is on duty")
            site.interrupt()
            site.erase("secondary")
            del site.commands["primary"]

            def cancel(site: Site = site) -> None:
                site.commands["primary"] = site.first.begin("setup", "grow", "--cancel")

            self.repeat_with_kills(site, {"primary": cancel})
            self.assert_state(site, alone)
            site.end()


class PrimaryWasDown(GrowthTest):
    """The first protector then leaves the primary's cluster."""

    validators = KEYS_PER_SITE

    def resume(self, ends_standby: bool) -> None:
        site = next(self.sites)
        site.grow()
        site.install_others()
        site.wait_for("the first standby starts")
        site.interrupt("primary")
        primary = site.first.pids()["primary"]
        if ends_standby:
            site.first.stop("secondary")
        site.first.send_signal(primary, signal.SIGSTOP)
        clock.sleep(120)
        site.first.send_signal(primary, signal.SIGCONT)
        site.grow()
        site.finish()
        self.final_state(site, "primary")

    def test_with_a_standby(self) -> None:
        self.resume(ends_standby=False)

    def test_without_a_standby(self) -> None:
        self.resume(ends_standby=True)


class StandbyOnDuty(GrowthTest):
    validators = KEYS_PER_SITE

    def test_the_keymanager_api_takes_no_setting_that_would_not_apply(self) -> None:
        site, (port,) = next(self.sites), free_ports(1)
        site.first.set_option("primary", "keymanager-listen", f"127.0.0.1:{port}")
        site.first.set_option("primary", "keymanager-no-token", True)
        route = f"http://127.0.0.1:{port}/eth/v1/validator/{site.keys[1]}/feerecipient"
        site.grow()
        site.install_others()
        site.wait_for("the first standby is on duty")
        site.interrupt("primary")
        clock.sleep(60)
        with self.assertRaisesRegex(http_json.HttpError, "503.*setup grow"):
            http_json.post(route, {"ethaddress": NEW})
        site.grow()
        site.finish()
        http_json.post(route, {"ethaddress": NEW})


class Unpaired(PairTest):
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def test_it_is_reported_before_the_first_change(self) -> None:
        self.install()
        secondary = self.machines["secondary"]
        secondary.stop("secondary")
        shutil.rmtree(secondary.path("var/lib/holdfast/secondary/keymanager"))
        self.start("secondary")
        clock.sleep(60)
        for name in BOTH:
            self.assertRegex(self.machines[name].check(code=1), "WRONG .* is not paired with secondary", name)


class BusyProposer(GrowthTest):
    validators = KEYS_PER_SITE
    proposals_of_ours = 1
    slot_ms = 12000

    def test_a_growth_finishes_with_a_proposal_in_every_slot(self) -> None:
        machine = self.make_machine("first")
        machine.holdfast("setup", *self.inputs(), *machine.ports())
        growing = machine.begin("setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"])
        growing.wait_line("continues automatically", 60)
        secondary, witness = self.make_machine("secondary"), self.make_machine("witness")
        installs = [secondary.begin("setup", "install", machine.settings("cluster/archives/secondary.tar.gz"), "--status-port",
                                    secondary.status_port, "--beacon-nodes", self.chain.nodes[1]),
                    witness.begin("setup", "install", machine.settings("cluster/archives/witness.tar.gz"))]
        for command in (growing, *installs):
            self.assertEqual(command.wait(LIMIT), 0, command.printed())
        self.assertNotIn("-> on_duty", secondary.logs(1000))
