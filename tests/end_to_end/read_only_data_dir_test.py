"""An instance with a read-only data-dir starts, attests, and fails the check `data_dir` until the directory is writable."""
import ctypes
import os

from harness.cluster import Primary
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest

PR_CAPBSET_DROP = 24
CAP_DAC_OVERRIDE = 1


def make_children_obey_file_modes() -> None:
    if os.geteuid() == 0 and ctypes.CDLL(None, use_errno=True).prctl(PR_CAPBSET_DROP, CAP_DAC_OVERRIDE, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "prctl")


class ReadOnlyDataDir(RigTest):
    nodes = 1
    members = 1
    quorum = 1
    data_dir: str

    def setUp(self) -> None:
        make_children_obey_file_modes()
        super().setUp()

    def start_instances(self) -> None:
        self.data_dir = self.run_.path("data")
        os.mkdir(self.data_dir, 0o500)
        options = [*NO_DETECTION, "--data-dir", self.data_dir]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def writable(self) -> bool:
        return bool(next(check["ok"] for check in self.primary.health()["checks"] if check["name"] == "data_dir"))

    def test_duties_continue_and_the_check_follows_the_directory(self) -> None:
        self.assert_all_right([self.next_slot() + 1])
        self.assertFalse(self.writable())
        self.assertEqual(self.primary.ask("/healthz")[0], 200)
        self.assertIn("cannot write to the data-dir", self.primary.process.log().lower())
        os.chmod(self.data_dir, 0o700)
        wait_until(self.writable, TIMEOUT, "the check to pass")
