"""Two of three remote signers return anything but a valid signature. The third signs, and no duty is missed."""
import contextlib

from harness.cluster import Primary
from harness.faulty_signer import FAULTS, FaultySigner
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, AllDutiesTest

QUICK = ("a page", "200 with an error", "no such key", "500", "no answer")
# Limit on the bytes sent of an endless response: well above the client's limit plus socket buffers, but below the limit for key lists.
SENT_BYTES_MAX = 16 << 20


class FaultySigners(AllDutiesTest):
    nodes = 2

    def start_instances(self):
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators))
        self.faulty = [self.enterContext(contextlib.closing(FaultySigner(signer.url))) for _ in range(2)]
        urls = [*(one.url for one in self.faulty), signer.url]
        options = ["--fee-recipient", FEE_RECIPIENT, "--remote-signer", ",".join(urls)]
        self.primary = Primary(self.run_, self.chain.nodes, None, self.cluster, options).wait_ready()

    def assert_counted(self, signer, *results):
        metrics = self.primary.metrics()
        for result in results:
            self.assertRegex(metrics, rf'holdfast_remote_signer_requests_total\{{result="{result}",signer="{signer.url}"\}} [1-9]')

    def test_no_duty_is_missed(self):
        first = self.next_slot() + 1
        # A signer that was slow or returned a wrong signature is tried last from then on.
        for signer, faults in ((0, QUICK), (0, ("without end",)), (0, ("too slow",)), (1, ("an old signature",))):
            self.next_slot()
            self.faulty[signer].behave(*faults)
        last = self.next_slot()
        self.assert_all_done(range(first, last + 1))
        for fault in FAULTS:
            self.assertGreater(sum(signer.seen(fault) for signer in self.faulty), 0, f"the fault '{fault}' was never triggered")
        self.assertLess(self.faulty[0].longest, SENT_BYTES_MAX)
        self.assert_counted(self.faulty[0], "signed", "failed", "timeout")
        self.assert_counted(self.faulty[1], "signed", "wrong")
