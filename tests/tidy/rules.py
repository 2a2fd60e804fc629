"""The house rules that a machine can check. Each rule takes a path (relative to the project) and a text, and yields (line, sentence)."""
import functools
import re

# The pair, from the bottom up (instance/README.md). A folder may use only those listed before it, and so no product.
INSTANCE = [f"instance/{layer}" for layer in ("process", "notify", "config", "nodes", "alarms", "keymanager", "signing", "failover",
                                              "registry", "earnings", "validators", "monitoring", "program")]
FOLDERS = ["shared/base", "shared/storage", "shared/net", "shared/page", "shared/health", "shared/ethereum", "shared/beacon",
           "shared/signing", "shared/protection", "shared/duties", "shared/validator", "healthcheck", *INSTANCE]
# The other folders and files: the last of FOLDERS that each may use, and then the others of this table. The first match counts.
PRODUCTS = {
    "primary": ["instance/program"],
    "secondary": ["instance/program"],
    "protector": ["shared/protection"],
    "signer": ["healthcheck"],
    "simulator": ["shared/ethereum"],
    "distributed/main.cpp": ["instance/program", "primary", "secondary", "distributed/instance", "stakewise/instance"],
    "distributed/instance": ["instance/program", "distributed", "distributed/validator_api"],
    "distributed/validator_api": ["instance/nodes", "distributed"],
    "distributed": ["shared/duties"],
    "stakewise/instance": ["instance/program", "distributed", "distributed/instance", "stakewise/common"],
    "stakewise/relayer": ["shared/duties", "distributed", "stakewise/common"],
    "stakewise/sidecar": ["shared/duties", "distributed", "stakewise/common"],
    "stakewise/common": ["shared/duties", "distributed"],
    "cli": ["healthcheck"],
}
# The commands of the two products, and the two others that read a cluster lock.
# `holdfast run` accepts the primary's options, and reaches the beacon nodes as the primary will. `setup grow` checks the
# failover times that the secondary will inherit. `set` changes the beacon nodes of a stopped instance by its rules.
# Both test alarms with the instance's messages.
EXCEPTIONS = {"cli/distributed/": ("distributed/", "stakewise/common/"),
              "cli/stakewise/": ("distributed/", "stakewise/common/"),
              "cli/exits/exit_command.cpp": ("distributed/operations/",),
              "cli/keys/keys_list.cpp": ("distributed/operations/", "distributed/duties/cluster_validators.hpp"),
              "cli/run/": ("instance/config/options.hpp", "instance/config/settings.hpp", "instance/nodes/node_clients.hpp"),
              "cli/setup/": ("instance/config/options.hpp", "instance/config/node_list.hpp"),
              "cli/setup/alarms/": ("instance/alarms/alarm_values.hpp",)}
# Directions within a folder: the files that match the first pattern include no header that matches the second.
SUBFOLDERS = [
    (r"shared/duties/[^/]+$", r"shared/duties/[^/]+/"),
    (r"cli/(?!main\.cpp$)[^/]+$", r"cli/[^/]+/"),  # main.cpp lists the commands of all groups
]

SOURCE = (".cpp", ".hpp")
# What a call stands for, where it is allowed, and what to use instead.
BANNED = [
    (r"\b(system_clock|steady_clock|high_resolution_clock)::now\b", r"^shared/base/|^bench/", "take a Clock"),
    (r"\b(sleep_for|sleep_until)\s*\(\s*std::chrono|\bthis_thread::sleep|\busleep\s*\(|\bnanosleep\s*\(", r"^shared/base/|^bench/|^tests/.*process", "await the Clock"),
    (r"\brandom_device\b|\bs?rand\s*\(", r"^shared/base/", "take a Random"),
    (r"\bco_spawn\s*\(", r"^shared/base/(task_group\.cpp|worker_pool\.hpp)$|^tests/", "give the task to a TaskGroup"),
    (r"\bdetached\b", r"^$", "give the task to a TaskGroup"),
    (r"#include <boost/beast", r"^shared/net/.*\.cpp$|^shared/net/.*transport.*\.hpp$|^tests/shared/net/", "use net's HttpServer"),
    (r"#include <curl/", r"^shared/net/|^bench/", "use net's HttpClient"),
    (r"#include <sqlite3", r"^shared/storage/|^protector/|^tests/protector/|^tests/world/os/|^bench/", "use storage's Statement"),
    (r"#include <toml", r"^shared/base/|^shared/protection/cluster\.cpp$|^distributed/(p2p/nodes_file|dkg/plan)\.cpp$|^shared/signing/key_tables\.hpp$|^shared/duties/registry/proposer_settings\.cpp$", "use base's OptionSet"),
    (r"#include <CLI/", r"^shared/base/|^tests/|^simulator/options\.cpp$", "use base's OptionSet"),
    (r"#include <prometheus/", r"^shared/base/", "use base's Metrics"),
    # Only there are control characters replaced.
    (r"\b(f?printf|f?puts|fwrite|putchar|perror)\s*\(|\bstd::(cerr|clog)\b", r"^shared/base/|^instance/program/run\.cpp$|^tests/|^bench/", "use base's output.hpp"),
    # Secret keys meet only blst's arithmetic unless the operator asks for the table.
    (r"\bMessageTable\b", r"^shared/ethereum/message_table\.|^shared/signing/prepared_message\.|^tests/|^bench/", "sign with bls_sign or LocalDoor"),
    (r"\bkUnauditedTable\b", r"^shared/signing/(arithmetic|prepared_message)\.hpp$|^tests/|^bench/", "pass the operator's option to arithmetic_for"),
    (r"\brule_filter\b", r"^shared/base/rule_switch\.hpp$|^tests/", "call in_force: only tests switch a rule off"),
    # FOLDERS forbids the includes; this forbids forward declarations too.
    (r"\bholdfast::(distributed|stakewise|validator_api)\b|\b(distributed|stakewise|validator_api)::",
     r"^(distributed|stakewise|cli|tests|bench)/", "add what is needed to duties::Agreement or the signer interface"),
    # The temporary is destroyed before the first iteration, so the loop may silently do nothing.
    (r"\bfor \([^;]* : [^;{]*(?<!\.value\()\)\[[^\]]*\]\)", r"^$", "name the result of the call before looping over its element"),
]
# Releases of GCC have compiled these wrongly: temporaries and conditions around a suspension.
CO_AWAIT_IN_EXPRESSION = re.compile(r"!\s*co_await\b|\?[^;{}]*\bco_await\b")
CONDITION = re.compile(r"\b(?:if|while|for)\s*\(")
# A lambda can only be a coroutine if it names its type.
CAPTURING_TASK = re.compile(r"\[[^\[\]]+\]\s*(?:\([^{};]*\))?[^{};()]*->\s*(?:\w+::)*(?:Task|awaitable)<[^{;]*\{")
LEFT_OVER = re.compile(r"\b(FIXME|TODO|XXX)\b")
MACHINE_PATH = re.compile(r"/(?<![\w.]/)(work|root)/")
# Written in pieces, so that this file passes its own check.
REGISTRY = re.compile(r"(pypi\." + r"org|crates\." + r"io/|proxy\.golang\." + r"org|registry\.npmjs\." + r"org|deb\.debian\." + r"org|files\.pythonhosted)")
PROTECTOR_ROUTE = re.compile(
    r'"/v1/(attestations|blocks|check|disputes|generations|halts|heartbeats|interchange|peers|records|resume|status|validators)["?]')
LINE_MAX = 128


def folder_of(path):
    return next((folder for folder in [*FOLDERS, *PRODUCTS] if f"{path}/".startswith(f"{folder}/")), None)


def may_use(mine, other):
    last, *products = PRODUCTS.get(mine, [mine])
    return other in [mine, *products, *FOLDERS[:FOLDERS.index(last) + 1]]


def includes(path, text):
    """Nothing uses what stands behind it, or another program; what is shipped uses no test."""
    mine = folder_of(path)
    if not mine and not path.startswith(("tests/", "bench/")):
        yield 1, "this file is in no layer: see FOLDERS and PRODUCTS in tests/tidy/rules.py"
    for number, line in enumerate(text.splitlines(), 1):
        found = re.match(r'#include "([^"]+)"', line)
        if found and any(path.startswith(folder) and found[1].startswith(headers) for folder, headers in EXCEPTIONS.items()):
            continue
        if mine and found and not may_use(mine, folder_of(found[1])):
            yield number, f"{mine} may not use {found[1]}: see FOLDERS and PRODUCTS in tests/tidy/rules.py"


def subfolder_includes(path, text):
    """Common code does not depend on the subfolders that use it."""
    banned = [headers for files, headers in SUBFOLDERS if re.match(files, path)]
    for number, line in enumerate(text.splitlines(), 1):
        found = re.match(r'#include "([^"]+)"', line)
        if found and any(re.match(headers, found[1]) for headers in banned):
            yield number, f"{path} may not use {found[1]}: see SUBFOLDERS in tests/tidy/rules.py"


def banned_calls(path, text):
    whole = code_of(text)
    banned = [(pattern, instead) for pattern, allowed, instead in BANNED if not re.search(allowed, path) and re.search(pattern, whole)]
    for number, code in enumerate(whole.splitlines(), 1):
        for pattern, instead in banned:
            if re.search(pattern, code):
                yield number, f"banned here: {re.search(pattern, code)[0]}; {instead}"


# Comments, raw strings, strings, characters (but not the ' in 1'000).
NO_CODE = re.compile(r"//[^\n]*|/\*.*?\*/|R\"(\w*)\(.*?\)\1\"|\"(?:\\\\.|[^\"\\\n])*\"|(?<!\w)'(?:\\\\.|[^'\\\n])+'", re.S)


@functools.lru_cache(maxsize=1)
def code_of(text):
    """The text with blanks for everything that is no code; lines stay where they are. #include lines stay whole."""
    def blank(found):
        return re.sub(r"[^\n]", " ", found[0])

    includes_kept = re.sub(r'(#include )"([^"\n]+)"', r"\1<\2>", text)
    return NO_CODE.sub(blank, includes_kept)


def closed(code, start):
    """From the bracket that opens at `start` up to the one that closes it."""
    opening = code[start]
    closing = {"(": ")", "{": "}"}[opening]
    depth = 0
    for end in range(start, len(code)):
        depth += {opening: 1, closing: -1}.get(code[end], 0)
        if depth == 0:
            return code[start:end]
    return code[start:]


def coroutines(path, text):
    code = code_of(text)
    starts = [found.start() for found in CONDITION.finditer(code) if "co_await" in closed(code, found.end() - 1)]
    starts += [found.start() for found in CO_AWAIT_IN_EXPRESSION.finditer(code)]
    for line in sorted({code.count("\n", 0, start) + 1 for start in starts}):
        yield line, "co_await in a condition, after ! or in ?: has been compiled wrongly by GCC; name its result first"
    for found in CAPTURING_TASK.finditer(code):
        if re.search(r"\bco_(await|return|yield)\b", closed(code, found.end() - 1)):
            line = code.count("\n", 0, found.start()) + 1
            yield line, "a capturing lambda as a coroutine: its captures may be gone when it goes on; give it parameters"


def form(path, text):
    if path.endswith(".hpp") and "#pragma once" not in text:
        yield 1, "no #pragma once"
    lines = text.splitlines()
    for number, line in enumerate(lines, 1):
        if len(line) > LINE_MAX:
            yield number, f"longer than {LINE_MAX} columns"
        if "\t" in line:
            yield number, "a tab"


def left_overs(path, text):
    if not any(word in text for word in ("FIXME", "TODO", "XXX")):
        return
    for number, line in enumerate(text.splitlines(), 1):
        if LEFT_OVER.search(line):
            yield number, "something is left to do here: do it, or open an issue"


def places(path, text):
    for number, line in enumerate(text.splitlines(), 1):
        if MACHINE_PATH.search(line):
            yield number, "a path of one machine"
        if REGISTRY.search(line):
            yield number, "the host name of a package registry"


def protector_routes(path, text):
    if not path.startswith(("cli/", "instance/")):
        return
    for number, line in enumerate(text.splitlines(), 1):
        # Instances have a route /v1/validators too.
        if PROTECTOR_ROUTE.search(re.sub(r'(primary_url \+|call\("GET",) "/v1/validators"', "", line)):
            yield number, "a protector route: use a call of shared/protection/admin/admin_calls.hpp"


def url_searches(path, text):
    # The option reader is below net, and splits lists before it knows which items are URLs.
    if path.startswith(("tests/", "bench/")) or path in ("shared/net/url.cpp", "shared/base/config_reader.cpp"):
        return
    for number, line in enumerate(text.splitlines(), 1):
        if re.search(r'(find|starts_with|ends_with|contains)\("\w*://|\w = "\w*://";', line):
            yield number, "a search for a URL's scheme: use net::Url"


def check_source(path, text):
    for rule in (includes, subfolder_includes, banned_calls, coroutines, form, left_overs, places, protector_routes,
                 url_searches):
        yield from rule(path, text)


def check_other(path, text):
    for rule in (left_overs, places):
        yield from rule(path, text)
