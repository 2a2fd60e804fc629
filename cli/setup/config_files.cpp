#include "cli/setup/config_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "cli/setup/derived_options.hpp"
#include "cli/setup/machine_files.hpp"
#include "cli/setup/node_threshold.hpp"
#include "instance/config/node_list.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kPartBytesMax = 1U << 20U;

std::string line_of(const char* key, const std::string& value) {
    return value.empty() ? "" : std::string{key} + " = " + toml_text(value) + "\n";
}

Result<void> write_part(const fs::path& file, const std::string& content, Access access) {
    HOLDFAST_TRY(const bool is_new, write_new_file(file, content, access));
    std::printf("%s %s\n", is_new ? "Wrote" : "Found", file.c_str());
    std::fflush(stdout);
    return success();
}

// The offset of the line `key = ...`; npos if there is none before the first table.
std::size_t find_line(const std::string& text, const std::string& key) {
    for (std::size_t from = 0; from < text.size() && text[from] != '[';) {
        const std::size_t end = from + key.size();
        const std::size_t next = text.find_first_not_of(" \t", end);
        std::string name = text.substr(from, key.size());
        std::ranges::replace(name, '_', '-');
        if (name == key && next != std::string::npos && text[next] == '=') return from;
        const std::size_t newline = text.find('\n', from);
        if (newline == std::string::npos) break;
        from = newline + 1;
    }
    return std::string::npos;
}

// The end of the line on which the value that starts at `from` ends. A list may span several lines.
std::size_t end_of_value(const std::string& text, std::size_t from) {
    int depth = 0;
    char quote = 0;
    for (; from < text.size(); ++from) {
        const char c = text[from];
        if (quote != 0) {
            if (c == '\\' && quote == '"') ++from;
            if (c == quote) quote = 0;
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (c == '#') {
            from = std::min(text.find('\n', from), text.size()) - 1;
        } else if (c == '[' || c == ']') {
            depth += c == '[' ? 1 : -1;
        } else if (c == '\n' && depth == 0) {
            return from;
        }
    }
    return text.size();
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
    // Node providers put API keys in their URLs.
    const bool secret = may_hold_secrets(plan.more) || std::ranges::any_of(plan.beacon_nodes, [](const std::string& url) {
                            return !net::secrets_of(url).empty();
                        });
    const fs::path file = layout.file_of(plan.part);
    HOLDFAST_TRY(make_folder_at(layout.data_of(plan.part), Access::kPrivate));
    if (layout.is_system()) {
        HOLDFAST_TRY(change_owner(layout.data_of(plan.part), kInstanceUser));
    }
    HOLDFAST_TRY(write_part(file, render_instance(layout, plan), secret ? Access::kPrivate : Access::kPublic));
    return secret && layout.is_system() ? change_owner(file, kInstanceUser) : Result<void>{success()};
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
    const instance::NodeList configured{option_list(options, "beacon-nodes"), threshold_in(options)};
    const Result<instance::NodeList> nodes = instance::read_stored_nodes(option_text(options, "data-dir"), configured);
    if (!nodes || nodes.value() == configured) return options;  // the instance reports a damaged file
    options["beacon-nodes"] = {OptionValue::Form::kList, nodes.value().urls};
    options.erase(kThresholdOption);
    if (nodes.value().threshold > 0) options[kThresholdOption] = threshold_value(nodes.value().threshold);
    return options;
}

std::string value_in(const fs::path& file, const std::string& key) {
    const auto text = read_file(file.string(), kPartBytesMax);
    const std::size_t line = text ? find_line(text.value(), key) : std::string::npos;
    if (line == std::string::npos) return {};
    const std::string rest = text.value().substr(line, text.value().find('\n', line) - line);
    const std::size_t open = rest.find('"');
    if (open == std::string::npos) return {};
    std::string value;
    for (std::size_t at = open + 1; at < rest.size(); ++at) {
        if (rest[at] == '"') return value;
        if (rest.compare(at, 2, "\\\"") == 0 || rest.compare(at, 2, "\\\\") == 0) ++at;
        value += rest[at];
    }
    return {};
}

Result<void> set_value_in(const fs::path& file, const std::string& key, const std::string& value) {
    HOLDFAST_TRY(std::string text, read_file(file.string(), kPartBytesMax));
    const std::string line = value.empty() ? "" : key + " = " + value;
    const std::size_t from = find_line(text, key);
    if (from == std::string::npos) {
        if (value.empty()) return success();
        if (!text.empty() && !text.ends_with('\n')) text += '\n';
        // Insert before the first table; otherwise the key would belong to that table.
        const std::size_t table = text.starts_with('[') ? 0 : text.find("\n[") + 1;
        text.insert(table == 0 && !text.starts_with('[') ? text.size() : table, line + "\n");
    } else {
        text.replace(from, end_of_value(text, from) - from + (value.empty() ? 1 : 0), line);
    }
    struct stat before {};
    const bool known = ::stat(file.c_str(), &before) == 0;
    HOLDFAST_TRY(write_private_file(file.string(), text));
    const bool kept = known && ::chown(file.c_str(), before.st_uid, before.st_gid) == 0 &&
                      ::chmod(file.c_str(), before.st_mode & 07777U) == 0;
    if (kept) return success();
    return failure(ErrorCode::kIo, "cannot restore the owner and permissions of " + file.string());
}

}  // namespace holdfast::cli
