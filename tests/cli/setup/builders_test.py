"""Goal: setup and `holdfast set` prepare a pair for Gloas. Method: an installed pair in virtual time, judged by what its beacon
nodes receive, and real programs at a terminal."""
import json
import pathlib
from typing import Any

from harness import clock
from harness.node_proxy import start_node_proxy
from harness.rig import FINALIZING
from installed_pair import BOTH, PairTest
from machine import FEE_RECIPIENT, SetupTest, Typist

FIRST, SECOND = "https://first.example/secret", "https://second.example"
OLD_LIMIT, SCHEDULED = 30_000_000, 200_000_000


class GloasPair(PairTest):
    nodes = 2
    validators = 8
    proposals_of_ours = 2
    fork = "fulu"
    sim_options = (*FINALIZING, "--gloas-epoch", 1, "--gas-limit-schedule", f"1:{SCHEDULED}")

    def record_requests(self) -> None:
        """Gives both instances a proxy as their beacon node."""
        self.posts: list[tuple[str, bytes]] = []
        proxy = start_node_proxy(self.chain, lambda path, body: self.posts.append((path, body)))
        for name in BOTH:
            self.machines[name].holdfast("set", "--beacon-nodes", proxy, "--force")

    def next_posts(self, route: str) -> list[Any]:
        """The entries that are sent to the route for the proposals of a whole new epoch."""
        epoch = self.begin_epoch()
        self.posts.clear()
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch + 1) - 1)
        self.first_slot = self.chain.time.first_slot(epoch + 1)
        return [entry for path, body in self.posts if path.endswith(route) for entry in json.loads(body)]

    def builders(self) -> set[str]:
        return {entry["url"] for entry in self.next_posts("builder_preferences")}

    def gas_limits(self) -> set[int]:
        messages = [entry["message"] for entry in self.next_posts("proposer_preferences")]
        return {int(one["target_gas_limit"]) for one in messages if int(one["proposal_slot"]) >= self.first_slot}

    def problems(self) -> set[str]:
        """Of builders and gas limits, which must be the same at both instances."""
        clock.sleep(3)
        found = [{one["code"] for one in self.get(name, "/status")["problems"] if one["code"].startswith(("mev", "gas", "settings"))}
                 for name in BOTH]
        self.assertEqual(found[0], found[1])
        return found[0]

    def set(self, *words: object, code: int = 0) -> str:
        return str(self.machines["primary"].holdfast("set", *words, code=code))

    def test_the_list_of_builders(self) -> None:
        self.install()
        self.record_requests()
        self.assertIn("builders are off", self.set("--builder-urls", FIRST))
        self.set("--builder", "on", "--unset", "builder-urls")
        self.assertEqual(self.problems(), {"mev_boost_ends"})
        self.set("--builder-urls", "none")
        self.assertEqual((self.problems(), self.builders()), (set(), set()))
        self.assertIn("builder-urls: ", self.set("--builder-urls", "first.example", code=2))
        printed = self.set("--builder-urls", f"{FIRST},{SECOND}")
        self.assertRegex(printed, r"builder-urls +https://first\.example/\.\.\.,https://second\.example +holdfast_set")
        self.assertEqual(self.builders(), {FIRST, SECOND})
        self.restart("secondary")
        self.machines["primary"].stop("primary")
        self.begin_epoch()
        self.assertEqual(self.builders(), {FIRST, SECOND})

    def test_own_lists_and_a_later_edit(self) -> None:
        self.install()
        self.record_requests()
        self.set("--builder", "on", "--builder-urls", FIRST, "--validators", ",".join(self.pubkeys()))
        self.assertIn("8 of 8 validators keep the builders", self.set("--builder-urls", SECOND, code=3))
        self.assertEqual(self.builders(), {FIRST})
        self.set("--unset", "builder-urls", "--validators", "all")
        self.set("--builder-urls", SECOND)
        self.assertEqual(self.builders(), {SECOND})
        self.machines["secondary"].set_option("secondary", "builder-urls", [FIRST])
        self.restart("secondary")
        self.assertEqual(self.builders(), {FIRST})

    def test_an_imported_gas_limit_waits_for_a_decision(self) -> None:
        entries = "".join(f'[keys."{key}"]\ngas_limit = {OLD_LIMIT}\n' for key in self.pubkeys())
        pathlib.Path(self.keystores, "settings.toml").write_text(entries)
        self.install()
        self.record_requests()
        self.assertEqual((self.problems(), self.gas_limits()), ({"gas_limit_ignored"}, {SCHEDULED}))
        self.set("--builder", "on", "--builder-urls", "none")
        self.assertEqual((self.problems(), self.gas_limits()), ({"gas_limit_differs"}, {OLD_LIMIT}))
        self.set("--gas-limit-source", "schedule")
        self.assertEqual((self.problems(), self.gas_limits()), (set(), {SCHEDULED}))
        self.assertIn("applies only after", self.set("--gas-limit", OLD_LIMIT, code=3))
        self.set("--builder", "off", "--gas-limit-source", "configured")
        self.restart("secondary")
        self.assertEqual(self.problems(), set())
        self.machines["primary"].stop("primary")
        self.begin_epoch()
        self.assertEqual(self.gas_limits(), {OLD_LIMIT})

    def test_a_command_that_repeats_an_imported_gas_limit_applies_it(self) -> None:
        entries = "".join(f'[keys."{key}"]\ngas_limit = {OLD_LIMIT}\n' for key in self.pubkeys())
        pathlib.Path(self.keystores, "settings.toml").write_text(entries)
        self.install()
        self.record_requests()
        self.set("--gas-limit", OLD_LIMIT, "--validators", "all")
        self.assertEqual((self.problems(), self.gas_limits()), ({"gas_limit_differs"}, {OLD_LIMIT}))


class DialogTest(SetupTest):
    simulated = False
    validators = 1
    fork = "fulu"

    def dialog(self, *answers: tuple[str, str]) -> tuple[str, str]:
        """Returns what was shown, and the primary's configuration."""
        machine = self.make_machine()
        inputs = [word for word in self.inputs() if word != "--yes"]
        typist = Typist(machine.argv("setup", *inputs, "--external-monitoring", *machine.ports(), start="print"))
        for question, answer in (*answers, ("Start validating [no]: ", "yes")):
            typist.answer(question, answer)
        self.assertEqual(typist.finish()[0], 0, typist.shown)
        self.assertIn(FEE_RECIPIENT, machine.read("primary.toml"))
        return typist.shown, machine.read("primary.toml")


class AfterTheFork(DialogTest):
    fork = "gloas"

    def test_setup_asks_about_builders(self) -> None:
        shown, configuration = self.dialog(("Use builders? ", "yes"), ("[none]: ", "nonsense"), ("[none]: ", f"{FIRST}, {SECOND}"))
        self.assertNotIn("MEV-Boost", shown)
        self.assertIn(f'builder = true\nbuilder-urls = ["{FIRST}", "{SECOND}"]\n', configuration)


class BeforeTheFork(DialogTest):
    sim_options = ("--gloas-epoch", 1000)

    def test_setup_asks_about_both(self) -> None:
        shown, configuration = self.dialog(("Use MEV-Boost? ", "yes"), ("[later]: ", ""))
        self.assertRegex(shown, r"MEV-Boost ends with the Gloas fork at [-\d: ]+ UTC")
        self.assertIn("builder = true", configuration)
        self.assertNotIn("builder-urls", configuration)
