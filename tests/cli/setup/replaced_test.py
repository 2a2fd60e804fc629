"""A replaced machine's keys are refused. The processes are real, because virtual time has no TLS handshakes."""
import contextlib
import http.client
import os
import pathlib
import shutil
import signal
import ssl

from cli.tool import Cluster
from harness.processes import free_ports, program, wait_until
from harness.rig import RunTest
from installed_pair import BOTH, HOSTS, PairTest

WAIT = 40
REFUSAL = "belongs to a machine that was replaced"
PROTECTORS = {"primary": "p1", "secondary": "p2", "witness": "p3"}


def connect(address: str, folder: str, name: str) -> contextlib.closing[http.client.HTTPSConnection]:
    context = ssl.create_default_context(cafile=f"{folder}/ca.pem")
    context.load_cert_chain(f"{folder}/{name}.pem", f"{folder}/{name}.key")
    return contextlib.closing(http.client.HTTPSConnection(address.removeprefix("https://"), context=context, timeout=WAIT))


def status_on(connection: http.client.HTTPSConnection) -> int:
    connection.request("GET", "/")
    response = connection.getresponse()
    response.read()
    return response.status


def status(address: str, folder: str, name: str) -> int:
    with connect(address, folder, name) as connection:
        return status_on(connection)


class Protectors(RunTest):
    simulated = False

    def setUp(self) -> None:
        super().setUp()
        self.cluster = Cluster(self.run_, members=3, quorum=2)
        self.backup = shutil.copytree(self.cluster.folder, self.run_.path("backup"))
        self.old = self.cluster.path("p3")
        self.cluster.start().wait_voting()

    def replace(self, *names: str) -> str:
        """In the backup, so the running protectors keep their files."""
        members = [f"--member={name}=https://127.0.0.1:{port}" for name, port in zip(names, free_ports(len(names)), strict=True)]
        return self.holdfast("cluster", "replace-member", "--dir", self.backup, *members)

    def restart_alone(self, name: str) -> None:
        self.cluster.stop(*self.cluster.processes)
        self.cluster.start(name, how=()).processes[name].wait_line("^listening on", WAIT)

    def test_the_refusal_spreads_and_lasts(self) -> None:
        p1, p2 = self.cluster.urls["p1"], self.cluster.urls["p2"]
        self.replace("p3")
        with connect(p1, self.old, "p3") as connection:
            self.assertEqual(status_on(connection), 200)
            self.assertEqual(status(p1, f"{self.backup}/p3", "p3"), 200)
            self.assertEqual(status_on(connection), 403, "on an open connection")
        # The old p3 still runs, and p2 never meets the new one.
        wait_until(lambda: any("p3 does not respond" in line and REFUSAL in line for line in self.cluster.processes["p2"].printed().splitlines()),
                   WAIT, "p2 to refuse p3 as a server")
        self.assertEqual(status(p2, self.old, "p3"), 403)
        self.restart_alone("p2")
        self.assertEqual(status(p2, self.old, "p3"), 403, "after a restart without peers")

        pathlib.Path(self.run_.path("home-p2-data/peer-certificates.pem")).write_text("damaged")
        self.restart_alone("p2")
        self.assertIn("it contains no certificate", self.cluster.processes["p2"].printed())
        self.cluster.start("p1", how=())
        wait_until(lambda: status(p2, self.old, "p3") == 403, WAIT, "p2 to learn it again")

        self.holdfast("cluster", "renew", "--dir", self.cluster.folder, "--name", "p3")
        self.assertEqual(status(p2, self.cluster.path("p3"), "p3"), 200, "a new key from a folder that predates the replacement")
        self.assertEqual(status(p2, f"{self.backup}/p3", "p3"), 200)

    def test_protectors_that_the_quorum_needs_are_not_refused(self) -> None:
        self.assertIn("The old keys stay valid", self.replace("p2", "p3"))
        for folder in (f"{self.backup}/p3", self.old):
            self.assertEqual(status(self.cluster.urls["p1"], folder, "p3"), 200)


class Machines(PairTest):
    simulated = False
    validators = 4
    proposals_of_ours = 0
    lost, survivor = "primary", "secondary"

    def pair_words(self, *more: object) -> list[object]:
        self.protector_port, self.control_port = free_ports(2)
        return [*super().pair_words(*more), "--protector-port", self.protector_port, "--control-port", self.control_port]

    def statuses(self, folder: str, names: list[str]) -> set[int]:
        """Of all listeners that admit the role."""
        return ({status(f"{host}:{self.protector_port}", folder, name) for host in HOSTS.values() for name in names}
                | {status(f"{HOSTS[part]}:{self.control_port}", folder, name) for part in BOTH for name in set(names) - set(PROTECTORS.values())})

    def test_a_cancelled_archive_does_not_shut_out_the_old_machine(self) -> None:
        self.install()
        lost, survivor = self.machines[self.lost], self.machines[self.survivor]
        lost.end()
        survivor.holdfast("setup", "replace", self.lost, "--dir", self.run_.path("pair/cluster"))
        kept = shutil.copy(survivor.settings("archives", self.lost + ".tar.gz"), self.run_.path("kept.tar.gz"))
        survivor.holdfast("setup", "replace", "--cancel")
        printed = self.make_machine("new").holdfast("setup", "install", kept, "--yes", "--wait", "1s", code=1)
        self.assertRegex(printed, "was cancelled.*Nothing was changed")
        self.restart(self.lost)
        self.assertEqual(self.statuses(lost.settings(), [PROTECTORS[self.lost], self.lost]), {200})

    def test_a_machine_is_replaced_from_a_backup_that_lacks_its_keys(self) -> None:
        self.install()
        lost, survivor = self.machines[self.lost], self.machines[self.survivor]
        names = [PROTECTORS[self.lost], *({self.lost} & set(BOTH))]
        folder = self.run_.path("pair/cluster")
        old_archive = shutil.copy(self.restore_archive(self.lost), self.run_.path("old.tar.gz"))
        first = shutil.copytree(lost.settings(), self.run_.path("first"))
        newer = shutil.copytree(folder, self.run_.path("newer"))
        self.holdfast("cluster", "renew", "--dir", newer)
        for name in names:
            for ending in ("pem", "key"):
                shutil.copy(f"{newer}/{name}/{name}.{ending}", lost.settings())
        for pid in lost.pids().values():
            lost.send_signal(pid, signal.SIGHUP)
        second = shutil.copytree(lost.settings(), self.run_.path("second"))
        self.cluster_command(self.survivor, "wait")
        self.assertEqual(self.statuses(first, names), {200}, "a renewal refuses nothing")
        epoch = self.begin_epoch()
        self.next_slot()

        printed = self.replace(self.lost)
        self.assertRegex(printed, r"(?s)Erase the old machine's disk.*holdfast cluster new-ca")
        new = self.machines[self.lost]
        survivor.holdfast("setup", "renew", "--dir", folder)
        self.assertNotIn(new.read(names[0] + ".pem"), survivor.read("certificates.pem"), "its archive might not have been installed")
        survivor.holdfast("setup", "renew", "--dir", folder, "--force")
        self.assertIn(f"{names[0]}.pem was renewed", new.holdfast("setup", "renew"))
        self.assertEqual(self.statuses(first, names) | self.statuses(second, names), {403})
        self.assertEqual(self.statuses(new.settings(), names) | self.statuses(survivor.settings(), ["admin"]), {200})
        spare = self.make_machine("spare")
        self.assertIn("their machine was replaced", spare.holdfast("setup", "install", old_archive, "--yes", "--rejoin", code=1))
        self.assertFalse(os.path.exists(spare.settings(names[0] + ".key")))
        self.assert_all_included(epoch)

        # The instance restarts, and the only protector that runs is the replaced one.
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)
        self.run_.start("old", [program("holdfast-protector"), "--cluster", f"{second}/cluster.toml", "--node-id", names[0], "--init",
                                "--data-dir", self.run_.path("old-data")]).wait_line("^listening on", WAIT)
        instance = self.run_.start("instance", [program(f"holdfast-{self.survivor}"), "--config", survivor.settings(f"{self.survivor}.toml")])
        wait_until(lambda: f"member/{names[0]} {REFUSAL}" in instance.printed(), WAIT, "the refusal as a client", describe=instance.printed)
        self.assertEqual(status(f"{HOSTS[self.survivor]}:{self.control_port}", second, names[-1]), 403)
