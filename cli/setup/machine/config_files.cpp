#include "cli/setup/machine/config_files.hpp"

#include <algorithm>
#include <sstream>

#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "instance/config/node_list.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

std::string line_of(const char* key, const std::string& value) {
    return value.empty() ? "" : std::string{key} + " = " + toml_text(value) + "\n";
}

Result<void> write_part(const fs::path& file, const std::string& content, Access access) {
    HOLDFAST_TRY(const bool is_new, write_new_file(file, content, access));
    print_format("%s %s\n", is_new ? "Wrote" : "Found", file.c_str());
    return success();
}

}  // namespace

std::string render_protector(const Layout& layout, const ProtectorPlan& plan) {
    return "# The protector of this machine. All options: holdfast-protector --help\n" +
           line_of("cluster", layout.cluster_file().string()) + line_of("node-id", plan.name) +
           line_of("data-dir", layout.data_of("protector").string()) + line_of("listen", plan.listen);
}

std::string render_instance(const Layout& layout, const InstancePlan& plan) {
    const bool names_days = plan.more.contains("earnings-days") || plan.more.contains("history");
    const std::string earnings = names_days ? "" : "earnings-days = " + std::to_string(kSetupEarningsDays) + "\n";
    return "# The validator client of this machine. All options: holdfast-" + plan.part +
           " --help\nbeacon-nodes = " + toml_list(plan.beacon_nodes) + "\n" +
           line_of("keystores", layout.keystores().string()) + line_of("cluster", layout.cluster_file().string()) +
           line_of("data-dir", layout.data_of(plan.part).string()) + line_of("primary", plan.primary) +
           line_of("fee-recipient", plan.fee_recipient) + line_of("listen", plan.listen) +
           line_of("control-listen", plan.control_listen) +
           line_of("control-socket", layout.is_system() ? "" : layout.socket_of(plan.part).string()) + earnings +
           render_options(plan.more);
}

Result<void> write_protector_file(const Layout& layout, const ProtectorPlan& plan) {
    return write_part(layout.file_of("protector"), render_protector(layout, plan), Access::kPublic);
}

Result<void> write_instance_file(const Layout& layout, const InstancePlan& plan) {
    const fs::path file = layout.file_of(plan.part);
    HOLDFAST_TRY(make_folder_at(layout.data_of(plan.part), Access::kPrivate));
    if (layout.is_system()) {
        HOLDFAST_TRY(change_owner(layout.data_of(plan.part), kInstanceUser));
    }
    HOLDFAST_TRY(write_part(file, render_instance(layout, plan), Access::kPrivate));
    return layout.is_system() ? change_owner(file, kInstanceUser) : Result<void>{success()};
}

std::vector<std::string> option_list(const OptionValues& options, const std::string& name) {
    const auto found = options.find(name);
    if (found == options.end()) return {};
    if (found->second.form == OptionValue::Form::kList) return found->second.items;
    std::vector<std::string> items;
    std::istringstream text{found->second.items.front()};
    for (std::string item; std::getline(text >> std::ws, item, ',');)
        items.push_back(item.erase(item.find_last_not_of(' ') + 1));
    std::erase(items, "");
    return items;
}

Result<OptionValues> read_instance_options(const fs::path& file) {
    HOLDFAST_TRY(OptionValues options, read_options_file(file.string()));
    return with_stored_nodes(std::move(options));
}

OptionValues with_stored_nodes(OptionValues options) {
    const instance::NodeList configured{option_list(options, "beacon-nodes"), threshold_in(options)};
    const Result<instance::NodeList> nodes = instance::read_stored_nodes(option_text(options, "data-dir"), configured);
    if (!nodes || nodes.value() == configured) return options;  // the instance reports a damaged file
    options["beacon-nodes"] = {OptionValue::Form::kList, nodes.value().urls};
    options.erase(kThresholdOption);
    if (nodes.value().threshold > 0) options[kThresholdOption] = threshold_value(nodes.value().threshold);
    return options;
}

Result<protection::Cluster> read_cluster_file(const fs::path& file) {
    auto loaded = protection::load_cluster(file.string());
    if (auto* cluster = std::get_if<protection::Cluster>(&loaded)) return std::move(*cluster);
    return failure(ErrorCode::kInvalidArgument, std::get<Problems>(loaded).front());
}

std::string value_in(const fs::path& file, const std::string& key) {
    const Result<OptionValues> options = read_options_file(file.string());
    return options ? option_text(options.value(), key) : "";
}

Result<void> set_value_in(const fs::path& file, const std::string& key, const std::string& value) {
    return edit_options_file(file.string(), {{key, value}});
}

}  // namespace holdfast::cli
