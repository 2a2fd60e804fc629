"""Notifications and earnings reports."""
import collections
import contextlib
import csv
import io
import json
import unittest

from harness import browser, http_json
from harness.http_server import Handler, Server, exposed
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest
from harness.webhook import Receiver
from page_checks import check_page


class Services(Server):
    """Mocks of ntfy, Telegram, Discord and Slack that enforce the documented limits. Each responds to its first request with 429."""

    def __init__(self):
        self.requests = collections.Counter()
        self.accepted = {}
        self.refused = []
        super().__init__(_ServiceHandler)

    def urls(self):
        base = self.url
        return [f"ntfy {base}/topic", f"telegram {base}/bot1:token/sendMessage?chat_id=-1001&message_thread_id=5",
                f"discord {base}/api/webhooks/1/token", f"slack {base}/services/T/B/token"]


class _ServiceHandler(Handler):
    def do_POST(self):
        body = self.read_body().decode()
        service = {"/topic": "ntfy", "/bot1:token/sendMessage": "telegram", "/api/webhooks/1/token?wait=true": "discord",
                   "/services/T/B/token": "slack"}.get(self.path, self.path)
        self.server.requests[service] += 1
        if self.server.requests[service] == 1:
            return self.respond(429, "{}", {"Retry-After": "1"})
        try:
            text, status, reply = getattr(self, "parse_" + service)(body)
        except (AssertionError, AttributeError, KeyError, TypeError, ValueError) as error:
            self.server.refused.append(f"{service}: {error!r}: {body}")
            return self.respond(400, "{}")
        self.server.accepted.setdefault(service, []).append(text)
        self.respond(status, reply)

    def parse_ntfy(self, body):
        """docs.ntfy.sh/publish: more than 4,096 bytes would become a file."""
        assert 0 < len(body.encode()) <= 4096
        assert self.headers["priority"] in ("min", "low", "default", "high", "urgent", "max", "1", "2", "3", "4", "5")
        assert len(self.headers["title"]) <= 1024
        assert "json" not in self.headers["content-type"]
        return body, 200, '{"id":"x","event":"message"}'

    def parse_telegram(self, body):
        """core.telegram.org/bots/api#sendmessage"""
        message = json.loads(body)
        assert message["chat_id"] == "-1001" and message["message_thread_id"] == "5"
        assert 0 < len(message["text"].encode("utf-16-le")) / 2 <= 4096
        assert set(message) == {"chat_id", "message_thread_id", "text"}
        return message["text"], 200, '{"ok":true,"result":{}}'

    def parse_discord(self, body):
        """discord.com/developers/docs/resources/webhook#execute-webhook"""
        message = json.loads(body)
        assert 0 < len(message["content"]) <= 2000
        assert message["allowed_mentions"] == {"parse": []}
        return message["content"], 204, ""

    def parse_slack(self, body):
        """docs.slack.dev/messaging/sending-messages-using-incoming-webhooks"""
        message = json.loads(body)
        assert "json" in self.headers["content-type"]
        assert 0 < len(message["text"]) <= 40000
        return message["text"], 200, "ok"


class Reporting(RigTest):
    validators = 32

    def start_instances(self):
        self.receiver, self.services = Receiver(), Services()
        self.addCleanup(self.receiver.close)
        self.addCleanup(self.services.close)

        def options(name):
            return [*NO_DETECTION, "--notify", ",".join([self.receiver.url + "/a-secret-path", *self.services.urls()]), "--data-dir",
                    self.make_directory(name + "-data"), "--earnings-days", "1"]

        self.start_pair(primary_options=options("primary"), secondary_options=options("secondary"))

    def earnings_of_an_epoch(self):
        """Waits for an epoch that both instances have recorded, and returns the primary's and the secondary's row."""
        def rows(instance):
            text = instance.ask("/earnings?form=csv")[1]
            return {row["epoch"]: row for row in csv.DictReader(io.StringIO(text)) if row["epoch"] != "0"}

        def counted_by_both():
            ours, theirs = rows(self.primary), rows(self.secondary)
            return [(row, theirs[epoch]) for epoch, row in ours.items()
                    if all(one.get("income_gwei") and one.get("distance") for one in (row, theirs.get(epoch, {})))]

        return wait_until(counted_by_both, 3 * TIMEOUT, "an epoch that both instances have recorded", meanwhile=self.next_slot)[-1]

    def test_standby_and_active_instance_record_the_same_earnings(self):
        row, standby_row = self.earnings_of_an_epoch()
        self.assertEqual(row, standby_row)
        self.assertEqual("32", row["attestations"])
        route = f"{self.chain.nodes[0]}/eth/v1/beacon/rewards/attestations/{row['epoch']}"
        rewards = http_json.post(route, [str(index) for index in range(32)])["data"]["total_rewards"]
        self.assertEqual(sum(int(one[part]) for one in rewards for part in ("source", "target", "head")), int(row["attestation_gwei"]))
        self.assertIn("attestations in the chain", self.secondary.must("report"))
        self.assertIn("<svg", self.secondary.must("report", "--svg"))
        self.assertEqual(33, len(self.secondary.must("report", "--validators", "--csv").splitlines()))

    @unittest.skipUnless(browser.find(), "no browser: install chromium, or name one in HOLDFAST_CHROMIUM")
    def test_the_earnings_page_in_a_browser(self):
        self.earnings_of_an_epoch()
        with exposed(self.primary.url) as url, contextlib.closing(browser.Browser(self.run_)) as tab:
            check_page(self, tab, url + "/earnings?form=page", "Income", "attestations in the chain", "execution-layer fees")
            self.assertTrue(tab.run("document.querySelector('.drawing').decode().then(() => true)"), "the chart must load")
            self.assertEqual([], tab.complaints)

    def test_services_get_their_formats_after_a_rate_limit(self):
        services = ("ntfy", "telegram", "discord", "slack")
        wait_until(lambda: all(self.services.accepted.get(one) for one in services), TIMEOUT, "all services to be notified")
        self.assertEqual([], self.services.refused)
        for one in services:
            self.assertIn("on duty now", self.services.accepted[one][0])

    def test_a_takeover_is_notified(self):
        wait_until(lambda: [one for one in self.receiver.of("takeover") if one["role"] == "primary"], TIMEOUT, "the primary's notification")
        self.primary.kill()
        notifications = wait_until(lambda: [one for one in self.receiver.of("takeover") if one["role"] == "secondary"], TIMEOUT,
                          "the takeover notification")
        self.assertEqual("warning", notifications[0]["severity"])
        self.assertRegex(notifications[0]["text"], "^The validators are working: the secondary has taken over. On the primary's machine, Holdfast does not")
        self.assertNotIn("a-secret-path", self.secondary.process.printed())
