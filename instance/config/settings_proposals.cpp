// Feeds the validator registry with the options, and with the files that are checked before the start.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "instance/config/settings.hpp"
#include "shared/base/file.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/key_storage.hpp"

namespace holdfast::instance {

namespace {

template <class T>
std::optional<T> take(const std::string& name, const Result<T>& parsed, std::vector<std::string>& problems) {
    if (parsed) return parsed.value();
    problems.push_back(name + ": " + parsed.error().message);
    return std::nullopt;
}

duties::ProposerOptions read_proposer_options(const Settings& settings, std::vector<std::string>& problems) {
    duties::ProposerOptions options;
    duties::ProposerChoice& defaults = options.defaults;
    if (!settings.fee_recipient.empty()) {
        defaults.fee_recipient = take("fee-recipient", duties::parse_fee_recipient(settings.fee_recipient), problems);
    }
    if (!settings.graffiti.empty()) defaults.graffiti = take("graffiti", duties::parse_graffiti(settings.graffiti), problems);
    if (settings.gas_limit > 0) defaults.gas_limit = settings.gas_limit;
    if (settings.strict_fee_recipient) defaults.strict_fee_recipient = true;
    defaults.builder = settings.builder;
    defaults.builder_boost_factor = settings.builder_boost_factor;
    defaults.gas_limit_source = settings.gas_limit_source;
    if (!settings.builder_urls.empty())
        options.builders = take("builder-urls", signing::parse_builder_urls(settings.builder_urls), problems);
    options.fee_recipient_file = settings.fee_recipient_file;
    options.builder_min_bid = settings.builder_min_bid;
    options.behind_middleware = settings.distributed;
    return options;
}

void read_key_settings(Settings& settings, std::vector<std::string>& problems) {
    const std::filesystem::path file = signing::normal_folder(settings.keystores) / signing::kKeySettingsFile;
    std::error_code error;
    if (settings.keystores.empty() || !std::filesystem::exists(file, error)) return;
    std::vector<std::string> of_file;
    const duties::ProposerFile own = duties::read_proposer_file(file.string(), of_file);
    if (!own.builders.empty()) of_file.push_back(file.string() + ": builders: move this section to --proposer-settings");
    if (!of_file.empty() && can_use_copy(settings, file.string())) return;
    for (const std::string& problem : of_file) problems.push_back("keystores: " + problem);
    settings.initial_registry.add_folder_settings(own.by_key, own.disabled);
}

// A URL is fetched during the start.
duties::ProposerFile read_proposer_settings(const Settings& settings, std::vector<std::string>& problems) {
    if (settings.proposer_settings.empty() || duties::is_url(settings.proposer_settings)) return {};
    const std::string& path = settings.proposer_settings;
    const Result<std::string> text = read_text_file(path, duties::kSettingsSourceBytesMax);
    const auto replaces = [&] { return duties::copy_has_settings(settings.data_dir, path); };
    Result<duties::ProposerFile> file = text ? duties::parse_followed_settings(text.value(), path, replaces) : text.error();
    const std::size_t builders = file ? file.value().builders.size() : 0;
    if (can_use_copy(settings, path) && (!file || !builders_problem(settings, builders).empty())) return {};
    if (file) return std::move(file).value();
    problems.push_back("proposer-settings: " + file.error().message);
    return {};
}

void check_source_url(const std::string& option, const std::string& source, std::vector<std::string>& problems) {
    if (!duties::is_url(source)) return;
    if (const Result<void> valid = net::check_url(source); !valid) problems.push_back(option + ": " + valid.error().message);
}

}  // namespace

bool can_use_copy(const Settings& settings, const std::string& source) {
    std::error_code error;
    return !settings.check && !settings.data_dir.empty() &&
           std::filesystem::exists(duties::last_good_path(settings.data_dir, source), error);
}

std::optional<WallTime> date_option(const Settings& settings, const std::string& name, WallTime now) {
    const auto source = settings.option_sources.find(name);
    if (source == settings.option_sources.end()) return std::nullopt;
    std::error_code error;
    const auto modified = std::filesystem::last_write_time(source->second, error);
    if (error) return now;
    return std::min<WallTime>(now, std::chrono::time_point_cast<Duration>(std::chrono::file_clock::to_sys(modified)));
}

keymanager::OptionDates date_options(const Settings& settings, WallTime now) {
    keymanager::OptionDates dates;
    for (const keymanager::Setting setting : keymanager::kSettings) {
        std::string name{setting == keymanager::Setting::kBuilderConfig ? "builder-urls" : to_string(setting)};
        std::ranges::replace(name, '_', '-');
        if (const std::optional<WallTime> date = date_option(settings, name, now)) dates[setting] = *date;
    }
    return dates;
}

std::string builders_problem(const Settings& settings, std::size_t builders_in_file) {
    const auto listed = signing::parse_builder_urls(settings.builder_urls);
    const std::size_t count = builders_in_file + (listed ? listed.value().size() : 0);
    if (count > signing::kBuildersMax) return "builder-urls: at most 64 builders are allowed";
    return {};
}

std::vector<std::string> read_proposers(Settings& settings) {
    std::vector<std::string> problems;
    settings.initial_registry = {};
    settings.initial_registry.set_options(read_proposer_options(settings, problems));
    check_source_url("proposer-settings", settings.proposer_settings, problems);
    check_source_url("fee-recipient-file", settings.fee_recipient_file, problems);
    read_key_settings(settings, problems);
    duties::ProposerFile file = read_proposer_settings(settings, problems);
    std::string problem = builders_problem(settings, file.builders.size());
    if (!problem.empty()) problems.push_back(std::move(problem));
    settings.initial_registry.set_proposer_file(std::move(file));
    return problems;
}

std::vector<std::size_t> Settings::proposal_node_indices() const {
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < beacon_nodes.size(); ++i) {
        const auto same = [&](const std::string& url) {
            return net::without_trailing_slashes(url) == net::without_trailing_slashes(beacon_nodes[i]);
        };
        if (std::ranges::any_of(proposal_nodes, same)) indices.push_back(i);
    }
    return indices;
}

}  // namespace holdfast::instance
