#include "shared/validator/safety/baseline_file.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::validator {

namespace {

constexpr std::uint64_t kBaselinesVersion = 1;

// A row is an array, because the file is written in every epoch and may have 100,000 of them.
using BaselineColumns = std::array<std::uint64_t, 9>;

BaselineColumns to_columns(ValidatorIndex index, const Baseline& baseline) {
    return {index.value,
            baseline.epoch.value,
            baseline.duties_until.value,
            baseline.balance.value,
            baseline.effective_balance.value,
            baseline.queued.value,
            baseline.proposals,
            baseline.sync_seats,
            baseline.compounding ? 1U : 0U};
}

BaselineRows::value_type read_baseline_row(JsonReader& json) {
    BaselineColumns columns{};
    std::size_t count = 0;
    json.array([&] { columns.at(std::min(count++, columns.size() - 1)) = json.count(); });
    const auto [index, epoch, duties_until, balance, effective, queued, proposals, seats, compounding] = columns;
    if (count != columns.size() || std::max(proposals, seats) > std::numeric_limits<std::uint32_t>::max())
        json.fail("expected a row of nine numbers");
    return {ValidatorIndex{index},
            Baseline{Epoch{epoch}, Epoch{duties_until}, Gwei{balance}, Gwei{effective}, Gwei{queued},
                     static_cast<std::uint32_t>(proposals), static_cast<std::uint32_t>(seats), compounding != 0}};
}

}  // namespace

std::string render_baselines(const Root& chain, const BaselineRows& rows) {
    JsonWriter json;
    json.object([&] {
        json.count("version", kBaselinesVersion);
        json.member("genesis_validators_root", chain);
        json.list("validators", rows, [&](const BaselineRows::value_type& row) {
            json.list(to_columns(row.first, row.second), [&](std::uint64_t number) { json.count(number); });
        });
    });
    return json.take_line();
}

Result<BaselineRows> parse_baselines(const Root& chain, const std::string& text) {
    JsonReader json{text};
    std::uint64_t version = 0;
    Root stored_chain;
    BaselineRows rows;
    json.object([&](std::string_view name) {
        if (name == "version") {
            version = json.count();
        } else if (name == "genesis_validators_root") {
            stored_chain = json.bytes<Root>();
        } else if (name == "validators") {
            json.array([&] { rows.push_back(read_baseline_row(json)); });
        } else {
            json.skip();
        }
    });
    json.end();
    HOLDFAST_TRY(json.result());
    if (version != kBaselinesVersion) return failure(ErrorCode::kMalformed, "the file has an unknown version");
    if (stored_chain != chain) return failure(ErrorCode::kMalformed, "the file belongs to another chain");
    return rows;
}

}  // namespace holdfast::validator
