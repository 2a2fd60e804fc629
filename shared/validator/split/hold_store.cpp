#include "shared/validator/split/hold_store.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kHoldFileBytesMax = 64U << 10U;
constexpr Duration kCopyRequestTime = std::chrono::seconds{2};
// As often as heartbeats, because attestations wait for a quorum's copies.
constexpr Duration kCopyReadPause = std::chrono::milliseconds{500};

}  // namespace

HoldStore::HoldStore(Clock& clock, const ethereum::SlotClock& slots, protection::QuorumClient& quorum,
                     const StateDirectory& data_dir, const Root& genesis_validators_root)
    : clock_{clock},
      slots_{slots},
      quorum_{quorum},
      file_{data_dir.file(kFileName)},
      loaded_{genesis_validators_root},
      content_{loaded_} {}

Task<void> HoldStore::load() {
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
            "Cannot read {}: {}. It may have recorded a chain split. Unless the protectors have a copy, attestations wait for "
            "the test for a split",
            file_.path(), stored.error().message);
        loaded_.state.hold = Hold{now()};
    } else if (stored.value().genesis_validators_root != loaded_.genesis_validators_root) {
        log_warn("Ignoring {}, which belongs to another chain", file_.path());
    } else if (in_force(SafetyRule::kHoldIsStored)) {
        loaded_ = stored.value();
    }
    content_ = loaded_;
}

void HoldStore::follow(TaskGroup& background, OnRecovered on_recovered) {
    on_recovered_ = std::move(on_recovered);
    const std::size_t protectors = quorum_.members().size();
    for (std::size_t protector = 0; protector < protectors; ++protector)
        background.spawn("copy of the hold", follow_protector(protector));
}

Task<void> HoldStore::follow_protector(std::size_t protector) {
    protection::HeartbeatChannel& channel = quorum_.heartbeats();
    for (;;) {
        const Result<std::string> copy =
            co_await channel.exchange_split_state(protector, {}, clock_.steady() + kCopyRequestTime);
        const bool is_read = copy || copy.error().code == ErrorCode::kNotFound;
        tried_.insert(protector);
        if (is_read) on_copy(copy ? copy.value() : "");
        recover();
        if (is_read) break;
        co_await sleep_for(clock_, is_recovered() ? slot_duration() : kCopyReadPause);
    }
    for (;;) {
        const std::uint64_t revision = content_.revision;
        // A stop or a choice is repeated in each slot, because the protector may have lost its disk.
        const bool matters = content_.state.hold || content_.state.acceptance;
        if (is_recovered() && revision != 0 && (matters || copied_revisions_[protector] != revision)) {
            std::string text = render_stored_hold(content_);
            const Result<std::string> kept =
                co_await channel.exchange_split_state(protector, std::move(text), clock_.steady() + kCopyRequestTime);
            copied_revisions_[protector] = kept ? revision : 0;
            changed_.notify_all();
        }
        const SteadyTime next = clock_.steady() + slot_duration();
        while (content_.revision == revision && clock_.steady() < next) co_await changed_.wait_until(clock_, next);
    }
}

void HoldStore::on_copy(const std::string& text) {
    const Result<StoredHold> copy = parse_stored_hold(text);
    const bool is_used = in_force(SafetyRule::kHoldIsStored) && in_force(SafetyRule::kHoldIsCopied);
    if (copy && copy.value().genesis_validators_root == loaded_.genesis_validators_root && is_used)
        copies_.push_back(copy.value());
    ++protectors_read_;
}

void HoldStore::recover() {
    if (protectors_read_ < quorum_.quorum()) return;
    const RecoveredHold recovered = recover_hold(loaded_, copies_, protection::confirmations_needed(quorum_.quorum()), now());
    if (!recovered_ && !recovered.is_settled && tried_.size() < quorum_.members().size()) return;
    const std::optional<RecoveredHold> before = std::exchange(recovered_, recovered);
    if (before && before->stored == recovered.stored && before->is_lone_copy == recovered.is_lone_copy) return;
    // What was derived from unconfirmed copies is saved like any other change.
    const bool is_trusted = recovered.stored != loaded_ && std::ranges::contains(copies_, recovered.stored);
    if (!before && is_trusted) {
        content_ = recovered.stored;
        file_.store(render_stored_hold(content_));
    }
    on_recovered_(recovered, before.has_value());
}

void HoldStore::save(const HoldState& state, const SplitSide& other, Slot now) {
    content_.state = state;
    content_.other = other;
    content_.revision = std::max(content_.revision + 1, now.value * StoredHold::kRevisionsPerSlot);
    file_.store(render_stored_hold(content_));
    changed_.notify_all();
}

bool HoldStore::is_at_quorum() const {
    return std::cmp_greater_equal(std::ranges::count(copied_revisions_ | std::views::values, content_.revision),
                                  quorum_.quorum());
}

Task<std::string> HoldStore::flush(SteadyTime deadline) {
    Result<void> written = failure(ErrorCode::kUnavailable, "the option data-dir is not set");
    if (file_.enabled()) written = co_await file_.flush(deadline);
    while (!is_at_quorum() && clock_.steady() < deadline) co_await changed_.wait_until(clock_, deadline);
    co_return written || is_at_quorum() ? "" : written.error().message + ", and too few protectors have a copy";
}

}  // namespace holdfast::validator
