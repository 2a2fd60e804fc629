"""The container image: a minimal Debian with the programs' libraries, and one layer with Holdfast.

The archives are written directly, so no container engine is needed. Each is an OCI image layout. Those of a single
architecture also have the manifest.json that `docker load` reads.
"""
import dataclasses
import hashlib
import io
import json
import pathlib
import shutil
import tarfile
import time
from collections.abc import Iterable, Sequence
from typing import Any

from .. import ProcessError
from ..apt_archives import debian_sources, run
from .libraries import Library
from .sysroot import cached_for_today
from .targets import SUITE, Architecture, run_emulated

USER_ID = 10001
MEDIA_TYPE = "application/vnd.oci.image."
Json = dict[str, Any]

STAGED_PATHS = ["usr/bin", "usr/lib/holdfast", "usr/share/doc/holdfast"]
# A new named volume inherits this directory's owner and mode. The sticky bit lets the container run under any user ID.
DATA_DIRECTORY, DATA_MODE = "var/lib/holdfast", 0o1777
ADD_USER = f"""
groupadd --gid {USER_ID} holdfast
useradd --uid {USER_ID} --gid {USER_ID} --no-log-init --home-dir /var/lib/holdfast --shell /usr/sbin/nologin holdfast
"""
# Runs in the new Debian. mmdebstrap leaves this machine's apt sources, resolver and host name there.
FINISH_BASE = ADD_USER + """
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/resolv.conf /etc/hostname
touch /etc/resolv.conf /etc/hostname
"""
NO_APT_SOURCES = b"""# No mirror is configured. To install packages from Debian's default one:
#   cp /usr/share/doc/apt/examples/sources.list /etc/apt/sources.list
"""
DPKG_FILTERS = ["path-exclude=/usr/share/man/*", "path-exclude=/usr/share/locale/*", "path-exclude=/usr/share/info/*",
                "path-exclude=/usr/share/doc/*", "path-include=/usr/share/doc/*/copyright",
                "path-include=/usr/share/doc/apt/examples/sources.list"]


@dataclasses.dataclass(frozen=True)
class Layer:
    file: pathlib.Path  # gzip-compressed
    diff_id: str  # the digest before compression


def digest_of(content: pathlib.Path | bytes) -> str:
    with open(content, "rb") if isinstance(content, pathlib.Path) else io.BytesIO(content) as file:
        return "sha256:" + hashlib.file_digest(file, "sha256").hexdigest()


def compress(tar: pathlib.Path) -> Layer:
    diff_id = digest_of(tar)
    run(["gzip", "--no-name", tar])
    return Layer(tar.with_name(tar.name + ".gz"), diff_id)


def runtime_packages(libraries: Iterable[Library]) -> list[str]:
    return sorted({"ca-certificates", *(library.package.name for library in libraries)})


def write_image_files(directory: pathlib.Path, stripped: pathlib.Path, libraries: Iterable[Library]) -> None:
    """What the Dockerfile adds to its base image: prepare.sh does the work of base_layer(), and usr/ has Holdfast's files."""
    for path in STAGED_PATHS:
        shutil.copytree(stripped / path, directory / path)
    (directory / "prepare.sh").write_text(f"""apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends {" ".join(runtime_packages(libraries))} >/dev/null
apt-get clean
rm -rf /var/lib/apt/lists/*
{ADD_USER}
install --directory --owner={USER_ID} --group={USER_ID} --mode={DATA_MODE:o} /{DATA_DIRECTORY}
""")


def base_layer(architecture: Architecture, libraries: Iterable[Library]) -> tuple[Layer, str]:
    """Returns the layer and the list of its packages."""
    packages = runtime_packages(libraries)

    def create(directory: pathlib.Path) -> None:
        print(f"{architecture.name}: installing Debian for the image", flush=True)
        root = directory / "root"
        if run_emulated(architecture, [
                "mmdebstrap", "--quiet", "--mode=root", "--skip=check/qemu,chroot/mount/sys", "--variant=minbase",
                f"--architectures={architecture.name}", "--include=" + ",".join(packages),
                *(f"--dpkgopt={line}" for line in DPKG_FILTERS), SUITE, str(root), *debian_sources(SUITE)]
                ) or run_emulated(architecture, ["chroot", str(root), "sh", "-ec", FINISH_BASE]):
            raise ProcessError(f"could not install Debian for the {architecture.name} image; see the messages above")
        (directory / "packages").write_text(run([
            "dpkg-query", f"--admindir={root}/var/lib/dpkg", "--show",
            "--showformat=| ${Package} | ${source:Package} | ${source:Version} |\n"]))
        run(["tar", "--create", f"--file={directory}/base.tar", "--sort=name", "--numeric-owner", "--exclude=./dev/*",
             f"--directory={root}", "."])
        shutil.rmtree(root)
        (directory / "diff_id").write_text(compress(directory / "base.tar").diff_id)

    directory = cached_for_today(f"image-{architecture.name}", [*packages, *DPKG_FILTERS, FINISH_BASE], create)
    return Layer(directory / "base.tar.gz", (directory / "diff_id").read_text()), (directory / "packages").read_text()


def holdfast_layer(stripped: pathlib.Path, apt_sources: bytes, seconds: int, work: pathlib.Path) -> Layer:
    def normalise(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid, entry.gid, entry.uname, entry.gname, entry.mtime = 0, 0, "", "", seconds
        return entry

    with tarfile.open(work / "holdfast.tar", "w") as tar:
        for path in STAGED_PATHS:
            tar.add(stripped / path, path, filter=normalise)
        sources = normalise(tarfile.TarInfo("etc/apt/sources.list"))
        sources.size = len(apt_sources)
        tar.addfile(sources, io.BytesIO(apt_sources))
        data = normalise(tarfile.TarInfo(DATA_DIRECTORY))
        data.type, data.mode, data.uid, data.gid = tarfile.DIRTYPE, DATA_MODE, USER_ID, USER_ID
        tar.addfile(data)
    return compress(work / "holdfast.tar")


@dataclasses.dataclass(frozen=True)
class Image:
    architecture: str
    layers: Sequence[Layer]


class Archive:
    """An OCI image layout, collected in memory and written as one tar file."""

    def __init__(self, version: str, commit: str, seconds: int) -> None:
        self._version, self._commit, self._seconds = version, commit, seconds
        self._tag = version.replace("~", "-")
        self._files: dict[str, pathlib.Path | bytes] = {"oci-layout": b'{"imageLayoutVersion":"1.0.0"}'}

    def write_single(self, path: pathlib.Path, image: Image) -> None:
        descriptor, manifest = self._add_image(image)
        self._files["manifest.json"] = json.dumps([{
            "Config": self._path(manifest["config"]), "RepoTags": [f"holdfast:{self._tag}", "holdfast:latest"],
            "Layers": [self._path(layer) for layer in manifest["layers"]]}]).encode()
        # podman takes the tags from the index, not from manifest.json, if the index has only one entry.
        self._write(path, descriptor, [self._tag, "latest"])

    def write_multi(self, path: pathlib.Path, images: Sequence[Image]) -> None:
        index = {"schemaVersion": 2, "mediaType": MEDIA_TYPE + "index.v1+json",
                 "manifests": [self._add_image(image)[0] for image in images]}
        self._write(path, self._add("index.v1+json", json.dumps(index).encode()), [self._tag])

    @staticmethod
    def _path(descriptor: Json) -> str:
        return "blobs/" + str(descriptor["digest"]).replace(":", "/")

    def _add(self, kind: str, content: pathlib.Path | bytes) -> Json:
        size = content.stat().st_size if isinstance(content, pathlib.Path) else len(content)
        descriptor = {"mediaType": MEDIA_TYPE + kind, "digest": digest_of(content), "size": size}
        self._files[self._path(descriptor)] = content
        return descriptor

    def _add_image(self, image: Image) -> tuple[Json, Json]:
        """Returns the manifest's descriptor and the manifest."""
        platform = {"architecture": image.architecture, "os": "linux"}
        created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self._seconds))
        labels = {"title": "Holdfast", "description": "High-availability validator client for Ethereum",
                  "version": self._version, "revision": self._commit, "licenses": "Apache-2.0", "created": created}
        # No VOLUME: an anonymous volume would look like persistent storage for the slashing protection database.
        config = {**platform, "created": created,
                  "config": {"User": f"{USER_ID}:{USER_ID}", "Entrypoint": ["holdfast"], "Cmd": ["run"],
                             "WorkingDir": "/var/lib/holdfast",
                             "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
                             "Labels": {f"org.opencontainers.image.{name}": value for name, value in labels.items()}},
                  "rootfs": {"type": "layers", "diff_ids": [layer.diff_id for layer in image.layers]},
                  "history": [{"created": created, "created_by": "scripts/release"} for _ in image.layers]}
        manifest = {"schemaVersion": 2, "mediaType": MEDIA_TYPE + "manifest.v1+json",
                    "config": self._add("config.v1+json", json.dumps(config).encode()),
                    "layers": [self._add("layer.v1.tar+gzip", layer.file) for layer in image.layers]}
        return self._add("manifest.v1+json", json.dumps(manifest).encode()) | {"platform": platform}, manifest

    def _write(self, path: pathlib.Path, top: Json, tags: Sequence[str]) -> None:
        named = [top | {"annotations": {"org.opencontainers.image.ref.name": f"holdfast:{tag}"}} for tag in tags]
        self._files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": named}).encode()
        with tarfile.open(path, "w") as tar:
            for member, content in sorted(self._files.items()):
                data = content.read_bytes() if isinstance(content, pathlib.Path) else content
                entry = tarfile.TarInfo(member)
                entry.size, entry.mtime = len(data), self._seconds
                tar.addfile(entry, io.BytesIO(data))
