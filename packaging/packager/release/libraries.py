"""The shared libraries that programs need: which are bundled, what the host must provide, and their licences."""
import dataclasses
import pathlib
import re
import shutil
from collections.abc import Iterable, Mapping

from .. import ProcessError
from ..apt_archives import run
from .sysroot import Package, Sysroot

# The host provides glibc, which loads its own name service modules, and the libgcc that glibc loads.
HOST_PACKAGES = {"libc6", "libgcc-s1"}
# The newest symbol versions of Ubuntu 22.04.
HOST_VERSIONS = {"GLIBC": (2, 35), "GCC": (12, 0, 0)}
# The build puts the compiler's C++ runtime here, relative to the directory of the programs.
RUNTIME = pathlib.Path("../lib/holdfast/libstdc++.so.6")
# Debian packages whose code is compiled into the programs.
HEADER_PACKAGES = ["libboost1.81-dev", "libcli11-dev"]
BLST_VERSION = "0.3.16"

# The licence of each library, by Debian source package. Debian's copyright files also cover tools and tests that are not
# bundled, and many are free text, so a new library stops the release until its licence is entered here.
LICENSES = {
    "boost1.81": "BSL-1.0",
    "brotli": "MIT",
    "cli11": "BSD-3-Clause",
    "curl": "curl",
    "cyrus-sasl2": "BSD-4-Clause",
    "e2fsprogs": "MIT (SIPB variant)",
    "fmtlib": "MIT with an exception for embedded code",
    "gmp": "LGPL-3.0-or-later OR GPL-2.0-or-later",
    "gnutls28": "LGPL-2.1-or-later",
    "keyutils": "LGPL-2.0-or-later",
    "krb5": "MIT",
    "libcap2": "BSD-3-Clause OR GPL-2.0-only",
    "libffi": "MIT",
    "libgcrypt20": "LGPL-2.1-or-later",
    "libgpg-error": "LGPL-2.1-or-later",
    "libidn2": "LGPL-3.0-or-later OR GPL-2.0-or-later",
    "libjsoncpp": "MIT",
    "libpsl": "MIT",
    "libsecp256k1": "MIT",
    "libsodium": "ISC",
    "libssh2": "BSD-3-Clause",
    "libtasn1-6": "LGPL-2.1-or-later",
    "libunistring": "LGPL-3.0-or-later OR GPL-2.0-or-later",
    "libyaml": "MIT",
    "libzstd": "BSD-3-Clause OR GPL-2.0-only",
    "lz4": "BSD-2-Clause",
    "nettle": "LGPL-3.0-or-later OR GPL-2.0-or-later",
    "nghttp2": "MIT",
    "openldap": "OLDAP-2.8",
    "openssl": "Apache-2.0",
    "p11-kit": "BSD-3-Clause",
    "prometheus-cpp": "MIT",
    "rtmpdump": "LGPL-2.1-or-later",
    "simdjson": "Apache-2.0",
    "spdlog": "MIT",
    "sqlite3": "public domain",
    "systemd": "LGPL-2.1-or-later",
    "tomlplusplus": "MIT",
    "xz-utils": "public domain",
    "zlib": "Zlib",
}


@dataclasses.dataclass(frozen=True)
class Library:
    soname: str
    file: pathlib.Path
    package: Package


def requirements(file: pathlib.Path) -> dict[str, list[str]]:
    """The sonames that an ELF file needs, each with the symbol versions that it needs from it."""
    text = run(["env", "LC_ALL=C", "readelf", "--wide", "--dynamic", "--version-info", file])
    needed: dict[str, list[str]] = {name: [] for name in re.findall(r"\(NEEDED\).*\[(.+)\]", text)}
    for entry in text.partition("Version needs section")[2].split("File: ")[1:]:
        needed[entry.split()[0]] = re.findall(r"Name: (\S+)", entry)
    return needed


def too_new(versions: Iterable[str]) -> list[str]:
    """Those symbol versions of the host's libraries that the oldest supported host lacks. Unknown ones count as missing."""
    def provided(version: str) -> bool:
        found = re.fullmatch(r"([A-Z]+)_([0-9.]+)", version)
        return found is not None and tuple(map(int, found[2].split("."))) <= HOST_VERSIONS.get(found[1], ())

    return [version for version in versions if not provided(version)]


def bundled_libraries(programs: Iterable[pathlib.Path], sysroot: Sysroot) -> list[Library]:
    """Debian's libraries that the programs load, except the host's. Fails if any of them needs a newer host."""
    found: dict[str, Library] = {}
    pending = list(programs)
    while pending:
        user = pending.pop()
        for soname, versions in requirements(user).items():
            if soname in found or soname == RUNTIME.name:
                continue
            file, package = sysroot.library(soname)
            if package.name not in HOST_PACKAGES:
                found[soname] = Library(soname, file, package)
                pending.append(file)
            elif missing := too_new(versions):
                raise ProcessError(f"{user.name} needs {', '.join(missing)} from {soname}, which Ubuntu 22.04 lacks; "
                                   f"`objdump -T {user}` shows the symbols")
    return [found[soname] for soname in sorted(found)]


def license_of(package: Package) -> str:
    if package.source not in LICENSES:
        raise ProcessError(f"the licence of {package.name} is unknown: read its copyright file and add {package.source} to "
                           "LICENSES in packaging/packager/release/libraries.py")
    return LICENSES[package.source]


def write_licenses(directory: pathlib.Path, libraries: Iterable[Library], sysroot: Sysroot, source: pathlib.Path) -> str:
    """Copies the licence texts into directory/licenses, writes directory/LIBRARIES.md and returns its text."""
    texts = directory / "licenses"
    # Debian's copyright files refer to these for the full texts.
    shutil.copytree("/usr/share/common-licenses", texts / "common-licenses")
    shutil.copy(source / "blst/LICENSE", texts / "blst.txt")
    files: dict[Package, list[str]] = {}
    for library in libraries:
        files.setdefault(library.package, []).append(library.soname)
    contents: Mapping[Package, list[str]] = files | {sysroot.package(name): ["compiled in"] for name in HEADER_PACKAGES}
    shutil.copy(sysroot.root / "usr/share/doc/gcc-12-base/copyright", texts / "gcc.txt")
    rows = [f"| compiled in | blst | {BLST_VERSION} | Apache-2.0 | `blst.txt` |",
            f"| {RUNTIME.name} | GCC | 16 | GPL-3.0-or-later WITH GCC-exception-3.1 | `gcc.txt` |"]
    for package, names in contents.items():
        shutil.copy(sysroot.root / "usr/share/doc" / package.name / "copyright", texts / f"{package.name}.txt")
        rows.append(f"| {', '.join(names)} | {package.source} | {package.source_version} | {license_of(package)} "
                    f"| `{package.name}.txt` |")
    text = "\n".join([
        f"# Third-party libraries ({sysroot.architecture.name})", "",
        "Except for blst and GCC's C++ runtime, the libraries are unmodified files from Debian 12. There,",
        "`apt-get source SOURCE=VERSION` downloads their source code. You may replace a shared library with a compatible build.", "",
        "The licence texts are in `share/doc/holdfast/licenses` of the tarball and `/usr/share/doc/holdfast/licenses` of the image.",
        "References to `/usr/share/common-licenses` in them mean the subdirectory `common-licenses`.", "",
        "| file | source | version | licence | text |", "| --- | --- | --- | --- | --- |", *sorted(rows), ""])
    (directory / "LIBRARIES.md").write_text(text)
    return text
