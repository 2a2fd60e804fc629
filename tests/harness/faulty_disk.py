"""Disk and log faults for real processes; faulty_disk.c describes them."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

from .processes import Run

FAULTS = ("hung", "slow", "full", "read-only", "log")


class FaultyDisk:
    """Affects the programs that are started with `environment`."""

    def __init__(self, run: Run) -> None:
        library = run.path("faulty_disk.so")
        subprocess.run(
            [
                "cc",
                "-O1",
                "-shared",
                "-fPIC",
                "-o",
                library,
                pathlib.Path(__file__).with_suffix(".c"),
                "-ldl",
            ],
            check=True,
        )
        self._control = pathlib.Path(run.path("faulty-disk"))
        # AddressSanitizer would otherwise refuse a library that is loaded before it.
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
        self.environment = {
            "LD_PRELOAD": library,
            "FAULTY_DISK": str(self._control),
            "ASAN_OPTIONS": sanitizer,
        }

    @contextlib.contextmanager
    def fault(self, fault: str, prefix: str) -> Iterator[None]:
        """Applies one of FAULTS to the paths that begin with `prefix`."""
        self._control.write_text(f"{fault} {os.path.realpath(prefix)}")
        try:
            yield
        finally:
            self._control.unlink()
