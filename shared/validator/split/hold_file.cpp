#include "shared/validator/split/hold_file.hpp"

#include <filesystem>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kHoldFileBytesMax = 64U << 10U;

}  // namespace

HoldFile::HoldFile(const StateDirectory& data_dir, const Root& genesis_validators_root)
    : file_{data_dir.file(kName)}, content_{genesis_validators_root} {}

Task<void> HoldFile::load(Slot now) {
    if (!file_.enabled()) co_return;
    auto work = [path = file_.path()]() -> Result<StoredHold> {
        // The check `data_dir` reports a directory that cannot be entered.
        std::error_code ignored;
        if (!std::filesystem::exists(path, ignored)) return failure(ErrorCode::kNotFound, "no file");
        HOLDFAST_TRY(const std::string text, read_file(path, kHoldFileBytesMax));
        return parse_stored_hold(text);
    };
    const Result<StoredHold> stored = co_await file_.reader().run(std::move(work));
    if (!stored && stored.error().code == ErrorCode::kNotFound) co_return;
    if (!stored) {
        log_error(
            "Cannot read {}: {}. It may have recorded a chain split, so attestations wait until the other instance or nine "
            "tenths of the stake follow this chain, or until holdfast accept-branch",
            file_.path(), stored.error().message);
        content_.state.hold = Hold{now};
    } else if (stored.value().genesis_validators_root != content_.genesis_validators_root) {
        log_warn("Ignoring {}, which belongs to another chain", file_.path());
    } else if (in_force(SafetyRule::kHoldIsStored)) {
        content_ = stored.value();
    }
}

void HoldFile::save(const HoldState& state, const SplitSide& other) {
    content_.state = state;
    content_.other = other;
    file_.store(render_stored_hold(content_));
}

Task<std::string> HoldFile::flush(SteadyTime deadline) {
    if (!file_.enabled()) co_return "the option data-dir is not set";
    const Result<void> written = co_await file_.flush(deadline);
    co_return written ? "" : written.error().message;
}

}  // namespace holdfast::validator
