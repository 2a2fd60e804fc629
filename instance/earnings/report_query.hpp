// The parameters of a request for the report (docs/reference/earnings.md). Pure.
#pragma once

#include <cstdint>
#include <string>

#include "instance/earnings/calendar.hpp"
#include "instance/earnings/record.hpp"
#include "shared/base/result.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::instance {

struct ReportQuery {
    std::string form;  // "text", "csv", "json", "page" or "svg"
    std::uint64_t width{0};
    bool by_validator{false};
    PeriodQuery period{};  // without `newest`
};

// kInvalidArgument, with a message that begins with the parameter's name. The body of a POST lists the validators.
[[nodiscard]] Result<ReportQuery> parse_report_query(const net::ServerRequest& request, const Calendar& calendar);

}  // namespace holdfast::instance
