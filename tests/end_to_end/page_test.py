"""The status page in a real browser: it shows which instance is on duty, updates itself, and runs no injected script. The programs run in
virtual time, which passes only within `virtual_time()`."""
import json
import unittest

from harness import browser, simulation
from harness.http_server import Gateway, Handler, Server
from harness.processes import Run, wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest
from page_checks import check_page, wait_text

EVIL = "Evil/v1<script>document.body.textContent='taken over'</script><img src=x onerror=\"document.body.textContent='taken over'\">"
# Bidirectional control characters that would reverse the surrounding text, and a word that is too long for a phone's line.
HOSTILE_TEXT = "\u202e\u2067 \u05d0\u05d1 \U0001f980 " + "x" * 100
LONG = "x" * 50  # the part of that word that survives truncation


class EvilNode(Handler):
    """A proxy to the server's `node` that reports a version string with an injected script, and has no event stream."""

    def do_GET(self):
        if self.path.endswith("/node/version"):
            self.respond(200, json.dumps({"data": {"version": EVIL + HOSTILE_TEXT}}), {"content-type": "application/json"})
        elif "/events" in self.path:
            self.respond(404)
        else:
            self.forward(simulation.current(), self.server.node)

    do_POST = do_GET


@unittest.skipUnless(browser.find(), "no browser: install chromium, or name one in HOLDFAST_CHROMIUM")
class PageTest(RigTest):
    nodes = 2
    validators = 32
    primary_options = NO_DETECTION

    @classmethod
    def setUpClass(cls):
        cls.browser = browser.Browser(cls.enterClassContext(Run("browser")))
        cls.addClassCleanup(cls.browser.close)

    def start_instances(self):
        self.start_pair()

    def setUp(self):
        super().setUp()
        self.chain.time.wait_slot(3, 0.9)
        self.gateway = self.enterContext(Gateway())
        self.virtual_time = self.gateway.virtual_time
        self.browser.open("about:blank")
        self.browser.look()
        self.browser.complaints.clear()

    def tearDown(self):
        with self.virtual_time():
            super().tearDown()

    def open(self, server):
        self.browser.open(self.gateway.expose(server.url))

    def kill(self, *servers):
        with self.virtual_time():
            for server in servers:
                server.kill()
        self.pass_slots(2)

    def pass_slots(self, count):
        """Returns the slot that is then current."""
        with self.virtual_time():
            self.chain.time.wait_slot(self.chain.time.slot() + count, 0.9)
            return self.chain.time.slot()

    def wait_text(self, text):
        wait_text(self, self.browser, text)

    def wait_slot(self, slot):
        self.wait_text(f"slot {slot}, epoch")

    def assert_no_barriers(self):
        """Checks the open page with axe-core, if installed. Otherwise test_wcag_and_layout reports the skip."""
        if browser.find_axe():
            self.assertEqual([], self.browser.barriers())


class Page(PageTest):
    def test_wcag_and_layout(self):
        """Covers phones, dark mode, screen readers, keyboards and disabled scripts."""
        check_page(self, self.browser, self.gateway.expose(self.primary.url), "Instances", "Duties, slot by slot", "Protectors", "Beacon nodes", "Health")
        if not browser.find_axe():
            self.skipTest("axe-core is missing: scripts/test installs it with npm")

    def test_it_updates_itself(self):
        self.open(self.primary)
        self.wait_text("On duty")
        self.wait_text("Standing by")
        self.browser.run("window.same = true")
        self.wait_slot(self.pass_slots(3))
        self.assertTrue(self.browser.run("window.same"), "the page must not be reloaded")
        self.assertEqual(self.browser.complaints, [])

    def test_slots_by_keyboard(self):
        self.open(self.primary)
        self.wait_text("Duties, slot by slot")
        for _ in range(20):
            self.browser.press("Tab")
            if self.browser.run("document.activeElement.matches('.slots td')"):
                break
        first = self.browser.run("document.activeElement.title")
        self.assertIn("slot", first)
        self.browser.press("ArrowLeft")
        second = self.browser.run("document.activeElement.title")
        self.assertNotEqual(first, second)
        self.assertEqual(self.browser.run("document.getElementById('said').textContent"), second)

    def test_slots_by_gesture(self):
        self.browser.look(width=390)
        self.open(self.primary)
        self.wait_text("Hover over a slot, tap it")
        self.browser.touch(".slots td")
        detail = self.browser.run("document.getElementById('said').textContent")
        self.assertEqual(detail, self.browser.run("document.querySelector('.slots td').title"))

    def test_without_a_quorum(self):
        """The problem and its fix come first, and each missed slot shows its reason."""
        self.open(self.primary)
        self.wait_text("Duties, slot by slot")
        self.kill(*self.protectors[:2])
        self.wait_text("NO: too few protectors are available")
        self.wait_text("Consequences (")
        self.assertNotIn("missed in slot", self.browser.text())
        self.browser.run("document.querySelector('details.problems').open = true")
        self.wait_text("too few protectors approved in time")
        wait_until(lambda: self.browser.run("Boolean(document.querySelector('.slots .missed'))"), TIMEOUT, "a missed slot")
        self.browser.run("document.querySelector('.slots .missed').focus()")
        self.assertRegex(self.browser.run("document.getElementById('said').textContent"), r"missed \d+ attestations?: too few protectors")
        self.assert_no_barriers()

    def test_a_takeover(self):
        self.open(self.secondary)
        self.wait_text("ready to take over")
        self.kill(self.primary)
        self.wait_text("yes, by secondary")
        self.wait_text("On the primary's machine, Holdfast does not respond")
        self.assertTrue(self.browser.run("document.title").startswith("On duty"))
        self.assert_no_barriers()

    def test_a_program_that_has_stopped(self):
        """The page reports that its content is out of date."""
        self.open(self.secondary)
        self.wait_text("ready to take over")
        self.kill(self.secondary)
        self.wait_text("No response for")
        self.assert_no_barriers()

    def test_protector_page(self):
        check_page(self, self.browser, self.gateway.expose(self.protectors[0].url), "Available, no problems", "On duty", "Other protectors")
        self.open(self.protectors[0])
        self.wait_text("Available, no problems")
        self.kill(self.protectors[3])
        self.wait_text("Protector p4 is unreachable")
        self.assert_no_barriers()
        with self.virtual_time():
            self.protectors[3].restart()
        self.pass_slots(1)
        self.wait_text("Available, no problems")


class HostileNode(PageTest):
    def start_instances(self):
        evil = Server(EvilNode)
        evil.node = self.chain.nodes[1]
        self.start_pair(primary_nodes=[self.chain.nodes[0], evil.url])

    def test_no_injected_script_runs(self):
        self.open(self.primary)
        self.wait_text("Evil/v1<script>")
        self.wait_slot(self.pass_slots(2))
        self.assertNotIn("taken over", self.browser.text().replace(EVIL, ""))
        self.assertEqual(self.browser.run("document.scripts.length"), 1)
        self.assertIn(LONG, self.browser.text())
        self.assertNotRegex(self.browser.text(), "[\u202a-\u202e\u2066-\u2069]")
        # Even markup that got into the page could not do anything.
        self.browser.run("document.body.insertAdjacentHTML('beforeend', '<img src=x onerror=\"window.evil=true\">')")
        wait_until(lambda: self.browser.call("Runtime.evaluate", expression="0") and self.browser.complaints, TIMEOUT,
                   "the browser to refuse it")
        self.assertIn("Content Security Policy", self.browser.complaints[0])
        self.assertFalse(self.browser.run("Boolean(window.evil)"))


class Status(RigTest):
    validators = 32

    def start_instances(self):
        self.start_pair()

    def test_status_lists_the_slots(self):
        """The slot chart is drawn from this data."""
        self.chain.time.wait_slot(2)
        status = self.primary.status()
        now = int(status["slot"])
        self.assertTrue(status["slots"][0]["performed"])
        self.assertLessEqual(int(status["slots"][0]["slot"]), now)
        self.assertGreater(status["slots"][1]["attested"], 0)
        self.assertGreaterEqual(int(status["coming"][0]["slot"]), now)
        self.assertEqual(status["coming"][0]["attestations"], self.validators // status["slots_per_epoch"])
        self.assertEqual((status["other"]["instance"], status["other"]["ready"]), ("secondary", True))
        other = self.secondary.status()
        self.assertFalse(other["slots"][0]["performed"])
        self.assertEqual((other["other"]["instance"], other["other"]["on_duty"]), ("primary", True))
