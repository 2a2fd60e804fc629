"""The portable tarball: the staged tree with the programs' libraries and an installer for /usr/local."""
import pathlib
import re
import shutil
from collections.abc import Iterable

from ..apt_archives import run
from ..package import pack
from .libraries import Library
from .targets import PROGRAMS


def unit_for_tarball(text: str) -> str:
    """Moves a unit's paths to /usr/local, and lets its sandbox map the bundled libraries."""
    text = text.replace("/usr/bin/holdfast", "/usr/local/bin/holdfast").replace("/usr/share/doc/", "/usr/local/share/doc/")
    return re.sub(r"(?m)^ExecPaths=.*", r"\g<0> /usr/local/lib/holdfast", text)


def make_tarball(archive: pathlib.Path, stripped: pathlib.Path, libraries: Iterable[Library], source: pathlib.Path,
                 seconds: int, work: pathlib.Path) -> None:
    tree = work / "tarball"
    shutil.copytree(stripped / "usr", tree, symlinks=True)
    private = tree / "lib/holdfast"
    for library in libraries:
        shutil.copy(library.file, private / library.soname)
    for name in PROGRAMS:
        # Unlike RUNPATH, RPATH also applies to the libraries' own dependencies, so they stay unmodified.
        run(["patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib/holdfast", tree / "bin" / name])
    for unit in (tree / "lib/systemd/system").iterdir():
        unit.write_text(unit_for_tarball(unit.read_text()))
    (tree / "share/zsh/vendor-completions").rename(tree / "share/zsh/site-functions")
    for script in ("restart-units", "stop-units"):
        shutil.copy(source / "packaging/debian" / script, private)
    shutil.copy(source / "LICENSE", tree)
    for file in (source / "packaging/tarball").iterdir():
        shutil.copy(file, tree)
    pack(archive, tree, sorted(path.name for path in tree.iterdir()), archive.name.removesuffix(".tar.gz"), seconds)
