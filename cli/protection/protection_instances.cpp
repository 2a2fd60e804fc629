// `holdfast protection instances`.

#include "cli/protection/protection_commands.hpp"
#include "cli/protection/signing_instances.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

int run_protection_instances(const Words& words) {
    constexpr const char* kInstancesProgram = "holdfast protection instances";
    Connection connection;
    connection.reads_only_status = true;
    OptionSet set{kInstancesProgram, "show which instances can still sign",
                  "Example:\n  sudo holdfast protection instances\n"
                  "\nExit codes: 0 all keys are halted, 1 an instance can sign or this is unknown, 2 usage error.\n"};
    connection.declare_identity(set, Identity::Need::kCluster);
    set.toggle({.name = "json", .help = "print JSON", .in_file = false}, connection.json);
    Words none;
    if (const auto code = read_words(set, {.program = kInstancesProgram}, words, none)) return *code;
    const SigningInstances instances = find_signing_instances(connection);
    if (connection.json) {
        JsonWriter json;
        json.object([&] { write_signing(json, instances); });
        print_json(json.take_line());
    } else {
        print_text(describe(instances));
    }
    return instances.halted ? kExitDone : kExitFailed;
}

}  // namespace holdfast::cli
