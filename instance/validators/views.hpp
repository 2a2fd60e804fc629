// The responses of GET /validators and GET /validators/ID in each format (docs/reference/validators.md). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "instance/earnings/income.hpp"
#include "instance/validators/validator_list.hpp"
#include "instance/validators/validator_text.hpp"
#include "shared/page/html.hpp"
#include "shared/page/page.hpp"

namespace holdfast::instance {

struct ValidatorDetail {
    ValidatorRow row;
    duties::RegistryEntry settings{};
    std::optional<ValidatorIncome> history{};
    std::string history_problem{};              // a sentence, if there is no history
    std::vector<duties::DutyOutcome> recent{};  // from the engine's record, newest first, without future slots
};

// list_page.cpp. An error in place of the result is shown below the search form.
[[nodiscard]] page::Content validator_list_page(const ListQuery& query, const Result<ListResult>& result,
                                                const ViewContext& context);
// `root`: as for page::write_navigation().
void write_page_header(page::Html& html, const ViewContext& context, std::string_view root);

// detail_page.cpp
[[nodiscard]] page::Content validator_page(const ValidatorDetail& detail, const ViewContext& context);
[[nodiscard]] page::Content missing_validator_page(const Error& error, const ViewContext& context);
[[nodiscard]] std::string validator_text(const ValidatorDetail& detail, const ViewContext& context);

// validator_json.cpp
[[nodiscard]] std::string validator_list_json(const ListQuery& query, const ListResult& result, const ViewContext& context);
[[nodiscard]] std::string validator_json(const ValidatorDetail& detail, const ViewContext& context);

}  // namespace holdfast::instance
