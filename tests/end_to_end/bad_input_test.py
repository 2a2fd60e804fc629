"""Bad input: each kind is answered by one clear sentence and a non-zero exit code; and --check says what it found."""
import json
import os
import shutil

from harness.cluster import Chain, Cluster, primary_argv, program
from harness.pair import secondary_argv
from harness.processes import free_port, run_program
from harness.rig import TIMEOUT, RigTest


class BadInput(RigTest):
    """A chain and four protectors stand ready; each test starts a primary that must not go on duty."""

    sim_options = ("--keys", "0:4")

    def start_instances(self):
        self.chain.time.wait_slot(1)

    def run_primary(self, *, nodes=None, keystores=None, cluster=None, port=None, options=("--check",)):
        argv = primary_argv(nodes or self.chain.nodes, keystores or self.keystores, cluster or self.cluster.file, "--listen",
                            f"127.0.0.1:{port or free_port()}", *options)
        return run_program(argv, TIMEOUT)

    def assert_refused(self, done, *words, code=1):
        """It ended with that code, and one line of what it says has all these words. systemd and `holdfast run` retry after 1."""
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, said)
        wanted = [word.lower() for word in words]
        found = any(all(word in line.lower() for word in wanted) for line in said.splitlines())
        self.assertTrue(found, f"{words} not in:\n{said}")
        self.assertNotIn("terminate called", said)
        self.assertNotIn("Assertion", said)

    def copied_keys(self, name):
        folder = self.run_.path(name)
        shutil.copytree(self.keystores, folder)
        return folder

    def keystore_files(self, folder):
        return sorted(os.path.join(folder, name) for name in os.listdir(folder) if name.endswith(".json"))

    def test_check_says_what_it_found(self):
        done = self.run_primary()
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, 0, said)
        for url in self.chain.nodes + [member.url for member in self.protectors]:
            self.assertIn(url, said)
        self.assertRegex(said, r"\b4\b.*(key|validator)")

    def test_waiting_for_a_hung_protector_is_not_a_clock_error(self):
        """The slots are so short that the protector's timeout lasts longer than the tolerance of the clock check."""
        chain = Chain(self.run_, nodes=1, validators=64, slot_ms=400, genesis_delay_ms=1000)
        cluster = Cluster(self.run_, 1, 1, chain.time, chain.info["genesis_validators_root"], name="hung", prefix="hung").start()
        cluster.members[0].process.pause()
        done = self.run_primary(nodes=chain.nodes, cluster=cluster.file)
        self.assert_refused(done, "FAILED", "protectors available: 0 of 1")
        self.assertRegex(done.stdout, r"(?m)^ok +clock: ")

    def test_all_beacon_nodes_unreachable(self):
        url = f"http://127.0.0.1:{free_port()}"
        for options in (["--check"], ["--start-timeout", 1]):
            self.assert_refused(self.run_primary(nodes=[url], options=options), url)

    def test_one_of_three_beacon_nodes_unreachable_is_named(self):
        url = f"http://127.0.0.1:{free_port()}"
        done = self.run_primary(nodes=[*self.chain.nodes[:2], url])
        self.assertIn(url, done.stdout + done.stderr)

    def test_foreign_beacon_node(self):
        self.chain.faults(2, foreign_genesis=True)
        self.assert_refused(self.run_primary(nodes=self.chain.nodes[1:]), self.chain.nodes[2], "genesis")

    def test_quorum_that_could_be_split(self):
        self.assert_refused(self.run_primary(cluster=self.make_cluster("split", 4, 2).file), "quorum", "2", "4", code=2)

    def test_quorum_larger_than_the_members(self):
        self.assert_refused(self.run_primary(cluster=self.make_cluster("large", 4, 5).file), "quorum", "5", "4", code=2)

    def test_port_in_use(self):
        taken = str(self.protectors[0].port)
        done = self.run_primary(port=taken, options=[])
        self.assert_refused(done, taken, "in use")

    def test_wrong_password(self):
        folder = self.copied_keys("wrong-password")
        file = self.keystore_files(folder)[1]
        with open(file[:-len(".json")] + ".txt", "w") as password:
            password.write("not the password")
        self.assert_refused(self.run_primary(keystores=folder), os.path.basename(file), "password")
        # A start fails only if no key is left.
        done = self.run_primary(keystores=folder, options=["--password-file", password.name])
        self.assert_refused(done, os.path.basename(file), "password")

    def test_broken_keystore(self):
        folder = self.copied_keys("broken")
        file = self.keystore_files(folder)[0]
        with open(file, "w") as keystore:
            keystore.write('{"crypto": 1')
        self.assert_refused(self.run_primary(keystores=folder), os.path.basename(file))

    def test_duplicated_key(self):
        folder = self.copied_keys("twice")
        file = self.keystore_files(folder)[0]
        shutil.copy(file, os.path.join(folder, "again.json"))
        shutil.copy(file[:-len(".json")] + ".txt", os.path.join(folder, "again.txt"))
        with open(file) as keystore:
            key = json.load(keystore)["pubkey"].removeprefix("0x")
        self.assert_refused(self.run_primary(keystores=folder), "again.json", os.path.basename(file), key[:8])

    def test_no_keystores(self):
        folder = self.run_.path("empty")
        os.makedirs(folder)
        self.assert_refused(self.run_primary(keystores=folder), folder)

    def test_usage_errors(self):
        config = self.run_.path("config.toml")
        with open(config, "w") as file:
            file.write("clusterr = 3\n")
        for options, word in ((["--config", config], "clusterr"), (["--config", config + ".absent"], "config.toml.absent"),
                              (["--config", self.run_.folder], "config"), (["--no-such-option"], "no-such-option"),
                              (["--passwords", "/nonexistent/folder"], "/nonexistent/folder")):
            self.assert_refused(self.run_primary(options=options), word, code=2)

    def test_required_options_help_and_version(self):
        for name, more in (("holdfast-primary", []), ("holdfast-secondary", ["primary"])):
            for option in ("beacon-nodes", "keystores", "cluster", *more):
                self.assert_refused(run_program([program(name)]), f"{name}: {option}", code=2)
            self.assert_refused(run_program([program(name), "--version", "--nonsense"]), name, code=0)
            self.assert_refused(run_program([program(name), "--help"]), "--check", code=0)

    def test_invalid_starts_of_a_secondary(self):
        def secondary(*options, nodes=self.chain.nodes, keystores=self.keystores, cluster=self.cluster):
            return run_program(secondary_argv(nodes, keystores, cluster.file, "http://127.0.0.1:1", "--control-socket", "none", *options))

        for options, *words in (("--failback sometimes", "failback", "sometimes"), ("--accept-drift colour", "accept-drift", "colour"),
                                ("--poll-timeout 600ms --vacancy 500ms", "poll-timeout"), ("--vacancy 500ms", "vacancy"),
                                ("--control-listen 0.0.0.0:7772", "control-listen", "loopback")):
            self.assert_refused(secondary(*options.split()), *words, code=2)
        self.assert_refused(secondary(cluster=self.make_cluster("both", mode="shared")), "shared", "holdfast-primary", code=2)
        self.assert_refused(secondary(keystores=self.make_directory("empty")), self.run_.path("empty"))
        for options in (["--check"], ["--start-timeout", 1]):
            self.assert_refused(secondary(*options, nodes=["http://127.0.0.1:2"]), "http://127.0.0.1:2")

    def test_cluster_of_another_chain(self):
        cluster = Cluster(self.run_, 4, 3, self.chain.time, "0x" + "77" * 32, name="foreign")
        self.assert_refused(self.run_primary(cluster=cluster.file), "another chain", "0x7777", "genesis validators root")

    def test_protectors_of_another_cluster(self):
        """The same addresses under a cluster file that the protectors don't have."""
        path = self.run_.path("renamed.toml")
        with open(self.cluster.file) as file, open(path, "w") as renamed:
            renamed.write(file.read().replace('"p1"', '"q1"'))
        done = self.run_primary(cluster=path)
        self.assert_refused(done, self.protectors[1].url, "another cluster")
        self.assert_refused(done, self.protectors[0].url, "leads to protector p1, not to q1")

    def test_missing_cluster_file(self):
        self.assert_refused(self.run_primary(cluster=self.run_.path("none.toml")), "cluster", "none.toml", code=2)
