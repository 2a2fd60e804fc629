"""Builds a release from one commit, for amd64 and arm64: packages for Debian 12, portable tarballs and container images,
with checksums and lists of third-party libraries. packaging/README.md describes the files.

Run it as root on Debian 12. Each architecture is compiled once. The build directories are kept in
~/.cache/holdfast/release, so an interrupted run resumes.
"""
import argparse
import contextlib
import fcntl
import os
import pathlib
import re
import shutil
import sys
import tempfile
from collections.abc import Callable, Collection, Iterator

from .. import ROOT, ProcessError
from ..apt_archives import own_release, run
from ..package import Commit, build_needs, cache_folder, make_source, toolchain_folder
from .image import (
    NO_APT_SOURCES,
    Archive,
    Image,
    base_layer,
    digest_of,
    holdfast_layer,
    write_image_files,
)
from .libraries import RUNTIME, bundled_libraries, write_licenses
from .programs import compile_programs, launcher, run_logged, stage
from .sysroot import Sysroot, prepare_sysroot
from .tarball import make_tarball
from .targets import ARCHITECTURES, PROGRAMS, SUITE, architecture_of

KINDS = ["packages", "tarball", "image"]
CHECKSUMS = "SHA256SUMS"


def list_of(choices: Collection[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        for word in text.split(","):
            if word not in choices:
                raise argparse.ArgumentTypeError(f"'{word}' is not one of {', '.join(choices)}")
        return list(dict.fromkeys(text.split(",")))

    return parse


def foreign_files(output: pathlib.Path) -> list[str]:
    """The files in the output directory that are not part of an earlier release."""
    if not output.exists():
        return []
    listed = output / CHECKSUMS
    earlier = {CHECKSUMS, *(line[66:] for line in listed.read_text().splitlines())} if listed.is_file() else set()
    return sorted({path.name for path in output.iterdir()} - earlier)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/release", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--commit", default="HEAD", metavar="REVISION", help="the commit or tag to release (default: HEAD)")
    parser.add_argument("--output", type=pathlib.Path, default=pathlib.Path(ROOT, "build", "dist"), metavar="DIR",
                        help="where the files go; an earlier release there is replaced (default: build/dist)")
    parser.add_argument("--only", type=list_of(KINDS), default=KINDS, metavar="KIND,...", help=f"any of {', '.join(KINDS)}")
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--arch", type=list_of(ARCHITECTURES), default=list(ARCHITECTURES), metavar="ARCH,...",
                       help=f"any of {', '.join(ARCHITECTURES)} (default: both)")
    which.add_argument("--programs", type=pathlib.Path, action="append", default=[], metavar="DIR",
                       help="package the programs in DIR instead of compiling; once per architecture")
    parser.add_argument("--apt-sources", type=pathlib.Path, metavar="FILE",
                        help="the image's /etc/apt/sources.list (default: no mirror)")
    parser.add_argument("--jobs", type=int, metavar="N", help="parallel compilers (default: as cores and memory allow)")
    parser.add_argument("--image-files", type=pathlib.Path, metavar="DIR",
                        help="for the Dockerfile: also write what it adds to its base image into this new directory")
    # Prints the packages that other architectures need, for scripts/release to install.
    parser.add_argument("--check-options", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    options.output = options.output.resolve()
    if options.jobs is not None and options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if options.output.exists() and not options.output.is_dir():
        parser.error(f"--output: {options.output} is not a directory")
    if others := foreign_files(options.output):
        parser.error(f"--output: {options.output} contains {others[0]}, which is not part of a release; use an empty directory")
    try:
        options.apt_sources = options.apt_sources.read_bytes() if options.apt_sources else NO_APT_SOURCES
    except OSError as error:
        parser.error(f"--apt-sources: {error}")
    options.prebuilt = {}
    try:
        for directory in options.programs:
            found = {architecture_of(directory / name).name for name in PROGRAMS}
            if len(found) > 1 or found & options.prebuilt.keys():
                parser.error(f"--programs {directory}: give exactly one directory per architecture")
            options.prebuilt[found.pop()] = directory.resolve()
    except (ProcessError, OSError) as error:
        parser.error(f"--programs: {error}")
    options.arch = sorted(options.prebuilt) or options.arch
    if options.image_files and (len(options.arch) > 1 or options.image_files.exists()):
        parser.error("--image-files needs a single architecture, and a directory that does not exist yet")
    try:
        options.commit = run(["git", "-C", ROOT, "rev-parse", "--verify", "--end-of-options", options.commit + "^{commit}"]).strip()
    except ProcessError:
        parser.error(f"--commit: '{options.commit}' is not a commit of the git repository {ROOT}")
    if own_release() != SUITE or os.geteuid() != 0:
        parser.error("run this as root on Debian 12, whose libraries a release is built with; "
                     "on other systems, use the Dockerfile (docs/start/install.md)")
    return options


@contextlib.contextmanager
def build_directory(keep: bool) -> Iterator[pathlib.Path]:
    if not keep:
        with tempfile.TemporaryDirectory(prefix="holdfast-release-") as temporary:
            yield pathlib.Path(temporary)
        return
    directory = pathlib.Path(cache_folder(), "holdfast", "release")
    directory.mkdir(parents=True, exist_ok=True)
    with open(directory / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield directory


def check_out(commit: str, checkout: pathlib.Path) -> Commit:
    """Updates a private clone. Unchanged files keep their timestamps, so they are not compiled again."""
    run(["git", "init", "--quiet", checkout])
    run(["git", "-C", checkout, "fetch", "--quiet", "--depth=1", "--no-tags", ROOT, commit])
    run(["git", "-C", checkout, "checkout", "--quiet", "--force", "--detach", commit])
    # A version tag decides the version number.
    for tag in run(["git", "-C", checkout, "tag"]).split():
        run(["git", "-C", checkout, "tag", "--delete", tag])
    for tag in run(["git", "-C", ROOT, "tag", "--points-at", commit]).split():
        run(["git", "-C", checkout, "tag", tag])
    return Commit(str(checkout))


class Release:
    """Collects the files of one commit in work/output."""

    def __init__(self, commit: Commit, kinds: Collection[str], apt_sources: bytes, work: pathlib.Path) -> None:
        self._commit, self._kinds, self._apt_sources, self._work = commit, kinds, apt_sources, work
        self._name = "holdfast-" + commit.version.replace("~", "-")
        self._images: list[Image] = []
        self.output = work / "output"
        self.output.mkdir()
        make_source(commit, SUITE, str(work))
        self.source = work / "source"

    def add(self, programs: pathlib.Path, sysroot: Sysroot, image_files: pathlib.Path | None) -> None:
        architecture, seconds = sysroot.architecture, self._commit.seconds
        print(f"{architecture.name}: packaging", flush=True)
        work = self._work / architecture.name
        libraries = bundled_libraries([programs / RUNTIME, *(programs / name for name in PROGRAMS)], sysroot)
        version = run([*launcher(sysroot, programs), programs / "holdfast", "--version"]).strip()
        if not version.endswith("+" + self._commit.name[:7]):
            print(f"warning: the programs were not built from this commit ({version}); do not publish them", file=sys.stderr)
        staged = stage(self.source, self._commit.version, programs, sysroot, work)
        if "packages" in self._kinds:
            self._add_packages(staged, sysroot)
        # The packages keep the debug information in -dbgsym files; the tarball and the image have none.
        run([f"{architecture.triplet}-strip", "--remove-section=.comment", *(staged / "usr/bin").iterdir(),
             staged / "usr/bin" / RUNTIME])
        listing = write_licenses(staged / "usr/share/doc/holdfast", libraries, sysroot, self.source)
        shutil.copy(self.source / "LICENSE", staged / "usr/share/doc/holdfast")
        if "tarball" in self._kinds:
            archive = self.output / f"{self._name}-linux-{architecture.name}.tar.gz"
            make_tarball(archive, staged, libraries, self.source, seconds, work)
        if image_files:
            write_image_files(image_files, staged, libraries)
        if "image" in self._kinds:
            base, packages = base_layer(architecture, libraries)
            self._images.append(Image(architecture.name, [base, holdfast_layer(staged, self._apt_sources, seconds, work)]))
            self._archive().write_single(self.output / f"{self._name}-{architecture.name}.image.tar", self._images[-1])
            listing += ("\n## Debian packages in the image\n\nThe licence of each is in `/usr/share/doc/PACKAGE/copyright`.\n\n"
                        f"| package | source | version |\n| --- | --- | --- |\n{packages}")
        (self.output / f"{self._name}-{architecture.name}.libraries.md").write_text(listing)

    def finish(self) -> None:
        if len(self._images) > 1:
            self._archive().write_multi(self.output / f"{self._name}.oci.tar", self._images)
        if "packages" in self._kinds:
            for pattern in ("*.dsc", "*.orig*.tar.gz", "*.debian.tar.*"):
                for file in self._work.glob(pattern):
                    shutil.move(file, self.output)
        lines = [f"{digest_of(file).removeprefix('sha256:')}  {file.name}\n" for file in sorted(self.output.iterdir())]
        (self.output / CHECKSUMS).write_text("".join(lines))

    def _archive(self) -> Archive:
        return Archive(self._commit.version, self._commit.name, self._commit.seconds)

    def _add_packages(self, staged: pathlib.Path, sysroot: Sysroot) -> None:
        log = pathlib.Path(cache_folder(), "holdfast", "release-packages.log")
        log.write_text("")
        run_logged(["dpkg-buildpackage", "--build=any", "--no-sign", "--no-check-builddeps",
                    f"--host-arch={sysroot.architecture.name}"], log, self.source,
                   {"HOLDFAST_STAGED": str(staged), "HOLDFAST_LIBRARIES": str(sysroot.packages),
                    # The default level spends minutes on debug information that is already compressed.
                    "DPKG_DEB_COMPRESSOR_LEVEL": "1"})
        for package in self._work.glob("*.deb"):
            shutil.move(package, self.output)


def check_no_local_paths(programs: pathlib.Path) -> None:
    pattern = re.compile(b"|".join(re.escape(os.fsencode(path)) for path in (f"{cache_folder()}/holdfast/", f"{ROOT}/build/")))
    for name in PROGRAMS:
        if found := pattern.search((programs / name).read_bytes()):
            raise ProcessError(f"{programs / name} contains the local path {os.fsdecode(found[0])}")


def build_release(options: argparse.Namespace) -> None:
    if run(["git", "-C", ROOT, "status", "--porcelain", "--untracked-files=no"]).strip():
        print("note: uncommitted changes are not part of the release", file=sys.stderr)
    # A compiler that cannot be had is reported before any architecture is compiled.
    for name in options.arch:
        if name not in options.prebuilt:
            toolchain_folder(ARCHITECTURES[name].processor)
    with build_directory(keep=not options.prebuilt) as build, tempfile.TemporaryDirectory(prefix="holdfast-release-") as work:
        commit = check_out(options.commit, build / "checkout")
        print(f"holdfast {commit.version}", flush=True)
        release = Release(commit, options.only, options.apt_sources, pathlib.Path(work))
        for name in options.arch:
            sysroot = prepare_sysroot(ARCHITECTURES[name], build_needs(release.source))
            programs = options.prebuilt.get(name)
            if not programs:
                programs = compile_programs(build / "checkout", sysroot, build / name, options.jobs or os.cpu_count() or 1)
                check_no_local_paths(programs)
            release.add(programs, sysroot, options.image_files)
        release.finish()
        options.output.mkdir(parents=True, exist_ok=True)
        others = foreign_files(options.output)
        for earlier in options.output.iterdir():
            if earlier.name not in others:
                earlier.unlink()
        for file in sorted(release.output.iterdir()):
            print(shutil.move(file, options.output / file.name))


def main() -> int:
    options = arguments()
    if options.check_options:
        for architecture in (ARCHITECTURES[name] for name in options.arch):
            if not architecture.is_native:
                print("qemu-user-static", "binutils-" + architecture.triplet.replace("_", "-"))
        return 0
    if options.jobs:
        os.environ["HOLDFAST_BUILD_JOBS"] = str(options.jobs)
    os.umask(0o022)
    try:
        build_release(options)
    except (ProcessError, OSError) as error:
        print(f"scripts/release: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
