"""Builds Debian packages of Holdfast from a checkout or a git URL, for this Debian or Ubuntu release or, in a clean root file
system, for another Debian release.

Only committed files are used. The version contains the commit time, so later commits sort higher. The build is reproducible.
The first build takes 20 to 30 minutes of CPU time; with ccache, later ones take a few minutes.
"""
import argparse
import contextlib
import email.utils
import fcntl
import glob
import os
import pathlib
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time

from . import ROOT, ProcessError
from .apt_archives import add_to_archive, own_release, run
from .base_tree import base_tree

# The number is part of the package version, so that a distribution upgrade also replaces the packages.
RELEASES = {"bookworm": 12, "trixie": 13}
# Packages for these are built only on a machine that runs them.
UBUNTU_RELEASES = {"noble": "24.04"}
BOOST = {"bookworm": "libboost1.81-dev"}  # other releases' default Boost is new enough
BUILD_TOOLS = ["build-essential", "ccache", "fakeroot"]
# The parts of blst that the build needs.
BLST = ["LICENSE", "bindings/blst.h", "bindings/blst_aux.h", "build/assembly.S", "build/elf", "src"]


def system_name(release):
    return f"Debian {RELEASES[release]}" if release in RELEASES else f"Ubuntu {UBUNTU_RELEASES[release]}"


def package_revision(release):
    return f"1~deb{RELEASES[release]}u1" if release in RELEASES else f"1~ubuntu{UBUNTU_RELEASES[release]}.1"


def default_output(release: str) -> str:
    return os.path.join(ROOT, "build", "packages", release)


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/package", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("source", nargs="?", default=ROOT, metavar="SOURCE",
                        help="a checkout directory or a git URL (default: this checkout)")
    parser.add_argument("--release", choices=[*RELEASES, *UBUNTU_RELEASES],
                        help="default: this machine's. On Debian, root can build for another Debian release")
    parser.add_argument("--output", metavar="DIR", help="output directory (default build/packages/RELEASE)")
    parser.add_argument("--repository", metavar="DIR", help="also add the packages to this apt repository, creating it if needed")
    parser.add_argument("--key", metavar="KEY", help="the gpg key that signs the repository")
    options = parser.parse_args()
    options.release = options.release or own_release()
    if options.release not in RELEASES | UBUNTU_RELEASES:
        parser.error(f"cannot build packages for this system ('{options.release}'): use Debian 12 or 13, Ubuntu 24.04, "
                     "or build the portable tarball with the Dockerfile (docs/start/install.md)")
    if bool(options.repository) != bool(options.key):
        parser.error("--repository and --key must be given together: apt accepts only signed repositories")
    if options.release != own_release() and UBUNTU_RELEASES.keys() & {options.release, own_release()}:
        parser.error(f"--release {options.release}: run this on {system_name(options.release)}; "
                     "only Debian can build for another Debian release")
    if options.release != own_release() and os.geteuid() != 0:
        parser.error(f"--release {options.release}: building for a release other than this machine's requires root")
    options.output = os.path.abspath(options.output or default_output(options.release))
    return options


def checkout_of(source, folder):
    """The directory of a git repository: `source` itself, or a clone of it."""
    if os.path.isdir(source):
        if subprocess.run(["git", "-C", source, "rev-parse", "--git-dir"], capture_output=True, check=False).returncode:
            raise ProcessError(f"{source} is not a git checkout: give a checkout directory or a git URL")
        if run(["git", "-C", source, "status", "--porcelain", "--untracked-files=no"]).strip():
            print("note: uncommitted changes are not part of the packages", file=sys.stderr)
        return source
    run(["git", "clone", "--quiet", "--", source, folder])
    return folder


class Commit:
    """The commit from which packages are built, with its version and maintainer."""

    def __init__(self, checkout):
        def git(*words):
            return run(["git", "-C", checkout, *words]).strip()

        self.checkout = checkout
        self.name, seconds, author = git("log", "-1", "--format=%H%n%ct%n%an <%ae>").splitlines()
        self.seconds = int(seconds)
        # Debian's standard variables name the maintainer.
        maker = [os.environ.get(name) for name in ("DEBFULLNAME", "DEBEMAIL")]
        self.maintainer = f"{maker[0]} <{maker[1]}>" if all(maker) else author
        found = re.search(r"project\(holdfast VERSION ([0-9.]+)", git("show", "HEAD:CMakeLists.txt"))
        if not found:
            raise ProcessError(f"{checkout} is not a Holdfast checkout: its CMakeLists.txt has no Holdfast version")
        self.version = found[1]
        if f"v{self.version}" not in git("tag", "--points-at", "HEAD").splitlines():
            # An untagged commit is a pre-release of that version.
            self.version += time.strftime("~git%Y%m%d.%H%M%S.", time.gmtime(self.seconds)) + self.name[:7]


def pack(archive, folder, names, top, seconds):
    """Writes a reproducible .tar.gz file."""
    run(["tar", "--create", f"--file={archive}", "--use-compress-program=gzip --no-name", "--sort=name", f"--mtime=@{seconds}",
         "--owner=0", "--group=0", "--numeric-owner", "--mode=go=rX,u+rw", f"--transform=s,^,{top}/,S",
         f"--directory={folder}", *names])


def make_source(commit, release, work):
    """Builds the source package and returns its .dsc file. The source tree stays in WORK/source."""
    tree = os.path.join(work, "source")
    os.makedirs(tree)
    exported = subprocess.run(["git", "-C", commit.checkout, "archive", "HEAD"], stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "--extract", f"--directory={tree}"], input=exported, check=True)
    blst = run([os.path.join(tree, "scripts", "fetch-blst")]).strip()
    upstream = os.path.join(work, f"holdfast_{commit.version}.orig")
    pack(f"{upstream}.tar.gz", tree, sorted(os.listdir(tree)), "holdfast", commit.seconds)
    pack(f"{upstream}-blst.tar.gz", blst, BLST, "blst", commit.seconds)
    run(["tar", "--extract", f"--file={upstream}-blst.tar.gz", f"--directory={tree}"])
    shutil.copytree(os.path.join(tree, "packaging", "debian"), os.path.join(tree, "debian"))
    control = os.path.join(tree, "debian", "control")
    with open(control) as file:
        text = file.read().replace("@MAINTAINER@", commit.maintainer).replace("@BOOST@", BOOST.get(release, "libboost-dev"))
    with open(control, "w") as file:
        file.write(text)
    with open(os.path.join(tree, "debian", "changelog"), "w") as file:
        file.write(f"holdfast ({commit.version}-{package_revision(release)}) {release}; urgency=medium\n\n"
                   f"  * Built from commit {commit.name}.\n    See CHANGELOG.md in the documentation for user-visible changes.\n\n"
                   f" -- {commit.maintainer}  {email.utils.formatdate(commit.seconds)}\n")
    run(["dpkg-source", "--build", "source"], work)
    return glob.glob(os.path.join(work, "*.dsc"))[0]


def build_needs(tree):
    """The build dependencies in debian/control."""
    with open(os.path.join(tree, "debian", "control")) as file:
        field = re.search(r"(?ms)^Build-Depends:(.*?)^\S", file.read() + "\n.")
    names = [re.sub(r"[ (].*", "", entry.strip()) for entry in (field[1] if field else "").split(",")]
    return [name.removesuffix("-compat") for name in names if name and not name.startswith("dh-sequence-")]


def cache_folder():
    return os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")


def toolchain_folder(processor: str = platform.machine()) -> pathlib.Path:
    """The directory for PATH with the tools of scripts/toolchain. Everything that they need is in its parent."""
    return pathlib.Path(run([os.path.join(ROOT, "scripts", "toolchain"), processor]).strip())


def error_lines(log: str) -> list[str]:
    """The first errors in a failed build's log, or else its end."""
    lines = log.splitlines()
    return [line for line in lines if re.search(r"\berror:|FAILED|Unmet", line)][:20] or lines[-20:]


def compile_here(work, log):
    """Runs dpkg-buildpackage in WORK/source."""
    cache = os.environ.get("CCACHE_DIR") or os.path.join(cache_folder(), "ccache")
    return subprocess.run(["dpkg-buildpackage", "--build=binary", "--no-sign"], cwd=os.path.join(work, "source"),
                          env=os.environ | {"CCACHE_DIR": cache}, stdin=subprocess.DEVNULL, stdout=log,
                          stderr=subprocess.STDOUT, check=False).returncode


def compile_in_tree(work, release, log):
    """Runs dpkg-buildpackage in a clean root file system of that Debian release, without network access."""
    base = base_tree([*BUILD_TOOLS, *build_needs(os.path.join(work, "source"))], release)
    cache = os.path.join(cache_folder(), f"ccache-{release}")
    os.makedirs(cache, exist_ok=True)
    tools = toolchain_folder()
    toolchain = shlex.quote(str(tools.parent))
    with tempfile.TemporaryDirectory(prefix="holdfast-package-") as folder:
        upper, lower, tree = (os.path.join(folder, name) for name in ("upper", "work", "tree"))
        for path in (upper, lower, tree):
            os.mkdir(path)
        os.chmod(upper, 0o755)
        settings = {"HOME": "/build", "LC_ALL": "C.UTF-8", "PATH": f"{tools}:/usr/sbin:/usr/bin", "CCACHE_DIR": "/ccache",
                    "DEB_BUILD_OPTIONS": os.environ.get("DEB_BUILD_OPTIONS", ""),
                    # The limits of this cgroup are not visible in there.
                    "HOLDFAST_BUILD_JOBS": run([os.path.join(ROOT, "scripts", "build-jobs")]).strip()}
        steps = f"""
            mount -t overlay overlay -o lowerdir={base},upperdir={upper},workdir={lower} {tree}
            mkdir -p {tree}/build {tree}/ccache {tree}{toolchain}
            mount --bind {toolchain} {tree}{toolchain}
            mount --bind {shlex.quote(work)} {tree}/build
            mount --bind {shlex.quote(cache)} {tree}/ccache
            mount -t proc proc {tree}/proc
            mount --rbind /dev {tree}/dev
            exec chroot {tree} env -i {shlex.join(f"{name}={value}" for name, value in settings.items())} \\
                sh -c "cd /build/source && exec dpkg-buildpackage --build=binary --no-sign"
        """
        return subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "sh", "-ec", steps],
                              stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT, check=False).returncode


def move_earlier_packages(output: str) -> None:
    """If the README's pattern matched several versions, apt would install the last file, which need not be the new one."""
    for name in glob.glob("holdfast*.deb", root_dir=output):
        os.makedirs(os.path.join(output, "earlier"), exist_ok=True)
        os.replace(os.path.join(output, name), os.path.join(output, "earlier", name))


def make(options, work):
    """Builds the packages and returns their paths."""
    commit = Commit(checkout_of(options.source, os.path.join(work, "clone")))
    print(f"holdfast {commit.version} for {system_name(options.release)} ({options.release})", flush=True)
    make_source(commit, options.release, work)
    log_path = os.path.join(work, "build.log")
    print(f"building; the log is {log_path}", flush=True)
    with open(log_path, "w") as log:
        code = compile_here(work, log) if options.release == own_release() else compile_in_tree(work, options.release, log)
    if code:
        with open(log_path, errors="replace") as log:
            wrong = error_lines(log.read())
        if any("Killed signal" in line for line in wrong):
            wrong.append("The compiler was killed, probably for lack of memory: free some, or set HOLDFAST_BUILD_JOBS=1")
        raise ProcessError("the build failed; the full log is " + log_path + "\n" + "\n".join(wrong))
    os.makedirs(options.output, exist_ok=True)
    if options.output == default_output(options.release):
        move_earlier_packages(options.output)
    made = [path for path in glob.glob(os.path.join(work, "*")) if os.path.isfile(path)]
    return [shutil.copy(path, options.output) for path in sorted(made)]


@contextlib.contextmanager
def work_folder(release):
    """The build directory. Its path is fixed, so that ccache serves every checkout. It is kept if the build fails."""
    folder = os.path.join(cache_folder(), "holdfast", f"package-{release}")
    os.makedirs(os.path.dirname(folder), exist_ok=True)
    with open(folder + ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder)
        yield folder
        shutil.rmtree(folder)


def main():
    options = arguments()
    try:
        with work_folder(options.release) as work:
            made = make(options, work)
        packages = [path for path in made if path.endswith(".deb")]
        for path in packages:
            print(path)
        if options.repository:
            add_to_archive(options.repository, options.release, packages, options.key)
            print(f"Added the packages to the signed repository {os.path.abspath(options.repository)}.\n"
                  "To use it, copy its holdfast.asc to /etc/apt/keyrings and put this line in "
                  "/etc/apt/sources.list.d/holdfast.list:\n"
                  f"deb [signed-by=/etc/apt/keyrings/holdfast.asc] URL {options.release} main")
    except (ProcessError, subprocess.CalledProcessError) as error:
        print(f"scripts/package: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
