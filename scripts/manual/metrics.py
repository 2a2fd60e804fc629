"""Generates reference/metrics.md from the registrations in the C++ source.

Scraping a program would miss the metrics that appear only after an event or with certain options. A registration that this
module cannot interpret is an error, and tests/docs/metrics_test.py compares the result with running programs."""
import dataclasses
import re
from collections.abc import Iterator

from .pages import ROOT, GenerationError, capitalize, escape

PAGE = ROOT / "docs/reference/metrics.md"
SOURCE_DIRECTORIES = ["cli", "distributed", "healthcheck", "instance", "primary", "protector", "secondary", "shared", "signer",
                      "stakewise"]
CERTIFICATES = "shared/net/certificate_watch.cpp"


@dataclasses.dataclass(frozen=True)
class Section:
    program: str
    title: str  # empty if the program has only one list
    paths: tuple[str, ...]  # prefixes of the files that register its metrics
    certificates: tuple[str, ...] = ()  # the name prefixes that it passes to CertificateWatch


INSTANCE = "Primary and secondary"
SECTIONS = [
    Section(INSTANCE, "Duties", ("shared/validator/duty_metrics.cpp",)),
    Section(INSTANCE, "Validators", ("shared/validator/metrics/validator_metrics.cpp",)),
    Section(INSTANCE, "Beacon nodes", ("shared/validator/metrics/node_metrics.cpp", "instance/nodes/measured.cpp")),
    Section(INSTANCE, "Remote signers", ("instance/signing/",)),
    Section(INSTANCE, "Protectors", ("shared/validator/metrics/protector_metrics.cpp",)),
    Section(INSTANCE, "Failover and health", ("instance/monitoring/ha_metrics.cpp",)),
    Section(INSTANCE, "Distributed validators", ("distributed/",)),
    Section(INSTANCE, "Process", ("instance/process/process_metrics.cpp", "instance/notify/"), ("holdfast",)),
    Section("holdfast-protector", "", ("protector/",), ("holdfast_protector",)),
    Section("holdfast-signer", "", ("signer/",), ("holdfast_signer", "holdfast_signer_server")),
    Section("holdfast-relayer", "", ("stakewise/relayer/",), ("holdfast_relayer",)),
    Section("holdfast-sidecar", "", ("stakewise/sidecar/", "stakewise/common/")),
]


@dataclasses.dataclass(frozen=True)
class Call:
    """A form of call that registers a metric. The numbers are argument positions; the help text follows the name."""
    pattern: str  # ends with the opening bracket
    type: str
    labels: int
    name: int = 0
    prefix: str = ""
    forwards: str = ""  # for a helper: the name argument with which it calls Metrics


CALLS = [Call(r"(?:\.|->)counter\(", "counter", labels=2), Call(r"(?:\.|->)gauge\(", "gauge", labels=2),
         Call(r"(?:\.|->)histogram\(", "histogram", labels=3)]
PROTECTOR_PREFIX = "holdfast_protector_"
# Local helpers that register metrics on behalf of their callers.
HELPERS = {
    "protector/metrics.cpp": [
        Call(rf"(?m)^ +{kind}\(", kind, labels=3, prefix=PROTECTOR_PREFIX, forwards="named(name)")
        for kind in ("counter", "gauge")],
    "shared/validator/duty_metrics.cpp": [
        Call(r"(?m)^ +(?:add|count)\(", "counter", labels=2, forwards="name"),
        Call(r"\bPublished\{", "counter", labels=3, name=1, forwards="one.name")],
}

STRING = r'"(?:\\.|[^"\\\n])*"'
STRINGS = rf"(?:{STRING}\s*)+"


@dataclasses.dataclass(frozen=True, order=True)
class Metric:
    name: str
    type: str
    labels: tuple[str, ...]
    help: str


def arguments(text: str, start: int) -> list[str]:
    """The arguments of the call whose opening bracket is at start - 1."""
    found, depth = [], 0
    for token in re.compile(rf"{STRING}|[(){{}}\[\],]").finditer(text, start):
        depth += (token[0] in "({[") - (token[0] in ")}]")
        if depth < 0 or (depth == 0 and token[0] == ","):
            found.append(text[start:token.start()].strip())
            start = token.end()
        if depth < 0:
            break
    return found


def last_match(pattern: str, text: str) -> re.Match[str] | None:
    matches = list(re.finditer(pattern, text))
    return matches[-1] if matches else None


def string_value(expression: str, before: str, prefix: str) -> str:
    """The value of a literal, of a constant defined in `before`, of named("...") or of prefix + "..."."""
    if re.fullmatch(STRINGS, expression):
        return "".join(re.sub(r"\\(.)", r"\1", part[1:-1]) for part in re.findall(STRING, expression))
    if found := re.fullmatch(r"named\((.+)\)", expression):
        return PROTECTOR_PREFIX + string_value(found[1], before, prefix)
    if prefix and (found := re.fullmatch(r"prefix \+ (.+)", expression)):
        return prefix + string_value(found[1], before, prefix)
    if found := last_match(rf"\b{re.escape(expression)} =\s*({STRINGS});", before):
        return string_value(found[1], before, prefix)
    raise ValueError(f"`{expression}` is not a string literal or constant")


def label_names(expression: str, before: str) -> set[str]:
    """The label names of an initializer list, or of a variable or function that is defined in `before`."""
    if expression.startswith("{"):
        return set(re.findall(r'\{"(\w+)",', expression))
    name = re.escape(expression.partition("(")[0])
    if "(" in expression:
        if found := last_match(rf"MetricLabels (?:\w+::)?{name}\([^)]*\)[^{{;]*\{{\s*return ([^;]+);", before):
            return label_names(found[1], before)
    elif found := last_match(rf"MetricLabels {name}(?: =\s*|(?=\{{))([^;]+);", before):
        return label_names(found[1], before) | set(re.findall(rf'\b{name}\["(\w+)"\] =', before[found.end():]))
    raise ValueError(f"the labels `{expression}` are not defined earlier in this file")


def registrations(path: str, source: str, prefix: str = "") -> Iterator[Metric]:
    """The metrics that a source file registers. `prefix` is the value of a C++ variable of that name."""
    text = re.sub(rf"({STRING})|//[^\n]*", lambda found: found[1] or "", source)
    helpers = HELPERS.get(path, [])
    for call in CALLS + helpers:
        for found in re.finditer(call.pattern, text):
            given, before = arguments(text, found.end()), text[:found.start()]
            if len(given) < call.name + 2 or any(given[0] == helper.forwards for helper in helpers):
                continue
            try:
                name, description = (string_value(one, before, prefix) for one in given[call.name:call.name + 2])
                labels = label_names(given[call.labels], before) if len(given) > call.labels else set()
            except ValueError as error:
                line = before.count("\n") + 1
                raise GenerationError(f"{path}:{line}: cannot read this metric: {error}. Simplify the call, or add its "
                                      "helper to HELPERS in scripts/manual/metrics.py") from error
            yield Metric(call.prefix + name, call.type, tuple(sorted(labels)), description)


def read_metrics() -> dict[Section, list[Metric]]:
    certificates = (ROOT / CERTIFICATES).read_text(encoding="utf-8")
    found = {section: {metric for prefix in section.certificates
                       for metric in registrations(CERTIFICATES, certificates, prefix)}
             for section in SECTIONS}
    for file in (file for directory in SOURCE_DIRECTORIES for file in (ROOT / directory).rglob("*.[ch]pp")):
        path, source = file.relative_to(ROOT).as_posix(), file.read_text(encoding="utf-8")
        if path == CERTIFICATES or not any(f"{call.type}(" in source for call in CALLS):
            continue
        for metric in registrations(path, source):
            section = next((section for section in SECTIONS if path.startswith(section.paths)), None)
            if section is None:
                raise GenerationError(f"{path} registers {metric.name}: add the file to SECTIONS in scripts/manual/metrics.py")
            found[section].add(metric)
    return {section: sorted(metrics) for section, metrics in found.items()}


def list_item(metric: Metric) -> str:
    labels = "{" + ",".join(metric.labels) + "}" if metric.labels else ""
    return f"- `{metric.name}{labels}` ({metric.type}): {escape(capitalize(metric.help))}"


def render(sections: dict[Section, list[Metric]]) -> str:
    blocks: list[str] = []
    for section, metrics in sections.items():
        if f"## {section.program}" not in blocks:
            blocks.append(f"## {section.program}")
        if section.title:
            blocks.append(f"### {section.title}")
        blocks.append("\n".join(map(list_item, metrics)))
    return "\n\n".join(blocks)
