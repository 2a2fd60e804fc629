// holdfast-dv-node: an instance that signs with key shares. holdfast-primary and holdfast-secondary start it in their place,
// and pass their own name as the first argument.
#include <sys/prctl.h>

#include <string>
#include <variant>
#include <vector>

#include "distributed/instance/node_options.hpp"
#include "instance/config/options.hpp"
#include "instance/program/run.hpp"
#include "primary/role.hpp"
#include "secondary/role.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "stakewise/instance/vault_extension.hpp"
#include "stakewise/instance/vault_options.hpp"

namespace holdfast::distributed {
namespace {

constexpr const char* kProgramName = "holdfast-dv-node";
constexpr const char* kHowToStart =
    "holdfast-primary and holdfast-secondary start this program in their place if they get --dv-node-dir or --distributed.\n"
    "On its own, it only prints its version or this help.\n\n"
    "Example:\n"
    "  holdfast-dv-node --version\n";

int run_node(const std::vector<std::string>& arguments, instance::Part part, const instance::RoleMaker& make_role) {
    instance::Settings settings{part};
    OptionSet options = instance::declare_options(settings);
    options.check_with([&settings](Problems& problems) {
        complete_node_settings(settings, problems);
        stakewise::check_vault(settings, problems);
        // The file has changed since the first program read it.
        if (!settings.has_dv_options()) problems.emplace_back("config: has changed during the start; start the program again");
    });
    const OptionSet::Outcome outcome = options.parse(arguments);
    return instance::run_instance(settings, outcome, make_role, [](instance::Context& context, instance::KeyRuntime& keys) {
        return std::make_unique<stakewise::VaultExtension>(context, keys);
    });
}

// Answers --help and --version.
int explain(const std::vector<std::string>& arguments) {
    const OptionSet options{kProgramName, "node of a distributed validator", kHowToStart};
    const OptionSet::Outcome outcome = options.parse(arguments);
    const auto* answer = std::get_if<OptionSet::Answer>(&outcome);
    if (answer == nullptr) {
        report_errors(kProgramName, {"run holdfast-primary or holdfast-secondary with these options instead"});
        return kExitUsage;
    }
    print_text(answer->text);
    return kExitDone;
}

}  // namespace
}  // namespace holdfast::distributed

int main(int argc, char** argv) {
    using namespace holdfast;
    prepare_process();
    const std::string name = argv[0];
    const std::vector<std::string> arguments{argv + 1, argv + argc};
    if (name != "holdfast-primary" && name != "holdfast-secondary") return distributed::explain(arguments);
    // Process monitors and pgrep find the instance by this name.
    ::prctl(PR_SET_NAME, name.c_str());
    if (name == "holdfast-primary") return distributed::run_node(arguments, instance::Part::kPrimary, primary::make_role);
    return distributed::run_node(arguments, instance::Part::kSecondary, secondary::make_role);
}
