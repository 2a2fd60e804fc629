#include "shared/validator/safety/baseline_store.hpp"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/duties/proposal/duty_outlook.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/validator/safety/baseline_file.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kBaselineFileBytesMax = 256U << 20U;
constexpr std::size_t kBaselinesPerTurn = 2000;

std::uint32_t count_of(const std::unordered_map<std::uint64_t, std::uint32_t>& counts, ValidatorIndex index) {
    const auto found = counts.find(index.value);
    return found == counts.end() ? 0 : found->second;
}

}  // namespace

std::optional<Baseline> BaselineStore::find(ValidatorIndex index) const {
    const auto found = baselines_.find(index.value);
    return found == baselines_.end() ? std::nullopt : std::optional{found->second};
}

// The lookup does not say which node or state it read, so every usable node must have a recent head.
void BaselineStore::on_lookup() {
    const ethereum::ChainSpec spec = nodes_.spec();
    const Slot now = slots_.slot_at(clock_.now());
    const auto is_stale = [&](const beacon::NodeState& node) {
        return node.fitness == beacon::Fitness::kFit && node.head_slot + spec.slots_per_epoch() / 2 < now;
    };
    looked_up_in_ = std::ranges::any_of(nodes_.states(), is_stale) ? std::nullopt : std::optional{spec.epoch_of(now)};
    lookups_.notify_all();
}

Task<void> BaselineStore::run(Sources sources) {
    if (file_.enabled()) co_await load();
    loaded_ = true;
    for (;;) {
        while (!looked_up_in_) co_await lookups_.wait();
        // The next epoch's duties are fetched at about the same time as the validators.
        co_await sleep_for(clock_, nodes_.spec().slot_duration());
        const std::optional<Epoch> epoch = std::exchange(looked_up_in_, std::nullopt);
        if (!epoch) continue;
        std::optional<Duties> duties = duties_around(*epoch, sources);
        if (duties) co_await take(*epoch, std::move(*duties), sources);
    }
}

Task<void> BaselineStore::load() {
    auto work = [path = file_.path(), chain = nodes_.genesis().validators_root]() -> Result<ByIndex> {
        ByIndex baselines;
        // The check `data_dir` reports a directory that cannot be entered.
        if (std::error_code ignored; !std::filesystem::exists(path, ignored)) return baselines;
        HOLDFAST_TRY(const std::string text, read_file(path, kBaselineFileBytesMax));
        HOLDFAST_TRY(const BaselineRows rows, parse_baselines(chain, text));
        for (const auto& [index, baseline] : rows) baselines.emplace(index.value, baseline);
        return baselines;
    };
    Result<ByIndex> stored = co_await file_.reader().run(std::move(work));
    if (stored) {
        baselines_ = std::move(stored).value();
        co_return;
    }
    log_warn("Cannot read {}: {}; balances cannot reveal a client that has signed while this instance was stopped",
             file_.path(), stored.error().message);
}

std::optional<BaselineStore::Duties> BaselineStore::duties_around(Epoch epoch, const Sources& sources) {
    const auto is_known = [&](Epoch of) { return sources.proposers.knows(of) && sources.sync_members.complete(of); };
    if (!is_known(epoch)) return std::nullopt;
    const ethereum::ChainSpec spec = nodes_.spec();
    Duties duties{is_known(epoch + 1) ? epoch + 1 : epoch};
    const Epoch first = epoch - std::min<std::uint64_t>(epoch.value, 1);
    proposers_.erase(proposers_.begin(), proposers_.lower_bound(first));
    for (Epoch of = first; of <= duties.until; ++of) {
        if (sources.proposers.knows(of)) proposers_[of] = sources.proposers.all(of).duties;
        for (const beacon::ProposerDuty& duty : proposers_[of]) {
            // See on_lookup(): the balances include all earlier blocks.
            const bool unpaid = duty.slot + spec.slots_per_epoch() / 2 > spec.first_slot(epoch);
            if (unpaid) ++duties.proposals[duty.validator_index.value];
        }
        for (const beacon::SyncDuty& member : sources.sync_members.at(of)) {
            std::uint32_t& seats = duties.sync_seats[member.validator_index.value];
            seats = std::max(seats, static_cast<std::uint32_t>(member.positions.size()));
        }
    }
    return duties;
}

Task<void> BaselineStore::take(Epoch epoch, Duties duties, const Sources& sources) {
    const ValidatorSet& validators = sources.validators;
    const std::uint64_t version = validators.version();
    const auto rows = std::make_shared<BaselineRows>();
    rows->reserve(validators.keys().size());
    if (baselines_.empty()) baselines_.reserve(validators.keys().size());
    bool changed = false;
    for (std::size_t position = 0; position < validators.keys().size(); ++position) {
        if (position > 0 && position % kBaselinesPerTurn == 0) {
            co_await sleep_for(clock_, std::chrono::milliseconds{1});
            // With other keys, `duties` is incomplete. The file keeps the previous epoch's baselines.
            if (validators.version() != version) co_return;
        }
        const std::optional<beacon::Validator> validator = validators.find(validators.keys()[position]);
        if (!validator) continue;
        std::optional<Baseline> baseline = find(validator->index);
        if (sources.is_ours_alone(validator->key)) {
            baseline = next_baseline(baseline ? &*baseline : nullptr, *validator, epoch);
            baseline->duties_until = duties.until;
            baseline->proposals = count_of(duties.proposals, validator->index);
            baseline->sync_seats = count_of(duties.sync_seats, validator->index);
            baselines_.insert_or_assign(validator->index.value, *baseline);
            changed = true;
        }
        if (baseline) rows->emplace_back(validator->index, *baseline);
    }
    if (changed) file_.store([rows, chain = nodes_.genesis().validators_root] { return render_baselines(chain, *rows); });
}

}  // namespace holdfast::validator
