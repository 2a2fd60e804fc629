"""Tests the files of scripts/release against the simulated chain. Programs of the other architecture run under qemu-user.

  files      The checksums verify. The image has both architectures. Packages, tarball and image have the same programs.
  tarball    `holdfast run` attests in a root file system that has only glibc and the C++ runtime. It finds the beacon node
             through DNS, and connects over TLS only once the CA is in the host's bundle.
  image      The same in the image's file system, read-only, with its entry point and user.
  installer  On a booted Debian: install.sh, `holdfast setup` with systemd, an upgrade, and removal.

Needs root.
"""
import argparse
import json
import os
import pathlib
import re
import shlex
import shutil
import sys
import tarfile
import time
from typing import Any

from harness.cluster import ROOT, Chain
from harness.debian import Machine, Machines, check_rights, make_bridge
from harness.named_tls import LOOPBACK, named_tls
from harness.package_rig import ALPHA, OUTSIDE, PREFIX, PRIMARY, PROTECTOR
from harness.processes import Process, ProcessError, Run, wait_until
from harness.proof import conclude
from packager.apt_archives import run as output_of
from packager.base_tree import base_tree
from packager.package import build_needs
from packager.release.image import digest_of
from packager.release.libraries import HOST_PACKAGES
from packager.release.sysroot import prepare_sysroot
from packager.release.targets import (
    ARCHITECTURES,
    PROGRAMS,
    Architecture,
    architecture_of,
    emulated,
)

STEPS = ["files", "tarball", "image", "installer"]
NATIVE = next(architecture for architecture in ARCHITECTURES.values() if architecture.is_native)
FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
DEBIAN_CA_BUNDLE = "etc/ssl/certs/ca-certificates.crt"
# One tarball is tested with Debian's location and the other with Fedora's.
CA_BUNDLES = {"amd64": DEBIAN_CA_BUNDLE, "arm64": "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"}
VALIDATORS = 8
TIMEOUT = 600.0
Figures = dict[str, Any]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove release", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--files", type=pathlib.Path, default=pathlib.Path(ROOT, "build", "dist"), metavar="DIR",
                        help="test the release in DIR (default: scripts/release builds one)")
    parser.add_argument("--step", choices=STEPS, action="append", help="run only this step; may be repeated")
    parser.add_argument("--arch", choices=ARCHITECTURES, help="test only this architecture")
    parser.add_argument("--host-root", type=pathlib.Path, metavar="DIR",
                        help="with --arch: test the tarball in a copy of this root file system instead of with Debian 12's glibc")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    parser.add_argument("--prepare", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.host_root and not options.arch:
        parser.error("--host-root needs --arch")
    if not (options.files / "SHA256SUMS").is_file():
        parser.error(f"{options.files} has no SHA256SUMS: name the output directory of scripts/release")
    options.step = options.step or STEPS
    options.architectures = [ARCHITECTURES[options.arch]] if options.arch else list(ARCHITECTURES.values())
    return options


def require(condition: object, problem: str) -> None:
    if not condition:
        raise ProcessError(problem)


def host_packages(architecture: Architecture) -> list[pathlib.Path]:
    """The unpacked packages of glibc and the C++ runtime."""
    sysroot = prepare_sysroot(architecture, build_needs(os.path.join(ROOT, "packaging")))
    return [sysroot.packages / name for name in sorted(HOST_PACKAGES)]


def read_member(archive: tarfile.TarFile, name: str) -> bytes:
    file = archive.extractfile(name)
    assert file is not None
    return file.read()


def read_blob(archive: tarfile.TarFile, descriptor: Figures) -> bytes:
    content = read_member(archive, "blobs/" + descriptor["digest"].replace(":", "/"))
    require((digest_of(content), len(content)) == (descriptor["digest"], descriptor["size"]), f"wrong blob {descriptor['digest']}")
    return content


def manifests_of(path: pathlib.Path) -> dict[str, Figures]:
    """The manifest of each architecture in an OCI archive, after checking every digest."""
    with tarfile.open(path) as archive:
        descriptors = json.loads(read_member(archive, "index.json"))["manifests"]
        if "index" in descriptors[0]["mediaType"]:
            descriptors = json.loads(read_blob(archive, descriptors[0]))["manifests"]
        found = {entry["platform"]["architecture"]: json.loads(read_blob(archive, entry)) for entry in descriptors}
        for manifest in found.values():
            for descriptor in [manifest["config"], *manifest["layers"]]:
                read_blob(archive, descriptor)
    return found


def build_id(program: pathlib.Path) -> str:
    return re.findall(r"Build ID: (\w+)", output_of(["readelf", "--notes", program]))[0]


class Proof:
    def __init__(self, options: argparse.Namespace, run: Run) -> None:
        self._options, self._run = options, run
        self._directory = pathlib.Path(run.folder)
        self._directory.chmod(0o755)
        make_bridge(OUTSIDE + PREFIX)

    def check_files(self, architecture: Architecture) -> Figures:
        files = self._options.files
        checked = output_of(["sha256sum", "--check", "--strict", "SHA256SUMS"], files).splitlines()
        require(len(checked) == len(os.listdir(files)) - 1, "SHA256SUMS does not list every file")
        if not self._options.arch:
            both = manifests_of(self._file("*.oci.tar"))
            require(both.keys() == ARCHITECTURES.keys(), f"the image has only {', '.join(both)}")
            require(both[architecture.name] == manifests_of(self._image_file(architecture))[architecture.name],
                    f"the two archives have different {architecture.name} images")
        packaged = self._directory / f"packages-{architecture.name}"
        for package in files.glob(f"*_{architecture.name}.deb"):
            if "-dbgsym_" not in package.name:
                output_of(["dpkg-deb", "--extract", package, packaged])
        tarball, (image, _) = self._tarball(architecture), self._image(architecture)
        for name in PROGRAMS:
            copies = [tarball / "bin" / name, image / "usr/bin" / name, packaged / "usr/bin" / name]
            require({architecture_of(copy) for copy in copies} == {architecture}, f"{name} is not for {architecture.name}")
            require(len({build_id(copy) for copy in copies}) == 1, f"the packages, tarball and image have different {name}")
        listing = self._file(f"*-{architecture.name}.libraries.md").read_text()
        libraries = [path.name for path in (tarball / "lib/holdfast").glob("*.so*")]
        for library in libraries:
            row = re.search(rf"(?m)^\|.* {re.escape(library)}[ ,].*`(\S+)` \|$", listing)
            require(row and (tarball / "share/doc/holdfast/licenses" / row[1]).is_file(), f"no licence is listed for {library}")
        return {"checksums": len(checked), "bundled_libraries": len(libraries)}

    def check_tarball(self, architecture: Architecture) -> Figures:
        root = self._directory / f"host-{architecture.name}"
        root.mkdir()
        for tree in [self._options.host_root] if self._options.host_root else host_packages(architecture):
            output_of(["cp", "-a", f"{tree}/.", root])
        shutil.copytree(self._tarball(architecture), root / "opt/holdfast")
        # There is no PATH, so `holdfast run` must find the other programs next to itself.
        return self._attest(architecture, root, CA_BUNDLES[architecture.name],
                            {"User": "1234:1234", "Env": [], "Entrypoint": ["/opt/holdfast/bin/holdfast"], "Cmd": ["run"]})

    def check_image(self, architecture: Architecture) -> Figures:
        root, config = self._image(architecture)
        return self._attest(architecture, root, DEBIAN_CA_BUNDLE, config)

    def check_installer(self, architecture: Architecture) -> Figures:
        with Machines(self._run, base_tree([])) as machines:
            machine = machines.add("alpha", ALPHA + PREFIX)
            machine.copy(str(self._tarball(architecture)), "/srv/holdfast")
            machine.boot()
            before = machine.must("find", "/usr/local", "-type", "f")
            machine.must("/srv/holdfast/install.sh")
            chain = self._start_chain(pathlib.Path(machine.path("/srv/keys")), OUTSIDE)
            machine.must("/usr/local/bin/holdfast", "setup", "--yes", "--beacon-nodes", chain.nodes[0], "--keystores", "/srv/keys",
                         "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none", timeout=TIMEOUT)
            included = self._wait_for_attestations(chain, chain.process)
            self._check_packages_refused(machine, architecture)
            old = {unit: machine.show(unit)["MainPID"] for unit in (PRIMARY, PROTECTOR)}
            machine.must("/srv/holdfast/install.sh", timeout=TIMEOUT)
            for unit, process in old.items():
                state = machine.show(unit)
                require(state["ActiveState"] == "active" and state["MainPID"] != process, f"the upgrade did not restart {unit}")
            after_upgrade = self._wait_for_attestations(chain, chain.process)
            data = ["find", "/etc/holdfast", "/var/lib/holdfast", "-type", "f", "-not", "-name", "*.sqlite-*"]
            kept = set(machine.must(*data).splitlines())
            said = machine.must("/srv/holdfast/install.sh", "--uninstall", timeout=TIMEOUT)
            require("`primary` is stopped" in said, f"--uninstall does not say which instance can sign: {said}")
            require(machine.call("pgrep", "holdfast")[0] == 1, "a program still runs after --uninstall")
            require(machine.must("find", "/usr/local", "-type", "f") == before, "--uninstall left files in /usr/local")
            lost = kept - set(machine.must(*data).splitlines())
            require(not lost, f"--uninstall removed {', '.join(lost)}")
            chain.process.stop()
        return {"included": included, "included_after_upgrade": after_upgrade}

    def _check_packages_refused(self, machine: Machine, architecture: Architecture) -> None:
        for package in self._options.files.glob(f"*_{architecture.name}.deb"):
            if "-dbgsym_" in package.name:
                continue
            machine.copy(str(package), "/srv/package.deb")
            code, output = machine.call("dpkg", "--unpack", "/srv/package.deb")
            require(code != 0 and "install.sh --uninstall" in output, f"{package.name} is not refused beside the tarball: {output}")

    def _file(self, pattern: str) -> pathlib.Path:
        found: list[pathlib.Path] = list(self._options.files.glob(pattern))
        require(len(found) == 1, f"expected one {pattern} in {self._options.files}, found {len(found)}")
        return found[0]

    def _image_file(self, architecture: Architecture) -> pathlib.Path:
        return self._file(f"*-{architecture.name}.image.tar")

    def _tarball(self, architecture: Architecture) -> pathlib.Path:
        tree = self._directory / f"tarball-{architecture.name}"
        if not tree.exists():
            tree.mkdir()
            output_of(["tar", "-xf", self._file(f"*-linux-{architecture.name}.tar.gz"), "--strip-components=1", "-C", tree])
        return tree

    def _image(self, architecture: Architecture) -> tuple[pathlib.Path, Figures]:
        """The unpacked file system and the configuration."""
        root, path = self._directory / f"image-{architecture.name}", self._image_file(architecture)
        manifest = manifests_of(path)[architecture.name]
        with tarfile.open(path) as archive:
            if not root.exists():
                root.mkdir()
                for layer in manifest["layers"]:
                    (self._directory / "layer").write_bytes(read_blob(archive, layer))
                    output_of(["tar", "--numeric-owner", "-xf", self._directory / "layer", "-C", root])
            return root, json.loads(read_blob(archive, manifest["config"]))["config"]

    def _start_chain(self, keys: pathlib.Path, address: str) -> Chain:
        if not os.environ.get("HOLDFAST_BIN"):
            os.environ["HOLDFAST_BIN"] = str(self._tarball(NATIVE) / "bin")
        return Chain(self._run, nodes=1, validators=64, slot_ms=self._options.slot_ms, keystores=keys, keys=f"0:{VALIDATORS}",
                     genesis_delay_ms=20000, options=["--address", address, "--attest-rest", f"{VALIDATORS}:{64 - VALIDATORS}"])

    @staticmethod
    def _wait_for_attestations(chain: Chain, process: Process) -> int:
        """Waits until the chain has included three more attestations than now; returns the total."""
        def included() -> int:
            require(process.running, f"{process.name} exited:\n{process.last_lines()}")
            score = chain.totals(range(sys.maxsize))
            require(score.slashable == 0, "the chain saw slashable messages")
            return int(score.included)

        wanted = included() + 3
        wait_until(lambda: included() >= wanted, TIMEOUT, "included attestations", lambda: time.sleep(1),
                   lambda: "\n" + process.last_lines())
        return included()

    def _attest(self, architecture: Architecture, root: pathlib.Path, ca_bundle: str, config: Figures) -> Figures:
        """Starts the command of an image configuration in `root`, which is read-only except for /var/lib/holdfast."""
        data, bundle = root / "var/lib/holdfast", root / ca_bundle
        for directory in (root / "proc", root / "dev", data, bundle.parent):
            directory.mkdir(parents=True, exist_ok=True)
        (root / "etc/resolv.conf").unlink(missing_ok=True)
        (root / "etc/resolv.conf").write_text(f"nameserver {LOOPBACK}\n")
        chain = self._start_chain(data / "keys", LOOPBACK)
        output_of(["chown", "-R", config["User"], data])
        with named_tls(self._directory, chain.nodes[0]) as proxy:
            command = ["env", "-i", *config["Env"], "/usr/sbin/chroot", f"--userspec={config['User']}", str(root),
                       *config["Entrypoint"], *config["Cmd"], "--beacon-nodes", proxy.url, "--fee-recipient", FEE_RECIPIENT,
                       "--keystores", "/var/lib/holdfast/keys", "--new-validators"]
            # The shell stays PID 1 and root: changing the user would cancel the signal that ends the namespace.
            script = f"""cd {shlex.quote(str(root))}; mount --bind . "$PWD"; cd "$PWD"
                mount --bind var/lib/holdfast var/lib/holdfast; mount --rbind /dev dev; mount -t proc proc proc
                mount -o remount,bind,ro "$PWD"; {shlex.join(command)} & wait $!"""
            process = self._run.start(root.name, emulated(architecture, ["sh", "-ec", script]))
            wait_until(lambda: proxy.refused or proxy.completed or not process.running, TIMEOUT, "a TLS handshake",
                       describe=lambda: "\n" + process.last_lines())
            require(proxy.refused and not proxy.completed, f"the unknown CA was not refused:\n{process.last_lines()}")
            with open(bundle, "a") as file:
                file.write(proxy.ca.read_text())
            included = self._wait_for_attestations(chain, process)
            process.stop()
        chain.process.stop()
        return {"included": included, "tls_connections": proxy.completed, "emulated": not architecture.is_native}


def prepare(options: argparse.Namespace) -> Figures:
    """Downloads what the steps need; they run without a network."""
    check_rights()
    if "tarball" in options.step and not options.host_root:
        for architecture in options.architectures:
            host_packages(architecture)
    if "installer" in options.step:
        base_tree([])
    return {"proof": "release", "holds": True, "prepared": True}


def prove(options: argparse.Namespace) -> Figures:
    figures: Figures = {}
    with Run("release", keep=options.keep_logs) as run:
        proof = Proof(options, run)
        for step in options.step:
            for architecture in options.architectures:
                if step == "installer" and not architecture.is_native:
                    continue
                name = f"{step} {architecture.name}"
                figures[name] = getattr(proof, f"check_{step}")(architecture)
                print(f"{name}: {json.dumps(figures[name])}", flush=True)
    require(figures, "nothing was tested: the installer step needs this machine's architecture")
    return {"proof": "release", "holds": True, **figures}


def main() -> int:
    options = arguments()
    return int(conclude("release", lambda: prepare(options) if options.prepare else prove(options)))


if __name__ == "__main__":
    sys.exit(main())
