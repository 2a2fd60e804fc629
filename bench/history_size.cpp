// Measures how much the history database grows per validator and day on mainnet (instance/earnings/README.md).
//   holdfast_history_bench FILE VALIDATORS
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include "instance/earnings/earnings_file.hpp"

namespace holdfast::instance {
namespace {

constexpr std::uint64_t kChainValidators = 2'000'000;
constexpr Calendar kMainnet;

// The indices are spread over the whole chain, which makes their differences large.
Result<void> record_day(const EarningsFile& file, std::uint64_t day, std::uint64_t validators, bool outage) {
    for (Epoch epoch{day * kEpochsPerDay}; epoch.value < (day + 1) * kEpochsPerDay; ++epoch) {
        std::vector<duties::DutyOutcome> missed;
        for (std::uint64_t slot = 0; outage && slot < kMainnet.slots_per_epoch; ++slot) {
            missed.push_back({.slot = Slot{epoch.value * kMainnet.slots_per_epoch + slot},
                              .kind = duties::DutyKind::kAttestation,
                              .result = duties::DutyResult::kMissed,
                              .reason = duties::MissedReason::kNoQuorum,
                              .detail = std::string(200, 'x')});
        }
        AttestationIncome income;
        for (std::uint64_t number = 0; number < validators; ++number) {
            const ValidatorIndex index{number * (kChainValidators / validators)};
            income.validators.push_back(
                {index, {epoch, !outage, !outage, !outage, outage ? -7000 : 9500, outage ? 16'500 : 0}});
            if (outage) missed[(number + epoch.value) % missed.size()].validators.push_back(index);
        }
        HOLDFAST_TRY(file.add_outcomes(missed));
        HOLDFAST_TRY(file.add_counts({epoch}));
        HOLDFAST_TRY(file.add_attestations(epoch, income));
        HOLDFAST_TRY(file.add_blocks(epoch, {{}, {}, true}));
    }
    return success();
}

// The first two days fill the rows by epoch, which later days only replace.
Result<void> measure(const std::string& path, std::uint64_t validators) {
    constexpr std::uint64_t kFirstDay = 2000;
    if (std::filesystem::exists(path)) return failure(ErrorCode::kInvalidArgument, path + " exists");
    const EarningsFile file{path, Root{}, 400 * kEpochsPerDay};
    std::uintmax_t size = 0;
    std::uint64_t day = kFirstDay;
    for (const std::string name : {"first day", "second day", "healthy day", "first day of an outage", "day of an outage"}) {
        HOLDFAST_TRY(record_day(file, day++, validators, name.ends_with("outage")));
        const std::uintmax_t growth = std::filesystem::file_size(path) - size;
        size += growth;
        std::printf("%s: %ju bytes, %.1f per validator\n", name.c_str(), growth,
                    static_cast<double>(growth) / static_cast<double>(validators));
    }
    std::filesystem::remove(path);
    return success();
}

}  // namespace
}  // namespace holdfast::instance

int main(int argc, char** argv) {
    const std::vector<std::string> arguments{argv + 1, argv + argc};
    const holdfast::Result<std::uint64_t> validators = holdfast::parse_decimal(arguments.size() == 2 ? arguments[1] : "");
    if (!validators || validators.value() == 0 || validators.value() > holdfast::instance::kChainValidators) {
        std::fputs("usage: holdfast_history_bench FILE VALIDATORS\n", stderr);
        return 2;
    }
    const holdfast::Result<void> measured = holdfast::instance::measure(arguments[0], validators.value());
    if (!measured) std::fprintf(stderr, "%s\n", measured.error().message.c_str());
    return measured ? 0 : 1;
}
