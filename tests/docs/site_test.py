"""The manual builds without warnings, its links work, and it loads nothing from other hosts."""
import pathlib
import re
import shutil
import tempfile
import unittest

from manual.pages import ROOT
from manual.site import build_site


class Navigation(unittest.TestCase):
    def test_it_lists_every_page(self):
        listed = re.findall(r"(?m)^ +- (?:.*: )?(\S+\.md)$", (ROOT / "mkdocs.yml").read_text())
        pages = {page.relative_to(ROOT / "docs").as_posix() for page in (ROOT / "docs").rglob("*.md")}
        self.assertEqual(sorted(pages), sorted(listed))


@unittest.skipUnless(shutil.which("mkdocs"), "mkdocs is not installed: apt install mkdocs")
class Site(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.site = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="holdfast-site-"))).resolve()
        build_site(cls.site)
        cls.pages = {page: page.read_text() for page in cls.site.rglob("*.html")}

    def test_anchors_exist(self):
        """MkDocs 1.4 checks only the page of a link, and derives anchors differently from GitHub."""
        self.assertEqual([], sorted({
            f"{page.relative_to(self.site)}: {path}#{anchor}" for page, text in self.pages.items()
            for path, anchor in re.findall(r'href="([^":#]*)#([^"]+)"', text)
            if f'id="{anchor}"' not in self.pages.get((page.parent / path).resolve() if path else page, "")}))

    def test_nothing_is_loaded_from_other_hosts(self):
        external = r"""(?:<(?:script|link|img)\b[^>]*\b(?:src|href)=|url\(|@import )["']?((?:https?:)?//[^"')]+)"""
        texts = [*self.pages.values(), *(sheet.read_text() for sheet in self.site.rglob("*.css"))]
        self.assertEqual(set(), {url for text in texts for url in re.findall(external, text)})
