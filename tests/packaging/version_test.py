"""The version names the commit, in a checkout and in a source archive, and its source file changes only with the commit."""
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class VersionTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.folder / "version.cpp"
        self.checkout = self.folder / "checkout"
        (self.checkout / "cmake").mkdir(parents=True)
        shutil.copy(ROOT / ".gitattributes", self.checkout)
        (self.checkout / "cmake" / "archive_commit.txt").write_text("$Format:%H$\n")
        self.git("init", "--quiet")
        self.git("add", ".")
        self.commit()

    def git(self, *arguments: str) -> str:
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
        return subprocess.check_output(["git", "-C", str(self.checkout), *identity, *arguments], text=True)

    def commit(self) -> None:
        self.git("commit", "--quiet", "--allow-empty", "--no-verify", "--message", "test")
        self.head = self.git("rev-parse", "HEAD")[:7]

    def version(self, root: pathlib.Path) -> str:
        subprocess.run(["cmake", f"-DOUT={self.output}", f"-DROOT={root}", "-DVERSION=1.2.3", "-P",
                        str(ROOT / "cmake" / "write_version.cmake")], check=True)
        return str(re.findall(r'return "(.*)"', self.output.read_text())[0])

    def test_checkout(self) -> None:
        self.assertEqual(self.version(self.checkout), f"1.2.3+{self.head}")
        written = self.output.stat().st_mtime_ns
        self.version(self.checkout)
        self.assertEqual(self.output.stat().st_mtime_ns, written)
        self.commit()
        self.assertEqual(self.version(self.checkout), f"1.2.3+{self.head}")
        (self.checkout / ".gitattributes").write_text("")
        self.assertEqual(self.version(self.checkout), f"1.2.3+{self.head}.dirty")

    def test_archive_inside_another_checkout(self) -> None:
        archived = self.head
        self.git("archive", "--prefix=unpacked/", "--output=source.tar", "HEAD")
        subprocess.run(["tar", "--extract", "--file=source.tar"], cwd=self.checkout, check=True)
        self.commit()
        self.assertEqual(self.version(self.checkout / "unpacked"), f"1.2.3+{archived}")

    def test_copy_without_history(self) -> None:
        shutil.rmtree(self.checkout / ".git")
        self.assertEqual(self.version(self.checkout), "1.2.3+unknown")
