"""Lifts of halts at an installed pair."""
import os
import shutil
import signal

from harness import clock
from harness.processes import wait_until
from installed_pair import PairTest


class LiftTest(PairTest):
    validators = 8
    proposals_of_ours = 0

    def wait_slots(self, count: int) -> None:
        self.chain.time.wait_slot(self.chain.time.slot() + count, 0.9)


class AfterASlashing(LiftTest):
    def test_nothing_waits_for_the_slashed_key(self) -> None:
        self.install()
        self.wait_slots(10)
        self.chain.slash(3)
        self.wait_slots(10)
        self.cluster_command("primary", "lift", "--all")
        self.wait_slots(40)
        status = self.get("primary", "/status")
        self.assertEqual(status["verdict"]["signing_text"], "yes, by primary, for 7 active validators")
        self.assertNotIn("not attested yet", status["restart"]["sentence"])
        self.machines["secondary"].holdfast(*self.install_words("secondary"), "--wait", "120s")


class AfterANewCa(LiftTest):
    real_ecdsa = True

    def change_certificates(self, *command: str, names: tuple[str, ...] = ()) -> None:
        folder = self.run_.path("pair/cluster")
        self.holdfast("cluster", *command, "--dir", folder)
        for machine in self.machines.values():
            shutil.copyfile(f"{folder}/ca/ca.pem", machine.settings("ca.pem"))
            for name in names:
                for file in (f"{name}.pem", f"{name}.key"):
                    if os.path.exists(machine.settings(file)):
                        shutil.copyfile(f"{folder}/{name}/{file}", machine.settings(file))
            for pid in machine.pids().values():
                machine.send_signal(pid, signal.SIGHUP)
        clock.sleep(3)

    def test_a_running_instance_accepts_a_signed_lift_from_the_witness_alone(self) -> None:
        self.install()
        self.change_certificates("new-ca")
        self.change_certificates("renew", names=("p1", "p2", "p3", "primary", "secondary", "admin"))
        self.change_certificates("new-ca", "--finish")
        key, secondary = self.pubkeys()[0], self.machines["secondary"]
        self.cluster_command("primary", "halt", key)
        wait_until(lambda: "halts" in self.failing("secondary"), 20, "the halt")
        frozen = secondary.pids()["secondary"]
        secondary.send_signal(frozen, signal.SIGSTOP)
        secondary.stop("protector")
        self.cluster_command("primary", "lift", key, "--wait", "2s", code=3)
        self.machines["primary"].end(signal.SIGKILL)
        secondary.send_signal(frozen, signal.SIGCONT)
        secondary.holdfast(*self.install_words("secondary"), "--wait", "1s", code=None)
        clock.sleep(30)
        self.assertNotIn("halts", self.failing("secondary"))
