"""Goal: each rule of rules.py catches what it is there for, and lets the right way pass."""
import unittest

import rules

class RulesTest(unittest.TestCase):
    def expect(self, path, text, count):
        found = list(rules.check_source(path, "#pragma once\n" + text))
        self.assertEqual(count, len(found), found)

    def test_include_upwards(self):
        self.expect("shared/net/a.hpp", '#include "shared/beacon/b.hpp"\n', 1)
        self.expect("shared/beacon/a.hpp", '#include "shared/net/b.hpp"\n', 0)
        self.expect("shared/base/a.hpp", '#include "protector/b.hpp"\n', 1)
        self.expect("healthcheck/a.hpp", '#include "instance/b.hpp"\n#include "protector/b.hpp"\n', 2)
        self.expect("instance/program/a.hpp", '#include "primary/b.hpp"\n#include "tests/b.hpp"\n', 2)
        self.expect("instance/program/a.hpp", '#include "healthcheck/b.hpp"\n#include "shared/validator/b.hpp"\n', 0)
        self.expect("tests/instance/a.cpp", '#include "primary/b.hpp"\n#include "tests/b.hpp"\n', 0)

    def test_programs_use_each_other(self):
        self.expect("primary/a.cpp", '#include "protector/store.hpp"\n', 1)
        self.expect("primary/a.cpp", '#include "primary/b.hpp"\n#include "instance/program/b.hpp"\n', 0)

    def test_programs_use_no_more_than_they_need(self):
        self.expect("protector/a.cpp", '#include "instance/program/b.hpp"\n#include "shared/validator/b.hpp"\n', 2)
        self.expect("protector/a.cpp", '#include "shared/protection/b.hpp"\n', 0)
        self.expect("cli/a.cpp", '#include "instance/b.hpp"\n', 1)
        self.expect("cli/a.cpp", '#include "instance/config/options.hpp"\n', 1)
        self.expect("cli/run/a.cpp", '#include "instance/config/options.hpp"\n#include "instance/b.hpp"\n', 1)

    def test_common_files_do_not_use_subfolders(self):
        self.expect("shared/duties/a.hpp", '#include "shared/duties/attestation/b.hpp"\n', 1)
        self.expect("shared/duties/a.hpp", '#include "shared/duties/b.hpp"\n', 0)
        self.expect("shared/duties/a.hpp", '#include "distributed/b.hpp"\n', 1)
        self.expect("shared/duties/a.hpp", "namespace holdfast::distributed {}\n", 1)
        self.expect("shared/duties/ptc/a.hpp", '#include "shared/duties/b.hpp"\n#include "shared/duties/ptc/b.hpp"\n', 0)
        self.expect("cli/a.cpp", '#include "cli/cluster/b.hpp"\n', 1)
        self.expect("cli/main.cpp", '#include "cli/cluster/b.hpp"\n', 0)
        self.expect("cli/setup/a.cpp", '#include "cli/cluster/b.hpp"\n', 0)

    def test_the_instance_has_layers(self):
        for lower, upper in (("config", "signing"), ("notify", "monitoring"), ("failover", "monitoring"), ("monitoring", "program")):
            self.expect(f"instance/{lower}/a.cpp", f'#include "instance/{upper}/b.hpp"\n', 1)
            self.expect(f"instance/{upper}/a.cpp", f'#include "instance/{lower}/b.hpp"\n', 0)
        self.expect("instance/config/a.cpp", '#include "shared/signing/b.hpp"\n', 0)

    def test_every_source_is_in_a_layer(self):
        for path in ("instance/a.cpp", "instance/new/a.cpp", "shared/new/a.cpp", "stakewise/a.cpp", "extras/a.cpp"):
            self.expect(path, "", 1)

    def test_the_pair_knows_no_other_product(self):
        for path in ("shared/health/a.cpp", "shared/validator/a.cpp", "healthcheck/a.cpp", "instance/program/a.cpp", "primary/a.cpp"):
            for product in ("distributed", "distributed/instance", "stakewise/common", "signer", "simulator"):
                self.expect(path, f'#include "{product}/b.hpp"\n', 1)
            self.expect(path, "namespace holdfast::distributed { class Node; }\n", 1)
            self.expect(path, "stakewise::Vault* vault;\n", 1)

    def test_only_a_products_own_part_of_the_instance_uses_the_instance(self):
        self.expect("distributed/instance/a.cpp", '#include "instance/program/b.hpp"\n#include "distributed/qbft/b.hpp"\n', 0)
        self.expect("distributed/qbft/a.cpp", '#include "instance/program/b.hpp"\n#include "distributed/instance/b.hpp"\n', 2)
        self.expect("distributed/instance/a.cpp", '#include "stakewise/common/b.hpp"\n', 1)
        self.expect("stakewise/sidecar/a.cpp", '#include "stakewise/relayer/b.hpp"\n#include "distributed/lock/b.hpp"\n', 1)
        self.expect("cli/setup/a.cpp", '#include "distributed/lock/b.hpp"\n', 1)
        self.expect("cli/distributed/a.cpp", '#include "distributed/lock/b.hpp"\n', 0)

    def test_clock_sleep_and_chance(self):
        self.expect("shared/net/a.cpp", "auto t = std::chrono::steady_clock::now();\n", 1)
        self.expect("shared/base/a.cpp", "auto t = std::chrono::steady_clock::now();\n", 0)
        self.expect("primary/a.cpp", "std::this_thread::sleep_for(1s);\n", 1)
        self.expect("primary/a.cpp", "std::random_device device;\n", 1)

    def test_direct_output(self):
        self.expect("cli/a.cpp", 'std::printf("%s", name);\n', 1)
        self.expect("cli/a.cpp", 'std::snprintf(buffer, size, "%d", number);\n', 0)

    def test_loop_over_an_element_of_a_temporary(self):
        self.expect("tests/a.cpp", 'for (const auto& one : read(file)["cases"]) {\n', 1)
        self.expect("tests/a.cpp", 'for (const auto& one : parsed.value()["cases"]) {\n', 0)

    def test_protector_routes(self):
        self.expect("cli/a.cpp", 'get("/v1/status");\n', 1)
        self.expect("instance/program/a.cpp", 'get(url + "/v1/records?pubkey=" + key);\n', 1)
        self.expect("instance/program/a.cpp", 'get("/v1/presence", "/eth/v1/validators");\n', 0)
        self.expect("shared/protection/a.cpp", 'get("/v1/status");\n', 0)

    def test_url_searches(self) -> None:
        self.expect("cli/a.cpp", 'url.find("://");\n', 1)
        self.expect("cli/a.cpp", 'url.starts_with("https://");\n', 1)
        self.expect("cli/a.cpp", 'url = "https://" + host;\n', 0)

    def test_detached_tasks(self):
        self.expect("shared/net/a.cpp", "asio::co_spawn(io, f(), asio::detached);\n", 2)
        self.expect("tests/a.cpp", "co_spawn(io, f(), detached);  // detached\n", 1)

    def test_heavy_headers(self):
        self.expect("primary/a.cpp", "#include <boost/beast/http.hpp>\n", 1)
        self.expect("shared/beacon/a.cpp", "#include <curl/curl.h>\n", 1)
        self.expect("shared/protection/a.cpp", "#include <sqlite3.h>\n", 1)
        self.expect("primary/a.cpp", "#include <toml++/toml.h>\n#include <CLI/CLI.hpp>\n#include <prometheus/gauge.h>\n", 3)
        self.expect("shared/base/a.cpp", "#include <toml++/toml.h>\n#include <CLI/CLI.hpp>\n#include <prometheus/gauge.h>\n", 0)

    def test_co_await_in_condition(self):
        self.expect("primary/a.cpp", "if (co_await f()) return;\n", 1)
        self.expect("primary/a.cpp", "while (!co_await f()) {}\n", 1)
        self.expect("primary/a.cpp", "const bool yes = a ? co_await f() : false;\n", 1)
        self.expect("primary/a.cpp", "const bool yes = co_await f();\n", 0)
        self.expect("primary/a.cpp", "while (open()) co_await f();\n", 0)
        self.expect("primary/a.cpp", "if (open(1) &&\n    co_await f()) {}\n", 1)
        self.expect("primary/a.cpp", "const bool yes = a\n    ? b : co_await f();\n", 1)
        self.expect("primary/a.cpp", "// if (co_await f())\nlog(\"if (co_await f())\");\n", 0)

    def test_capturing_lambda_as_a_coroutine(self):
        self.expect("primary/a.cpp", "auto f = [&x](int y) -> Task<void> { co_await g(x, y); };\n", 1)
        self.expect("primary/a.cpp", "auto f = [this]() mutable -> Task<int> {\n  if (a) {}\n  co_return 1; };\n", 1)
        self.expect("primary/a.cpp", "auto f = [](X& x) -> Task<void> { co_await g(x); };\n", 0)
        self.expect("primary/a.cpp", "auto f = [&x](int y) -> Task<void> { return g(x, y); };\n", 0)

    def test_every_rule_reads_code_only(self):
        self.expect("primary/a.cpp", "// std::random_device\n/* detached\n detached */\nlog(R\"(rand())\", 'x', 1'000, \"rand()\");\n", 0)
        self.expect("primary/a.cpp", "int i = 1'000; rand(); int j = 1'000;\n", 1)

    def test_form(self):
        self.assertEqual(1, len(list(rules.check_source("primary/a.hpp", "int a;\n"))))
        self.expect("primary/a.cpp", "x" * 129 + "\n", 1)
        self.expect("primary/a.cpp", "\tint a;\n", 1)

    def test_left_over(self):
        self.expect("primary/a.cpp", "// FIXME later\n", 1)

    def test_machine_path_and_registry(self):
        self.expect("primary/a.cpp", 'open("/work/x");\n', 1)
        self.expect("primary/a.cpp", 'get("https://pypi.org/x");\n', 1)

if __name__ == "__main__":
    unittest.main()
