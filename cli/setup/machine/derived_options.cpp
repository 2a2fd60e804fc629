#include "cli/setup/machine/derived_options.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string_view>

#include "cli/setup/machine/machine_files.hpp"
#include "shared/base/file.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kOptionFileBytesMax = 64U << 20U;

// Only the exceptions are listed, so that a new option is inherited.
constexpr std::array<std::string_view, 14> kPerInstanceOptions{"instance",
                                                               "first-pairing-secret-file",
                                                               "expect-secondary",
                                                               "cluster",
                                                               "certificate",
                                                               "key",
                                                               "listen",
                                                               "control-listen",
                                                               "control-socket",
                                                               "keymanager-listen",
                                                               "keymanager-token-file",
                                                               "keymanager-no-token",
                                                               "clients-listen",
                                                               "data-dir"};
constexpr std::array<std::string_view, 7> kPerMachineOptions{"keystores",      "passwords",   "password-file", "ca",
                                                             "worker-threads", "dv-node-dir", "cluster-node"};
constexpr std::array<std::string_view, 2> kBeaconNodeOptions{"attestation-threshold", "proposal-nodes"};
// FILE or URL.
constexpr std::array<std::string_view, 2> kFollowed{"proposer-settings", "fee-recipient-file"};
// FILE, or `URL FILE`.
constexpr std::array<std::string_view, 9> kNameFiles{
    "remote-signer-keys",   "remote-signer-login", "remote-signer-ca",    "remote-signer-certificate", "remote-signer-key",
    "stakewise-relayer-ca", "stakewise-lock",      "pairing-secret-file", "first-pairing-secret-file"};

template <class Names>
bool is_among(const Names& names, std::string_view name) {
    return std::ranges::find(names, name) != names.end();
}

// The offset of a file path in one item of the option, if any. The path extends to the end of the item.
std::optional<std::size_t> start_of_path(const std::string& option, const std::string& item) {
    if (option == "remote-signer-headers") {
        const std::size_t sign = item.find('=');
        return sign != std::string::npos && item.compare(sign, 2, "=@") == 0 ? std::optional{sign + 2} : std::nullopt;
    }
    if (is_among(kFollowed, option) && !item.empty() && !duties::is_url(item)) return 0;
    if (!is_among(kNameFiles, option) || item.empty() || (option == "remote-signer-keys" && item.starts_with("0x")))
        return std::nullopt;
    const bool for_one_url = net::Url{item}.is_http_or_https();
    return for_one_url ? item.find_first_not_of(' ', item.find(' ')) : 0;
}

// `replace` gets a name that is unique among the options, and the file's content; it returns the new path.
using ReplacePath = std::function<Result<std::string>(const std::string& name, const std::string& content)>;

Result<OptionValues> replace_paths(OptionValues options, const fs::path& base, const ReplacePath& replace) {
    for (auto& [option, value] : options) {
        for (std::size_t i = 0; i < value.items.size(); ++i) {
            std::string& item = value.items[i];
            const std::size_t from = start_of_path(option, item).value_or(std::string::npos);
            if (from == std::string::npos) continue;
            const fs::path path = base / item.substr(from);
            const Result<std::string> content = read_file(path.string(), kOptionFileBytesMax);
            if (!content) return with_context(option, content.error());
            std::string name = option;
            name.append("-").append(std::to_string(i + 1)).append(path.extension().string());
            HOLDFAST_TRY(const std::string replaced, replace(name, content.value()));
            item.erase(from).append(replaced);
        }
    }
    return options;
}

}  // namespace

OptionValues options_for_standby(OptionValues primary) {
    std::erase_if(primary, [](const auto& option) {
        return is_among(kPerInstanceOptions, option.first) || option.first == "history" || option.first == "earnings-days";
    });
    return primary;
}

OptionValues options_for_secondary(OptionValues primary) {
    std::erase_if(primary, [](const auto& option) {
        const std::string& name = option.first;
        return is_among(kPerInstanceOptions, name) || is_among(kPerMachineOptions, name) ||
               is_among(kBeaconNodeOptions, name) || name.starts_with("beacon-node");
    });
    return primary;
}

std::vector<std::string> options_to_review(const OptionValues& primary) {
    std::vector<std::string> names;
    for (const auto& [name, value] : primary) {
        if (is_among(kBeaconNodeOptions, name) || name.starts_with("beacon-node-") || name == "keymanager-listen")
            names.push_back(name);
    }
    return names;
}

std::vector<std::string> notes_on_followed(const OptionValues& options) {
    std::vector<std::string> notes;
    for (const std::string_view option : kFollowed) {
        const std::string source = option_text(options, option);
        if (source.empty()) continue;
        std::string note = "`";
        note.append(option).append("`: ");
        if (duties::is_url(source)) {
            note.append("the secondary's machine must reach ").append(duties::shown_source(source)).append(" too");
        } else {
            note.append("the primary passes each change of ").append(source).append(" on to the secondary");
        }
        notes.push_back(std::move(note));
    }
    return notes;
}

Result<void> check_option_files(const OptionValues& options) {
    HOLDFAST_TRY(
        replace_paths(options, {}, [](const std::string& name, const std::string&) { return Result<std::string>{name}; }));
    return success();
}

Result<OptionValues> copy_option_files(OptionValues options, const fs::path& base, const fs::path& folder,
                                       const fs::path& prefix) {
    return replace_paths(std::move(options), base,
                         [&](const std::string& name, const std::string& content) -> Result<std::string> {
                             HOLDFAST_TRY(make_folder_at(folder, Access::kPrivate));
                             HOLDFAST_TRY(write_private_file((folder / name).string(), content));
                             return (prefix / name).string();
                         });
}

}  // namespace holdfast::cli
