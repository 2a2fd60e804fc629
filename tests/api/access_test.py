"""Tries every route of a running pair and protector with every credential. The tables state what docs/concepts/security.md and
the API references promise. Bodies are invalid, so that an admitted request changes nothing."""
import contextlib
import dataclasses
import http.client
import json
import pathlib
import re
import socket
import ssl
from types import SimpleNamespace

from harness import http_json
from harness.cluster import ROOT, Instance, Primary, TlsCluster
from harness.pair import Secondary
from harness.processes import free_port, free_ports, wait_until
from harness.rig import FINALIZING, NO_DETECTION, TIMEOUT, Rig, RigTest, RunTest
from harness.webhook import Receiver

SMALL, MIB = 4096, 1 << 20
NO_CONNECTION = 0
KEY = "0x" + 48 * "a1"

# "loopback" is the control listener of a cluster without TLS.
CONTROL = {"instance", "operator", "socket", "loopback", "loopback with token"}
READERS = CONTROL | {"status", "status with token"}
PROBE = "GET HEAD OPTIONS"
# Methods, target, who is admitted, the status that they get, and the body limit.
INSTANCE_ROUTES = [
    (PROBE, "/", READERS, {200}, SMALL),
    (PROBE, "/livez", READERS, {200}, SMALL),
    (PROBE, "/readyz", READERS, {200, 503}, SMALL),
    (PROBE, "/activez", READERS, {200, 503}, SMALL),
    (PROBE, "/healthz", READERS, {200, 503}, SMALL),
    (PROBE, "/status", READERS, {200}, SMALL),
    (PROBE, "/metrics", READERS, {200}, SMALL),
    ("GET HEAD", "/validators", READERS, {200}, SMALL),
    ("GET HEAD", "/validators/0", READERS, {200}, SMALL),
    ("GET", "/earnings?epochs=x", READERS, {400}, SMALL),
    ("GET", "/v1/report?epochs=x", READERS, {400}, 16 * MIB),
    ("POST", "/v1/report", CONTROL, {400}, 16 * MIB),
    ("GET", "/v1/validators", READERS, {200}, SMALL),
    ("GET", "/v1/aggregators", READERS, {400}, SMALL),
    ("GET", "/v1/presence", READERS, {200}, SMALL),
    ("GET", "/v1/drill?slots=0", CONTROL, {400, 409}, SMALL),
    ("POST", "/v1/commands", CONTROL, {400}, SMALL),
    ("GET", "/v1/accept-branch", CONTROL, {409}, SMALL),
    ("POST", "/v1/accept-branch", CONTROL, {400}, SMALL),
    ("POST", "/v1/beacon-nodes", CONTROL, {400}, SMALL),
    ("POST", "/v1/keymanager/letters", {"instance", "loopback with token"}, {400}, 8 * MIB),
    ("GET", "/v1/keymanager/pairing", CONTROL, {400}, SMALL),
    ("POST DELETE", "/v1/keys", {"socket"}, {400}, 64 * MIB),
    ("POST", "/v1/exits", {"socket"}, {400}, SMALL),
    ("GET", "/v1/options", {"socket"}, {200}, SMALL),
    ("GET POST", "/v1/settings", {"socket"}, {200, 400}, 64 * MIB),
]
PRIMARY_ROUTES = [
    ("GET", "/v1/excluded-keys", READERS, {200}, 16 * MIB),
    ("POST", "/v1/excluded-keys", CONTROL, {400}, 16 * MIB),
    ("POST", "/v1/evidence", CONTROL, {400}, 16 * MIB),
]
KEYMANAGER_ROUTES = [
    *((method, f"/eth/v1/{name}") for name in ("keystores", "remotekeys") for method in ("GET", "POST", "DELETE")),
    *((method, f"/eth/v1/validator/x/{name}") for name in ("feerecipient", "gas_limit", "graffiti", "builder_config")
      for method in ("GET", "POST", "DELETE")),
    ("POST", "/eth/v1/validator/x/voluntary_exit"),
]
PROTECTOR_ROUTES = {
    "instance": ["POST /v1/attestations", "POST /v1/attestations/preview", "POST /v1/blocks", "POST /v1/generations",
                 "POST /v1/heartbeats", "GET /v1/heartbeats", "POST /v1/sealed-messages", "POST /v1/split-states"],
    "instance operator": ["POST /v1/halts", "POST /v1/halts/exchange", "POST /v1/disputes", "POST /v1/interchange",
                          "GET /v1/interchange", "GET /v1/links?member=p1&port=0"],
    "operator": ["DELETE /v1/halts", "POST /v1/validators", "POST /v1/resume", "POST /v1/complete", "POST /v1/check"],
    "witness": ["POST /v1/peers", "GET /v1/records"],
    "witness instance": ["GET /v1/records?target_epoch=1", "GET /v1/shutdowns", "POST /v1/shutdowns"],
    "witness instance operator": [f"GET /v1/records?pubkey={KEY}", "GET /v1/records?halted=true", "GET /v1/instances",
                                  "GET /v1/status", "GET /certificates.pem", "GET /peer-certificates.pem", "GET /v1/links"],
    "witness instance operator metrics": ["GET /", "GET /healthz", "GET /metrics"],
}


@dataclasses.dataclass
class Caller:
    address: int | str  # a port on the loopback, or a Unix socket
    tls: ssl.SSLContext | None = None
    token: str = ""

    def send(self, method: str, target: str, body: str = "x", **headers: str) -> tuple[int, dict[str, str], str]:
        """Returns the status, the headers and, unless it is a stream, the body."""
        headers = {"content-type": "application/json"} | {name.replace("_", "-"): value for name, value in headers.items()}
        if self.token:
            headers["authorization"] = "Bearer " + self.token
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1")) as connection:
            connection.sock = socket.socket(socket.AF_UNIX if isinstance(self.address, str) else socket.AF_INET)
            connection.sock.settimeout(TIMEOUT)
            connection.sock.connect(self.address if isinstance(self.address, str) else ("127.0.0.1", self.address))
            try:
                if self.tls:
                    connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    connection.sock = self.tls.wrap_socket(connection.sock, server_hostname="127.0.0.1")
                connection.request(method, target, body if method in ("POST", "DELETE") else None, headers)
                with connection.getresponse() as response:
                    text = "" if response.chunked else response.read().decode(errors="replace")
                    return response.status, {name.lower(): value for name, value in response.getheaders()}, text
            except (ssl.SSLError, ConnectionError):
                return NO_CONNECTION, {}, ""

    def served_routes(self) -> set[tuple[str, str]]:
        listed = json.loads(self.send("GET", "/nothing")[2])["message"].split("available paths: ")[1]
        paths = listed.replace("*", "0").split(", ")
        return {(method, path) for path in paths for method in self.send("PATCH", path)[1]["allow"].split(", ")}


class Access(RunTest, Rig):
    simulated = False  # for real TLS
    nodes = validators = 2
    members = 0
    slot_ms = 3000
    genesis_delay_ms = 2000
    sim_options = ("--others", 30)

    def setUp(self) -> None:
        super().setUp()
        self.start_chain(self.run_)
        self.keymanager_ports = {name: free_port() for name in ("primary", "secondary")}
        self.token_file = pathlib.Path(self.run_.path("token"))

    def options(self, name: str) -> list[object]:
        return [*NO_DETECTION, "--data-dir", self.make_directory(name + "-data"), "--earnings-days", 1,
                "--keymanager-listen", f"127.0.0.1:{self.keymanager_ports[name]}", "--keymanager-token-file", self.token_file]

    def start_primary(self, cluster: object, *options: object) -> Primary:
        primary = Primary(self.run_, self.chain.nodes[:1], self.keystores, cluster, [*self.options("primary"), *options], control=True)
        primary.wait_state("on_duty")
        return primary

    def create_tls_cluster(self) -> TlsCluster:
        ports = free_ports(4)
        home, other = (TlsCluster(self.run_, name, self.chain, ports) for name in ("home", "other"))
        owners = {"witness": (home, "p3"), "instance": (home, "secondary"), "operator": (home, "admin"),
                  "foreign instance": (other, "secondary"), "foreign operator": (other, "admin")}
        self.certificates = {name: ssl.create_default_context(cafile=home.path("p1", "ca.pem")) for name in (*owners, "none")}
        for name, (cluster, owner) in owners.items():
            self.certificates[name].load_cert_chain(cluster.path(owner, owner + ".pem"), cluster.path(owner, owner + ".key"))
        return home

    def tls_callers(self, port: int) -> dict[str, Caller]:
        return {name: Caller(port, context) for name, context in self.certificates.items()}

    def check_instance(self, instance: Instance, control: dict[str, Caller]) -> None:
        token, api = self.token_file.read_text().strip(), self.keymanager_ports[instance.name]
        callers = control | {"status": Caller(instance.port), "status with token": Caller(instance.port, token=token),
                             "socket": Caller(instance.socket), "keymanager": Caller(api),
                             "wrong token": Caller(api, token="0" * 64), "token": Caller(api, token=token)}
        rows = INSTANCE_ROUTES + (PRIMARY_ROUTES if instance.name == "primary" else [])
        served = {route for name in READERS & callers.keys() for route in callers[name].served_routes()}
        self.assertEqual(served, {(method, target.split("?")[0]) for methods, target, *_ in rows for method in methods.split()})
        rows += [(method, target, {"token"}, {200, 400}, 0) for method, target in KEYMANAGER_ROUTES]
        for name, caller in callers.items():
            for methods, target, admitted, statuses, limit in rows:
                for method in methods.split():
                    with self.subTest(instance=instance.name, caller=name, route=f"{method} {target}"):
                        status, _, text = caller.send(method, target)
                        self.assertIn(status, statuses if name in admitted else {NO_CONNECTION, 401, 403, 404, 405}, text)
                        if name in admitted and admitted == CONTROL:
                            self.assertEqual(caller.send(method, target, origin="https://example.org")[0], 403)
                        if limit and (name in admitted or name == "status"):
                            self.check_body_limit(caller, method, target, SMALL if name == "status" else limit)
            if name in ("status", "loopback"):
                self.check_foreign_host(caller, "/status", "/v1/validators", "/metrics", "/")
            if instance.name == "primary":
                accepted = "holdfast-has" in caller.send("GET", "/healthz", holdfast_tag="1")[1]
                self.assertEqual(accepted, name in ("instance", "loopback", "loopback with token"), f"a poll report of {name}")

    def check_foreign_host(self, caller: Caller, *paths: str) -> None:
        for path in paths:
            statuses = [caller.send("GET", path, host=host)[0] for host in ("rebound.example:7770", "localhost:8000", "[::1]")]
            self.assertEqual(statuses, [403, 200, 200], path)
        self.assertEqual(caller.send("GET", "/livez", host="upstream")[0], 200)

    def check_body_limit(self, caller: Caller, method: str, target: str, limit: int) -> None:
        self.assertEqual(caller.send(method, target, "", content_length=str(limit + 1))[0], 413)
        if method == "POST":
            self.assertNotIn(caller.send(method, target, "x" * min(limit, MIB))[0], (NO_CONNECTION, 413))

    def test_a_pair_with_tls(self) -> None:
        cluster = self.create_tls_cluster().start()
        primary = self.start_primary(cluster)
        secondary = Secondary(self.run_, self.chain.nodes[1:], self.keystores, SimpleNamespace(file=cluster.path("secondary", "cluster.toml")),
                              f"https://127.0.0.1:{primary.control_port}", self.options("secondary")).start()
        secondary.wait_state("armed")
        for instance in primary, secondary:
            self.check_instance(instance, self.tls_callers(instance.control_port))

    def test_an_instance_without_tls(self) -> None:
        primary = self.start_primary(self.make_cluster("plain").start())
        self.check_instance(primary, {"loopback": Caller(primary.control_port),
                                      "loopback with token": Caller(primary.control_port, token=self.token_file.read_text().strip())})

    def test_a_protector(self) -> None:
        cluster, metrics_port = self.create_tls_cluster(), free_port()
        pathlib.Path(cluster.path("p1", "certificates.pem")).write_text(pathlib.Path(cluster.path("p1", "p1.pem")).read_text())
        protector = cluster.members[0].launch(init=True, options=["--metrics-listen", f"127.0.0.1:{metrics_port}"]).ready()
        callers = self.tls_callers(protector.port) | {"metrics": Caller(metrics_port)}
        wait_until(lambda: callers["operator"].send("GET", "/v1/status")[0] == 200, TIMEOUT, "the database")
        self.check_foreign_host(callers["metrics"], "/metrics")
        documented = re.findall(r"(?m)^  (/v1/\S+):$", pathlib.Path(ROOT, "docs/reference/protector-api.yaml").read_text())
        self.assertLessEqual(set(documented), {route.split()[1] for routes in PROTECTOR_ROUTES.values() for route in routes})
        for names, routes in PROTECTOR_ROUTES.items():
            for method, target in map(str.split, routes):
                with self.subTest(route=f"{method} {target}"):
                    statuses = {name: caller.send(method, target)[0] for name, caller in callers.items()}
                    admitted = {name for name, status in statuses.items() if status not in (NO_CONNECTION, 403, 404, 405)}
                    self.assertEqual(admitted, set(names.split()), statuses)

    def test_a_change_of_beacon_nodes_names_its_caller(self) -> None:
        receiver = self.enterContext(contextlib.closing(Receiver()))
        primary = self.start_primary(self.create_tls_cluster().start(), "--notify", receiver.url)
        callers = self.tls_callers(primary.control_port)
        old, new = self.chain.nodes
        with_login = new.replace("//", "//user:marked-secret@")
        for name, url, status in (("operator", old, 200), ("instance", f"{new}/marked-secret", 409), ("operator", with_login, 200)):
            self.assertEqual(callers[name].send("POST", "/v1/beacon-nodes", json.dumps({"nodes": [url]}))[0], status)
        wait_until(lambda: len(receiver.of("beacon_nodes")) >= 2, 30, "the notifications")
        starts = "instance/secondary at 127.0.0.1 tried and failed to change", "operator/admin at 127.0.0.1 changed"
        for start, notification in zip(starts, receiver.of("beacon_nodes"), strict=True):
            for text in notification["text"], primary.process.printed():
                self.assertIn(f"{start} the beacon nodes from {old} (threshold 1) to {new}", text)
                self.assertNotIn("marked-secret", text)


class FalsePositions(RigTest):
    nodes = 1
    validators = 8
    members = 3
    quorum = 2
    sim_options = FINALIZING

    def test_the_recovery_in_the_manual_keeps_both_databases(self) -> None:
        *intact, witness = self.protectors
        self.chain.time.wait_slot(self.chain.time.first_slot(5))
        for protector in intact:
            headers = {"holdfast-cluster": protector.status()["cluster"], "holdfast-seen": "9.5"}
            http_json.request("GET", protector.url + "/v1/instances", headers=headers)
        self.chain.time.wait_slot(self.next_slot() + 8)
        witness.kill()
        for protector in intact:
            self.assertEqual(protector.status()["state"], "stale")
            self.assertIn("127.0.0.1", protector.status()["detail"])
            protector.process.stop()
            protector.launch().ready()
            self.next_slot()
        first = self.chain.time.slot() + 2 * self.chain.time.slots_per_epoch
        # Some slots have no attester of ours. These include a whole epoch, in which every key has a duty.
        scores = {slot: self.after(slot) for slot in range(first, first + 2 * self.chain.time.slots_per_epoch)}
        self.assertGreaterEqual(sum(score.due for score in scores.values()), self.validators)
        self.assertEqual([slot for slot, score in scores.items() if score.due and not score.perfect()], [])
