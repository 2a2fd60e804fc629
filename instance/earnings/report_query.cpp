#include "instance/earnings/report_query.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "instance/earnings/report.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::instance {

namespace {

constexpr std::uint64_t kReportEpochsMax = 100'000;
constexpr std::uint64_t kReportDaysMax = 3650;

Error bad_parameter(std::string_view name, const std::string& problem) {
    return failure(ErrorCode::kInvalidArgument, std::string{name} + ": " + problem);
}

Result<std::optional<std::uint64_t>> number_parameter(const net::ServerRequest& request, const char* name, std::uint64_t min,
                                                      std::uint64_t max) {
    const std::optional<std::string> text = request.parameter(name);
    if (!text) return std::optional<std::uint64_t>{};
    const Result<std::uint64_t> value = parse_decimal(*text);
    if (value && value.value() >= min && value.value() <= max) return std::optional{value.value()};
    return bad_parameter(name, "expected a number from " + std::to_string(min) + " to " + std::to_string(max));
}

// The start of the date. A form sends an empty value for a field that is not filled in.
Result<std::optional<WallTime>> date_parameter(const net::ServerRequest& request, const char* name) {
    const std::string text = request.parameter(name).value_or("");
    if (text.empty()) return std::optional<WallTime>{};
    const Result<WallTime> midnight = parse_time(text + "T00:00:00Z");
    if (!midnight) return bad_parameter(name, "expected a date in UTC, such as 2027-01-15");
    return std::optional{midnight.value()};
}

Result<void> read_report_range(const net::ServerRequest& request, const Calendar& calendar, PeriodQuery& query) {
    const std::uint64_t epoch_max = calendar.epochs_in(std::chrono::years{100});
    HOLDFAST_TRY(const auto epochs, number_parameter(request, "epochs", 1, kReportEpochsMax));
    HOLDFAST_TRY(const auto days, number_parameter(request, "days", 1, kReportDaysMax));
    HOLDFAST_TRY(const auto first, number_parameter(request, "first_epoch", 0, epoch_max));
    HOLDFAST_TRY(const auto last, number_parameter(request, "last_epoch", 0, epoch_max));
    HOLDFAST_TRY(const auto from, date_parameter(request, "from"));
    HOLDFAST_TRY(const auto to, date_parameter(request, "to"));
    const std::initializer_list<bool> given{epochs.has_value(), days.has_value(), first || last, from || to};
    if (std::ranges::count(given, true) > 1) {
        return bad_parameter("period", "give only one of epochs, days, from and to, or first_epoch and last_epoch");
    }
    if (to && !from) return bad_parameter("to", "needs from");
    if (last && !first) return bad_parameter("last_epoch", "needs first_epoch");
    if (to && *to < *from) return bad_parameter("to", "the date is before from");
    if (last && *last < *first) return bad_parameter("last_epoch", "the epoch is before first_epoch");
    query.count = days ? calendar.epochs_in(std::chrono::days{static_cast<int>(*days)}) : epochs.value_or(kEpochsPerDay);
    if (first) query.first = Epoch{*first};
    if (last) query.last = Epoch{*last};
    if (from) query.first = calendar.first_from(*from);
    if (!to) return success();
    const Epoch end = calendar.first_from(*to + std::chrono::days{1});
    if (end == *query.first) return bad_parameter("to", "the date is before the chain's genesis");
    query.last = end - 1;
    return success();
}

Result<void> select_validator(std::string_view id, ValidatorSelection& selection) {
    if (const Result<std::uint64_t> index = parse_decimal(id)) {
        selection.indices.push_back(ValidatorIndex{index.value()});
    } else if (const Result<PublicKey> key = parse_hex<PublicKey>(id)) {
        selection.keys.push_back(key.value());
    } else {
        return bad_parameter("validators", "expected an index or a complete public key, not \"" + shortened(id, 100) + "\"");
    }
    return success();
}

Result<std::vector<std::string>> validators_in_body(const std::string& body) {
    std::vector<std::string> ids;
    JsonReader json{body};
    json.object([&](std::string_view member) {
        if (member != "validators") return json.fail("expected only the field validators");
        json.array([&] { ids.push_back(json.string()); });
    });
    if (const Result<void> read = json.result(); !read) return bad_parameter("validators", read.error().message);
    return ids;
}

Result<void> read_report_selection(const net::ServerRequest& request, PeriodQuery& query) {
    const std::optional<std::string> list = request.parameter("validators");
    const bool posted = request.message.method == "POST";
    // A list that cannot be decoded must not select all validators.
    if (!list && !posted && !("&" + request.query).contains("&validators=")) return success();
    ValidatorSelection& selection = query.selection.emplace();
    if (posted) {
        HOLDFAST_TRY(const std::vector<std::string> ids, validators_in_body(request.message.body));
        for (const std::string& id : ids) {
            HOLDFAST_TRY(select_validator(id, selection));
        }
    }
    for (std::string_view rest = list ? *list : std::string_view{}; !rest.empty();) {
        const std::string_view id = rest.substr(0, rest.find(','));
        HOLDFAST_TRY(select_validator(id, selection));
        rest.remove_prefix(std::min(rest.size(), id.size() + 1));
    }
    if (selection.indices.empty() && selection.keys.empty()) return bad_parameter("validators", "name at least one");
    return success();
}

}  // namespace

Result<ReportQuery> parse_report_query(const net::ServerRequest& request, const Calendar& calendar) {
    ReportQuery query{request.parameter("form").value_or("text")};
    const bool drawn = query.form == "svg" || query.form == "page";
    if (!drawn && query.form != "text" && query.form != "csv" && query.form != "json") {
        return bad_parameter("form", "expected text, csv, json, page or svg");
    }
    HOLDFAST_TRY(const auto width, number_parameter(request, "width", kChartWidthMin, kChartWidthMax));
    query.width = width.value_or(kChartWidth);
    HOLDFAST_TRY(read_report_range(request, calendar, query.period));
    HOLDFAST_TRY(read_report_selection(request, query.period));
    const bool selected = query.period.selection.has_value();
    if (selected && drawn) return bad_parameter("validators", "needs form=text, csv or json");
    const std::optional<std::string> by = request.parameter("by");
    if (by && (*by != "validator" || drawn)) return bad_parameter("by", "expected validator, with form=text or form=csv");
    query.by_validator = by || selected;
    query.period.validators = query.by_validator || (query.form != "csv" && query.form != "svg");
    query.period.duties = query.form == "json" || (selected && query.form == "text");
    return query;
}

}  // namespace holdfast::instance
