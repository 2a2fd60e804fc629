#include "shared/validator/split/hold_file.hpp"

#include <filesystem>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kHoldFileBytesMax = 64U << 10U;
constexpr Duration kHoldFileRetry = std::chrono::seconds{5};

}  // namespace

HoldFile::HoldFile(Clock& clock, const std::string& data_dir, const Root& genesis_validators_root)
    : clock_{clock},
      path_{data_dir.empty() ? "" : data_dir + "/" + kName},
      content_{genesis_validators_root},
      disk_{path_.empty() ? 0U : 1U} {}

Task<void> HoldFile::load(Slot now) {
    if (path_.empty()) co_return;
    auto work = [path = path_]() -> Result<StoredHold> {
        // The check `data_dir` reports a directory that cannot be entered.
        std::error_code ignored;
        if (!std::filesystem::exists(path, ignored)) return failure(ErrorCode::kNotFound, "no file");
        HOLDFAST_TRY(const std::string text, read_file(path, kHoldFileBytesMax));
        return parse_stored_hold(text);
    };
    const Result<StoredHold> stored = co_await disk_.run(std::move(work));
    if (!stored && stored.error().code == ErrorCode::kNotFound) co_return;
    if (!stored) {
        log_error(
            "Cannot read {}: {}. It may have recorded a chain split, so attestations wait until the other instance or nine "
            "tenths of the stake follow this chain, or until holdfast accept-branch",
            path_, stored.error().message);
        content_.state.hold = Hold{now};
    } else if (stored.value().genesis_validators_root != content_.genesis_validators_root) {
        log_warn("Ignoring {}, which belongs to another chain", path_);
    } else if (in_force(SafetyRule::kHoldIsStored)) {
        content_ = stored.value();
    }
}

void HoldFile::save(const HoldState& state, const SplitSide& other) {
    content_.state = state;
    content_.other = other;
    ++saved_;
    changed_.notify_all();
}

Task<void> HoldFile::run() {
    while (!path_.empty()) {
        while (handled_ == saved_ && problem_.empty()) co_await changed_.wait();
        if (handled_ == saved_) co_await changed_.wait_until(clock_, clock_.steady() + kHoldFileRetry);
        const std::uint64_t saved = saved_;
        auto work = [path = path_, text = render_stored_hold(content_)] { return write_private_file(path, text); };
        const Result<void> written = co_await disk_.run(std::move(work));
        if (!written && problem_.empty())
            log_warn("Cannot store the chain split state, so a restart could end a hold: {}", written.error().message);
        problem_ = written ? "" : written.error().message;
        handled_ = saved;
        changed_.notify_all();
    }
}

Task<std::string> HoldFile::flush(SteadyTime deadline) {
    if (path_.empty()) co_return "the option data-dir is not set";
    while (handled_ != saved_ && clock_.steady() < deadline) co_await changed_.wait_until(clock_, deadline);
    co_return handled_ == saved_ ? problem_ : "the disk is slow";
}

}  // namespace holdfast::validator
