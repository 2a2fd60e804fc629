#include "cli/setup/machine/machine_plan.hpp"

#include <algorithm>
#include <system_error>
#include <variant>

#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/programs.hpp"
#include "shared/base/config.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

void declare_plan(OptionSet& set, MachinePlan& plan) {
    set.text({.name = "protector", .required = true}, plan.protector);
    set.text({.name = "instance"}, plan.instance);
    set.text({.name = "operator"}, plan.operator_name);
    set.text({.name = "control-listen"}, plan.control_listen);
    set.text({.name = "primary"}, plan.primary);
    set.list({.name = "beacon-nodes"}, plan.beacon_nodes);
    set.text({.name = "fee-recipient"}, plan.fee_recipient);
    set.text({.name = "fee-recipient-file"}, plan.fee_recipient_file);
    set.toggle({.name = "rejoin"}, plan.rejoin);
}

Result<void> run_plan_tar(Argv words) {
    words.insert(words.begin(), "tar");
    HOLDFAST_TRY(const ProgramResult finished, run_program(words));
    if (finished.code == 0) return success();
    const std::string output =
        finished.output.substr(std::min(finished.output.find_first_not_of('\n'), finished.output.size()));
    return failure(ErrorCode::kIo, output.empty() ? "tar failed" : output.substr(0, output.find('\n')));
}

}  // namespace

std::string MachinePlan::render() const {
    std::string text = "# The plan of this machine, read by `holdfast setup install`.\n";
    const auto add = [&text](const char* key, const std::string& value) {
        if (!value.empty()) text += std::string{key} + " = " + toml_text(value) + "\n";
    };
    add("protector", protector);
    add("instance", instance);
    add("operator", operator_name);
    add("control-listen", control_listen);
    add("primary", primary);
    if (!beacon_nodes.empty()) text += "beacon-nodes = " + toml_list(beacon_nodes) + "\n";
    add("fee-recipient", fee_recipient);
    add("fee-recipient-file", fee_recipient_file);
    if (rejoin) text += "rejoin = true\n";
    return text;
}

Result<MachinePlan> MachinePlan::read(const fs::path& file) {
    MachinePlan plan;
    OptionSet set{"holdfast setup install", "the plan of a machine"};
    declare_plan(set, plan);
    const OptionSet::Outcome outcome = set.parse({"--config", file.string()});
    if (const auto* problems = std::get_if<Problems>(&outcome)) return failure(ErrorCode::kInvalidArgument, problems->front());
    return plan;
}

Result<void> pack_machine(const fs::path& folder, const fs::path& archive) {
    const std::string draft = archive.string() + ".new";
    // Create the file first, so that it is never readable by others.
    HOLDFAST_TRY(write_private_file(draft, ""));
    HOLDFAST_TRY(run_plan_tar({"--create", "--gzip", "--owner=0", "--group=0", "--file", draft, "--directory",
                               folder.parent_path().string(), folder.filename().string()}));
    std::error_code error;
    fs::rename(draft, archive, error);
    if (!error) fs::remove_all(folder, error);
    if (error) return failure(ErrorCode::kIo, "cannot create " + archive.string() + ": " + error.message());
    return success();
}

Result<fs::path> unpack_machine(const fs::path& archive, const fs::path& into) {
    HOLDFAST_TRY(make_folder_at(into, Access::kPrivate));
    const Result<void> extracted = run_plan_tar(
        {"--extract", "--gzip", "--no-same-owner", "--directory", into.string(), "--file", fs::absolute(archive).string()});
    if (!extracted) {
        return failure(ErrorCode::kMalformed, "cannot unpack " + archive.string() + " (" + extracted.error().message +
                                                  "); copy the complete .tar.gz file again. Nothing was changed");
    }
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{into, error}) {
        if (fs::exists(entry.path() / "machine.toml", error)) return entry.path();
    }
    return failure(ErrorCode::kMalformed, archive.string() + " is not an archive created by `holdfast setup`");
}

}  // namespace holdfast::cli
