"""The links, flags and page paths in the tree exist, and the guides contain no development details."""
import pathlib
import re
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Removed from our programs. The changelog has to name them.
REMOVED = {"makes"}
# Flags of other programs that the manual mentions.
FOREIGN = {
    "reuse-password", "builder-bid-compare-factor", "builder-endpoint", "builder-proposals", "builder-url", "builder.urls",
    "http-listen-host", "http-mev-relay", "ignore-missing", "keystore-dir", "keystore-password-dir", "keystore-password-file",
    "local-block-value-boost", "payload-builder", "payload-builder-url", "dataDir",
    "data-binary", "entrypoint", "force-recreate", "from-file", "no-deps", "rawfile", "build-arg", "variant",
    "customize-hook",
    "Xobol-dvt-integration-enabled", "data-path", "externalSigner.fetch", "externalSigner.urls", "gtest_filter", "key-config-path",
    "benchmark_filter", "benchmark_repetitions",
    "keystores-path", "remote-signer-url", "slashing-protection-db-url", "slashing-protection-export-dir", "tls-keystore-file",
    "tls-keystore-password-file", "tls-known-clients-file", "validator-keys", "validators-external-signer-keystore",
    "validators-external-signer-public-keys", "validators-external-signer-truststore", "validators-external-signer-url",
    "wallet-dir", "web3-signer-url", "accept-terms-of-use", "data-validator-path", "enable-minimal-slashing-protection",
    "slashing-protection-db-password", "slashing-protection-db-username", "validators-dir", "overrides-file", "builder-api",
}


def tracked(*patterns):
    listed = subprocess.run(["git", "ls-files", "-z", *patterns], cwd=ROOT, capture_output=True, text=True, check=True)
    return [ROOT / path for path in listed.stdout.split("\0") if path and (ROOT / path).is_file()]


PAGES = tracked("*.md")
GUIDES = tracked("docs/start/*.md", "docs/operate/*.md", "docs/integrate/*.md", "docs/reference/*.md", "CHANGELOG.md")
# An abbreviated or full hash, but not a number or the end of a shortened key such as 0x12..abcdef1.
COMMIT = r"(?<![\w.…/-])(?=\d*[a-f])(?=[a-f]*\d)(?:[0-9a-f]{7,10}|[0-9a-f]{40})(?![\w…-]|\.\.)"
TEST_NAME = r"\btest_\w+|\b\w+_test\b|\b[A-Z]\w+Test\b|\b[A-Z][a-z]\w+\.(?:[A-Z][a-z]*){3,}\b"
DEVELOPMENT_DETAIL = re.compile(f"{COMMIT}|{TEST_NAME}|scripts/prove")
# Two pairs of releases share a version number, so their names include the commit.
RELEASE = re.compile(r"0\.1\.0, commit (?:d9951b6|46d078f)|0\.2\.0(?:\+|, commit )(?:5114cf6|2644558)")
# A page in the source tree or in an installation, but not in a URL.
PAGE_PATH = re.compile(r"(?:(?<![\w/-])(?:\.\./|\"/)*docs|share/doc/holdfast)/([\w/-]+\.md)\b")
# Files that are installed next to the pages.
INSTALLED = {"README.md", "CHANGELOG.md", "SECURITY.md", "LIBRARIES.md"}


def prose(page):
    """The page without code."""
    return re.sub(r"`[^`\n]*`", "", re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text()))


def anchors(page):
    """The anchors that GitHub derives from the headings."""
    made = set()
    for heading in re.findall(r"(?m)^#+ (.*)", re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text())):
        words = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading).lower()
        made.add(re.sub(r"[^\w -]", "", words).strip().replace(" ", "-"))
    return made


class Pages(unittest.TestCase):
    maxDiff = None

    def test_links_resolve(self):
        wrong = []
        for page in PAGES:
            for link in re.findall(r"\]\((?!\w+:)([^)\s]+)\)", prose(page)):
                path, _, anchor = link.partition("#")
                target = page.parent / path if path else page
                if not target.exists() or (anchor and anchor not in anchors(target)):
                    wrong.append(f"{page.relative_to(ROOT)}: {link}")
        self.assertEqual([], wrong)

    def test_released_links_resolve(self) -> None:
        for link in re.findall(r"(?m)^[^#\n].*", (ROOT / "tests/docs/released_links.txt").read_text()):
            path, _, anchor = link.partition("#")
            with self.subTest(link=link):
                self.assertIn(anchor, {"", *anchors(ROOT / "docs" / path)})

    def test_flags_are_known(self):
        known = set(FOREIGN)
        for source in tracked("*.cpp", "*.hpp", "*.py", "scripts/*"):
            if ROOT / "tests" / "docs" not in source.parents:
                known |= set(re.findall(r'"(?:--)?([a-z][a-z0-9-]+)"|--([a-z][a-z0-9-]+)\)', source.read_text()))
        known = {name for found in known for name in (found if isinstance(found, tuple) else [found])}
        known |= set(re.findall(r"(?m)^#   --([a-z-]+)", (ROOT / "packaging/tarball/install.sh").read_text()))
        for page in PAGES:
            with self.subTest(page=page.name):
                named = set(re.findall(r"(?<![\w-])--([A-Za-z][\w.-]*\w)", page.read_text()))
                self.assertEqual(set(), named - known - (REMOVED if page.name == "CHANGELOG.md" else set()))

    def test_page_paths_exist(self):
        self.assertEqual([], [f"{file.relative_to(ROOT)}: {path}" for file in tracked()
                              for path in PAGE_PATH.findall(file.read_text(errors="replace"))
                              if path not in INSTALLED and not (ROOT / "docs" / path).is_file()])

    def test_readme_paths_exist(self) -> None:
        """The manual and the sources name the guides beside the code by their paths."""
        folders = "|".join(path.name for path in ROOT.iterdir() if path.is_dir())
        named = re.compile(rf"(?<![\w/.-])(?:{folders})/(?:\w+/)*README\.md")
        self.assertEqual([], [f"{file.relative_to(ROOT)}: {path}" for file in tracked() if file.suffix != ".md"
                              for path in named.findall(file.read_text(errors="replace")) if not (ROOT / path).is_file()])
        self.assertEqual([], [f"{page.relative_to(ROOT)}: {path}" for page in PAGES
                              for path in re.findall(r"`([\w/]+/README\.md)`", page.read_text()) if not (ROOT / path).is_file()])

    def test_contributing_links_to_every_guide_beside_the_code(self) -> None:
        linked = set(re.findall(r"\]\(([^)#]+)", (ROOT / "CONTRIBUTING.md").read_text()))
        self.assertEqual(set(), {page.relative_to(ROOT).as_posix() for page in tracked("*/README.md")} - linked)

    def test_the_manual_links_only_to_itself(self) -> None:
        """The packages install it without the source tree."""
        self.assertEqual([], [f"{page.relative_to(ROOT)}: {path}" for page in tracked("docs/*.md")
                              for path in re.findall(r"\]\((?!\w+:)([^)#\s]+)", prose(page))
                              if ROOT / "docs" not in (page.parent / path).resolve().parents])

    def test_guides_contain_no_development_details(self):
        self.assertTrue(GUIDES)
        self.assertEqual([], [f"{page.relative_to(ROOT)}: {found}" for page in GUIDES
                              for found in DEVELOPMENT_DETAIL.findall(RELEASE.sub("", page.read_text()))])

    def test_examples_offer_no_address_to_paste(self):
        blocks = {page: "".join(re.findall(r"(?ms)^ *```.*?^ *```", page.read_text())) for page in (ROOT / "docs").rglob("*.md")}
        self.assertEqual([], [str(page) for page, text in blocks.items() if re.search(r"\b0x[0-9a-fA-F]{40}\b", text)])

    def test_development_details_are_recognized(self):
        for text in ("since `46d078f`", "0.2.0+46d078f", "PairTest", "Status.DocsNameEveryField", "test_exit", "scripts/prove"):
            self.assertRegex(text, DEVELOPMENT_DETAIL)
        for text in ("36000000", "0x8943545a", "0x12..abcdef1", "a testnet", "defaced"):
            self.assertNotRegex(text, DEVELOPMENT_DETAIL)
