"""The metrics reference is current, and lists everything that running programs expose."""
import re
import unittest

from harness import http_json
from harness.cluster import Chain, Cluster
from harness.pair import Pair
from harness.processes import SimulatedRun, wait_until
from harness.signer import Signer, fork_versions
from harness.vault import Relayer, Sidecar, VaultCluster, VaultWorld
from manual import metrics
from manual.metrics import Metric
from manual.pages import GenerationError, regenerated


def exposed(text):
    """The metrics in a Prometheus exposition."""
    helps, types = (dict(re.findall(rf"(?m)^# {keyword} (\w+) (.*)$", text)) for keyword in ("HELP", "TYPE"))
    found = set()
    for series, labels in re.findall(r"(?m)^(\w+)(\{.*\})? ", text):
        name = series if series in types else re.sub(r"_(bucket|sum|count)$", "", series)
        names = set(re.findall(rf"(\w+)={metrics.STRING}", labels)) - {"le"}
        found.add(Metric(name, types[name], tuple(sorted(names)), helps[name]))
    return found


class Reference(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.sections = metrics.read_metrics()

    def assert_listed(self, program, text):
        listed = {metric for section, found in self.sections.items() if section.program == program for metric in found}
        self.assertTrue(exposed(text))
        self.assertEqual([], sorted(exposed(text) - listed))

    def test_the_page_is_current(self):
        self.assertTrue(metrics.PAGE.read_text() == regenerated(metrics.PAGE, metrics.render(self.sections)),
                        "docs/reference/metrics.md is out of date: run scripts/docs")

    def test_a_pair_and_its_protectors(self):
        with SimulatedRun("docs-pair") as run:
            keystores = run.path("keystores")
            chain = Chain(run, nodes=1, validators=16, keystores=keystores)
            cluster = Cluster(run, 3, 2, chain.time, chain.info["genesis_validators_root"]).start()
            pair = Pair(run, chain, keystores, cluster).wait_armed()
            wait_until(lambda: re.search(r"(?m)^vc_published_attestations_total [1-9]", pair.primary.metrics()),
                       120, "an attestation")
            for instance in pair.both:
                self.assert_listed(metrics.INSTANCE, instance.metrics())
            self.assert_listed("holdfast-protector", http_json.request("GET", cluster.members[0].url + "/metrics")[1])

    def test_a_signer(self):
        with SimulatedRun("docs-signer") as run:
            keystores = run.path("keystores")
            chain = Chain(run, nodes=1, validators=4, keystores=keystores, genesis_delay_ms=0)
            cluster = Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"], "shared").start()
            signer = Signer(run, "signer", keystores, cluster.file, "--fork-versions", fork_versions(chain)).start()
            self.assert_listed("holdfast-signer", signer.metrics())

    def test_a_relayer_and_a_sidecar(self):
        with SimulatedRun("docs-stakewise") as run:
            cluster = VaultCluster(run.folder, validators=1)
            vault = VaultWorld(cluster.manager)
            relayer = Relayer(run, vault, cluster).start()
            sidecar = Sidecar(run, [relayer.url], cluster, 1, "--beacon-nodes", vault.url).start()
            wait_until(relayer.healthy, 60, "a healthy relayer")
            self.assert_listed("holdfast-relayer", relayer.metrics())
            self.assert_listed("holdfast-sidecar", http_json.request("GET", sidecar.health_url + "/metrics")[1])


class Extraction(unittest.TestCase):
    def test_constants_and_label_variables_are_resolved(self):
        source = '''
            constexpr const char* kHelp = "Requests, " "by path (see http://x)";
            MetricLabels labels_of(const std::string& host) { return {{"host", host}}; }
            // metrics.gauge("in_a_comment", "Ignored");
            MetricLabels labels = labels_of(host_);
            labels["path"] = path;
            metrics.counter("requests_total", kHelp, labels).add();
            metrics.histogram("delay_seconds", "Delay", {0.1, 1}, {{"peer", f(a, b)}});'''
        self.assertEqual([Metric("requests_total", "counter", ("host", "path"), "Requests, by path (see http://x)"),
                          Metric("delay_seconds", "histogram", ("peer",), "Delay")],
                         list(metrics.registrations("a.cpp", source)))

    def test_an_unreadable_registration_is_an_error(self):
        for source in ('\nmetrics.gauge(name_of(x), "Help");', '\nmetrics.gauge("name", "Help", unknown);'):
            with self.subTest(source=source), self.assertRaisesRegex(GenerationError, "^a.cpp:2: "):
                list(metrics.registrations("a.cpp", source))
