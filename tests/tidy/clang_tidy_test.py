"""Goal: C++ files that are not listed in older_sources.txt pass .clang-tidy. Method: many sources are checked as one translation unit, since
nearly all of clang-tidy's time goes to their shared headers. Sources that define the same file-local name go into different batches."""
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

ROOT = pathlib.Path(__file__).resolve().parents[2]
OLDER = pathlib.Path(__file__).with_name("older_sources.txt")
PROGRAM = "clang-tidy-22"  # unlike version 14, it does not run the checks on system headers
# With the lowest priority, and with huge pages for its large syntax trees.
BACKGROUND = ["env", "GLIBC_TUNABLES=glibc.malloc.hugetlb=1", "nice", "-n", "19"]
BATCH_SIZE = 250  # sources; takes 2 to 3 GB
BATCH_CPU_SECONDS = 900
DISABLED_CHECKS = "-bugprone-suspicious-include"  # it objects to including .cpp files
# Fixtures may change shared globals, and the speed of building strings and vectors does not matter in tests.
DISABLED_IN_TESTS = "-cppcoreguidelines-avoid-non-const-global-variables,-performance-inefficient-*"
FOUND = re.compile(r"^(?P<file>[^\s:]+):(?P<place>\d+:\d+): (?:warning|error): (?P<text>.*) \[(?P<check>[^\]]+)\]$", re.MULTILINE)
HIDDEN = re.compile(r"^namespace \{\n(.*?)^\}  // namespace\n", re.DOTALL | re.MULTILINE)
NAMED = re.compile(r"^(?!namespace|template|using [^=\n]+;)\w.*?(\w+(?:\([^()]*\)|(?=[{;\[]| [={:]| final)))", re.MULTILINE)


def tracked(*patterns):
    listed = subprocess.run(["git", "ls-files", "-z", *patterns], cwd=ROOT, capture_output=True, text=True, check=True)
    return [path for path in listed.stdout.split("\0") if path and (ROOT / path).is_file()]


def newer():
    return sorted(set(tracked("*.cpp", "*.hpp")) - set(OLDER.read_text().split()))


def options(build):
    """Returns the preprocessor flags of all build commands, and the sources that are compiled outside unity builds."""
    database = subprocess.run(["ninja", "-C", build, "-t", "compdb"], capture_output=True, text=True, check=True).stdout
    commands = [command for command in json.loads(database) if command["file"].endswith(".cpp") and " -c " in command["command"]]
    flags = {}
    for command in commands:
        parts = shlex.split(command["command"])
        for word, after in zip(parts, [*parts[1:], ""], strict=True):
            if word == "-isystem":
                flags[word, after] = None
            elif re.match(r"-(D|I)\w*.", word):
                flags[(word,)] = None
    alone = {os.path.relpath(command["file"], ROOT) for command in commands}
    return [part for word in flags for part in word], alone


def own_names(source):
    """Returns the names in a source's unnamed namespaces, each with its enclosing namespace. Functions include their parameters."""
    text = (ROOT / source).read_text()
    around = re.search(r"^namespace [\w:]+", text, re.MULTILINE)
    return {(around and around[0], name) for part in HIDDEN.findall(text) for name in NAMED.findall(part)}


def included_sources(sources):
    """Returns the sources that another one includes. They are checked as part of it, and would be defined twice in its batch."""
    return {path for source in sources for path in re.findall(r'^#include "(.*\.cpp)"', (ROOT / source).read_text(), re.MULTILINE)}


def batches(sources, names_of):
    """Splits sources into few batches of similar size. Neighbours stay together unless they have a name in common."""
    count = -(-len(sources) // BATCH_SIZE)
    made = [([], set()) for _ in range(count)]
    for number, source in enumerate(sources):
        home, names = number * count // len(sources), names_of(source)
        batch = next((batch for batch in made[home:] + made[:home] if not names & batch[1]), None)
        if not batch:
            made.append(batch := ([], set()))
        batch[0].append(source)
        batch[1].update(names)
    return [files for files, _ in made]


class ClangTidy(unittest.TestCase):
    def setUp(self):
        self.build = os.environ.get("HOLDFAST_BUILD", str(ROOT / "build" / "dev"))
        if not shutil.which(PROGRAM):
            self.skipTest(f"{PROGRAM} is not installed")
        if not (pathlib.Path(self.build) / "build.ninja").is_file():
            self.skipTest(f"{self.build} is not a Ninja build, so the compile commands are unavailable")
        self.flags, self.alone = options(self.build)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def united(self, sources):
        """Writes a file that includes all sources. Tests may reuse names, so each gets its own namespace, as in the build."""
        out = self.folder / f"{abs(hash(tuple(sources)))}.cpp"
        if all(source.endswith("_test.cpp") and source not in self.alone for source in sources):
            subprocess.run(["cmake", "-D", f"OUT={out}", "-D", "SOURCES=" + "|".join(sources), "-D", f"ROOT={ROOT}",
                            "-P", ROOT / "cmake" / "unite_tests.cmake"], check=True)
            # clang-tidy ignores #line in its reports, so each source is split out into its own file again.
            before, *parts = re.split(r'^#line 1 "(.*)"\n', out.read_text(), flags=re.MULTILINE)
            for source, text in zip(parts[::2], parts[1::2], strict=True):
                copy = self.folder / source
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_text(text)
            out.write_text(before + "".join(f'#include "{self.folder / source}"\n' for source in sources))
        else:
            # GoogleTest comes first: after a program's `using namespace holdfast`, its name `testing` would be ambiguous.
            first = "#include <gmock/gmock.h>\n" if any(source.startswith("tests/") for source in sources) else ""
            out.write_text(first + "".join(f'#define main main_of_{number}\n#define LLVMFuzzerTestOneInput fuzz_{number}\n'
                                           f'#include "{ROOT / source}"\n#undef main\n#undef LLVMFuzzerTestOneInput\n'
                                           for number, source in enumerate(sources)))
        return out

    def diagnostics(self, sources, cpu_seconds=BATCH_CPU_SECONDS):
        """Returns (file, diagnostic) pairs."""
        left_out = [DISABLED_CHECKS, DISABLED_IN_TESTS] if all(source.endswith("_test.cpp") for source in sources) else [DISABLED_CHECKS]
        limit = ["prlimit", f"--cpu={cpu_seconds}"]
        done = subprocess.run([*BACKGROUND, *limit, PROGRAM, "--quiet", f"--config-file={ROOT / '.clang-tidy'}", "--header-filter=.*",
                               f"--checks={','.join(left_out)}", str(self.united(sources)), "--", "-std=c++23", *self.flags],
                              cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertNotEqual(-signal.SIGKILL, done.returncode,
                            f"the batch of {sources[0]} ran out of memory, or exceeded {cpu_seconds} s of processor time")
        found = [(os.path.relpath(ROOT / match["file"].removeprefix(f"{self.folder}/"), ROOT), match)
                 for match in FOUND.finditer(done.stdout)]
        wrong = {file for file, match in found if match["check"] == "clang-diagnostic-error"}
        if wrong:
            if len(sources) == 1:
                self.fail(f"{sources[0]} does not compile:\n{done.stdout[-3000:]}")
            parts = [source for source in sources if source in wrong], [source for source in sources if source not in wrong]
            if not all(parts):
                parts = sources[::2], sources[1::2]
            return [one for part in parts for one in self.diagnostics(part)]
        self.assertEqual(0, done.returncode, done.stdout[-3000:])
        return [(file, f"{file}:{match['place']}: {match['text']} [{match['check']}]") for file, match in found]

    def test_newer_files(self):
        files = newer()
        sources = [file for file in files if file.endswith(".cpp")]
        sources = sorted(set(sources) - included_sources(sources))
        tests = [source for source in sources if source.endswith("_test.cpp")]
        work = [*batches([source for source in sources if source not in tests], own_names),
                *batches([test for test in tests if test not in self.alone], lambda _: set()),
                *([test] for test in tests if test in self.alone)]
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            reported = {message for found in pool.map(self.diagnostics, work) for file, message in found if file in files}
        self.assertEqual([], sorted(reported), "\n" + "\n".join(sorted(reported)))

    def test_violations_are_detected(self):
        """These sources do not compile as one translation unit."""
        bad = {"int f(int *p) { if (p == 0) return 1; int unset; return unset + *p; }\n": "init-variables",
               "int f(int *p) { if (p == 0) { return 1; } else { return 1; } }\n": "branch-clone",
               "int f(int *p) { return 1; }\nint BadName() { return 1; }\n": "identifier-naming"}
        sources = [self.folder / f"bad{number}.cpp" for number in range(len(bad))]
        for source, text in zip(sources, bad, strict=True):
            source.write_text(text)
        reported = self.diagnostics([str(source) for source in sources])
        for source, check in zip(sources, bad.values(), strict=True):
            self.assertTrue(any(file.endswith(source.name) and check in message for file, message in reported), (check, reported))

    def test_violations_in_tests_are_detected(self):
        sources = [os.path.relpath(self.folder / f"{name}_test.cpp", ROOT) for name in ("first", "second")]
        for source in sources:
            (ROOT / source).write_text("#include <gtest/gtest.h>\n\nnamespace holdfast {\nint BadName() { return 1; }\n}\n")
        reported = [message for file, message in self.diagnostics(sources) if file in sources]
        self.assertEqual([f"{source}:4:5: invalid case style for function 'BadName' [readability-identifier-naming]" for source in sources], reported)

    def test_processor_time_is_limited(self):
        """The source includes itself twice at each of 60 levels, so it never finishes."""
        source = self.folder / "endless.cpp"
        source.write_text("#if __INCLUDE_LEVEL__ < 60\n#include __FILE__\n#include __FILE__\n#endif\n")
        with self.assertRaisesRegex(AssertionError, "exceeded 1 s of processor time"):
            self.diagnostics([str(source)], cpu_seconds=1)

    def test_sources_with_a_common_name_are_separated(self):
        names = {"a": {1}, "b": {2}, "c": {1}, "d": {1, 2}}
        self.assertEqual([["a", "b"], ["c"], ["d"]], batches(list(names), names.get))
        source = self.folder / "source.cpp"
        source.write_text("namespace holdfast::a {\nnamespace {\nusing b::C;\nstruct D : C {\n};\nconstexpr int kE = 1;\n"
                          "int f(C c) { return c(1); }\n}  // namespace\nint g() { return kE; }\n}\n")
        self.assertEqual({("namespace holdfast::a", name) for name in ("D", "kE", "f(C c)")}, own_names(source))
