"""Debian's headers and libraries for one architecture, unpacked into the cache."""
import dataclasses
import datetime
import fcntl
import hashlib
import os
import pathlib
import shlex
import shutil
from collections.abc import Callable, Sequence

from .. import ProcessError
from ..apt_archives import debian_sources, run
from ..package import cache_folder
from .targets import SUITE, Architecture


def cached_for_today(name: str, inputs: Sequence[str], create: Callable[[pathlib.Path], None]) -> pathlib.Path:
    """A directory that `create` fills once a day, so that a release gets the current security updates."""
    cache = pathlib.Path(cache_folder(), "holdfast", "release-debian")
    cache.mkdir(parents=True, exist_ok=True)
    prefix = f"{name}-{datetime.date.today():%Y%m%d}-"
    directory = cache / (prefix + hashlib.sha256("\n".join(inputs).encode()).hexdigest()[:8])
    with open(cache / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not directory.is_dir():
            # Yesterday's may still be in use by a build that started before midnight.
            expired = f"{name}-{datetime.date.today() - datetime.timedelta(days=1):%Y%m%d}-"
            for old in cache.glob(f"{name}-*"):
                if old.name < expired:
                    shutil.rmtree(old)
            partial = directory.with_suffix(".partial")
            shutil.rmtree(partial, ignore_errors=True)
            partial.mkdir()
            create(partial)
            partial.rename(directory)
    return directory


@dataclasses.dataclass(frozen=True)
class Package:
    name: str
    version: str
    source: str
    source_version: str


@dataclasses.dataclass(frozen=True)
class Sysroot:
    architecture: Architecture
    root: pathlib.Path
    # The same packages, each in a directory of its own with its DEBIAN control files.
    packages: pathlib.Path

    def package(self, name: str) -> Package:
        lines = (self.packages / name / "DEBIAN/control").read_text().splitlines()
        fields = dict(line.split(": ", 1) for line in lines if ": " in line and not line.startswith(" "))
        source, _, source_version = fields.get("Source", name).partition(" ")
        return Package(name, fields["Version"], source, source_version.strip("()") or fields["Version"])

    def library(self, soname: str) -> tuple[pathlib.Path, Package]:
        """The file of a shared library and the package that ships it."""
        for directory in (f"usr/lib/{self.architecture.triplet}", f"lib/{self.architecture.triplet}"):
            for found in self.packages.glob(f"*/{directory}/{soname}"):
                return (self.root / directory / soname).resolve(), self.package(found.relative_to(self.packages).parts[0])
        raise ProcessError(f"the programs need {soname}, which Debian 12's build dependencies for {self.architecture.name} "
                           "do not provide: build them on Debian 12, and list new libraries in packaging/debian/control")


def prepare_sysroot(architecture: Architecture, build_dependencies: Sequence[str]) -> Sysroot:
    wanted = sorted({"libc6-dev", *(name for name in build_dependencies if name.endswith("-dev"))})

    def create(directory: pathlib.Path) -> None:
        print(f"{architecture.name}: downloading Debian's libraries", flush=True)
        root, packages = directory / "root", directory / "packages"
        packages.mkdir()
        # This variant mounts nothing, so it also works in an unprivileged container.
        run(["mmdebstrap", "--quiet", "--variant=extract", f"--architectures={architecture.name}",
             "--include=" + ",".join(wanted), f'--extract-hook=cp "$1"/var/cache/apt/archives/*.deb {shlex.quote(str(packages))}',
             SUITE, root, *debian_sources(SUITE)])
        for archive in packages.glob("*.deb"):
            run(["dpkg-deb", "--raw-extract", archive, packages / archive.name.split("_")[0]])
            archive.unlink()
        # An absolute link would lead to this machine's libraries.
        for link in [path for path in root.rglob("*") if path.is_symlink() and path.readlink().is_absolute()]:
            target = os.path.relpath(f"{root}{link.readlink()}", link.parent)
            link.unlink()
            link.symlink_to(target)

    directory = cached_for_today(f"sysroot-{architecture.name}", wanted, create)
    return Sysroot(architecture, directory / "root", directory / "packages")
