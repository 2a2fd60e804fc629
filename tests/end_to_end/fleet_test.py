"""Goal: a pair that has only arguments and no operator's certificate, as in a pod, is operated with the usual commands, with remote
keys or with keystores. A certificate alone pairs nobody. Method: the programs in virtual time."""
import json
import os
import pathlib
import shutil
from types import SimpleNamespace

from harness import clock
from harness.cluster import Instance, Primary, TlsCluster, program
from harness.pair import Secondary, first_move
from harness.processes import free_ports, run_program, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, RigTest

LATER = "0x" + "5c" * 20
ROLES = ("primary", "secondary")


class PodTest(RigTest):
    nodes = 1
    validators = 4
    members = 0
    sim_options = FINALIZING
    has_keystores = False
    has_secret = True

    def start_instances(self) -> None:
        self.keys = self.chain.public_keys()[:self.validators]
        self.tls = TlsCluster(self.run_, "cluster", self.chain, free_ports(4)).start()
        self.secret = pathlib.Path(self.run_.path("pairing-secret"))
        self.secret.write_text("5" * 64 + "\n")
        options = [*NO_DETECTION, *self.key_options(), "--fee-recipient", FEE_RECIPIENT, "--external-monitoring",
                   *(["--pairing-secret-file", self.secret] if self.has_secret else [])]
        files = {role: SimpleNamespace(file=self.tls.path(role, "cluster.toml")) for role in ROLES}
        self.primary = Primary(self.run_, self.chain.nodes, None, files["primary"], [*options, "--data-dir", self.make_directory("primary")],
                               control=True)
        self.secondary = Secondary(self.run_, self.chain.nodes, None, files["secondary"], f"https://127.0.0.1:{self.primary.control_port}",
                                   [*options, "--data-dir", self.make_directory("secondary")])
        # Its socket is in another pod.
        socket = self.secondary.argv.index(self.secondary.socket)
        self.secondary.argv[socket] = self.make_directory("secondary-run") + "/secondary.sock"
        self.secondary.start().wait_state("armed")
        self.primary.wait_state("on_duty")

    def key_options(self) -> list[str]:
        if self.has_keystores:
            return ["--keystores", self.keystores]
        return ["--remote-signer", RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators)).url]

    def in_pod(self, *words: object, code: int = 0, pod: str = "primary") -> str:
        sockets = self.run_.folder if pod == "primary" else self.run_.path("secondary-run")
        env = {**os.environ, "HOLDFAST_RUN": sockets, "HOLDFAST_CLUSTER": self.tls.path(pod, "cluster.toml")}
        done = run_program([program("holdfast"), *words], 120, env=env)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return str(done.stdout if code == 0 else done.stdout + done.stderr)

    def listed(self) -> dict[str, str]:
        listing = json.loads(self.in_pod("keys", "list", "--json"))
        return {one["pubkey"]: one["fee_recipient"] for one in listing["keys" if self.has_keystores else "remote_keys"]}

    def recipients(self, instance: Instance) -> set[str]:
        status, text = instance.ask("/v1/validators")
        return {one["fee_recipient"] for one in json.loads(text)["validators"]} if status == 200 else set()


class Commands(PodTest):
    def test_keys_are_listed_changed_and_deleted(self) -> None:
        first, *others = self.keys
        self.in_pod("set", "--fee-recipient", LATER, "--validators", first)
        self.assertEqual(self.listed(), {first: LATER, **dict.fromkeys(others, FEE_RECIPIENT)})
        self.assertIn("has them as arguments", self.in_pod("set", "--beacon-nodes", self.chain.nodes[0], code=2))
        self.assertEqual(self.attested(self.next_epoch()), {0, 1, 2, 3})
        self.assertIn("the primary is healthy, and active", self.in_pod("check"))

        leaving = pathlib.Path(self.run_.path("leaving"))
        self.in_pod("keys", "delete", first, "--to", leaving)
        exported, = json.loads((leaving / "slashing_protection.json").read_text())["data"]
        self.assertEqual((exported["pubkey"], len(exported["signed_attestations"])), (first, 1))
        self.assertEqual(self.attested(self.next_epoch()), {1, 2, 3})
        self.assertEqual(set(self.listed()), set(others))
        self.secondary.kill()
        clock.sleep(180)
        self.assertIn("WRONG", self.in_pod("check", code=1))

    def test_validators_exit(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(3))  # past SHARD_COMMITTEE_PERIOD
        exits = self.make_directory("exits")
        self.in_pod("exit", 1, 2, "--yes", "--output", exits + "/")
        self.assertEqual(sorted(os.listdir(exits)), ["exit-1.json", "exit-2.json"])
        self.in_pod("exit", "--publish", exits, "--yes")


class CommandsWithKeystores(Commands):
    has_keystores = True

    def test_the_instance_signs_exits_without_the_files(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(3))
        for password in pathlib.Path(self.keystores).glob("*.txt"):
            password.write_text("wrong")
        self.in_pod("exit", 1, "--yes")
        shutil.rmtree(self.keystores)
        self.assertEqual(set(self.listed()), set(self.keys))
        exits = self.make_directory("exits")
        self.in_pod("exit", 2, "--yes", "--output", exits + "/")
        self.in_pod("exit", "--publish", exits, "--yes")


class WithoutSecret(PodTest):
    has_secret = False

    def test_each_instance_must_approve_the_other(self) -> None:
        for approver, other in ROLES, ROLES[::-1]:
            clock.sleep(120)
            self.assertIn("not paired", self.in_pod("set", "--fee-recipient", LATER, code=3))
            self.assertEqual(self.recipients(self.secondary), {FEE_RECIPIENT})
            self.assertIn("holdfast keys pair", self.in_pod("check", code=1, pod=approver))
            self.in_pod("keys", "pair", self.in_pod("keys", "pair", pod=other).split()[-1], pod=approver)
        wait_until(lambda: self.recipients(self.secondary) == {LATER}, 120, "the secondary to get the address")

    def takeover_seconds(self) -> float:
        """From the first failed poll until the secondary is on duty. Leaves the primary on duty again."""
        clock.sleep(60)
        begun = clock.now()
        self.primary.process.pause()
        self.secondary.wait_state("on_duty")
        suspecting, on_duty = (first_move(self.secondary.status(), begun, state) for state in ("suspecting", "on_duty"))
        self.primary.kill()
        self.primary.start().wait_state("standby")
        clock.sleep(60)
        self.primary.must("failback")
        self.secondary.wait_state("armed")
        return round(float(on_duty.when - suspecting.when), 3)

    def test_a_takeover_does_not_wait_for_messages_at_the_protectors(self) -> None:
        """Only paired instances exchange such messages."""
        unpaired = self.takeover_seconds()
        for approver, other in ROLES, ROLES[::-1]:
            self.in_pod("keys", "pair", self.in_pod("keys", "pair", pod=other).split()[-1], pod=approver)
        clock.sleep(60)
        self.in_pod("set", "--fee-recipient", LATER)
        self.assertLessEqual(self.takeover_seconds(), unpaired)


class Rebuilding(PodTest):
    def rebuild(self, instance: Instance) -> None:
        instance.kill()
        shutil.rmtree(self.run_.path(instance.name))
        self.make_directory(instance.name)
        instance.start()

    def test_only_the_secret_pairs_a_rebuilt_instance(self) -> None:
        self.in_pod("set", "--fee-recipient", LATER)
        for instance in self.primary, self.secondary:
            self.rebuild(instance)
            wait_until(lambda one=instance: self.recipients(one) == {LATER}, 120, f"the {instance.name} to get the address")
        self.secret.write_text("6" * 64)
        self.rebuild(self.secondary)
        clock.sleep(120)
        self.assertEqual(self.recipients(self.secondary), {FEE_RECIPIENT})
        self.assertIn("give both instances the same pairing-secret-file", self.in_pod("check", code=1))
