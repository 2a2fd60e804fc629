"""Tests the parts of scripts/release that need neither root nor a network. `scripts/prove release` tests its files."""
import contextlib
import gzip
import io
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
from unittest import mock

from harness.cluster import program
from harness.processes import ProcessError
from packager import package
from packager.release import image, libraries, tarball
from packager.release.sysroot import Package
from scenarios.prove_release import manifests_of, read_blob

ROOT = pathlib.Path(__file__).resolve().parents[2]


class WithDirectory(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-release-test-"))
        self.addCleanup(shutil.rmtree, self.directory)


class Libraries(unittest.TestCase):
    def test_symbol_versions_are_compared_with_ubuntu_22_04(self):
        provided = ["GLIBC_2.2.5", "GLIBC_2.4", "GLIBC_2.35", "GCC_4.2.0"]
        missing = ["GLIBC_2.36", "GLIBCXX_3.4.31", "CXXABI_1.3.15", "GCC_13.0.0", "GLIBC_PRIVATE", "GLIBC_ABI_DT_RELR", "NEW_1"]
        self.assertEqual(missing, libraries.too_new(provided + missing))

    def test_requirements_are_read_from_a_program(self):
        needed = libraries.requirements(pathlib.Path(program("holdfast")))
        self.assertIn("GLIBC_2.34", needed["libc.so.6"])
        self.assertIn("GLIBCXX_3.4", needed["libstdc++.so.6"])
        self.assertEqual([], needed["libyaml-0.so.2"])

    def test_the_programs_need_no_newer_libgcc_than_the_supported_systems_have(self):
        """Starting them would not show it on a machine whose loader also finds the compiler's libgcc."""
        for name in ("", "-primary", "-secondary", "-protector", "-dv-node", "-signer", "-relayer", "-sidecar", "-sim"):
            with self.subTest(program=f"holdfast{name}"):
                needed = libraries.requirements(pathlib.Path(program(f"holdfast{name}")))
                self.assertEqual([], libraries.too_new(needed["libgcc_s.so.1"]))

    def test_an_indirect_dependency_on_a_newer_glibc_stops_the_release(self):
        owners = {"liba.so": "liba", "libb.so": "libb", "libc.so.6": "libc6"}
        sysroot = mock.Mock(library=lambda name: (pathlib.Path(name), Package(owners[name], "1", owners[name], "1")))
        needs = {"program": {"liba.so": ["A_99"], "libc.so.6": ["GLIBC_2.34"]}, "liba.so": {"libb.so": []},
                 "libb.so": {"libc.so.6": ["GLIBC_2.35"]}}
        with mock.patch.object(libraries, "requirements", lambda file: needs[file.name]):
            bundled = libraries.bundled_libraries([pathlib.Path("program")], sysroot)
            self.assertEqual(["liba.so", "libb.so"], [library.soname for library in bundled])
            needs["libb.so"]["libc.so.6"].append("GLIBC_2.36")
            with self.assertRaisesRegex(ProcessError, "libb.so needs GLIBC_2.36 from libc.so.6"):
                libraries.bundled_libraries([pathlib.Path("program")], sysroot)

    def test_a_library_without_a_known_licence_stops_the_release(self):
        with self.assertRaisesRegex(ProcessError, "licence of libnew1 is unknown"):
            libraries.license_of(Package("libnew1", "1", "new", "1"))

    def test_the_listed_blst_is_the_one_that_is_fetched(self):
        self.assertIn(f"(v{libraries.BLST_VERSION})", (ROOT / "scripts/fetch-blst").read_text())


class BlstArchive(WithDirectory):
    def fetch(self, source):
        archive = self.directory / "blst.tar.gz"
        subprocess.run(["tar", "-C", source.parent, "-czf", archive, source.name], check=True)
        variables = os.environ | {"HOLDFAST_CACHE": str(self.directory / "cache"), "HOLDFAST_BLST_ARCHIVE": str(archive)}
        return subprocess.run([ROOT / "scripts/fetch-blst"], env=variables, capture_output=True, text=True, check=False)

    def test_other_sources_are_refused(self):
        source = self.directory / "blst"
        for name in ("LICENSE", "bindings/blst.h", "bindings/blst_aux.h", "build/assembly.S", "build/elf/a.s", "src/server.c"):
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            (source / name).write_text("altered")
        done = self.fetch(source)
        self.assertEqual((1, ""), (done.returncode, done.stdout))
        self.assertIn("does not have the pinned SHA-256", done.stderr)
        self.assertEqual([], list((self.directory / "cache").iterdir()))


class Units(unittest.TestCase):
    def test_every_unit_may_execute_the_tarballs_program_and_libraries(self):
        for unit in (ROOT / "packaging/systemd").glob("*.service"):
            with self.subTest(unit=unit.name):
                lines = tarball.unit_for_tarball(unit.read_text()).splitlines()
                settings = dict(line.split("=", 1) for line in lines if line.startswith("Exec"))
                executable = settings["ExecStart"].split()[0]
                self.assertRegex(executable, "^/usr/local/bin/holdfast")
                self.assertLessEqual({executable, "/usr/local/lib/holdfast"}, set(settings["ExecPaths"].split()))


class Images(WithDirectory):
    def image(self, architecture):
        work = self.directory / architecture
        for name in ("usr/bin", "usr/lib/holdfast", "usr/share/doc/holdfast"):
            (work / name).mkdir(parents=True)
        (work / "usr/bin/holdfast").write_text(architecture)
        return image.Image(architecture, [image.holdfast_layer(work, image.NO_APT_SOURCES, 1000, work)])

    def test_the_index_has_each_architectures_image(self):
        images = [self.image("amd64"), self.image("arm64")]
        image.Archive("1.2.3", "abc", 1000).write_multi(self.directory / "both.tar", images)
        layers = {name: manifest["layers"][0]["digest"] for name, manifest in manifests_of(self.directory / "both.tar").items()}
        self.assertEqual({one.architecture: image.digest_of(one.layers[0].file) for one in images}, layers)

    def test_docker_finds_tags_configuration_and_layers(self):
        image.Archive("1.2.3~git4", "abc", 1000).write_single(self.directory / "one.tar", self.image("arm64"))
        with tarfile.open(self.directory / "one.tar") as archive:
            (manifest,) = json.load(archive.extractfile("manifest.json"))
            config = json.load(archive.extractfile(manifest["Config"]))
            layer = gzip.decompress(archive.extractfile(manifest["Layers"][0]).read())
        self.assertEqual(["holdfast:1.2.3-git4", "holdfast:latest"], manifest["RepoTags"])
        self.assertEqual(("arm64", [image.digest_of(layer)]), (config["architecture"], config["rootfs"]["diff_ids"]))
        self.assertEqual([["holdfast"], ["run"], "10001:10001"], [config["config"][key] for key in ("Entrypoint", "Cmd", "User")])
        with tarfile.open(fileobj=io.BytesIO(layer)) as files:
            self.assertEqual((10001, 0), (files.getmember("var/lib/holdfast").uid, files.getmember("usr/bin/holdfast").uid))

    def test_the_dockerfile_has_the_same_configuration(self) -> None:
        image.Archive("1.2.3", "abc", 1000).write_single(self.directory / "one.tar", self.image("amd64"))
        with tarfile.open(self.directory / "one.tar") as archive:
            config = json.loads(read_blob(archive, manifests_of(self.directory / "one.tar")["amd64"]["config"]))["config"]
        self.assertEqual([f"USER {config['User']}", f"WORKDIR {config['WorkingDir']}",
                          f"ENTRYPOINT {json.dumps(config['Entrypoint'])}", f"CMD {json.dumps(config['Cmd'])}"],
                         (ROOT / "Dockerfile").read_text().splitlines()[-4:])


class Options(WithDirectory):
    def assert_refused(self, message, *args):
        done = subprocess.run([sys.executable, "-B", "-m", "packager.release", "--check-options", *map(str, args)],
                              capture_output=True, text=True, check=False)
        self.assertEqual(2, done.returncode)
        self.assertIn(message, done.stderr)

    def test_invalid_options_name_the_cause(self):
        self.assert_refused("'riscv64' is not one of amd64, arm64", "--arch", "amd64,riscv64")
        self.assert_refused("is not a commit", "--output", self.directory, "--commit", "no-such-tag")
        self.assert_refused("--programs: ", "--output", self.directory, "--programs", self.directory)

    def test_an_output_directory_with_other_files_is_refused(self):
        (self.directory / "notes.txt").write_text("mine")
        self.assert_refused("contains notes.txt", "--output", self.directory)


class Ubuntu(unittest.TestCase):
    def options(self, system, *args):
        with mock.patch.object(package, "own_release", lambda: system), mock.patch.object(sys, "argv", ["package", *args]):
            return package.arguments()

    def test_packages_are_built_on_ubuntu_24_04(self):
        self.assertEqual("1~ubuntu24.04.1", package.package_revision(self.options("noble").release))

    def test_ubuntu_22_04_is_pointed_to_the_tarball(self):
        with contextlib.redirect_stderr(io.StringIO()) as printed, self.assertRaises(SystemExit):
            self.options("jammy")
        self.assertIn("portable tarball", printed.getvalue())
