// `holdfast validators`.
#include <json/value.h>

#include <string>
#include <utility>
#include <vector>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/pair/validator_listing.hpp"
#include "cli/text_table.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/time_text.hpp"
#include "shared/net/url.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kValidatorsProgram = "holdfast validators";

std::string listing_json(const ValidatorListing& listing) {
    JsonWriter json;
    json.object([&] {
        for (const char* name : {"now", "slot", "stake", "other_instance", "warning"})
            json.splice(name, json_line(part(listing.last_page, name)));
        json.list("validators", listing.validators, [&](const Json::Value& validator) { json.splice(json_line(validator)); });
    });
    return json.take_line();
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

page::Currency currency_in(const Json::Value& stake) {
    const Json::Value& scale = part(stake, "unit_scale");
    return scale.isInt64() && scale.asInt64() > 0 ? page::Currency{text_in(stake, "unit"), scale.asInt64()} : page::Currency{};
}

std::string balance_in(const Json::Value& object, const page::Currency& currency) {
    if (part(object, "balance_gwei").isNull()) return "-";
    return currency.number(static_cast<std::int64_t>(number_in(object, "balance_gwei")));
}

std::string duty_column(const Json::Value& validator, const Result<WallTime>& now) {
    const Json::Value& duty = part(validator, "next_duty");
    const auto when = [&now](const Json::Value& of) -> std::string {
        const Result<WallTime> time = parse_time(text_in(of, "time"));
        if (!time || !now) return " in slot " + text_in(of, "slot");
        const Duration left = time.value() - now.value();
        return left < std::chrono::seconds{1} ? " now" : " in " + page::age_text(left);
    };
    const Json::Value& activation = part(validator, "estimated_activation");
    if (duty.isNull()) return part(activation, "time").isNull() ? "-" : "activation" + when(activation);
    const std::string kind = text_in(duty, "duty");
    std::string text = page::code_text(kind) + when(duty);
    const Json::Value& proposal = part(validator, "next_proposal");
    if (kind != "proposal" && !proposal.isNull()) text += ", proposal" + when(proposal);
    if (kind == "sync_committee") return text;
    if (bool_in(validator, "sync_committee")) return text + ", sync committee";
    const Json::Value& committee = part(validator, "next_sync_committee");
    return committee.isNull() ? text : text + ", sync committee" + when(committee);
}

// The Beacon API's status, and what the stage adds to it.
std::string status_column(const Json::Value& validator) {
    std::string status = text_in(validator, "status");
    const std::string stage = text_in(validator, "stage");
    if (status == "unknown" && !stage.empty()) return page::code_text(stage);
    if (stage == "consolidating") return status + " (consolidating into " + text_in(validator, "consolidation_target") + ")";
    if (stage == "done" || stage == "incomplete_deposit") return status + " (" + page::code_text(stage) + ")";
    return status;
}

// Explains the validators that are about to start or to stop.
std::string stage_lines(const ValidatorListing& listing) {
    constexpr std::size_t kLinesMax = 20;
    std::string text;
    std::size_t count = 0;
    for (const Json::Value& validator : listing.validators) {
        const std::string stage = text_in(validator, "stage");
        const bool finished = stage == "done" && part(validator, "consolidation_target").isNull();
        if (stage.empty() || stage == "active" || stage == "disabled" || finished) continue;
        if (++count <= kLinesMax) text += stage_line(validator) + "\n";
    }
    if (count > kLinesMax)
        text += "For " + page::grouped_text(count - kLinesMax) + " more, name one validator or use --json.\n";
    return text.empty() ? text : text + "\n";
}

std::vector<std::string> validator_columns(const Json::Value& validator, const Result<WallTime>& now,
                                           const page::Currency& currency) {
    const Result<PublicKey> key = parse_hex<PublicKey>(text_in(validator, "pubkey"));
    std::string status = status_column(validator);
    if (const std::string label = text_in(validator, "suspended_text"); !label.empty()) {
        status += " (" + label + ")";
    } else if (const std::string why = text_in(validator, "suspended"); !why.empty()) {
        status += " (not signing: " + page::code_text(why) + ")";  // from an instance without `suspended_text`
    }
    std::string withdrawal = text_in(validator, "withdrawal_address");
    if (const std::string credentials = text_in(validator, "withdrawal_credentials"); !credentials.empty()) {
        withdrawal = (withdrawal.empty() ? "not set" : withdrawal) + " (" + credentials.substr(0, 4) + ")";
    }
    const bool by_middleware = part(validator, "builder").isNull();
    std::string fee_recipient = text_in(validator, "fee_recipient");
    if (fee_recipient.empty()) fee_recipient = by_middleware ? "set by middleware" : "not set";
    const char* builder = bool_in(validator, "builder") ? "on" : "off";
    return {or_dash(text_in(validator, "index")),
            key ? to_short_hex(key.value()) : "-",
            status,
            balance_in(validator, currency),
            or_dash(withdrawal),
            fee_recipient,
            by_middleware ? "-" : builder,
            duty_column(validator, now)};
}

std::string listing_table(const ValidatorListing& listing, bool filtered) {
    const Result<WallTime> now = parse_time(text_in(listing.last_page, "now"));
    const Json::Value& stake = part(listing.last_page, "stake");
    const page::Currency currency = currency_in(stake);
    TextTable table{{"INDEX", "KEY", "STATUS", "BALANCE (" + currency.unit + ")", "WITHDRAWAL ADDRESS", "FEE RECIPIENT",
                     "BUILDER", "NEXT DUTY"}};
    for (const Json::Value& validator : listing.validators) table.add(validator_columns(validator, now, currency));
    std::string text = listing.validators.empty() ? "" : table.text() + "\n" + stage_lines(listing);
    if (filtered) text += page::grouped_text(listing.validators.size()) + " matching, of ";
    const std::uint64_t count = number_in(stake, "validators");
    text += page::grouped_text(count) + (count == 1 ? " validator" : " validators");
    const Result<WallTime> updated = parse_time(text_in(stake, "updated"));
    if (updated && now) {
        text += " with " + balance_in(stake, currency) + " " + currency.unit + " as of " +
                clock_text(updated.value(), now.value()) + " UTC";
    }
    text += "\n";
    if (const std::string warning = text_in(listing.last_page, "warning"); !warning.empty())
        text += "warning: " + warning + "\n";
    return text;
}

int print_one_validator(InstanceClient& client, const std::string& id, bool json) {
    const Result<std::string> body = client.get("/validators/" + id + (json ? "?form=json" : "?form=text"), kValidatorsTimeout);
    if (!body) return fail(kValidatorsProgram, body.error().message);
    print_json(body.value());
    return kExitDone;
}

}  // namespace

int run_validators(const Words& words) {
    InstanceOptions options;
    std::string search;
    std::string status;
    bool json = false;
    OptionSet set{kValidatorsProgram, "list the validators of a running instance, or show the history of one validator",
                  "Examples:\n  holdfast validators\n  holdfast validators 123456\n  holdfast validators --status pending\n"
                  "  holdfast validators --search 0x8943 --json\n"
                  "\nExit codes: 0 done, 1 failed, 2 usage error.\n"};
    options.declare(set);
    set.text(
        {.name = "search",
         .value = "TEXT",
         .help = "filter by indices, or by prefixes of public keys, withdrawal addresses or fee recipients; comma-separated",
         .in_file = false},
        search);
    std::vector<std::pair<std::string, std::string>> groups{{"all", ""}};
    for (const healthcheck::StatusGroup group : healthcheck::kStatusGroups)
        groups.emplace_back(to_string(group), to_string(group));
    groups.emplace_back("not_signing", "not_signing");
    set.choice({.name = "status", .help = "list only validators in this state", .in_file = false}, status, std::move(groups));
    set.toggle({.name = "json", .help = "print JSON", .in_file = false}, json);
    Words operands;
    const Form form{.program = kValidatorsProgram, .repeatable = {"url"}, .operands = "INDEX|PUBKEY", .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    std::string filter;
    if (!search.empty()) filter += "&q=" + net::query_encode(search);
    if (!status.empty()) filter += "&status=" + status;
    if (!operands.empty() && !filter.empty()) {
        return complain(kValidatorsProgram, {"give either one validator, or --search and --status"});
    }
    if (!operands.empty() && !parse_decimal(operands.front()) && !parse_hex<PublicKey>(operands.front())) {
        return complain(kValidatorsProgram,
                        {"expected a validator index or a complete public key; --search takes part of a key"});
    }
    const Result<std::vector<InstanceAddress>> addresses = options.addresses();
    if (!addresses) {
        const Error& error = addresses.error();
        return error.code == ErrorCode::kInvalidArgument ? complain(kValidatorsProgram, {error.message})
                                                         : fail(kValidatorsProgram, error.message);
    }
    InstanceClient client{addresses.value().front()};
    if (!operands.empty()) return print_one_validator(client, operands.front(), json);
    const Result<ValidatorListing> listing = fetch_validators(client, filter);
    if (!listing) return fail(kValidatorsProgram, listing.error().message);
    json ? print_json(listing_json(listing.value())) : print_text(listing_table(listing.value(), !filter.empty()));
    return kExitDone;
}

}  // namespace holdfast::cli
