"""What virtual time cannot show: the programs attest as real processes, with real BLS, TLS, threads and signals. The tests wait for
outcomes, and assert no deadlines."""
import shutil

from harness.cluster import Primary
from harness.processes import wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv, self_signed
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, TIMEOUT, RigTest
from harness.scrypt_keystores import ORDINARY, write_keystores
from harness.shares import start_nodes


class RealProcesses(RigTest):
    simulated = False
    slot_ms = 3000  # the shortest for which the default failover times are valid
    nodes = 1
    validators = 8
    proposals_of_ours = 1
    sim_options = FINALIZING
    members = quorum = 1
    primary_options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)

    def wait_for_duties(self, *kinds):
        """Waits until the chain has accepted a new attestation, and a new message of each kind."""
        def counts():
            found = self.chain.all_kinds()
            return [self.chain.totals(range(1000)).included, *(found[kind].accepted if kind in found else 0 for kind in kinds)]

        self.next_slot()
        before = counts()
        wait_until(lambda: all(new > old for new, old in zip(counts(), before)), TIMEOUT, f"an attestation and {kinds}",
                   meanwhile=self.next_slot, describe=lambda: "\n" + self.primary.process.last_lines())


class PairOfProcesses(RealProcesses):
    members = 3
    quorum = 2

    def start_instances(self):
        self.start_pair()

    def test_the_secondary_takes_over_after_sigkill_and_exits_on_sigterm(self):
        self.wait_for_duties("proposal", "aggregation", "sync_message", "sync_contribution")
        self.primary.kill()
        self.secondary.wait_state("on_duty", timeout=TIMEOUT)
        # Until then, a block may include the primary's last attestations.
        self.after(self.chain.time.slot())
        self.wait_for_duties("proposal")
        self.assertEqual(self.secondary.process.stop(TIMEOUT), 0)


class FullLogDisk(RealProcesses):
    def test_duties_continue_although_every_write_to_the_log_fails(self):
        self.primary.process.stop(TIMEOUT)
        self.primary.argv = ["sh", "-c", 'exec "$@" >/dev/full 2>&1', "sh", *self.primary.argv]
        self.after(max(0, self.chain.time.slot()))
        self.primary.start()
        self.wait_for_duties("proposal")
        self.assertEqual(self.primary.process.stop(TIMEOUT), 0)


class SlowKeystores(RealProcesses):
    def start_instances(self):
        folder = self.run_.path("slow")
        write_keystores(folder, self.keystores, 1, ORDINARY)
        for number in range(100):
            shutil.copy(folder + "/keystore-0000.json", f"{folder}/copy{number}.json")
        self.primary = Primary(self.run_, self.chain.nodes, folder, self.cluster, ["--worker-threads", 1])

    def test_sigterm_ends_the_decryption(self):
        self.primary.wait_for(lambda health: "decrypting keystores" in str(health), TIMEOUT, "to decrypt")
        self.assertEqual(self.primary.process.stop(TIMEOUT), 0)
        self.assertIn("Stopping before startup has completed", self.primary.process.log())
        self.assertNotIn("appears twice", self.primary.process.log(), "all were decrypted")


class SignerBehindMutualTls(RealProcesses):
    def start_instances(self):
        server, client = self_signed(self.run_, "signer"), self_signed(self.run_, "holdfast")
        url = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators), (*server, client[0])).tls_url
        options = [*self.primary_options, "--remote-signer", url, "--remote-signer-ca", server[0],
                   "--remote-signer-certificate", f"{url} {client[0]}", "--remote-signer-key", f"{url} {client[1]}"]
        self.primary = Primary(self.run_, self.chain.nodes, None, self.cluster, options)

    def test_it_signs(self):
        self.wait_for_duties("proposal")


class DistributedOverTls(RealProcesses):
    nodes = 4
    members = 0  # each node has its own protector

    def start_instances(self):
        self.primary = start_nodes(self.run_, self.chain, self.keystores, scheme="https")[0].instance

    def test_the_cluster_signs(self):
        self.wait_for_duties("proposal")
