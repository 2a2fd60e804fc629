"""What a build needs on a clean machine: its packages and its memory. `scripts/prove fresh` runs the real build."""
import os
import pathlib
import subprocess
import tempfile
import unittest

from packager.package import build_needs, error_lines, move_earlier_packages

ROOT = pathlib.Path(__file__).resolve().parents[2]
GIB = 1 << 30


class WithDirectory(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name: str, text: object) -> pathlib.Path:
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"{text}\n")
        return path


class Toolchain(WithDirectory):
    def test_a_failed_installation_shows_the_cause(self) -> None:
        # Like the real one, it prints no error with --quiet.
        self.write("micromamba", '#!/bin/sh\ncase "$*" in *--quiet*) ;; *) echo "gxx does not exist" >&2 ;; esac\nexit 1').chmod(0o755)
        variables = os.environ | {"PATH": f"{self.directory}:{os.environ['PATH']}", "XDG_CACHE_HOME": str(self.directory / "cache")}
        done = subprocess.run([ROOT / "scripts/toolchain", "aarch64"], env=variables, capture_output=True, text=True, check=False)
        self.assertEqual((1, ""), (done.returncode, done.stdout))
        self.assertIn("gxx does not exist", done.stderr)


class BuildLog(unittest.TestCase):
    def test_compiler_flags_do_not_hide_the_error(self) -> None:
        error = "dpkg-shlibdeps: error: no dependency information found"
        self.assertEqual([error], error_lines("c++ -Werror=format-security -c a.cpp\n" * 100 + error))


class Jobs(WithDirectory):
    def jobs(self, available_gib: int, override: str = "") -> subprocess.CompletedProcess[str]:
        self.write("proc/meminfo", f"MemTotal: {64 << 20} kB\nMemFree: 1 kB\nMemAvailable: {available_gib << 20} kB")
        return subprocess.run([ROOT / "scripts/build-jobs", self.directory], env=os.environ | {"HOLDFAST_BUILD_JOBS": override},
                              capture_output=True, text=True, check=False)

    def test_only_available_memory_counts(self) -> None:
        done = self.jobs(8)
        self.assertEqual(("3\n", ""), (done.stdout, done.stderr))

    def test_too_little_memory_gives_one_job_and_a_warning(self) -> None:
        done = self.jobs(1)
        self.assertEqual((0, "1\n"), (done.returncode, done.stdout))
        self.assertIn("only 1024 MiB are available", done.stderr)

    def test_the_limit_of_a_parent_cgroup_applies(self) -> None:
        self.write("proc/self/cgroup", "0::/a/b")
        self.write("sys/fs/cgroup/a/b/memory.max", "max")
        self.write("sys/fs/cgroup/a/memory.max", 16 * GIB)
        self.write("sys/fs/cgroup/a/memory.stat", f"anon {10 * GIB}\nfile {6 * GIB}")
        self.assertEqual("2\n", self.jobs(60).stdout)

    def test_a_container_sees_its_version_1_limit_at_the_top(self) -> None:
        self.write("proc/self/cgroup", "4:memory:/docker/abc\n0::/")
        self.write("sys/fs/cgroup/memory/memory.limit_in_bytes", 6 * GIB)
        self.assertEqual("2\n", self.jobs(60).stdout)

    def test_the_variable_overrides_the_limit_and_is_checked(self) -> None:
        self.assertEqual("7\n", self.jobs(1, "7").stdout)
        for wrong in ("0", "-1", "two"):
            done = self.jobs(8, wrong)
            self.assertEqual(2, done.returncode)
            self.assertIn(f"HOLDFAST_BUILD_JOBS is '{wrong}'", done.stderr)

    def test_ninja_gets_the_limit(self) -> None:
        (self.directory / "scripts").symlink_to(ROOT / "scripts")
        self.write("a.c", "")
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 4.4)\nproject(a C)\n"
                                     f'include("{ROOT}/cmake/options.cmake")\nadd_library(a OBJECT a.c)')
        subprocess.run(["cmake", "-G", "Ninja", "."], cwd=self.directory, env=os.environ | {"HOLDFAST_BUILD_JOBS": "3"},
                       capture_output=True, check=True)
        self.assertIn("pool memory\n  depth = 3", (self.directory / "CMakeFiles/rules.ninja").read_text())
        self.assertIn("pool = memory", (self.directory / "build.ninja").read_text())


class Packages(WithDirectory):
    def test_the_package_script_installs_every_build_dependency(self) -> None:
        for name, script in {"dpkg-query": "exit 1", "sudo": 'exec "$@"', "apt-get": 'echo "$@" >&2', "python3": "echo 3.15.0"}.items():
            self.write(name, f"#!/bin/sh\n{script}").chmod(0o755)
        done = subprocess.run([ROOT / "scripts/package"], env={"PATH": f"{self.directory}:{os.environ['PATH']}"},
                              capture_output=True, text=True, check=True)
        installed = set(done.stderr.replace("pkg-config", "pkgconf").split())
        # dpkg-buildpackage implies build-essential.
        self.assertEqual(set(), {"build-essential", *build_needs(ROOT / "packaging")} - {"@BOOST@"} - installed)

    def test_earlier_packages_are_kept_where_the_install_command_does_not_find_them(self) -> None:
        self.write("holdfast_0.3.0~git1_amd64.deb", "")
        move_earlier_packages(str(self.directory))
        self.assertEqual([self.directory / "earlier/holdfast_0.3.0~git1_amd64.deb"], list(self.directory.rglob("*.deb")))
