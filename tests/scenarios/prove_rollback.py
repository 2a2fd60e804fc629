"""A growth loses its secondary at 2 of 2 protectors, and returns to one machine, on three booted Debian machines.

The user follows "If a machine fails after step 1" in docs/reference/setup.md. Duties must resume after `holdfast setup replace
secondary`. Then the old secondary returns with its database and repeats its installation, while the witness still waits to join.
They must form no second quorum: the witness gets no database, and nothing is attested while the primary's machine is off. Last, the
old secondary is erased and the growth is finished with its new archive.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 15 minutes.
"""
import pathlib
import shutil
import sys
from typing import Any

from harness.debian import Machine
from harness.package_pair import FEE_RECIPIENT
from harness.package_rig import DATABASE
from harness.processes import Process
from harness.proof import conclude

from .prove_routine import Routine
from .prove_witness import USER, WAIT, as_user, make_parser, prove

REJOIN_EPOCHS = 4  # enough for a protector to join and become available


class Rollback(Routine):
    steps_with_misses = ("lose the secondary and return to one machine", "power off the primary")

    def go(self) -> dict[str, Any]:
        self._slots = {}
        self._install(others=3 * self._options.validators)  # they justify the chain while ours do not sign
        self._run(self._primary, f"setup --yes --keystores=~/validator_keys --slashing-protection-file none --fee-recipient {FEE_RECIPIENT} {self._nodes}")
        self._rig.begin_book()
        with self._step("lose the secondary and return to one machine"):
            witness_install = self._lose_secondary_in_step_two()
            replaced = self._run(self._primary, "setup replace secondary")
            self._expect("Returning to one machine" in replaced, "the growth was not rolled back")
            self._diagnosed(self._primary, "Signing: +yes")
        with self._step("the old secondary returns"):
            self._boot(self._secondary)
            self._begin_install("secondary")
            self._pass_epochs(REJOIN_EPOCHS)
        with self._step("power off the primary"):
            self._expect_no_second_quorum()
        with self._step("finish the growth"):
            self._finish_growth(replaced, witness_install)
        return self._judge() | {"proof": "rollback"}

    def _begin(self, machine: Machine, command: str) -> Process:
        """Starts a Holdfast command, and writes its process ID to command.pid."""
        line = f"sudo sh -c 'echo $$ > command.pid; exec env --default-signal=INT holdfast {command}'"
        process: Process = self._rig.run.start(machine.name + "-setup", machine.command_line("runuser", "--login", USER, "--command", line))
        return process

    def _begin_install(self, name: str) -> Process:
        return self._begin(self._machines[name], f"setup install {name}.tar.gz {self._nodes}")

    def _wait_for_output(self, process: Process, text: str) -> None:
        self._rig.wait(lambda: text in process.printed(), WAIT, f"setup to print '{text}'")

    def _pass_epochs(self, epochs: int) -> None:
        time = self._rig.chain.time
        self._rig.book.sleep_to_slot(time.slot() + epochs * time.slots_per_epoch)

    def _lose_secondary_in_step_two(self) -> Process:
        """Returns the witness's installation, which keeps waiting."""
        growth = self._begin(self._primary, f"setup grow --address {self._primary.address} --secondary {self._secondary.address} "
                                            f"--witness {self._witness.address}")
        self._wait_for_output(growth, "continues automatically")
        self._copy_archives(growth.printed())
        self._begin_install("secondary")
        witness_install = self._begin_install("witness")
        self._wait_for_output(growth, "Step 2 of 2")
        self._secondary.power_off()
        self._diagnosed(self._primary, "Signing: +NO")
        as_user(self._primary, 'sudo sh -c "kill -INT $(cat command.pid)"')
        self._rig.wait(lambda: not growth.running, WAIT, "the interrupted growth to exit")
        return witness_install

    def _expect_no_second_quorum(self) -> None:
        chain = self._rig.chain
        self._rig.book.sleep_to_slot(chain.time.slot() + 2, 0.8)  # the previous step's duties are done by then
        self._primary.power_off()
        first = chain.time.slot() + 1
        self._pass_epochs(2)
        self._rig.book.close(last := chain.time.slot() - 1)
        entries = self._rig.book.of(range(first, last + 1))
        due, included = sum(entry.due for entry in entries), sum(entry.included for entry in entries)
        self._expect(included == 0 < due, f"{included} of {due} attestations were included without the primary's machine")
        self._expect(not list(pathlib.Path(self._witness.path(DATABASE)).glob("*.sqlite")), "the witness has a database")
        self._boot(self._primary)
        self._diagnosed(self._primary, "Signing: +yes")

    def _finish_growth(self, replaced: str, witness_install: Process) -> None:
        self._secondary.power_off()
        for folder in ("/etc/holdfast", "/var/lib/holdfast"):
            shutil.rmtree(self._secondary.path(folder))
        self._boot(self._secondary)
        self._copy_archives(replaced)
        commands = [self._begin(self._primary, "setup grow"), self._begin_install("secondary"), witness_install]
        self._rig.wait(lambda: not any(command.running for command in commands), WAIT, "all machines to be set up")
        for command in commands:
            self._expect(command.exit_code == 0, command.printed())
        self._wait_until_whole()


if __name__ == "__main__":
    PARSER = make_parser("rollback", __doc__)
    PARSER.set_defaults(validators=16)
    OPTIONS = PARSER.parse_args()
    sys.exit(conclude("rollback", lambda: prove("rollback", Rollback, OPTIONS)))
