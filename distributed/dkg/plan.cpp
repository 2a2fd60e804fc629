#include "distributed/dkg/plan.hpp"

#include <toml++/toml.h>

#include <algorithm>
#include <array>
#include <set>

#include "distributed/lock/enr.hpp"
#include "shared/base/text.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/certificates.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kPlannedNodesMin = 3;
constexpr std::size_t kNameBytesMax = 256;

// The identity without its signature.
std::string signed_text(Participant participant) {
    participant.link.signature = {};
    return render_identity(participant);
}

Error identity_error(const Participant& participant, const std::string& what) {
    const std::string who = participant.link.urls.empty() ? "a node" : participant.link.urls.front();
    return failure(ErrorCode::kRefused, who + ": " + what);
}

// Reads the [plan] table.
class PlanReader {
public:
    PlanReader(const toml::table& table, std::string file_name, Problems& problems)
        : table_{table}, file_{std::move(file_name)}, problems_{problems} {}

    CeremonyPlan read() {
        CeremonyPlan plan;
        ClusterPlan& cluster = plan.cluster;
        cluster.name = text("name");
        plan.uuid = text("uuid");
        cluster.now = WallTime{std::chrono::seconds{number("time")}};
        cluster.threshold = number("threshold");
        if (table_.contains("old-lock")) plan.old_lock = bytes<Root>("old-lock");
        if (!plan.old_lock || table_.contains("validators")) {
            const std::uint64_t validators = number("validators");
            cluster.fork_version = bytes<ForkVersion>("fork-version");
            cluster.gas_limit = number("gas-limit");
            const auto compounding = take("compounding").value_exact<bool>();
            if (!compounding) report("compounding", "expected true or false");
            cluster.compounding = compounding.value_or(false);
            if (table_.contains("deposit-amounts")) cluster.deposit_ether = numbers("deposit-amounts");
            cluster.registration_time = number("registration-time");
            if (validators == 0 || validators > kPlannedValidatorsMax)
                report("validators", "expected a number from 1 to " + std::to_string(kPlannedValidatorsMax));
            else
                cluster.addresses.resize(validators);
            read_addresses("fee-recipient", &ValidatorAddresses::fee_recipient, cluster.addresses);
            read_addresses("withdrawal", &ValidatorAddresses::withdrawal, cluster.addresses);
        }
        for (const auto& [key, value] : table_) {
            if (!known_.contains(std::string{key.str()})) report(key.str(), "unknown setting");
        }
        return plan;
    }

private:
    const toml::table& table_;
    std::string file_;
    Problems& problems_;
    std::set<std::string> known_;

    void report(std::string_view name, const std::string& what) {
        problems_.push_back(file_ + ": plan: " + std::string{name} + ": " + what);
    }
    toml::node_view<const toml::node> take(const char* name) {
        known_.insert(name);
        return table_[name];
    }
    std::string text(const char* name) {
        const auto value = take(name).value_exact<std::string>();
        if (!value) report(name, "expected a string");
        return value.value_or("");
    }
    std::uint64_t number(const char* name) {
        const auto value = take(name).value_exact<std::int64_t>();
        const bool valid = value && *value >= 0 && *value <= std::int64_t{1} << 33U;  // large enough for a Unix time
        if (!valid) report(name, "expected a number");
        return valid ? static_cast<std::uint64_t>(*value) : 0;
    }
    std::vector<std::uint64_t> numbers(const char* name) {
        std::vector<std::uint64_t> values;
        const toml::array* list = take(name).as_array();
        for (std::size_t i = 0; list != nullptr && i < list->size(); ++i) {
            const auto value = (*list)[i].value_exact<std::int64_t>();
            if (value && *value >= 0) values.push_back(static_cast<std::uint64_t>(*value));
        }
        if (list == nullptr || list->empty() || values.size() != list->size()) report(name, "expected a list of whole numbers");
        return values;
    }
    template <class Bytes>
    Bytes bytes(const char* name) {
        const auto value = parse_hex<Bytes>(take(name).value_exact<std::string>().value_or(""));
        if (!value) report(name, "expected 0x and " + std::to_string(2 * Bytes::kSize) + " hexadecimal digits");
        return value ? value.value() : Bytes{};
    }
    Address address(const char* name, const std::optional<std::string>& text) {
        const auto value = ethereum::parse_address(text.value_or(""));
        if (!value) report(name, value.error().message);
        return value ? value.value() : Address{};
    }
    void read_addresses(const char* name, Address ValidatorAddresses::*field, std::vector<ValidatorAddresses>& validators) {
        const toml::array* list = take(name).as_array();
        if (list != nullptr && list->size() != validators.size())
            return report(name, "expected one address for each validator");
        const Address common = list == nullptr ? address(name, take(name).value_exact<std::string>()) : Address{};
        for (std::size_t i = 0; i < validators.size(); ++i)
            validators[i].*field = list == nullptr ? common : address(name, (*list)[i].value_exact<std::string>());
    }
};

// `links` were parsed from the same text.
Result<std::vector<Participant>> read_participants(const toml::table& root, std::vector<ClusterNode> links,
                                                   const std::string& file_name) {
    std::vector<Participant> all;
    for (ClusterNode& link : links) {
        const toml::table& table = *root["node"][link.index].as_table();
        Participant& each = all.emplace_back();
        each.link = std::move(link);
        each.record = table["record"].value_exact<std::string>().value_or("");
        std::array<std::uint8_t, 33> exchange{};
        const std::string digits = table["exchange"].value_exact<std::string>().value_or("");
        auto key = ethereum::parse_secp256k1_key(exchange);
        if (from_hex(digits, exchange.data(), exchange.size())) key = ethereum::parse_secp256k1_key(exchange);
        if (!key) return with_context(file_name + ": " + each.link.urls.front() + ": exchange", key.error());
        each.exchange = key.value();
        if (const auto valid = check_identity(each); !valid) return with_context(file_name, valid.error());
    }
    return all;
}

struct Parsed {
    toml::table root;
    std::vector<Participant> nodes;
};

std::variant<Parsed, Problems> parse_text(std::string_view text, const std::string& file_name) {
    auto links = parse_nodes(text, file_name, NodesForm::kPlanned);
    if (auto* problems = std::get_if<Problems>(&links)) return std::move(*problems);
    Parsed parsed;
    parsed.root = toml::parse(text, file_name);  // parse_nodes() has accepted it
    auto nodes = read_participants(parsed.root, std::move(std::get<0>(links)), file_name);
    if (!nodes) return Problems{nodes.error().message};
    parsed.nodes = std::move(nodes.value());
    return parsed;
}

std::string line(std::string_view name, const std::string& value) { return std::string{name} + " = " + value + "\n"; }
std::string quoted_line(std::string_view name, const std::string& value) { return line(name, toml_text(value)); }

// A string if all validators have the same address, which earlier releases can read.
std::string address_line(std::string_view name, const std::vector<ValidatorAddresses>& validators,
                         Address ValidatorAddresses::*field) {
    const Address& first = validators.front().*field;
    if (std::ranges::count(validators, first, field) == std::ssize(validators))
        return quoted_line(name, ethereum::checksummed(first));
    std::string list = "[\n";
    for (const ValidatorAddresses& each : validators) list += "  " + toml_text(ethereum::checksummed(each.*field)) + ",\n";
    return line(name, list + "]");
}

}  // namespace

NodeSignature sign_identity(const Participant& participant, std::span<const std::uint8_t, 32> secret) {
    return sign_for_purpose(secret, SignaturePurpose::kIdentity, Root{}, octets_of(signed_text(participant)));
}

Result<ethereum::Secp256k1PublicKey> check_identity(const Participant& participant) {
    const auto key = key_of_record(participant.record);
    if (!key) return identity_error(participant, "record: " + key.error().message);
    if (participant.link.tls()) {
        const auto certificate_info = net::look_at_certificate(participant.link.certificate);
        if (!certificate_info) return identity_error(participant, "certificate: " + certificate_info.error().message);
        // A quote would end the TOML string when the plan is rendered again.
        if (participant.link.certificate.contains('\''))
            return identity_error(participant, "its certificate must not contain a single quote");
        if (certificate_info.value().signs_others)
            return identity_error(participant, "its certificate must not be a CA certificate");
    }
    const std::string text = signed_text(participant);
    if (!verify_for_purpose(key.value(), SignaturePurpose::kIdentity, Root{}, octets_of(text), participant.link.signature))
        return identity_error(participant, "invalid signature: the identity was modified");
    return key.value();
}

std::string render_identity(const Participant& participant) {
    return render_nodes({&participant.link, 1}, NodesForm::kPlanned) + quoted_line("record", participant.record) +
           quoted_line("exchange", [&participant] {
               const auto bytes = ethereum::compress(participant.exchange);
               return to_hex(bytes.data(), bytes.size());
           }());
}

Result<std::vector<Participant>> parse_identities(std::string_view text, const std::string& file_name) {
    auto parsed = parse_text(text, file_name);
    if (const auto* problems = std::get_if<Problems>(&parsed)) return failure(ErrorCode::kMalformed, problems->front());
    return std::move(std::get<Parsed>(parsed).nodes);
}

std::string render_plan(const CeremonyPlan& plan) {
    const ClusterPlan& cluster = plan.cluster;
    const auto seconds = std::chrono::floor<std::chrono::seconds>(cluster.now).time_since_epoch().count();
    std::string text = "[plan]\n";
    text += quoted_line("name", cluster.name);
    text += quoted_line("uuid", plan.uuid);
    text += line("time", std::to_string(seconds));
    text += line("threshold", std::to_string(cluster.threshold));
    if (plan.old_lock) text += quoted_line("old-lock", to_hex(*plan.old_lock));
    if (!plan.reshares()) {
        text += line("validators", std::to_string(cluster.addresses.size()));
        text += quoted_line("fork-version", to_hex(cluster.fork_version));
        text += address_line("fee-recipient", cluster.addresses, &ValidatorAddresses::fee_recipient);
        text += address_line("withdrawal", cluster.addresses, &ValidatorAddresses::withdrawal);
        text += line("gas-limit", std::to_string(cluster.gas_limit));
        text += line("compounding", cluster.compounding ? "true" : "false");
        std::string amounts;
        for (const std::uint64_t ether : cluster.deposit_ether)
            amounts += (amounts.empty() ? "" : ", ") + std::to_string(ether);
        if (!amounts.empty()) text += line("deposit-amounts", "[" + amounts + "]");
        text += line("registration-time", std::to_string(cluster.registration_time));
    }
    for (const Participant& node : plan.nodes) text += "\n" + render_identity(node);
    return text;
}

std::variant<CeremonyPlan, Problems> parse_plan(std::string_view text, const std::string& file_name) {
    auto parsed = parse_text(text, file_name);
    if (auto* problems = std::get_if<Problems>(&parsed)) return std::move(*problems);
    auto& [root, nodes] = std::get<Parsed>(parsed);
    const toml::table* table = root["plan"].as_table();
    if (table == nullptr)
        return Problems{file_name + ": the [plan] table is missing: create a plan with `holdfast distributed plan`"};
    Problems problems;
    CeremonyPlan plan = PlanReader{*table, file_name, problems}.read();
    plan.nodes = std::move(nodes);
    plan.cluster.nodes = plan.nodes.size();
    if (!problems.empty()) return problems;
    for (const std::string& problem : check_plan(plan)) problems.push_back(std::string{file_name} + ": " + problem);
    if (!problems.empty()) return problems;
    return plan;
}

Problems check_plan(const CeremonyPlan& plan) {
    Problems problems;
    const std::size_t nodes = plan.nodes.size();
    const std::size_t threshold = plan.cluster.threshold;
    const std::string numbers = std::to_string(threshold) + " of " + std::to_string(nodes);
    if (nodes < kPlannedNodesMin || nodes > kOperatorsMax)
        problems.push_back("nodes: a cluster needs " + std::to_string(kPlannedNodesMin) + " to " +
                           std::to_string(kOperatorsMax) + ", but the plan has " + std::to_string(nodes));
    if (threshold > nodes) problems.push_back("threshold: " + numbers + " is impossible");
    if (2 * threshold <= nodes)
        problems.push_back(
            "threshold: " + numbers +
            ": two parts of the cluster could sign conflicting attestations, which is slashable; use more than half");
    if (plan.cluster.name.size() > kNameBytesMax || !is_utf8(plan.cluster.name))
        problems.push_back("name: expected at most " + std::to_string(kNameBytesMax) + " bytes of UTF-8");
    if (plan.uuid.size() > 64) problems.emplace_back("uuid: expected at most 64 bytes");
    if (parse_hex<Root>(plan.uuid)) problems.emplace_back("uuid: expected a UUID, not the id of a cluster");
    const auto has_zero = [&plan](Address ValidatorAddresses::*field) {
        return std::ranges::count(plan.cluster.addresses, Address{}, field) > 0;
    };
    if (has_zero(&ValidatorAddresses::withdrawal)) problems.push_back(std::string{"withdrawal: "} + kZeroWithdrawal);
    if (has_zero(&ValidatorAddresses::fee_recipient)) problems.push_back(std::string{"fee-recipient: "} + kZeroFeeRecipient);
    if (const auto valid = check_deposit_amounts(plan.cluster.deposit_ether, plan.cluster.compounding); !valid)
        problems.push_back("deposit-amounts: " + valid.error().message);
    std::set<std::string> seen;
    for (const Participant& node : plan.nodes) {
        const std::string name = "node " + std::to_string(node.link.index);
        const auto key = check_identity(node);
        if (!key) problems.push_back(name + ": " + key.error().message);
        if (key && !seen.insert(to_hex(key.value())).second) problems.push_back(name + " has the ENR key of another node");
        if (key && node.link.tls()) {
            const std::string subject = certificate_name(node.link);
            if (subject != link_name(key.value()) && subject != link_name(node.link.index)) {
                problems.push_back(std::string(name)
                                       .append(": its certificate is for '")
                                       .append(subject)
                                       .append("': keep the nodes' order, or create its identity with --url"));
            }
        }
        if (!seen.insert(to_hex(node.exchange)).second) problems.push_back(name + " has the exchange key of another node");
        for (const std::string& url : node.link.urls) {
            if (!seen.insert(url).second)
                problems.push_back(std::string(name).append(": its URL ").append(url).append(" appears twice"));
        }
        if (node.link.tls() != plan.nodes.front().link.tls())
            problems.push_back(name + ": all nodes must use the same URL scheme, http or https");
        if (node.link.crashes_only != plan.nodes.front().link.crashes_only)
            problems.push_back(name + ": fault-model must be the same on all nodes");
    }
    return problems;
}

Root plan_hash(const CeremonyPlan& plan) { return ethereum::sha256(octets_of("holdfast ceremony\n" + render_plan(plan))); }

std::string fingerprint(const Root& plan_hash) {
    const std::string digits = to_hex(plan_hash).substr(2, 32);
    std::string text;
    for (std::size_t i = 0; i < digits.size(); i += 4) text += (text.empty() ? "" : "-") + digits.substr(i, 4);
    return text;
}

}  // namespace holdfast::distributed
