// Renders the TOML configuration files of protectors and instances, and edits single values in them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "shared/base/options_file.hpp"
#include "shared/base/result.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

struct ProtectorPlan {
    std::string name;
    std::string listen{};  // empty: the address in its URL
};
[[nodiscard]] std::string render_protector(const Layout& layout, const ProtectorPlan& plan);

// Days of earnings that a new instance records, unless its options override it.
inline constexpr int kSetupEarningsDays = 400;

struct InstancePlan {
    std::string part;  // "primary", "secondary"; also its name in the cluster
    std::vector<std::string> beacon_nodes{};
    std::string fee_recipient{};  // empty: none
    std::string listen{};         // empty: the default
    std::string control_listen{};
    std::string primary{};  // for a secondary: the primary's control URL
    OptionValues more{};    // further options
};
[[nodiscard]] std::string render_instance(const Layout& layout, const InstancePlan& plan);

// The file is private, because URLs with secrets may be added later.
[[nodiscard]] Result<void> write_instance_file(const Layout& layout, const InstancePlan& plan);
[[nodiscard]] Result<void> write_protector_file(const Layout& layout, const ProtectorPlan& plan);

// The items of a list option, which may also be one string with commas.
[[nodiscard]] std::vector<std::string> option_list(const OptionValues& options, const std::string& name);

// An instance's options, with the beacon nodes that `holdfast set` has stored in place of the file's.
[[nodiscard]] Result<OptionValues> read_instance_options(const std::filesystem::path& file);
[[nodiscard]] OptionValues with_stored_nodes(OptionValues options);

// Fails with the first problem of the file.
[[nodiscard]] Result<protection::Cluster> read_cluster_file(const std::filesystem::path& file);

// Empty if the option is missing or the file is invalid.
[[nodiscard]] std::string value_in(const std::filesystem::path& file, const std::string& key);
// edit_options_file() for one option.
[[nodiscard]] Result<void> set_value_in(const std::filesystem::path& file, const std::string& key, const std::string& value);

}  // namespace holdfast::cli
