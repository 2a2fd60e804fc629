"""Checks that every query of the dashboards in packaging/grafana returns data from a real Prometheus. It monitors a pair on the
simulated chain, a signer with half of the pair's keys, and a distributed validator. If Grafana's types are installed
(scripts/lib.sh does that), they must accept every field.

A takeover, a failback and some block proposals happen before the queries run. For other dashboards, such as Vero's, the queries
without data are only listed. Requires Prometheus (Debian package: prometheus), which listens only on the loopback.
"""
import argparse
import json
import os
import pathlib
import re
import sys
import time
import urllib.parse

from harness import http_json
from harness.alert_rules import ROOT, RULES, debian_program
from harness.dashboards import lost_in_grafana, queries
from harness.http_server import Handler, Server
from harness.pair import Pair
from harness.processes import ProcessError, Run, free_port, wait_until
from harness.proof import conclude
from harness.recording import Target
from harness.rig import FEE_RECIPIENT, NO_DETECTION, start_rig
from harness.shares import start_nodes
from harness.signer import Signer, fork_versions

SLOT_MS = 1500
WATCHED = 60  # seconds in total
# Panels that have no data on a healthy cluster without TLS.
MAY_BE_EMPTY = {"Time to certificate expiry", "Alert history", "Missed, by reason", "Failed requests per minute",
                "Refused requests", "Not signed", "Problems"}


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove dashboards", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("files", nargs="*", type=pathlib.Path, help="dashboards as JSON (default: those in packaging/grafana)")
    return parser.parse_args()


class Listener(Handler):
    """Receives notifications."""

    def do_POST(self) -> None:
        self.read_body()
        self.respond(204)


def start_pair(run: Run) -> tuple[Pair, list[Target]]:
    """A pair with notifications, and with half of its keys at a remote signer."""
    rig = start_rig(run, slot_ms=SLOT_MS, validators=32, proposals_of_ours=2, sim_options=["--builder-every", 4])
    away = run.path("signer-keystores")
    os.mkdir(away)
    for key in sorted(pathlib.Path(rig.keystores).glob("*.json"))[::2]:
        for file in (key, key.with_suffix(".txt")):
            file.rename(os.path.join(away, file.name))
    signer = Signer(run, "signer", away, rig.make_cluster("signers", 4, 3, "shared").start().file, "--fork-versions", fork_versions(rig.chain)).start()
    options = ["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION, "--remote-signer", signer.url, "--notify", Server(Listener).url + "/"]
    pair = rig.start_pair(primary_options=options, secondary_options=[*options, "--failback", "manual"])
    return pair, [*(Target("holdfast", instance.name, instance.url) for instance in pair.both), Target("holdfast-signer", "signer", signer.health_url),
                  *(Target("holdfast-protector", member.name, member.url) for member in rig.protectors)]


def distributed_targets(run: Run) -> list[Target]:
    """Starts four nodes of a distributed validator on a chain of their own."""
    rig = start_rig(run, nodes=4, validators=8, slot_ms=2 * SLOT_MS, members=0)
    return [Target("holdfast", node.instance.name, node.instance.url) for node in start_nodes(run, rig.chain, rig.keystores)]


class Prometheus:
    """A private Prometheus server that scrapes all targets every second."""

    def __init__(self, run, targets):
        program = debian_program("prometheus")
        if not program:
            raise ProcessError("Prometheus is missing: apt install prometheus")
        config = run.path("prometheus.yml")
        jobs = {}
        for target in targets:
            jobs.setdefault(target.job, []).append(target.url.removeprefix("http://"))
        with open(config, "w", encoding="utf-8") as file:
            # JSON is YAML, too.
            json.dump({"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [str(RULES)],
                       "scrape_configs": [{"job_name": job, "static_configs": [{"targets": urls}]} for job, urls in jobs.items()]}, file)
        self.url = f"http://127.0.0.1:{free_port()}"
        run.start("prometheus", [program, f"--config.file={config}", f"--storage.tsdb.path={run.path('tsdb')}",
                                 f"--web.listen-address={self.url.removeprefix('http://')}", "--log.level=warn"])
        wait_until(self._ready, 30, "Prometheus to respond")

    def _ready(self):
        try:
            return http_json.request("GET", self.url + "/-/ready", timeout=1)[0] == 200
        except http_json.HttpError:
            return False

    def ask(self, expr):
        """Runs a query and returns (number of series, error message or "")."""
        _, text = http_json.request("GET", f"{self.url}/api/v1/query?{urllib.parse.urlencode({'query': expr})}")
        answer = json.loads(text)
        if answer["status"] != "success":
            return 0, answer["error"]
        result = answer["data"]["result"]
        return (1 if answer["data"]["resultType"] == "scalar" else len(result)), ""


def prove(options):
    files = options.files or sorted((ROOT / "packaging" / "grafana").glob("*.json"))
    started, problems, empty, count = time.time(), [], [], 0
    for file in [] if options.files else files:
        problems += [f"{file.name}: Grafana does not accept {place}" for place in lost_in_grafana(file) or []]
    with Run("dashboards") as run, Run("dashboards-distributed") as distributed_run:
        pair, targets = start_pair(run)
        prometheus = Prometheus(run, [*targets, *distributed_targets(distributed_run)])
        pair.primary.kill()
        wait_until(pair.secondary.active, 30, "the secondary to take over")
        pair.primary.start()
        pair.wait_primary_standby()
        pair.hand_over(pair.primary)
        time.sleep(max(0, started + WATCHED - time.time()))
        primary = pair.primary.url.removeprefix("http://")
        for file in files:
            for query in queries(file, {"instance": primary}):
                # One instance only where a dashboard asks for one.
                expr = re.sub(rf'instance=~"{re.escape(primary)}"', 'instance=~".*"', query.expr)
                series, problem = prometheus.ask(expr)
                count += 1
                if problem:
                    problems.append(f"{query.dashboard}, {query.panel}: {problem}")
                elif not series and query.panel not in MAY_BE_EMPTY:
                    empty.append(f"{query.dashboard}, {query.panel}: {query.expr}")
    for line in [*problems, *(f"no data: {one}" for one in empty)]:
        print(line)
    return {"proof": "dashboards", "holds": not problems and (not empty or bool(options.files)), "queries": count, "empty": len(empty),
            "problems": problems, "took_seconds": round(time.time() - started)}


def main():
    options = arguments()
    return conclude("dashboards", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
