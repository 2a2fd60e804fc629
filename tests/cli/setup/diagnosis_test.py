"""Both machines of an installed pair with one validator give the same headline, cause and machine, in plain words."""
import dataclasses
import html
import re
import signal
from collections.abc import Callable, Sequence

from harness import clock, http_json
from harness.processes import wait_until
from installed_pair import BOTH, PairTest

INTERNAL_TERMS = re.compile(r"\b(generation|fenced|armed|suspecting|drain(s|ing|ed)|voting|floor|temporary standby)\b", re.IGNORECASE)
WORKING = "The validators are working, but there is a problem"
STOPPED = "The validators are not working"
RECOVERY = 1200  # seconds


@dataclasses.dataclass(frozen=True)
class Fault:
    """In all texts, {active} is the instance that was on duty before the fault, and {standby} the other one."""

    name: str
    headline: str
    signing: str
    action: str
    machine: str
    nodes: dict[str, str] = dataclasses.field(default_factory=dict)  # the simulator's fault, by instance
    killed: Sequence[str] = ()  # "MACHINE" or "MACHINE/PROGRAM"
    command: Callable[["Diagnosis"], object] | None = None
    seconds: int = 36


BY_ACTIVE, BY_STANDBY = (f"yes, by {name}, for 1 active validator" for name in ("{active}", "{standby}"))
AT_ACTIVE, AT_STANDBY = "the {active}'s machine", "the {standby}'s machine"
FAULTS = (
    Fault("standby's node", WORKING, BY_ACTIVE, f"On {AT_STANDBY}, the beacon node does not respond. Start the beacon node", AT_STANDBY,
          nodes={"{standby}": "down"}),
    Fault("execution client", WORKING, BY_STANDBY, f"On {AT_ACTIVE}, the execution client is offline or not synced. Start the execution client",
          AT_ACTIVE, nodes={"{active}": "optimistic"}),
    Fault("stuck node", WORKING, BY_STANDBY, f"On {AT_ACTIVE}, the beacon node is behind", AT_ACTIVE, nodes={"{active}": "stuck"}, seconds=72),
    Fault("standby's events", WORKING, BY_ACTIVE, f"On {AT_STANDBY}, beacon nodes announce no blocks", AT_STANDBY,
          nodes={"{standby}": "no_events"}, seconds=72),
    Fault("both nodes", STOPPED, "NO: the beacon node does not respond", "On both machines, the beacon node does not respond", "both machines",
          nodes=dict.fromkeys(BOTH, "down")),
    Fault("witness", WORKING, BY_ACTIVE, "Protector p3 on the witness is unreachable", "the witness", killed=["witness"]),
    Fault("one protector", WORKING, BY_ACTIVE, "Protector p1 on the primary's machine is unreachable", "the primary's machine",
          killed=["primary/protector"]),
    Fault("standby's process", WORKING, BY_ACTIVE, f"On {AT_STANDBY}, Holdfast does not respond. Run `sudo holdfast check`", AT_STANDBY,
          killed=["{standby}/{standby}"]),
    Fault("power, then a restart", WORKING, BY_STANDBY, "The {active}'s machine does not respond. Check its power", AT_ACTIVE,
          killed=["{active}"], command=lambda test: test.restart(test.standby), seconds=120),
    Fault("no quorum", STOPPED, "NO: too few protectors are available",
          "Too few protectors are available (without p2 on the secondary's machine and p3 on the witness)", "",
          killed=["witness", "secondary/protector"]),
    Fault("Internet", "The validators may not be working", "NOT CONFIRMED: the beacon nodes have no recent block",
          "On both machines, the beacon nodes have no recent block. Check the Internet connection", "both machines",
          nodes=dict.fromkeys(BOTH, "stuck"), killed=["witness"], seconds=144),
    Fault("halt", STOPPED, "NO: validators are halted", "Validators are halted. Read the reason", "",
          command=lambda test: test.cluster_command("primary", "halt", *test.pubkeys())),
)


class Diagnosis(PairTest):
    preset = "mainnet"
    slot_ms = 12000
    nodes = 2
    validators = 1
    proposals_of_ours = 0
    sim_options: Sequence[object] = ("--others", 256, "--sync-seats", 0)

    def instance(self, name: str, *words: object) -> str:
        return self.plain(super().instance(name, *words))

    def plain(self, text: str) -> str:
        self.assertNotRegex(text, INTERNAL_TERMS)
        return text

    def page(self, name: str) -> str:
        page = http_json.request("GET", f"http://127.0.0.1:{self.machines[name].status_port}/")[1]
        return self.plain(html.unescape(page if isinstance(page, str) else page.decode()))

    def begin(self, active: str) -> None:
        self.active, self.standby = active, BOTH[1 - BOTH.index(active)]
        self.install()
        self.plain(self.made)

    def named(self, text: str) -> str:
        return text.format(active=self.active, standby=self.standby)

    def settle(self) -> None:
        """Waits until both machines need no action, with duty where the test began."""
        def is_well() -> bool:
            clock.sleep(12)
            verdicts = [self.get(name, "/status")["verdict"] for name in BOTH]
            return all(one["signing"] and one["failover_ready"] and not one["action"] for one in verdicts)

        wait_until(is_well, RECOVERY, "a healthy pair", describe=lambda: "".join(self.instance(name, "status") for name in BOTH))
        if not self.get(self.active, "/healthz")["on_duty"]:
            self.instance(self.standby, "failover" if self.active == "secondary" else "failback")
            clock.sleep(3)

    def inject(self, fault: Fault) -> None:
        for name, kind in fault.nodes.items():
            self.chain.faults(BOTH.index(self.named(name)), **{kind: True})
        for target in fault.killed:
            name, _, program = self.named(target).partition("/")
            for part in [program] if program else list(self.machines[name].pids()):
                self.machines[name].stop(part, signal.SIGKILL)
        if fault.command:
            clock.sleep(12)
            fault.command(self)
        clock.sleep(fault.seconds)

    def repair(self, fault: Fault) -> None:
        for node in range(self.nodes):
            self.chain.faults(node)
        for target in fault.killed:
            name = self.named(target).partition("/")[0]
            self.plain(self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None))

    def assert_diagnosis(self, name: str, fault: Fault) -> None:
        status, verdict = self.instance(name, "status"), self.verdict(name)
        self.assertEqual(verdict["Signing"], self.named(fault.signing), status)
        self.assertTrue(verdict["Action"].startswith(self.named(fault.action)), status)
        self.assertEqual(self.get(name, "/status")["problems"][0]["machine"], self.named(fault.machine), status)
        # An Internet outage also cuts off the witness. Lines with a key list the halted validators.
        self.assertEqual(len(re.findall(r"\n! (?!0x)", status)), 2 if fault.nodes and fault.killed else 1, status)
        self.assertIn(f"<h1>{fault.headline}</h1>", self.page(name))


class Faults(Diagnosis):
    def run_faults(self, active: str) -> None:
        self.begin(active)
        for fault in FAULTS:
            self.settle()
            self.inject(fault)
            for name in BOTH:
                if name in self.machines[name].pids():
                    with self.subTest(fault=fault.name, at=name):
                        self.assert_diagnosis(name, fault)
            self.repair(fault)

    def test_with_the_primary_on_duty(self) -> None:
        self.run_faults("primary")

    def test_with_the_secondary_on_duty(self) -> None:
        self.run_faults("secondary")

    def test_routine_commands(self) -> None:
        self.begin("secondary")
        self.settle()
        self.assertEqual(self.verdict("primary")["On chain"], self.verdict("secondary")["On chain"])
        for words in (["pause", "--for", "1h"], ["status"], ["resume"], ["validators"]):
            self.instance("primary", *words)
        self.machines["primary"].stop("primary")
        self.machines["primary"].begin(*self.install_words("primary"))
        actions = set()
        for _ in range(100):
            clock.sleep(0.05)
            if status := self.get("primary", "/status"):
                actions.add(status["verdict"]["action"])
        self.assertEqual(actions, {""})
        clock.sleep(12)
        self.inject(FAULTS[1])
        for name in BOTH:
            lines = self.plain(self.machines[name].check(code=1)).splitlines()
            self.assertIn(self.named(BY_STANDBY), lines[0])
            self.assertIn(self.named(FAULTS[1].action), lines[3])
        self.machines["secondary"].stop("protector")
        self.assertIn("p2 on the secondary's machine", self.plain(self.machines["witness"].check(code=1)))
