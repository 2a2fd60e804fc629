"""Runs scenario.py with the Python that has the specification. scripts/lib.sh installs it."""
import json
import os
import pathlib
import signal
import subprocess

from harness.processes import ROOT, ProcessError, end_with_parent

from .expected import Report

FOLDER = pathlib.Path(ROOT, "build", "specification")
NOT_INSTALLED = ("eth-consensus-specs is not installed in build/specification: it needs Python 3.14, "
                 "and `scripts/test specification` installs it")


def is_installed() -> bool:
    return (FOLDER / "installed").is_file()


def run_scenario(*options: str) -> Report:
    if not is_installed():
        raise ProcessError(NOT_INSTALLED)
    environment = os.environ | {"PYTHONPATH": f"{ROOT}/tests:{ROOT}/packaging"}
    environment.pop("PYTHONOPTIMIZE", None)  # the specification validates with assertions
    if os.environ.get("HOLDFAST_TEST_KEEP"):
        options += ("--keep",)
    done = subprocess.run([FOLDER / "bin" / "python", "-B", "-m", "specification.scenario", *options], env=environment,
                          check=False, stdout=subprocess.PIPE, preexec_fn=lambda: end_with_parent(signal.SIGTERM))
    if done.returncode:
        raise ProcessError(f"the scenario exited with code {done.returncode}; its error is above")
    return Report(**json.loads(done.stdout))
