#include "cli/keys/removed_keys.hpp"

#include <algorithm>
#include <string>
#include <variant>

#include "cli/keys/installed_keys.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/protection/halts.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

void warn_removals_unknown(const std::string& why) {
    print_warning("--all may include keys that `holdfast keys delete` has handed out: " + why);
}

}  // namespace

Result<void> check_none_removed(const Connection& connection, std::span<const PublicKey> keys) {
    const Halts halts = query_halts(connection, {.quorum_suffices = true});
    if (exit_code(halts.outcomes, connection.cluster.quorum) == kExitFailed)
        warn_removals_unknown("fewer than a quorum of protectors respond");
    std::string removed;
    for (const PublicKey& key : keys) {
        if (std::ranges::contains(halts.records.covering(key), protection::HaltReason::kMoved, &protection::HaltRecord::reason))
            removed += "\n  " + to_hex(key);
    }
    if (removed.empty()) return success();
    return failure(
        ErrorCode::kRefused,
        "--all would include keys that `holdfast keys delete` has handed out, and that another client may be using:" + removed +
            "\nRepeat that command while the instance is running, or name only the other keys instead of --all");
}

Result<void> check_none_removed(const KeyChoice& choice, std::span<const PublicKey> keys) {
    const Result<OptionValues> options = find_instance_options(choice);
    const std::string cluster = options ? option_text(options.value(), "cluster") : "";
    if (cluster.empty()) return success();
    Connection connection;
    connection.without_operator = act_as_instance;
    OptionSet set{"holdfast", ""};
    connection.declare(set);
    const OptionSet::Outcome outcome = set.parse({"--cluster=" + cluster});
    const auto* problems = std::get_if<Problems>(&outcome);
    if (problems == nullptr) return check_none_removed(connection, keys);
    warn_removals_unknown(problems->front());
    return success();
}

}  // namespace holdfast::cli
