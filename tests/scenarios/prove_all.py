"""Runs every long test that this machine can, one after the other and in short form, and writes the figures to the results page.

Each run replaces its own section of the page, and records its command, build, release and machine there. A test that
cannot run leaves the page as it is, and one that ends without figures is recorded as failed.
Use an idle machine. Exits 0 if no test has failed.
"""
import argparse
import dataclasses
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import time
from typing import Any

from .catalog import PROOFS, Proof

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "tests" / "results.md"
MANUAL_PAGE = ROOT / "docs" / "results.md"  # the few figures that users need


@dataclasses.dataclass(frozen=True)
class Outcome:
    verdict: str
    text: str  # Markdown: the figures and their origin


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove all", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="run only these, and leave the other sections as they are")
    parser.add_argument("--with", dest="extra", nargs=2, action="append", default=[], metavar=("NAME", "ARGUMENTS"),
                        help="more arguments for one test, such as: --with distributed-speed '--charon /opt/charon'")
    parser.add_argument("--full", action="store_true", help="run each test at its default length, which takes many hours")
    parser.add_argument("--remaining", action="store_true", help="leave out the tests that have passed with this release's number")
    parser.add_argument("--list", action="store_true", help="show what would run and what is missing, and exit")
    parser.add_argument("--page", type=pathlib.Path, metavar="FILE",
                        help="default: docs/results.md if that has the test's section, otherwise tests/results.md")
    parser.add_argument("--logs", type=pathlib.Path, default=ROOT / "build" / "proofs", metavar="DIR", help="default: build/proofs")
    options = parser.parse_args()
    options.extra = {name: shlex.split(words) for name, words in options.extra}
    for name in sorted({*options.names, *options.extra} - {proof.name for proof in PROOFS}):
        parser.error(f"unknown test '{name}': see --list")
    return options


def output_of(*argv: str) -> str | None:
    """None if the program is missing or fails."""
    try:
        return subprocess.run(argv, cwd=ROOT, capture_output=True, text=True, check=True).stdout.strip()
    except (OSError, subprocess.CalledProcessError):
        return None


def missing_for(proof: Proof, has_arguments: bool) -> list[str]:
    missing = [f"`{tool}`" for tool in proof.tools if not shutil.which(tool)]
    if proof.third_party and not has_arguments:
        missing.append(re.sub(r"\((.*)\)", r"(`\1`)", proof.third_party))
    if proof.namespaces and (os.geteuid() != 0 or output_of("unshare", "--net", "--mount", "--pid", "--fork", "true") is None):
        missing.append("root and namespaces")
    if proof.older_release and "HOLDFAST_OLDER_BIN" not in os.environ and output_of("git", "rev-parse", "--is-shallow-repository") != "false":
        missing.append("the Git history or `HOLDFAST_OLDER_BIN`")
    if folder := os.environ.get("HOLDFAST_BIN"):
        missing += [f"`{name}` in `HOLDFAST_BIN`" for name in proof.benchmarks if not shutil.which(name, path=folder)]
    return missing


def describe_build() -> str:
    """The build type of the programs under test."""
    folder = os.environ.get("HOLDFAST_BIN")
    if not folder:
        return "a release build"
    cache = pathlib.Path(folder).parent / "CMakeCache.txt"
    kind = re.search(r"(?m)^CMAKE_BUILD_TYPE:\w+=(\w+)", cache.read_text()) if cache.is_file() else None
    return f"a {kind[1].lower()} build" if kind else "an unknown build"


def release() -> str:
    """The release of this source tree."""
    return str(re.findall(r"project\(holdfast VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))[0])


def describe_machine() -> str:
    model = re.search(r"(?m)^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    name = re.sub(r"\((R|TM)\)", "", model[1]) if model else os.uname().machine
    return f"{len(os.sched_getaffinity(0))} cores of {' '.join(name.split())}"


def rendered(proof: Proof, output: str) -> str:
    """Empty if the output does not end with complete figures."""
    try:
        figures: dict[str, Any] = json.loads(output.splitlines()[-1])
        # Scripts that boot machines print a first JSON line when they have downloaded their files.
        return "" if "prepared" in figures else proof.render(figures)
    except (LookupError, TypeError, ValueError):
        return ""


def run(proof: Proof, options: argparse.Namespace, build: str) -> Outcome:
    words = proof.arguments(options.full)
    extra = options.extra.get(proof.name, [])
    output, log = (options.logs / f"{proof.name}.{ending}" for ending in ("out", "log"))
    load = os.getloadavg()[0]
    with output.open("w") as out, log.open("w") as errors:
        code = subprocess.run([str(ROOT / "scripts" / "prove"), *words, *extra], stdin=subprocess.DEVNULL, stdout=out, stderr=errors,
                              check=False).returncode
    figures = rendered(proof, output.read_text(errors="replace"))
    if not figures:
        return Outcome("failed", f"`{proof.name}` **failed** without figures.")
    # The page names no path of one machine.
    command = " ".join([*words, *(re.sub(r"(^|(?<==))/\S*/", ".../", word) for word in extra)])
    verdict = proof.verdict(code == 0)
    return Outcome(verdict, f"{figures}\n\n`{command}` {'**failed**' if code else verdict} on {proof.own_build or build} "
                            f"of {release()}: {describe_machine()}, load {load:.1f}.")


def page_of(proof: Proof) -> pathlib.Path:
    return MANUAL_PAGE if f"<!-- {proof.name} -->" in MANUAL_PAGE.read_text(encoding="utf-8") else PAGE


def updated(page: str, proof: Proof, text: str) -> str:
    """The page with this text between the test's two markers. A test without markers gets a section at the end."""
    begin, end = f"<!-- {proof.name} -->", f"<!-- /{proof.name} -->"
    if begin not in page:
        page += f"\n## {proof.title or proof.name}\n\nMethod: `scripts/prove {proof.arguments(True)[0]} --help`.\n\n{begin}{end}\n"
    return f"{page[:page.index(begin)]}{begin}\n\n{text}\n\n{page[page.index(end):]}"


def has_passed(page: str, proof: Proof, version: str) -> bool:
    """Whether the test's section records a successful run of that release."""
    section = page.partition(f"<!-- {proof.name} -->")[2].partition(f"<!-- /{proof.name} -->")[0]
    return re.search(rf"` {proof.verdict(True)} on .* of {re.escape(version)}:", section) is not None


def main() -> int:
    options = arguments()
    build = describe_build()
    results: dict[str, list[str]] = {"passed": [], "measured": [], "failed": [], "not_run": []}
    for proof in PROOFS:
        if options.names and proof.name not in options.names:
            continue
        page = options.page or page_of(proof)
        if options.remaining and has_passed(page.read_text(encoding="utf-8"), proof, release()):
            continue
        missing = ", ".join(missing_for(proof, proof.name in options.extra))
        print(f"{proof.name:22}", end="", flush=True)
        if options.list:
            print(f"needs {missing}" if missing else "scripts/prove " + " ".join(proof.arguments(options.full)))
            continue
        if missing:
            print(f"not run: the test needs {missing}")
            results["not_run"].append(proof.name)
            continue
        options.logs.mkdir(parents=True, exist_ok=True)
        started = time.monotonic()
        outcome = run(proof, options, build)
        hint = f": see {options.logs / proof.name}.out and .log" if outcome.verdict == "failed" else ""
        print(f"{outcome.verdict} after {time.monotonic() - started:.0f} s{hint}", flush=True)
        page.write_text(updated(page.read_text(encoding="utf-8"), proof, outcome.text), encoding="utf-8")
        results[outcome.verdict].append(proof.name)
    if not options.list:
        print(json.dumps({"proof": "all", "holds": not results["failed"], **results}))
    return 1 if results["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
