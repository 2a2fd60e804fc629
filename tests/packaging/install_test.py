"""Goal: `cmake --install` installs each program's man page, completion and unit, and the example files use only valid options.
Method: an installation into a temporary folder. `scripts/prove package` tests the package on a booted machine."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import tomllib
import unittest

from harness.cluster import program

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = ["holdfast", "holdfast-primary", "holdfast-protector", "holdfast-relayer", "holdfast-secondary", "holdfast-sidecar", "holdfast-signer",
            "holdfast-sim"]


def run(*argv, **more):
    done = subprocess.run([str(word) for word in argv], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False, **more)
    return done.returncode, done.stdout


class Install(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build = pathlib.Path(program("holdfast")).parents[1]
        if not (build / "cmake_install.cmake").exists():
            raise unittest.SkipTest("the programs are not in a build folder")
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-install-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        code, text = run("cmake", "--install", build, "--prefix", "/usr/local", env=os.environ | {"DESTDIR": str(cls.folder)})
        if code:
            raise AssertionError(text[-3000:])
        cls.usr = cls.folder / "usr" / "local"

    def test_every_program_comes_with_its_page_and_completion(self):
        for name in PROGRAMS:
            with self.subTest(program=name):
                self.assertTrue(os.access(self.usr / "bin" / name, os.X_OK))
                self.assertTrue((self.usr / "share/bash-completion/completions" / name).is_file())
                self.assertEqual(1, len(list(self.usr.glob(f"share/man/man[18]/{name}.[18]"))))

    def test_every_program_loads_the_installed_cxx_runtime(self):
        for name in PROGRAMS:
            with self.subTest(program=name):
                loaded = subprocess.run(["ldd", self.usr / "bin" / name], capture_output=True, text=True, check=True).stdout
                runtime = pathlib.Path(re.search(r"libstdc\+\+\.so\.6 => (\S+)", loaded)[1])
                self.assertEqual(self.usr / "lib/holdfast/libstdc++.so.6", runtime.resolve())

    def test_the_cli_man_page_has_every_command(self):
        text = (self.usr / "share/man/man1/holdfast.1").read_text()
        for command in ("status", "setup", "setup grow", "cluster create", "protection import"):
            self.assertIn(f".SS holdfast {command}\n", text)
        self.assertTrue("\\fB\\-\\-quorum\\fR \\fIQ\\fR" in text)

    def test_units_start_what_was_installed(self):
        for unit in (ROOT / "packaging" / "systemd").glob("*.service"):
            text = (self.usr / "lib/systemd/system" / unit.name).read_text()
            with self.subTest(unit=unit.name):
                self.assertEqual(unit.read_text(), text.replace("/usr/local/bin/", "/usr/bin/"))
                self.assertTrue((self.folder / re.search(r"(?m)^ExecStart=/(\S+)", text)[1]).is_file())

    def test_alerts_are_where_the_example_looks_for_them(self):
        examples = self.usr / "share/doc/holdfast/examples"
        rules = re.search(r"/usr/share/doc/holdfast/examples/(\S+)", (examples / "prometheus/prometheus.yml").read_text())[1]
        self.assertTrue((examples / rules).is_file())
        self.assertTrue(list((examples / "grafana").glob("*.json")))

    def test_every_page_is_installed(self):
        pages = [page.relative_to(ROOT / "docs") for page in (ROOT / "docs").rglob("*.md")]
        self.assertIn(pathlib.Path("operate/alerts.md"), pages)
        self.assertEqual([], [page for page in pages if not (self.usr / "share/doc/holdfast" / page).is_file()])

    def test_links_in_the_manual_resolve(self):
        source_only = {"CONTRIBUTING.md", "LICENSE"}
        for page in (self.usr / "share/doc/holdfast").rglob("*.md"):
            prose = re.sub(r"(?ms)^ *```.*?^ *```|`[^`\n]*`", "", page.read_text())
            for link in set(re.findall(r"\]\((?!\w+:)([^)#\s]+)", prose)) - source_only:
                self.assertTrue((page.parent / link).exists(), f"{page.relative_to(self.usr)}: {link}")

    def test_units_and_alerts_refer_to_installed_pages(self):
        manual = self.usr / "share/doc/holdfast"
        for unit in (self.usr / "lib/systemd/system").glob("*.service"):
            page = re.search(r"(?m)^Documentation=file:/usr/share/doc/holdfast/(\S+)", unit.read_text())[1]
            self.assertTrue((manual / page).is_file(), f"{unit.name}: {page}")
        runbooks = set(re.findall(r'runbook: "([^#"]+)', (manual / "examples/prometheus/holdfast.rules.yml").read_text()))
        self.assertEqual({"operate/alerts.md"}, runbooks)


class Examples(unittest.TestCase):
    def test_every_option_exists_in_the_program(self):
        examples = sorted((ROOT / "packaging" / "examples").glob("*.toml"))
        self.assertEqual(6, len(examples))
        for example in examples:
            _, known = run(program(f"holdfast-{example.stem}"), "--help", "--all")
            # Optional settings are commented out with #.
            for name in tomllib.loads(re.sub(r"(?m)^#(?=[a-z-]+ = )", "", example.read_text())):
                with self.subTest(example=example.name, option=name):
                    self.assertRegex(known, rf"(?m)^  --{name} ")


class BuildNeeds(unittest.TestCase):
    def test_debian_control_lists_every_library_that_the_build_scripts_install(self):
        listed = set(re.findall(r"\blib[a-z0-9+-]+-dev\b", (ROOT / "scripts/lib.sh").read_text()))
        needs = (ROOT / "packaging/debian/control").read_text().split("\n\n")[0].replace("@BOOST@", "libboost-dev")
        wanted = {name for name in listed if not name.startswith("libboost") and name not in {"libbenchmark-dev", "libgmock-dev", "libgtest-dev"}}
        self.assertGreater(len(wanted), 8)
        self.assertEqual(set(), wanted - set(re.findall(r"[a-z0-9+-]+", needs)))
