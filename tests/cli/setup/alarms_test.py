"""Goal: one command sets the alarms of a whole installation, and their URLs are never shown. Method: the programs in virtual time,
and real ones at a terminal."""
import os
import pathlib
import re
import signal
import tarfile
import tomllib

from alarm_services import SECRET, AlarmService
from harness import clock
from harness.processes import program, run_program, wait_until
from installed_pair import BOTH, HOSTS, PairTest
from machine import FEE_RECIPIENT, LONG, Machine, SetupTest, Typist


def alarm_options(machine: Machine, part: str = "primary") -> dict[str, object]:
    options = tomllib.loads(machine.read(part + ".toml"))
    return {name: options[name] for name in ("notify", "ping-url", "external-monitoring") if name in options}


def shown_alarms(machine: Machine) -> dict[str, str]:
    """The value and origin of each setting, as `holdfast set` prints them."""
    rows = (line.split() for line in machine.holdfast("set").partition("ALARM")[2].splitlines()[1:])
    return {row[0]: " ".join(row[1:]) for row in rows}


def notified_by(machine: Machine, *services: AlarmService) -> list[AlarmService]:
    """The services that get the tests of `holdfast check`, which cannot run the instance's check itself in virtual time."""
    before = [len(service.texts("test")) for service in services]
    part = "primary" if os.path.exists(machine.settings("primary.toml")) else "secondary"
    run_program([program(f"holdfast-{part}"), "--config", machine.settings(part + ".toml"), "--check", "--test-notifications"], LONG)
    return [service for service, count in zip(services, before, strict=True) if len(service.texts("test")) > count]


class AlarmTest(SetupTest):
    validators = 4

    def file_with(self, text: str) -> str:
        path = pathlib.Path(self.run_.path(f"input-{len(os.listdir(self.run_.folder))}"))
        path.write_text(text)
        return str(path)

    def assert_secret_kept(self, machine: Machine, printed: str) -> None:
        self.assertNotIn(SECRET, printed + machine.logs(100_000))
        for file in pathlib.Path(machine.root).rglob("*"):
            if file.is_file() and SECRET.encode() in file.read_bytes():
                self.assertEqual(file.stat().st_mode & 0o077, 0, file)


class OneMachine(AlarmTest):
    def setUp(self) -> None:
        super().setUp()
        self.machine = self.make_machine()
        self.phone, self.monitor = AlarmService(), AlarmService()

    def set_up(self, *more: str, code: int = 0) -> str:
        return str(self.machine.holdfast("setup", *self.inputs(), *self.machine.ports(), *more, code=code))

    def test_setup_tests_and_stores_the_urls(self) -> None:
        files = ["--notify-file", self.file_with(f"\ufeff{self.phone.secret_url}\r\n\r\n"), "--ping-url-file", self.file_with(self.monitor.secret_url)]
        self.phone.status = 403
        printed = self.set_up(*files)
        self.assertRegex(printed, r"did not accept a test notification: the receiver returned status 403.*Copy the whole URL")
        self.assertIn(f"{self.monitor.url}/... accepted a test ping", printed)
        self.assertEqual(alarm_options(self.machine), {"notify": [self.phone.secret_url], "ping-url": self.monitor.secret_url})
        self.assertIn("Result: unchanged", self.set_up(*files))
        printed += self.set_up("--notify", self.monitor.secret_url, code=2)
        self.assertIn("notify: not applied; change it with `holdfast set`", printed)
        self.assert_secret_kept(self.machine, printed)

    def test_bad_input_changes_nothing_and_is_not_shown(self) -> None:
        self.assertIn("Nobody will be notified", self.set_up())
        url = self.phone.secret_url
        self.machine.holdfast("set", "--notify", url)
        for words, problem in (
                (["--notify", SECRET], "begins with https://"), (["--notify", f"ntfy.sh/{SECRET}"], "begins with https://"),
                (["--notify", f"{SECRET} {url}"], "expected json, ntfy"), (["--notify", "ntfy", url], "unexpected argument"),
                (["--notify", f"https://api.telegram.org/{SECRET}"], "no chat_id"), (["--notify", ""], "notify"),
                (["--notify", f"none,{url}"], "begins with https://"), (["--notify-file", url], "not the URL itself"),
                (["--notify-file", self.file_with("\n")], "expected a URL, or `none`"), (["--notify-file", "missing"], "notify-file"),
                (["--notify-file", self.file_with(f"{url}\n" * 17)], "at most 16"), (["--notify-file", self.file_with(url * 9999)], "larger than"),
                (["--ping-url-file", self.file_with(f"{url}\n{url}")], "expected one URL"), (["--ping-url", f"{url} x"], "contains a space"),
                (["--notify", url, "--notify-file", self.file_with(url)], "cannot be combined"),
                (["--notify-file", "-", "--ping-url-file", "-"], "already reads standard input"),
                (["--notify", url, "--unset", "notify"], "is set too"), (["--notify", url, "--graffiti", "x"], "separate command"),
                (["--external-monitoring", "maybe"], "external-monitoring"), (["--alarms"], "no terminal"), (["--alarms", url], "unexpected argument")):
            with self.subTest(words=str(words)[:100]):
                printed = self.machine.holdfast("set", *words, code=2)
                self.assertIn(problem, printed)
                self.assertNotIn(SECRET, printed)
        self.monitor.status = 404
        for name in ("--notify", "--ping-url"):
            printed = self.machine.holdfast("set", name, self.monitor.secret_url, code=1)
            self.assertRegex(printed, "(?s)status 404.*nothing was changed")
            self.assert_secret_kept(self.machine, printed)
        self.assertEqual(notified_by(self.machine, self.phone), [self.phone])
        self.machine.holdfast("set", "--notify", self.monitor.secret_url, "--force")
        self.assertEqual(shown_alarms(self.machine)["notify"], f"{self.monitor.url}/... holdfast_set")

    def test_a_start_that_fails_knows_the_stored_targets(self) -> None:
        self.set_up()
        self.machine.holdfast("set", "--notify", self.phone.secret_url)
        self.machine.stop("primary")
        pathlib.Path(self.machine.path("var/log/holdfast/primary.log")).write_text("")
        self.machine.set_option("primary", "proposer-settings", "http://127.0.0.1:1/settings")
        self.machine.holdfast("setup", code=1)
        self.assertIn(f"Using notify from `holdfast set`: {self.phone.url}/...", self.machine.logs())

    def test_growth_carries_the_stored_alarms_to_the_secondary_only(self) -> None:
        self.set_up("--notify", self.monitor.secret_url, "--ping-url", self.monitor.secret_url)
        self.machine.holdfast("set", "--notify", self.phone.secret_url, "--ping-url", "none", "--external-monitoring", "on")
        self.machine.holdfast("set", "--fee-recipient", "0x" + "22" * 20)
        growing = self.machine.begin("setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"])
        growing.wait_line("continues automatically", 60)
        others = {name: self.make_machine(name) for name in ("secondary", "witness")}
        more = {"secondary": ["--status-port", others["secondary"].status_port, "--beacon-nodes", self.chain.nodes[0]], "witness": []}
        installs = [others[name].begin("setup", "install", path, *more[name])
                    for path, name in re.findall(r"(\S+/(\w+)\.tar\.gz) +\S+ +sudo holdfast setup install", growing.out())]
        for process in (growing, *installs):
            self.assertEqual(process.wait(LONG), 0, process.printed())
            self.assertNotIn(SECRET, process.printed())
        self.assertEqual(alarm_options(others["secondary"], "secondary"), {"notify": [self.phone.secret_url], "external-monitoring": True})
        self.assertEqual(shown_alarms(others["secondary"]), shown_alarms(self.machine))
        self.assertEqual([file for file in pathlib.Path(others["witness"].root).rglob("*") if file.is_file() and SECRET.encode() in file.read_bytes()], [])
        clock.sleep(60)
        self.assertEqual(len(self.phone.texts("fee_recipient")), 1, "the new secondary has changed nothing")


class Pair(AlarmTest, PairTest):
    alarm_options = ()
    nodes = 2
    proposals_of_ours = 0

    def pair_words(self, *more: object) -> list[object]:
        return [*super().pair_words(*more), "--notify", self.first.secret_url]

    def setUp(self) -> None:
        super().setUp()
        self.first, self.second, self.third = AlarmService(), AlarmService(), AlarmService()
        self.install()

    def assert_both_notify(self, *services: AlarmService) -> None:
        for name in BOTH:
            self.assertEqual(notified_by(self.machines[name], self.first, self.second, self.third), list(services), name)

    def test_the_archives_of_the_instances_have_them(self) -> None:
        self.assertEqual(len(self.first.texts("test")), 1)
        for name in HOSTS:
            with tarfile.open(self.restore_archive(name)) as archive:
                content = b"".join(file.read() for member in archive if (file := archive.extractfile(member)))
            self.assertEqual(SECRET.encode() in content, name in BOTH, name)
        self.assert_both_notify(self.first)
        words = self.pair_words("--fee-recipient", FEE_RECIPIENT)
        self.assertIn("Result: unchanged", self.holdfast(*words))
        self.assertIn("notify: not applied", self.holdfast(*words[:-2], code=2))

    def test_set_reaches_both_without_a_restart(self) -> None:
        processes = [self.machines[name].pids() for name in BOTH]
        words = ["set", "--notify-file", self.file_with(self.second.secret_url), "--ping-url-file", self.file_with(self.third.secret_url)]
        printed = self.machines["secondary"].holdfast(*words)
        self.assertIn("Stored at this instance and primary.\nResult: changed", printed)
        self.assertEqual((self.second.senders("test"), self.third.pings), (["secondary"], 1))
        wait_until(lambda: self.third.pings > 2, LONG, "the primary's pings")
        self.first.received.clear()
        self.instance("primary", "failover")
        self.instance("primary", "failback")
        clock.sleep(10)
        self.assertEqual((self.second.senders("takeover"), self.first.received), (["secondary", "primary"], []))
        self.assertIn("Result: unchanged", self.machines["primary"].holdfast(*words))
        self.assertEqual([self.machines[name].pids() for name in BOTH], processes)

        self.restart(*BOTH)
        self.assert_both_notify(self.second)
        for name in BOTH:
            printed += self.machines[name].check(code=None) + self.instance(name, "status", "--json") + self.machines[name].holdfast("set")
            self.assert_secret_kept(self.machines[name], printed)

        self.machines["primary"].holdfast("set", "--notify", "none", "--ping-url", "none", "--external-monitoring", "on")
        self.assertEqual(shown_alarms(self.machines["secondary"]),
                         {"notify": "none holdfast_set", "ping-url": "none holdfast_set", "external-monitoring": "on holdfast_set"})
        self.assert_both_notify()
        pings = self.third.pings
        clock.sleep(120)
        self.assertEqual(self.third.pings, pings)
        self.machines["primary"].holdfast("set", "--unset", "notify")
        self.assert_both_notify(self.first)

    def test_an_instance_that_is_down_gets_it_later(self) -> None:
        self.machines["primary"].stop("primary", signal.SIGKILL)
        self.assertIn("nothing was changed", self.machines["primary"].holdfast("set", "--notify", self.third.secret_url, code=1))
        self.assertIn("has not confirmed the change", self.machines["secondary"].holdfast("set", "--notify", self.second.secret_url, code=3))
        self.restart("secondary")
        wait_until(lambda: "has not confirmed" in self.failing("secondary").get("keymanager", ""), 60, "the check to fail")
        self.restart("primary")
        wait_until(lambda: "keymanager" not in self.failing("secondary"), 60, "the confirmation")
        self.assert_both_notify(self.second)

    def test_the_later_of_an_edit_and_a_command_wins(self) -> None:
        self.machines["secondary"].set_option("secondary", "notify", [self.third.secret_url])
        clock.sleep(1)
        self.machines["primary"].holdfast("set", "--notify", self.second.secret_url)
        self.restart("secondary")
        self.assert_both_notify(self.second)
        self.machines["secondary"].set_option("secondary", "notify", None)
        self.restart("secondary")
        self.assert_both_notify(self.second)
        self.machines["secondary"].set_option("secondary", "notify", [self.third.secret_url])
        self.restart("secondary")
        clock.sleep(3)
        self.assert_both_notify(self.third)

    def test_a_replaced_machine_has_them_from_its_first_start(self) -> None:
        self.machines["primary"].holdfast("set", "--notify", self.second.secret_url)
        self.assertNotIn(SECRET, self.replace("primary"))
        self.assertEqual(alarm_options(self.machines["primary"]), {"notify": [self.second.secret_url]})
        self.assert_both_notify(self.second)


class AtATerminal(AlarmTest):
    simulated = False
    validators = 1

    def setUp(self) -> None:
        super().setUp()
        self.machine = self.make_machine()
        self.phone, self.monitor = AlarmService(), AlarmService()
        self.addCleanup(self.phone.close)
        self.addCleanup(self.monitor.close)

    def begin_setup(self) -> Typist:
        typist = Typist(self.machine.argv("setup", *self.inputs()[1:], "--builder", *self.machine.ports(), start="print"))
        typist.answer("Start validating [no]: ", "yes")
        return typist

    def test_setup_and_set_ask_and_test(self) -> None:
        typist = self.begin_setup()
        typist.answer("Set up alarms now (skipped after 30 s) [yes]: ", "https://pasted.example/too-early")
        typist.answer("Set up alarms now (skipped after 30 s) [yes]: ", "")
        self.assertLessEqual(typist.shown.count("too-early"), 1, "only the terminal may echo it")
        typist.answer("Notification URL (hidden; Enter skips it): ", SECRET)
        typist.answer("Notification URL (hidden; Enter skips it): ", self.phone.secret_url + "-mistyped")
        typist.answer("Use it anyway [no]: ", "")
        typist.answer("Notification URL (hidden; Enter skips it): ", self.phone.secret_url)
        typist.answer("Ping URL (hidden; Enter skips it): ", "")
        self.assertEqual(typist.finish()[0], 0, typist.shown)
        self.assertEqual((alarm_options(self.machine), len(self.phone.texts("test"))), ({"notify": [self.phone.secret_url]}, 1))
        self.assert_secret_kept(self.machine, typist.shown)

        self.machine.holdfast("setup", "--wait", "1s", code=None)
        wait_until(lambda: "ALARM" in self.machine.holdfast("set", code=None), 60, "the primary")
        typist = Typist(self.machine.argv("set", "--alarms"))
        typist.answer("`none` removes it): ", "")
        typist.answer("`none` removes it): ", self.monitor.secret_url)
        self.assertEqual(typist.finish()[0], 0, typist.shown)
        self.assertEqual(shown_alarms(self.machine), {"notify": f"{self.phone.url}/... options", "ping-url": f"{self.monitor.url}/... holdfast_set",
                                                      "external-monitoring": "off none"})
        piped = run_program(self.machine.argv("set", "--notify-file", "-"), text=self.monitor.secret_url + "\n", check=True)
        self.machine.holdfast("check", "--test-notifications", code=None)
        self.assertEqual((len(self.phone.texts("test")), len(self.monitor.texts("test"))), (1, 2))
        self.assert_secret_kept(self.machine, typist.shown + piped.stdout + piped.stderr)

    def test_a_script_that_does_not_know_the_questions_finishes(self) -> None:
        code, printed = self.begin_setup().finish(120)
        self.assertEqual((code, alarm_options(self.machine)), (0, {}), printed)
        self.assertIn("set up alarms later with `holdfast set --alarms`", printed)
