// holdfast report

#include <algorithm>
#include <limits>
#include <sstream>
#include <string>
#include <vector>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kReportProgram = "holdfast report";
constexpr Duration kReportTimeout = std::chrono::seconds{120};
constexpr std::size_t kReportListBytesMax = 12U << 20U;
// Longer lists are posted, which the status listener does not allow.
constexpr std::size_t kReportQueryBytesMax = 8000;

struct ReportOptions {
    std::uint64_t epochs{0};  // 0: not given
    std::string from;
    std::string to;
    std::string file;
    bool csv{false};
    bool json{false};
    bool svg{false};
    bool validators{false};

    void declare(OptionSet& set);
    void check(Problems& problems) const;
    [[nodiscard]] std::string query() const;
};

void ReportOptions::declare(OptionSet& set) {
    set.number({.name = "epochs",
                .help = "number of epochs to report, up to the last complete one; 225 epochs are one day on mainnet",
                .standard = "225"},
               epochs, {1, 100'000});
    set.text({.name = "from", .value = "DATE", .help = "first date to report, in UTC, such as 2027-01-15", .in_file = false},
             from);
    set.text({.name = "to",
              .value = "DATE",
              .help = "last date to report, in UTC; it is included",
              .standard = "up to the last complete epoch",
              .in_file = false},
             to);
    set.text({.name = "validators-file",
              .value = "FILE",
              .help = "report only the validators in this file: indices or public keys, separated by commas or white space",
              .in_file = false},
             file);
    set.toggle({.name = "csv", .help = "print CSV, with one line per epoch", .in_file = false}, csv);
    set.toggle({.name = "json", .help = "print JSON, with each validator, missed duty and block", .in_file = false}, json);
    set.toggle({.name = "svg", .help = "print a chart as SVG", .in_file = false}, svg);
    set.toggle({.name = "validators", .help = "list every validator; with --csv, one line per validator", .in_file = false},
               validators);
    set.check_with([this](Problems& problems) { check(problems); });
}

void ReportOptions::check(Problems& problems) const {
    if (csv && svg) problems.emplace_back("csv: give --csv or --svg, not both");
    if (json && (csv || svg)) problems.emplace_back("json: cannot be combined with --csv or --svg");
    if (validators && svg) problems.emplace_back("validators: cannot be combined with --svg");
    const auto is_date = [&problems](const std::string& name, const std::string& text) {
        if (text.empty()) return false;
        if (parse_time(text + "T00:00:00Z")) return true;
        problems.push_back(name + ": expected a date in UTC, such as 2027-01-15");
        return false;
    };
    const bool has_from = is_date("from", from);
    if (is_date("to", to) && has_from && to < from) problems.emplace_back("to: the date is before --from");
    if (!to.empty() && from.empty()) problems.emplace_back("to: needs --from");
    if (epochs > 0 && !from.empty()) problems.emplace_back("epochs: give --epochs or --from, not both");
}

std::string ReportOptions::query() const {
    std::string text = json ? "?form=json" : csv ? "?form=csv" : svg ? "?form=svg" : "?form=text";
    if (epochs > 0) text += "&epochs=" + std::to_string(epochs);
    if (!from.empty()) text += "&from=" + from;
    if (!to.empty()) text += "&to=" + to;
    return validators ? text + "&by=validator" : text;
}

// Appends the indices and public keys of a line or an operand. # begins a comment.
Result<void> add_report_ids(std::string line, std::vector<std::string>& ids) {
    line.resize(std::min(line.size(), line.find('#')));
    std::ranges::replace(line, ',', ' ');
    std::istringstream stream{line};
    for (std::string id; stream >> id;) {
        if (!parse_decimal(id) && !parse_hex<PublicKey>(id)) {
            return failure(ErrorCode::kInvalidArgument,
                           "expected a validator index or a complete public key, not \"" + shortened(id, 100) + "\"");
        }
        ids.push_back(id);
    }
    return success();
}

// An empty list is an error, because the report would otherwise show everybody's validators.
Result<std::vector<std::string>> read_report_ids(const Words& operands, const std::string& file) {
    std::vector<std::string> ids;
    for (const std::string& operand : operands) {
        HOLDFAST_TRY(add_report_ids(operand, ids));
    }
    if (!operands.empty() && ids.empty()) return failure(ErrorCode::kInvalidArgument, "the list of validators is empty");
    if (file.empty()) return ids;
    HOLDFAST_TRY(const std::string text, read_text_file(file, kReportListBytesMax));
    const std::size_t before = ids.size();
    std::istringstream lines{text};
    std::size_t number = 1;
    for (std::string line; std::getline(lines, line); ++number) {
        if (const Result<void> added = add_report_ids(line, ids); !added)
            return with_context(file + ", line " + std::to_string(number), added.error());
    }
    if (ids.size() == before) return failure(ErrorCode::kInvalidArgument, file + " names no validator");
    return ids;
}

Result<std::string> fetch_report(InstanceClient& client, const ReportOptions& options, const std::vector<std::string>& ids) {
    // An instance of 0.5.1 or earlier would ignore dates and validators at /earnings.
    const bool plain = ids.empty() && options.from.empty() && !options.json;
    const std::string path = (plain ? "/earnings" : "/v1/report") + options.query();
    std::string list;
    for (const std::string& id : ids) list.append(list.empty() ? "&validators=" : ",").append(id);
    if (list.size() <= kReportQueryBytesMax) return client.get(path + list, kReportTimeout);
    JsonWriter json;
    json.object([&] { json.list("validators", ids, [&](const std::string& id) { json.value(id); }); });
    Result<std::string> body = client.call("POST", path, json.take(), kReportTimeout);
    // The status listener refuses the body, and may close the connection before its response is read.
    if (body || (body.error().http_status != 413 && body.error().http_status != 0)) return body;
    return failure(body.error().code, body.error().message + ". A list of " + count_text(ids.size(), "validator") +
                                          " is accepted at the instance's --control-listen address and at --socket");
}

}  // namespace

int run_report(const Words& words) {
    InstanceOptions instance;
    ReportOptions options;
    OptionSet set{kReportProgram,
                  "show the income, missed duties and blocks of all or some validators, as recorded with --earnings-days",
                  "Examples:\n  holdfast report\n  holdfast report --epochs 1575 --csv > week.csv\n"
                  "  holdfast report --validators --csv > validators.csv\n  holdfast report --svg > day.svg\n"
                  "  holdfast report --from 2027-01-04 --to 2027-01-10 123456 123457\n"
                  "  holdfast report --from 2027-01-04 --to 2027-01-10 --validators-file customer.txt --json\n"
                  "\nExit codes: 0 done, 1 failed, 2 usage error.\n"};
    instance.declare(set);
    options.declare(set);
    Words operands;
    const Form form{.program = kReportProgram,
                    .repeatable = {"url"},
                    .operands = "INDEX|PUBKEY",
                    .operands_max = std::numeric_limits<std::size_t>::max()};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Result<std::vector<std::string>> ids = read_report_ids(operands, options.file);
    if (!ids) return complain(kReportProgram, {ids.error().message});
    if (options.svg && !ids.value().empty()) return complain(kReportProgram, {"svg: the chart always shows all validators"});
    const Result<std::vector<InstanceAddress>> addresses = instance.addresses();
    if (!addresses) {
        const Error& error = addresses.error();
        return error.code == ErrorCode::kInvalidArgument ? complain(kReportProgram, {error.message})
                                                         : fail(kReportProgram, error.message);
    }
    InstanceClient client{addresses.value().front()};
    const Result<std::string> body = fetch_report(client, options, ids.value());
    if (!body && body.error().code == ErrorCode::kNotFound) {
        return fail(kReportProgram,
                    client.name() +
                        " does not record earnings. Add `earnings-days = 400` to its configuration file, such as "
                        "/etc/holdfast/primary.toml, or start it with --earnings-days 400; it also needs a data-dir. "
                        "Recording begins when the instance restarts. For dates, validators and JSON, the instance must "
                        "also be newer than 0.5.1");
    }
    if (!body) return fail(kReportProgram, body.error().message);
    print_json(body.value());
    return kExitDone;
}

}  // namespace holdfast::cli
