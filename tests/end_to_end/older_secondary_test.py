"""A primary names a secondary of a release before 0.5.0. Method: the test polls it as release 0.4.0 did."""
import json
from typing import Any

from harness import http_json
from harness.cluster import Primary
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RunTest, start_rig

PERFORMANCE = {"able": True, "losing_duties": "", "impaired": "", "disputed": False, "included": True, "signable_keys": 2, "heads": []}
POLLER = {"on_duty": False, "ready": True, "draining": False, "summary": "ready", "valid_ms": 1500, "performance": PERFORMANCE,
          "peer_signable_keys": 2}
REPORT = {"reason": "none", "poller": POLLER, "health": {"on_duty": False, "checks": []}}


class OlderSecondary(RunTest):
    def test_it_is_named_until_it_is_upgraded(self) -> None:
        rig = start_rig(self.run_, nodes=1, validators=2, members=1, quorum=1)
        primary = Primary(self.run_, rig.chain.nodes, rig.keystores, rig.cluster, NO_DETECTION, control=True)
        primary.wait_state("on_duty")

        def problems_after(tag: str, report: dict[str, Any]) -> dict[str, str]:
            http_json.request("GET", primary.control_url + "/healthz", headers={"holdfast-tag": tag, "holdfast-report": json.dumps(report)})
            return {one["code"]: one["detail"] for one in http_json.get(primary.url + "/status")["problems"]}

        detail = wait_until(lambda: problems_after("older", REPORT).get("unsupported_release"), TIMEOUT, "the refusal")
        self.assertRegex(detail, "the secondary runs a release of Holdfast before 0.5.0.*upgrade it to 0.5.0 first")
        self.assertTrue(primary.health()["on_duty"])
        upgraded = REPORT | {"problems": [{"code": "clock_wrong"}]}
        wait_until(lambda: "clock_wrong" in problems_after("upgraded", upgraded), TIMEOUT, "the upgraded secondary's report")
        self.assertNotIn("unsupported_release", problems_after("upgraded", upgraded))
