"""A minimal Debian root file system with git, sudo, micromamba, an ordinary user and a clone of this checkout. Needs root."""
import os
import pathlib
import shlex
import shutil
import subprocess
import sys

from packager.apt_archives import run
from packager.base_tree import minimal_tree

from .processes import ROOT, ProcessError

USER, USER_ID = "user", 1000
HOME = f"/home/{USER}"
CHECKOUT = f"{HOME}/holdfast"
LOCAL_AUTHORITIES = "/usr/local/share/ca-certificates"
NAMESPACES = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]


def as_user(command: str, *variables: str) -> list[str]:
    """Runs a line of Bash in the checkout, with the environment of a login. Debian's PATH for users has no sbin."""
    return ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--init-groups", "env", "-i", "-C", CHECKOUT, f"HOME={HOME}",
            f"USER={USER}", f"LOGNAME={USER}", "TERM=dumb", *variables, "bash", "--login", "-c", command]


class FreshRoot:
    """It is not booted, and uses this machine's network and Debian mirrors."""

    def __init__(self, tree: pathlib.Path, release: str, compiler_cache: pathlib.Path | None) -> None:
        self.tree = tree
        self._mounts = {"/dev": "/dev", "/sys": "/sys"}
        self._variables: list[str] = []
        run(["cp", "-a", minimal_tree(["ca-certificates", "git", "sudo"], release), tree])
        for name in ("/etc/hosts", "/etc/resolv.conf"):
            shutil.copy(name, self._path(name))
        # This machine's package mirrors may have certificates from an authority that its administrator has added.
        shutil.copytree(LOCAL_AUTHORITIES, self._path(LOCAL_AUTHORITIES), dirs_exist_ok=True)
        run(["chroot", tree, "update-ca-certificates"])
        if not (micromamba := shutil.which("micromamba")):
            raise ProcessError("micromamba is not installed; the new system needs a copy of it to fetch the compiler")
        shutil.copy(micromamba, self._path("/usr/local/bin"))
        run(["chroot", tree, "useradd", "--create-home", f"--uid={USER_ID}", "--shell=/bin/bash", USER])
        self._path(f"/etc/sudoers.d/{USER}").write_text(f"{USER} ALL=(ALL:ALL) NOPASSWD: ALL\n")
        # A local clone would share its files with this checkout, whose owner would change below.
        run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, self._path(CHECKOUT)])
        if archive := os.environ.get("HOLDFAST_BLST_ARCHIVE"):
            shutil.copy(archive, self._path(f"{HOME}/blst.tar.gz"))
            self._variables.append(f"HOLDFAST_BLST_ARCHIVE={HOME}/blst.tar.gz")
        if compiler_cache:
            cache = compiler_cache.resolve() / f"fresh-{release}"
            cache.mkdir(parents=True, exist_ok=True)
            os.chown(cache, USER_ID, USER_ID)
            self._path(f"{HOME}/.cache/ccache").mkdir(parents=True)
            self._mounts[str(cache)] = f"{HOME}/.cache/ccache"
        run(["chown", "-R", f"{USER_ID}:{USER_ID}", self._path(HOME)])

    def run(self, command: str) -> None:
        """Runs the command as the user, who answers one question, such as apt's, with yes."""
        tree = shlex.quote(str(self.tree))
        # After chroot, the kernel would refuse the user namespaces that Chromium needs. The shell stays PID 1 and root,
        # because changing the user would cancel the signal that ends the namespace.
        steps = [f"mount --bind {tree} {tree}", f"cd {tree}", "mount -t proc proc proc",
                 *(f"mount --rbind {shlex.quote(source)} .{target}" for source, target in self._mounts.items()),
                 "pivot_root . mnt", "umount --lazy /mnt", shlex.join(as_user(command, *self._variables)), "exit"]
        code = subprocess.run([*NAMESPACES, "sh", "-ec", "\n".join(steps)], input=b"y\n", stdout=sys.stderr, check=False).returncode
        if code:
            raise ProcessError(f"`{command}` exited with code {code}")

    def _path(self, inside: str) -> pathlib.Path:
        return self.tree / inside.lstrip("/")
