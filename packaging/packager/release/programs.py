"""Compiles the shipped programs for one architecture, and installs them with their units and manual into a staging tree."""
import os
import pathlib
import subprocess
from collections.abc import Mapping, Sequence

from .. import ProcessError
from ..apt_archives import run
from ..package import error_lines, toolchain_folder
from .libraries import RUNTIME
from .sysroot import Sysroot
from .targets import PROGRAMS


def run_logged(argv: Sequence[object], log: pathlib.Path, directory: pathlib.Path, variables: Mapping[str, str]) -> None:
    """Appends the command's output to `log`. A failure raises an error with the lines that explain it."""
    with open(log, "a") as file:
        start = file.tell()
        code = subprocess.run([str(word) for word in argv], cwd=directory, env={**os.environ, **variables},
                              stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.STDOUT, check=False).returncode
    if code:
        errors = error_lines(log.read_bytes()[start:].decode(errors="replace"))
        raise ProcessError("\n".join([f"{argv[0]} failed; the full log is {log}", *errors]))


def toolchain(sysroot: Sysroot, compilers: pathlib.Path) -> str:
    triplet = sysroot.architecture.triplet
    return f"""set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR {sysroot.architecture.processor})
set(CMAKE_SYSROOT "{sysroot.root}")
set(CMAKE_C_COMPILER "{compilers}/{triplet}-gcc")
set(CMAKE_CXX_COMPILER "{compilers}/{triplet}-g++")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(ENV{{PKG_CONFIG_SYSROOT_DIR}} "{sysroot.root}")
set(ENV{{PKG_CONFIG_LIBDIR}} "{sysroot.root}/usr/lib/{triplet}/pkgconfig:{sysroot.root}/usr/share/pkgconfig")
"""


def library_directories(sysroot: Sysroot) -> list[pathlib.Path]:
    return [sysroot.root / prefix / sysroot.architecture.triplet for prefix in ("lib", "usr/lib")]


def configure(source: pathlib.Path, sysroot: Sysroot, build: pathlib.Path) -> None:
    """As packaging/debian/rules does: the release build type, Debian's hardening flags and the default linker."""
    build.mkdir(parents=True, exist_ok=True)
    (build / "build.log").write_text("")
    blst = run([source / "scripts/fetch-blst"]).strip()
    debian = ["env", f"DEB_HOST_ARCH={sysroot.architecture.name}", "DEB_BUILD_MAINT_OPTIONS=hardening=+all", "dpkg-buildflags"]
    flags = {name: run([*debian, "--get", name], source).strip() for name in ("CPPFLAGS", "CFLAGS", "CXXFLAGS", "LDFLAGS")}
    compilers = toolchain_folder(sysroot.architecture.processor)
    # No path of this machine may end up in the programs or their debug information.
    paths = (f"-ffile-prefix-map={build}=build -ffile-prefix-map={sysroot.root}= -ffile-prefix-map={blst}=blst "
             f"-ffile-prefix-map={compilers.parent}=toolchain")
    # The toolchain's linker would look for indirect dependencies in /etc/ld.so.conf, which the sysroot lacks.
    indirect = "".join(f" -Wl,-rpath-link,{directory}" for directory in library_directories(sysroot))
    settings = {"CMAKE_BUILD_TYPE": "Release", "HOLDFAST_UNITY": "ON", "MOLD": "OFF",
                "BUILD_TESTING": "OFF", "HOLDFAST_BLST_DIR": blst, "CMAKE_EXE_LINKER_FLAGS": flags["LDFLAGS"] + indirect,
                "CMAKE_C_FLAGS": f"{flags['CFLAGS']} {flags['CPPFLAGS']} {paths}",
                "CMAKE_ASM_FLAGS": f"{flags['CFLAGS']} {flags['CPPFLAGS']} {paths}",
                "CMAKE_CXX_FLAGS": f"{flags['CXXFLAGS']} {flags['CPPFLAGS']} {paths}"}
    file = build / "toolchain.cmake"
    # CMake caches where it found each library, so another sysroot needs a fresh cache.
    fresh = [] if file.exists() and file.read_text() == toolchain(sysroot, compilers) else ["--fresh"]
    if fresh:
        file.write_text(toolchain(sysroot, compilers))
    run_logged(["cmake", *fresh, "-S", source, "-B", build, "-G", "Ninja", "--toolchain", file,
                *(f"-D{name}={value}" for name, value in settings.items())], build / "build.log", source, {})


def compile_programs(source: pathlib.Path, sysroot: Sysroot, build: pathlib.Path, jobs: int) -> pathlib.Path:
    """Returns the directory of the programs. `build` is reused, so only what changed is compiled again."""
    print(f"{sysroot.architecture.name}: compiling; the log is {build / 'build.log'}", flush=True)
    configure(source, sysroot, build)
    run_logged(["cmake", "--build", build, "--parallel", jobs, "--target", *PROGRAMS], build / "build.log", source, {})
    return build / "bin"


def launcher(sysroot: Sysroot, programs: pathlib.Path) -> list[str]:
    """The command prefix that runs one of the programs with the sysroot's libraries."""
    architecture = sysroot.architecture
    if not architecture.is_native:
        return [f"qemu-{architecture.processor}-static", "-L", str(sysroot.root)]
    directories = library_directories(sysroot)
    return [str(next(directories[0].glob("ld-linux-*"))), "--library-path",
            ":".join(map(str, [programs / RUNTIME.parent, *directories]))]


def stage(source: pathlib.Path, version: str, programs: pathlib.Path, sysroot: Sysroot, work: pathlib.Path) -> pathlib.Path:
    """Returns a tree with everything under usr/. Generating the manual pages runs each program once."""
    build, staged = work / "install", work / "staged"
    run(["cmake", "-S", source / "packaging/prebuilt", "-B", build, "-G", "Ninja", f"-DPROGRAMS={programs}",
         f"-DVERSION={version.partition('~')[0]}", "-DCMAKE_CROSSCOMPILING_EMULATOR=" + ";".join(launcher(sysroot, programs))])
    run(["env", f"DESTDIR={staged}", "cmake", "--install", build])
    return staged
