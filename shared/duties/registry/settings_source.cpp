#include "shared/duties/registry/settings_source.hpp"

#include <algorithm>
#include <map>
#include <new>
#include <utility>
#include <vector>

#include "shared/base/file.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/proposer_config.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::duties {

namespace {

constexpr std::size_t kChangedAddressesShownMax = 5;

std::string_view without_leading_space(std::string_view text) {
    return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

// Only white space and comments.
bool is_blank_source(std::string_view text) {
    for (text = without_leading_space(text); text.starts_with('#'); text = without_leading_space(text)) {
        text.remove_prefix(std::min(text.find('\n'), text.size()));
    }
    return text.empty();
}

// YAML that is cut off there is still valid.
bool ends_after_field_name(std::string_view text) {
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    return text.ends_with(':') && text.find('#', text.rfind('\n') + 1) == std::string_view::npos;
}

}  // namespace

bool is_url(std::string_view source) { return net::Url{source}.is_http_or_https(); }

std::string shown_source(const std::string& source) { return is_url(source) ? net::redact(source) : source; }

ProposerFile parse_proposer_settings(std::string_view text, const std::string& name, Problems& problems) {
    if (signing::is_proposer_config(text)) {
        signing::ProposerConfig config = signing::parse_proposer_config(text, name, problems);
        return {.by_key = std::move(config.by_key),
                .defaults = config.defaults,
                .warnings = std::move(config.warnings),
                .has_values = config.has_values};
    }
    if (without_leading_space(text).starts_with('{')) {
        problems.push_back(name + ": the JSON has neither proposer_config nor default_config");
        return {};
    }
    return parse_proposer_file(text, name + ": ", problems);
}

bool has_settings(const ProposerFile& file) {
    return file.has_values || !file.builders.empty() || !file.defaults.empty() ||
           std::ranges::any_of(file.by_key, [](const auto& entry) { return !entry.second.empty(); });
}

bool copy_has_settings(const std::string& data_dir, const std::string& source) {
    if (data_dir.empty()) return false;
    const Result<std::string> text = read_text_file(last_good_path(data_dir, source), kSettingsSourceBytesMax);
    if (!text) return text.error().code != ErrorCode::kNotFound;
    Problems problems;
    return has_settings(parse_proposer_settings(text.value(), "", problems)) || !problems.empty();
}

Result<ProposerFile> parse_followed_settings(std::string_view text, const std::string& name,
                                             const std::function<bool()>& replaces_settings) {
    const auto empty = [&name](const char* detail) {
        return failure(
            ErrorCode::kInvalidArgument,
            name + " is empty" + detail + "; restore it, or to have no settings, write [keys] or proposer_config: {}");
    };
    try {
        const bool is_blank = is_blank_source(text) && in_force(SafetyRule::kEmptySettingsRejected);
        if (is_blank && (without_leading_space(text).empty() || replaces_settings())) return empty("");
        Problems problems;
        ProposerFile file = parse_proposer_settings(text, name, problems);
        if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, problems.front());
        if (file.by_key.empty() || has_settings(file)) return file;
        if (ends_after_field_name(text)) return empty(": it ends before its first value");
        if (replaces_settings()) return empty(": it lists keys but no settings");
        return file;
    } catch (const std::bad_alloc&) {
        return failure(ErrorCode::kInvalidArgument, name + " is too large for the available memory");
    }
}

std::string describe_fee_recipient_changes(const FeeRecipients& before, const FeeRecipients& after) {
    std::map<std::optional<Address>, std::size_t> counts;
    for (std::size_t i = 0; i < std::min(before.size(), after.size()); ++i) {
        if (before[i] != after[i]) ++counts[after[i]];
    }
    if (counts.empty()) return "no fee recipient changed";
    std::string text = "new fee recipients: ";
    std::size_t shown = 0;
    for (const auto& [address, count] : counts) {
        if (shown == kChangedAddressesShownMax) return text + ", and " + std::to_string(counts.size() - shown) + " more";
        text.append(shown++ == 0 ? "" : ", ").append(address ? to_hex(*address) : "the beacon nodes' default");
        text.append(" for ").append(std::to_string(count)).append(count == 1 ? " key" : " keys");
    }
    return text;
}

}  // namespace holdfast::duties
