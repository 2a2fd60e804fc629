"""Checks that every query of the dashboards in packaging/grafana returns data from a real Prometheus. It monitors a pair on the
simulated chain, a signer with half of the pair's keys, and a distributed validator. If Grafana's types are installed
(scripts/lib.sh does that), they must accept every field.

A takeover, a failback and some block proposals happen before the queries run. For other dashboards, such as Vero's, the queries
without data are only listed. Requires Prometheus (Debian package: prometheus), which listens only on the loopback.
"""
import argparse
import http.server
import json
import os
import pathlib
import re
import sys
import threading
import time
import urllib.parse

from harness import http_json
from harness.alert_recording import ROOT, RULES, debian_program
from harness.cluster import Chain, Cluster
from harness.dashboards import lost_in_grafana, queries
from harness.pair_rig import FEE_RECIPIENT
from harness.processes import ProcessError, Run, free_port, wait_until
from harness.proof import conclude
from harness.recording import Target
from harness.shares import start_nodes
from harness.signer import Signer, fork_versions

from .prove_alerts import AlertRig

SLOT_MS = 1500
WATCHED = 60  # seconds in total
# Panels that have no data on a healthy cluster without TLS.
MAY_BE_EMPTY = {"Time to certificate expiry", "Alert history", "Missed, by reason", "Failed requests per minute",
                "Refused requests", "Not signed"}


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove dashboards", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("files", nargs="*", type=pathlib.Path, help="dashboards as JSON (default: those in packaging/grafana)")
    return parser.parse_args()


class Listener(http.server.BaseHTTPRequestHandler):
    """Receives notifications."""

    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


class Rig(AlertRig):
    """A pair with notifications, and with half of its keys at a remote signer."""

    def __init__(self, run, signer_run, *options):
        self._signer_run = signer_run
        super().__init__(run, SLOT_MS, *options)

    def options_for(self, keystores):
        listener = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Listener)
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        away = self._signer_run.path("keystores")
        os.mkdir(away)
        for key in sorted(name for name in os.listdir(keystores) if name.endswith(".json"))[::2]:
            for name in (key, key.removesuffix(".json") + ".txt"):
                os.rename(os.path.join(keystores, name), os.path.join(away, name))
        own = Cluster(self._signer_run, 4, 3, self.chain.time, self.chain.info["genesis_validators_root"], "shared", "signers").start()
        self.signer = Signer(self._signer_run, "signer", away, own.file, "--fork-versions", fork_versions(self.chain)).start()
        return ["--remote-signer", self.signer.url, "--notify", f"http://127.0.0.1:{listener.server_port}/"]

    def targets(self):
        return [*super().targets(), Target("holdfast-signer", "signer", self.signer.health_url)]


def distributed_targets(run: Run) -> list[Target]:
    """Starts four nodes of a distributed validator on a chain of their own."""
    keystores = run.path("keystores")
    chain = Chain(run, nodes=4, validators=8, slot_ms=2 * SLOT_MS, keystores=keystores)
    return [Target("holdfast", node.instance.name, node.instance.url) for node in start_nodes(run, chain, keystores)]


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
    with Run("dashboards") as run, Run("dashboards-signer") as signer_run, Run("dashboards-distributed") as distributed_run:
        fees = ["--fee-recipient", FEE_RECIPIENT]
        rig = Rig(run, signer_run, ["--proposals-of-ours", 2, "--builder-every", 4], fees)
        prometheus = Prometheus(run, [*rig.targets(), *distributed_targets(distributed_run)])
        rig.calm()
        rig.pair.primary.kill()
        wait_until(rig.pair.secondary.active, 30, "the secondary to take over")
        rig.pair.primary.start()
        rig.give_back()
        time.sleep(max(0, started + WATCHED - time.time()))
        primary = rig.pair.primary.url.removeprefix("http://")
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
