#include "instance/registry/registry_comparison.hpp"

#include <json/value.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/tick.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kPageTimeout = std::chrono::seconds{5};
constexpr Duration kComparisonPause = std::chrono::seconds{1};
constexpr std::size_t kPagesMax = 2'500;

std::string fee_recipient_text(const duties::ProposerChoice& settings) {
    return settings.fee_recipient ? to_hex(*settings.fee_recipient) : "no address";
}

// The next four texts are hashed into digests that the instances of a pair compare: rewording them reports a false difference
// during an upgrade.
std::string builder_setting_text(const duties::ProposerChoice& settings) {
    if (!settings.builder.value_or(false)) return "no builder";
    const std::uint64_t factor = settings.builder_boost_factor.value_or(duties::ProposerSettings{}.builder_boost_factor);
    return "a builder with boost factor " + std::to_string(factor);
}

std::string builder_list_text(const std::vector<duties::ExternalBuilder>& builders) {
    std::string text;
    for (const duties::ExternalBuilder& builder : builders) {
        text.append("\n").append(net::origin(builder.url));
        for (const std::optional<std::uint64_t>& term :
             {std::optional{builder.max_execution_payment.value_or(0)}, builder.min_bid, builder.boost_factor}) {
            text.append(" ").append(term ? std::to_string(*term) : "-");
        }
    }
    return text;
}

std::string gas_limit_text(const duties::ProposerChoice& settings) {
    const bool applies = settings.gas_limit && settings.gas_limit_source != duties::GasLimitSource::kSchedule;
    return applies ? std::to_string(*settings.gas_limit) : "the default";
}

std::string quoted_graffiti(const duties::ProposerChoice& settings) { return '"' + duties::printable_graffiti(settings) + '"'; }

struct ComparedSetting {
    const char* drift_name;
    std::string (*text)(const duties::ProposerChoice&);
};

constexpr std::array kComparedSettings{
    ComparedSetting{"fee_recipients", fee_recipient_text}, ComparedSetting{"builder", builder_setting_text},
    ComparedSetting{"gas_limit", gas_limit_text}, ComparedSetting{"graffiti", quoted_graffiti}};

std::string digest_of_text(const std::string& text) {
    return to_hex(ethereum::sha256(std::span{reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}));
}

duties::ProposerChoice read_entry_settings(const Json::Value& entry) {
    duties::ProposerChoice settings;
    if (const Result<Address> address = parse_hex<Address>(text_in(entry, "fee_recipient"))) {
        settings.fee_recipient = address.value();
    }
    if (entry.isMember("gas_limit")) settings.gas_limit = number_in(entry, "gas_limit");
    if (const auto source = signing::parse_gas_limit_source(text_in(entry, "gas_limit_source")))
        settings.gas_limit_source = source.value();
    settings.builder = bool_in(entry, "builder");
    if (entry.isMember("builder_boost_factor")) settings.builder_boost_factor = number_in(entry, "builder_boost_factor");
    const std::string text = text_in(entry, "graffiti");
    const Result<Root> graffiti = text.size() > Root::kSize ? parse_hex<Root>(text) : duties::parse_graffiti(text);
    if (graffiti) settings.graffiti = graffiti.value();
    return settings;
}

std::array<std::string, 4> setting_digests(const healthcheck::Configuration& configuration) {
    return {configuration.fee_recipients, configuration.builder, configuration.gas_limit, configuration.graffiti};
}

}  // namespace

// The keys themselves have a digest of their own.
void SettingDigests::add(const duties::ValidatorRegistry& registry, const PublicKey& key) {
    duties::RegistryEntry entry = registry.find(key);
    duties::ProposerChoice& settings = entry.settings;
    // Earlier releases leave a cluster lock's values out of the digests, and must still pair with this one.
    if (entry.origins.fee_recipient == duties::SettingOrigin::kClusterLock) {
        const duties::ProposerChoice local = registry.find_local(key).settings;
        settings.fee_recipient = local.fee_recipient;
        settings.gas_limit = local.gas_limit;
    }
    recipients_.emplace_hint(recipients_.end(), key, settings.fee_recipient);
    builders_.append(builder_setting_text(settings)).push_back('\n');
    if (settings.builder_config) {
        const duties::BidTerms terms = registry.proposers().bid_terms(registry.validator_key(key));
        builders_ +=
            std::to_string(terms.min_bid) + " " + std::to_string(terms.boost_factor) + builder_list_text(terms.builders);
    }
    gas_limits_.append(gas_limit_text(settings)).push_back('\n');
    graffiti_.append(quoted_graffiti(settings)).push_back('\n');
}

void SettingDigests::write_to(const duties::ValidatorRegistry& registry, healthcheck::Configuration& configuration) const {
    const duties::ProposerSettings& proposers = registry.proposers();
    configuration.fee_recipients = healthcheck::digest_of_fee_recipients(recipients_);
    configuration.builder =
        digest_of_text(builders_ + std::to_string(proposers.builder_min_bid) + builder_list_text(proposers.builders));
    configuration.gas_limit = digest_of_text(gas_limits_);
    configuration.graffiti = digest_of_text(graffiti_);
}

std::string render_validators(const duties::ValidatorRegistry& registry, const std::optional<PublicKey>& after) {
    std::vector<PublicKey> keys = registry.keys(after, kValidatorsPerPage + 1);
    const bool more = keys.size() > kValidatorsPerPage;
    if (more) keys.pop_back();
    JsonWriter json;
    json.object([&] {
        json.list("validators", keys,
                  [&](const PublicKey& key) { json.object([&] { duties::write_entry(json, registry.find(key)); }); });
        json.member("more", more);
    });
    return json.take_line();
}

Result<std::optional<PublicKey>> compare_page(const duties::ValidatorRegistry& registry, const std::string& page,
                                              DifferenceExamples& examples) {
    HOLDFAST_TRY(const Json::Value root, parse_object(page));
    std::optional<PublicKey> last;
    for (const Json::Value& entry : items(part(root, "validators"))) {
        HOLDFAST_TRY(const PublicKey key, parse_hex<PublicKey>(text_in(entry, "pubkey")));
        last = key;
        const duties::RegistryEntry ours = registry.find(key);
        if (ours.location == duties::KeyLocation::kUnknown || ours.status != duties::KeyStatus::kEnabled) continue;
        const duties::ProposerChoice theirs = read_entry_settings(entry);
        for (const ComparedSetting& setting : kComparedSettings) {
            if (examples.contains(setting.drift_name) || setting.text(ours.settings) == setting.text(theirs)) continue;
            examples.emplace(setting.drift_name, "validator " + to_hex(key) + " has " + setting.text(ours.settings) +
                                                     " at the secondary, " + setting.text(theirs) + " at the primary");
        }
    }
    return bool_in(root, "more") ? last : std::nullopt;
}

Task<Result<DifferenceExamples>> RegistryComparison::find_examples() const {
    DifferenceExamples examples;
    std::optional<PublicKey> after;
    for (std::size_t page = 0; page < kPagesMax; ++page) {
        net::HttpRequest request;
        request.url = primary_url + "/v1/validators" + (after ? "?after=" + to_hex(*after) : "");
        const Result<net::HttpResponse> response = co_await http.send(std::move(request), clock.steady() + kPageTimeout);
        if (!response) co_return response.error();
        if (!response.value().ok()) {
            co_return failure(response.value().status == 404 ? ErrorCode::kNotFound : ErrorCode::kUnavailable,
                              "/v1/validators returned status " + std::to_string(response.value().status));
        }
        const Result<std::optional<PublicKey>> last = compare_page(registry, response.value().body, examples);
        if (!last) co_return last.error();
        after = last.value();
        if (!after || examples.size() == kComparedSettings.size()) break;
    }
    co_return examples;
}

Task<void> RegistryComparison::run(const healthcheck::Configuration& ours, const Peer& peer,
                                   std::function<void(DifferenceExamples)> on_examples) const {
    std::array<std::array<std::string, 4>, 2> explained;
    std::array<std::array<std::string, 4>, 2> previous;
    for (;;) {
        co_await sleep_until(clock, next_aligned_tick(clock.steady(), kComparisonPause));
        const std::optional<healthcheck::HealthDocument>& primary = peer.document().health;
        if (!primary || primary->configuration.keys.empty()) continue;
        const std::array<std::array<std::string, 4>, 2> digests{setting_digests(ours), setting_digests(primary->configuration)};
        const bool is_steady = std::exchange(previous, digests) == digests;
        // While changes are still arriving, reading all pages would only explain a difference that is about to end.
        const bool is_changing = !is_steady && ours.key_count > kValidatorsPerPage && digests[0] != digests[1];
        if (digests == explained || is_changing) continue;
        Result<DifferenceExamples> examples = DifferenceExamples{};
        if (digests[0] != digests[1]) examples = co_await find_examples();
        if (examples || examples.error().code == ErrorCode::kNotFound) explained = digests;
        on_examples(examples ? std::move(examples).value() : DifferenceExamples{});
    }
}

}  // namespace holdfast::instance
