#include "shared/validator/reports/preview_watch.hpp"

#include <algorithm>

#include "shared/base/bounded_sleep.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kPreviewKeysMin = 256;
constexpr std::size_t kPreviewRoundSlots = 64;  // larger installations take their keys in turn
constexpr std::uint64_t kPreviewValidSlots = 2;

bool refuses_previewed_source(const protection::Preview& preview) {
    return std::ranges::any_of(preview.refusals,
                               [](const auto& one) { return one.verdict.reason == protection::Reason::kSourceBelowRecord; });
}

}  // namespace

PreviewWatch::PreviewWatch(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                           const duties::AttestationDuty& attestation, std::function<Root()> head)
    : parts_{parts},
      quorum_{quorum},
      validators_{validators},
      attestation_{attestation},
      head_{std::move(head)},
      live_chain_{parts, quorum, [&validators](ValidatorIndex index) { return validators.is_active(index); }} {}

// Between the slot's attestations and its aggregates.
Task<void> PreviewWatch::run() {
    const Duration length = parts_.nodes.spec().slot_duration();
    for (;;) {
        const Slot slot = parts_.slots.slot_at(parts_.clock.now());
        const WallTime due = at_slot_tick(parts_.clock, parts_.slots.start_of(slot) + length * 7 / 12, length);
        co_await sleep_until_at_most(parts_.clock, due, length);
        if (!parts_.before_genesis()) co_await request(parts_.slots.slot_at(parts_.clock.now()));
        co_await sleep_until_at_most(parts_.clock, parts_.slots.start_of(slot + 1), length);
    }
}

ExpectedRefusals PreviewWatch::expected() const {
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    if (now < expected_.slot || now > expected_.slot + kPreviewValidSlots) return {};
    return expected_;
}

std::size_t PreviewWatch::keys_per_slot() const {
    const std::size_t all = validators_.keys().size();
    return std::min(all, std::max(kPreviewKeysMin, all / kPreviewRoundSlots + 1));
}

std::vector<PublicKey> PreviewWatch::choose_keys(Slot slot) const {
    std::vector<PublicKey> keys = parts_.may_perform(slot) ? attestation_.due_keys(slot) : std::vector<PublicKey>{};
    keys.insert(keys.end(), refused_.begin(), refused_.end());
    const std::vector<PublicKey>& all = validators_.keys();
    for (std::size_t i = 0; i < keys_per_slot(); ++i) keys.push_back(all[(next_key_ + i) % all.size()]);
    std::erase_if(
        keys, [this](const PublicKey& key) { return !validators_.active_on_chain().contains(key) || quorum_.is_halted(key); });
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

Task<void> PreviewWatch::request(Slot slot) {
    std::optional<ethereum::AttestationData> data = attestation_.checkpoints().latest();
    if (!data || data->target.epoch != parts_.epoch_of(slot)) co_return;
    const bool provisional = attestation_.checkpoints_are_provisional();
    data->slot = slot;
    data->beacon_block_root = head_();
    protection::Preview preview{true};
    std::vector<PublicKey> keys = choose_keys(slot);
    if (!keys.empty()) {
        const Slot live_slot = co_await live_chain_.waiver_for(*data);
        const SteadyTime deadline = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 3;
        preview = co_await quorum_.preview(*data, std::move(keys), live_slot, deadline);
    }
    if (preview.dissenters.empty()) next_key_ += keys_per_slot();
    // A stuck node's outdated source is no lockout, and its report would outlast the node's recovery.
    if (expected_.lockout.empty() && refuses_previewed_source(preview) && provisional) co_return;
    take(preview, *data);
}

void PreviewWatch::take(const protection::Preview& preview, const ethereum::AttestationData& data) {
    using protection::Reason;
    expected_ = {data.slot, preview.complete};
    if (preview.complete || !preview.refusals.empty()) refused_.clear();
    for (const auto& [key, verdict] : preview.refusals) {
        // The checks `halts` and `clock` report these.
        if (verdict.reason == Reason::kHalted || verdict.reason == Reason::kTargetInFuture) continue;
        const auto* record = std::get_if<protection::AttestationMark>(&verdict.record);
        const auto* block = std::get_if<protection::BlockMark>(&verdict.record);
        if (block != nullptr && parts_.epoch_of(block->slot) > data.target.epoch + 1) {
            if (!expected_.other.empty()) continue;
            refused_.push_back(key);
            expected_.other = "the protectors would refuse the blocks of " + to_short_hex(key) + " up to its recorded slot " +
                              to_string(block->slot);
            continue;
        }
        if (ends_with_time(verdict, data.target.epoch)) {
            if (!expected_.wait_until) refused_.push_back(key);
            const Epoch last = record != nullptr ? record->target : data.target.epoch;
            const Slot end = block != nullptr ? block->slot + 1 : parts_.nodes.spec().first_slot(last + 1);
            expected_.wait_until = std::max(expected_.wait_until, std::optional{parts_.slots.start_of(end)});
            continue;
        }
        const bool locked_out = verdict.reason == Reason::kSourceBelowRecord && record != nullptr;
        std::string& text = locked_out ? expected_.lockout : expected_.other;
        if (!text.empty()) continue;
        refused_.push_back(key);
        text = "the protectors would refuse the next attestation of " + to_short_hex(key) +
               (preview.refusals.size() > 1 ? " and of other keys: " : ": ") +
               (locked_out ? duties::explain_lockout(record->source, data.source.epoch)
                           : explain(verdict, protection::AttestationMark{data.source.epoch, data.target.epoch, {}}));
    }
}

}  // namespace holdfast::validator
