"""Goal: a pair that has only arguments, remote keys and no operator's certificate, as in a pod, is operated with the usual commands,
and a rebuilt instance pairs by the operator's secret. Method: the programs in virtual time."""
import json
import os
import pathlib
import shutil
from types import SimpleNamespace

from harness import clock
from harness.cluster import Instance, Primary, TlsCluster, program
from harness.pair import Secondary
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

    def start_instances(self) -> None:
        self.keys = self.chain.public_keys()[:self.validators]
        self.tls = TlsCluster(self.run_, "cluster", self.chain, free_ports(4)).start()
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators))
        self.secret = pathlib.Path(self.run_.path("pairing-secret"))
        self.secret.write_text("5" * 64 + "\n")
        options = [*NO_DETECTION, "--remote-signer", signer.url, "--fee-recipient", FEE_RECIPIENT, "--external-monitoring",
                   "--pairing-secret-file", self.secret]
        files = {role: SimpleNamespace(file=self.tls.path(role, "cluster.toml")) for role in ROLES}
        self.primary = Primary(self.run_, self.chain.nodes, None, files["primary"], [*options, "--data-dir", self.make_directory("primary")],
                               control=True)
        self.secondary = Secondary(self.run_, self.chain.nodes, None, files["secondary"], f"https://127.0.0.1:{self.primary.control_port}",
                                   [*options, "--data-dir", self.make_directory("secondary")])
        # Its socket is in another pod.
        self.secondary.argv[self.secondary.argv.index(self.secondary.socket)] = "none"
        self.secondary.start().wait_state("armed")
        self.primary.wait_state("on_duty")

    def in_pod(self, *words: object, code: int = 0) -> str:
        """A command in the primary's pod."""
        env = {**os.environ, "HOLDFAST_RUN": self.run_.folder, "HOLDFAST_CLUSTER": self.tls.path("primary", "cluster.toml")}
        done = run_program([program("holdfast"), *words], 120, env=env)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return str(done.stdout if code == 0 else done.stdout + done.stderr)

    def recipients(self, instance: Instance) -> set[str]:
        status, text = instance.ask("/v1/validators")
        return {one["fee_recipient"] for one in json.loads(text)["validators"]} if status == 200 else set()


class Commands(PodTest):
    def test_keys_are_listed_changed_and_deleted(self) -> None:
        first, *others = self.keys
        self.in_pod("set", "--fee-recipient", LATER, "--validators", first)
        listed = {one["pubkey"]: one["fee_recipient"] for one in json.loads(self.in_pod("keys", "list", "--json"))["remote_keys"]}
        self.assertEqual(listed, {first: LATER, **dict.fromkeys(others, FEE_RECIPIENT)})
        self.assertIn("has them as arguments", self.in_pod("set", "--beacon-nodes", self.chain.nodes[0], code=2))
        self.assertEqual(self.attested(self.next_epoch()), {0, 1, 2, 3})
        self.assertIn("the primary is healthy, and active", self.in_pod("check"))

        leaving = pathlib.Path(self.run_.path("leaving"))
        self.in_pod("keys", "delete", first, "--to", leaving)
        exported, = json.loads((leaving / "slashing_protection.json").read_text())["data"]
        self.assertEqual((exported["pubkey"], len(exported["signed_attestations"])), (first, 1))
        self.assertEqual(self.attested(self.next_epoch()), {1, 2, 3})
        self.assertEqual({one["pubkey"] for one in json.loads(self.in_pod("keys", "list", "--json"))["remote_keys"]}, set(others))
        self.secondary.kill()
        clock.sleep(180)
        self.assertIn("WRONG", self.in_pod("check", code=1))

    def test_remote_keys_exit(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(3))  # past SHARD_COMMITTEE_PERIOD
        exits = self.make_directory("exits")
        self.in_pod("exit", 1, 2, "--yes", "--output", exits + "/")
        self.assertEqual(sorted(os.listdir(exits)), ["exit-1.json", "exit-2.json"])
        self.in_pod("exit", "--publish", exits, "--yes")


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
