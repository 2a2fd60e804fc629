"""A remote signer that hangs at one instance moves duty, and one that fails for both blames neither machine. Method: a pair in
virtual time, whose instances reach one mock signer through a proxy each. The signer's health page keeps responding."""

import contextlib

from harness import clock
from harness.cluster import Instance
from harness.faulty_signer import FaultySigner
from harness.pair import ON_DUTY, moves
from harness.processes import wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, TIMEOUT, RigTest

SLASHABLE = ("ATTESTATION", "BLOCK_V2")
BLAME = {"failed_on_duty", "not_included", "duties_failing", "attestations_failing"}


class SignerPair(RigTest):
    nodes = 1
    writes_keys = False
    sim_options = FINALIZING

    def start_instances(self) -> None:
        self.signer = RemoteSigner(
            self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators)
        )
        self.proxies = [
            self.enterContext(contextlib.closing(FaultySigner(self.signer.url)))
            for _ in range(2)
        ]
        first, second = (
            [
                "--remote-signer",
                one.url,
                "--fee-recipient",
                FEE_RECIPIENT,
                *NO_DETECTION,
            ]
            for one in self.proxies
        )
        self.keystores = ""
        self.start_pair(primary_options=first, secondary_options=second)
        self.assert_all_attest()

    def assert_all_attest(self) -> None:
        self.assertEqual(self.attested(self.next_epoch()), set(range(self.validators)))

    def takeovers(self, since: float) -> int:
        return sum(
            move.when >= since and move.after == ON_DUTY
            for one in self.pair.both
            for move in moves(one.status())
        )

    def causes_during(self, seconds: int) -> set[str]:
        """The codes of the root causes that have lasted long enough to be notified."""
        codes: set[str] = set()
        for _ in range(seconds // 10):
            clock.sleep(10)
            lines = [
                line
                for line in self.secondary.metrics().splitlines()
                if line.startswith("holdfast_problem{")
            ]
            codes |= {line.split('code="')[1].split('"')[0] for line in lines}
        return codes


class OneValidator(SignerPair):
    validators = 1

    def assert_a_hang_moves_duty(
        self, holder: Instance, types: tuple[str, ...]
    ) -> None:
        proxy = self.proxies[self.pair.both.index(holder)]
        before = proxy.seen("hang")
        proxy.behave("hang", types=types)
        wait_until(lambda: proxy.seen("hang") > before, TIMEOUT, "a request")
        clock.sleep(2 * self.slot_ms / 1000)
        self.assertEqual(self.pair.on_duty(), [self.pair.other(holder)])
        self.assert_all_attest()
        self.assertFalse(holder.health()["ready"])
        proxy.behave()
        clock.sleep(self.slot_ms / 1000)
        self.assertTrue(holder.health()["ready"])

    def test_a_locked_database_moves_duty_within_two_slots_at_either_instance(
        self,
    ) -> None:
        self.assert_a_hang_moves_duty(self.primary, SLASHABLE)
        self.assert_a_hang_moves_duty(self.secondary, SLASHABLE)

    def test_a_signer_that_signs_nothing_moves_duty_within_two_slots(self) -> None:
        self.assert_a_hang_moves_duty(self.primary, ())


class SharedSigner(SignerPair):
    validators = 16

    def fail_for_both(self, fault: str, code: str) -> None:
        began = clock.now()
        for proxy in self.proxies:
            proxy.behave(fault, types=SLASHABLE)
        during = self.causes_during(420)
        self.assertIn(code, during)
        self.assertEqual(during & BLAME, set())
        self.assertLessEqual(self.takeovers(began), 1)
        for proxy in self.proxies:
            proxy.behave()
        self.assert_the_primary_returns_unblamed()

    def assert_the_primary_returns_unblamed(self) -> None:
        self.assertEqual(self.causes_during(420) & BLAME, set())
        self.assertEqual(self.pair.on_duty(), [self.primary])
        self.assert_all_attest()

    def test_an_outage(self) -> None:
        self.signer.kill()
        clock.sleep(184)
        self.signer.restart()
        self.assert_the_primary_returns_unblamed()

    def test_a_hang(self) -> None:
        self.fail_for_both("hang", "signer_down")

    def test_refusals(self) -> None:
        self.fail_for_both("refuse", "signer_refuses")
