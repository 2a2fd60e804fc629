// What blocks are to be like, put together from options and the file of single keys.
#include <algorithm>
#include <filesystem>
#include <iterator>

#include "instance/settings.hpp"
#include "shared/signing/key_storage.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kBuildersMax = 64;  // MAX_BUILDER_ENTRIES of the Beacon API

std::string without_slash(std::string url) {
    while (url.ends_with('/')) url.pop_back();
    return url;
}

template <class T>
std::optional<T> take(const std::string& name, const Result<T>& parsed, std::vector<std::string>& problems) {
    if (parsed) return parsed.value();
    problems.push_back(name + ": " + parsed.error().message);
    return std::nullopt;
}

// Those that are named by their URL alone, after those of the file.
void add_builders(const Settings& settings, duties::ProposerSettings& proposers, std::vector<std::string>& problems) {
    for (const std::string& url : settings.builder_urls) {
        const std::optional<duties::ExternalBuilder> builder = take("builder-urls", duties::builder_at(url), problems);
        if (builder) proposers.builders.push_back(*builder);
    }
    if (proposers.builders.size() > kBuildersMax) problems.emplace_back("builder-urls: there can be 64 builders at most");
    if (!proposers.builders.empty() && !settings.builder) {
        problems.emplace_back("builder: builders are named, but not used; add --builder, or take them out");
    }
}

// What the folder of keys says of them.
void read_key_settings(Settings& settings, std::vector<std::string>& problems) {
    const std::filesystem::path file = std::filesystem::path{settings.keystores} / signing::kKeySettingsFile;
    std::error_code error;
    if (settings.keystores.empty() || !std::filesystem::exists(file, error)) return;
    std::vector<std::string> of_file;
    duties::ProposerFile own = duties::read_proposer_file(file.string(), of_file);
    if (!own.builders.empty()) of_file.push_back(file.string() + ": builders: name them in --proposer-settings");
    for (const std::string& problem : of_file) problems.push_back("keystores: " + problem);
    settings.proposers.by_key = std::move(own.by_key);
    settings.disabled_keys = std::move(own.disabled);
}

void read_proposer_settings(Settings& settings, std::vector<std::string>& problems) {
    if (settings.proposer_settings.empty()) return;
    std::vector<std::string> of_file;
    duties::ProposerFile file = duties::read_proposer_file(settings.proposer_settings, of_file);
    for (const std::string& problem : of_file) problems.push_back("proposer-settings: " + problem);
    for (auto& [key, choice] : file.by_key) {
        duties::ProposerChoice& known = settings.proposers.by_key[key];
        choice.fill_up(known);
        known = choice;
    }
    std::ranges::copy(file.disabled, std::back_inserter(settings.disabled_keys));
    settings.proposers.builders = std::move(file.builders);
    settings.proposers.use_builder = file.defaults.builder.value_or(settings.builder);
    file.defaults.fill_up(settings.proposers.otherwise);
    settings.proposers.otherwise = file.defaults;
}

}  // namespace

std::vector<std::string> read_proposers(Settings& settings) {
    std::vector<std::string> problems;
    duties::ProposerSettings& proposers = settings.proposers;
    proposers = {};
    if (!settings.fee_recipient.empty()) {
        proposers.otherwise.fee_recipient =
            take("fee-recipient", duties::parse_fee_recipient(settings.fee_recipient), problems);
    }
    if (!settings.graffiti.empty()) {
        proposers.otherwise.graffiti = take("graffiti", duties::parse_graffiti(settings.graffiti), problems);
    }
    if (settings.gas_limit > 0) proposers.otherwise.gas_limit = settings.gas_limit;
    proposers.use_builder = settings.builder;
    proposers.of_cluster = settings.distributed;
    proposers.builder_boost_factor = settings.builder_boost_factor;
    proposers.builder_min_bid = settings.builder_min_bid;
    settings.disabled_keys.clear();
    read_key_settings(settings, problems);
    read_proposer_settings(settings, problems);
    add_builders(settings, proposers, problems);
    return problems;
}

std::vector<std::size_t> Settings::proposal_node_indices() const {
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < beacon_nodes.size(); ++i) {
        const auto same = [&](const std::string& url) { return without_slash(url) == without_slash(beacon_nodes[i]); };
        if (std::ranges::any_of(proposal_nodes, same)) indices.push_back(i);
    }
    return indices;
}

}  // namespace holdfast::instance
