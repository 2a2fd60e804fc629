#include "cli/setup/installed_archive.hpp"

#include <string>
#include <system_error>

#include "cli/command.hpp"
#include "cli/setup/growth/growth.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/output.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

void delete_installed_archive(const fs::path& archive) {
    std::error_code error;
    if (!fs::is_regular_file(archive, error)) return;
    const fs::path file = fs::canonical(archive, error);
    if (!error) fs::remove(file, error);
    if (error) return print_warning("cannot delete " + archive.string() + ", which holds secrets: " + error.message());
    print_line("Deleted the archive, because it held secrets");
}

std::optional<MachinePlan> find_installed_plan(const Layout& layout, const fs::path& archive) {
    std::error_code error;
    if (fs::exists(installation_marker(layout), error) || fs::exists(layout.settings() / kFirstClusterFile, error) ||
        !fs::exists(layout.settings() / kInitializedFile, error)) {
        return std::nullopt;
    }
    MachinePlan plan{.protector = value_in(layout.file_of("protector"), "node-id")};
    for (const char* role : {kFirstInstance, kSecondInstance}) {
        if (fs::exists(layout.settings() / (std::string{role} + ".pem"), error)) plan.instance = role;
    }
    if (plan.protector.empty() || (!plan.instance.empty() && !fs::exists(layout.file_of(plan.instance), error)))
        return std::nullopt;
    const auto is_named = [&archive](const std::string& name) { return archive.filename() == name + ".tar.gz"; };
    const bool matches =
        plan.instance.empty() ? is_named(plan.protector) || is_named(kWitnessArchive) : is_named(plan.instance);
    return matches ? std::optional{plan} : std::nullopt;
}

}  // namespace holdfast::cli
