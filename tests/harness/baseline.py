"""Compares a benchmark's medians with those of the baseline release, measured in the same run."""
import contextlib
import dataclasses
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from unittest import mock

from .processes import ROOT, ProcessError

RATIO_MAX = 1.5
# Both sides share all other programs: the simulator and the load generators.
UNDER_TEST = ("holdfast", "holdfast-primary", "holdfast-secondary", "holdfast-protector", "holdfast-signer", "holdfast-relayer",
              "holdfast-sidecar")


@dataclasses.dataclass
class Samples:
    """One side's measurements, by name. Lower values are better."""
    values: dict[str, list[float]] = dataclasses.field(default_factory=dict)
    problems: list[str] = dataclasses.field(default_factory=list)  # failures other than speed, such as missed duties

    def add(self, name: str, *values: float) -> None:
        self.values.setdefault(name, []).extend(values)

    def median(self, name: str) -> float | None:
        return statistics.median(self.values[name]) if self.values.get(name) else None


def judge(current: Samples, baseline: Samples, limits: Mapping[str, float | None] | None = None) -> dict[str, Any]:
    """Each median may be RATIO_MAX times the baseline's. For figures too noisy for that, `limits` has a fixed limit or None."""
    rows, problems = [], list(current.problems)
    for name in current.values | baseline.values:
        median, reference = current.median(name), baseline.median(name)
        if median is None or reference is None:
            problems.append(f"{name}: one side has no measurements")
            continue
        limit = (limits or {}).get(name, RATIO_MAX * reference)
        rows.append({"name": name, "median": median, "baseline": reference, "limit": limit, "samples": len(current.values[name])})
        if limit is not None and median > limit:
            problems.append(f"{name}: {median:.4g} exceeds the limit of {limit:.4g}")
    if all(row["limit"] is None for row in rows):
        problems.append("no measurement was compared with a limit")
    return {"holds": not problems, "medians": rows, "problems": problems, "baseline_problems": baseline.problems}


@contextlib.contextmanager
def baseline_programs() -> Iterator[None]:
    """Makes program() take the programs under test from HOLDFAST_OLDER_BIN, and never from the current build."""
    if not os.environ.get("HOLDFAST_OLDER_BIN"):
        raise ProcessError("set HOLDFAST_OLDER_BIN to the directory of the baseline's programs")
    current = pathlib.Path(os.environ.get("HOLDFAST_BIN") or os.path.join(ROOT, "build", "release", "bin"))
    paths = {path.name: path for path in current.iterdir()} | {name: pathlib.Path(os.environ["HOLDFAST_OLDER_BIN"], name) for name in UNDER_TEST}
    with tempfile.TemporaryDirectory(prefix="holdfast-baseline-") as folder, mock.patch.dict(os.environ, HOLDFAST_BIN=folder):
        for name, path in paths.items():
            pathlib.Path(folder, name).symlink_to(path.resolve())
        yield


def baseline_version() -> str:
    """The version of the programs in HOLDFAST_OLDER_BIN. A benchmark builds only those that it needs."""
    if folder := os.environ.get("HOLDFAST_OLDER_BIN"):
        for name in UNDER_TEST:
            with contextlib.suppress(OSError, subprocess.CalledProcessError, IndexError):
                return subprocess.check_output([os.path.join(folder, name), "--version"], text=True).split()[-1]
    return "unknown"


def compare(*steps: Callable[[Samples], None], limits: Mapping[str, float | None] | None = None) -> dict[str, Any]:
    """Runs each step on both sides and judges the samples. The side that goes first alternates, to offset a drift in speed."""
    sides = {"baseline": Samples(), "current": Samples()}
    for number, step in enumerate(steps, 1):
        for side in sorted(sides, reverse=number % 2 == 0):
            print(f"step {number} of {len(steps)}: {side}", file=sys.stderr, flush=True)
            with baseline_programs() if side == "baseline" else contextlib.nullcontext():
                step(sides[side])
    return judge(sides["current"], sides["baseline"], limits) | {"baseline_version": baseline_version()}
