#include "instance/signing/history_check.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "instance/signing/history_rules.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/liveness_epoch.hpp"
#include "shared/protection/admin/admin_client.hpp"
#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/validator/safety/chain_scan.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kCheckedBytesMax = 256U << 20U;
constexpr Duration kEvidenceTimeout = std::chrono::seconds{30};
constexpr Duration kRecordTimeoutForEach = std::chrono::milliseconds{10};
constexpr Duration kSyncPause = std::chrono::seconds{1};

using KeySet = std::set<PublicKey>;

// A file that is missing or damaged only means that keys are checked again.
KeySet read_checked_keys(const std::string& file) {
    KeySet keys;
    const Result<std::string> text = read_file(file, kCheckedBytesMax);
    std::istringstream lines{text ? text.value() : std::string{}};
    for (std::string line; std::getline(lines, line);) {
        if (const auto key = parse_hex<PublicKey>(line)) keys.insert(key.value());
    }
    return keys;
}

std::string render_checked_keys(const KeySet& keys) {
    std::string text;
    for (const PublicKey& key : keys) text.append(to_hex(key)).append("\n");
    return text;
}

// Also collects the keys whose record is an approval of these protectors, not an import.
protection::AdminCall<protection::RecordList> records_and_approvals_call(std::vector<PublicKey> keys,
                                                                         std::shared_ptr<KeySet> approved) {
    auto call = protection::records_call(std::move(keys));
    call.read = [read = std::move(call.read), approved = std::move(approved)](const std::string& member, std::size_t request,
                                                                              std::string_view body,
                                                                              protection::RecordList& records) -> Result<void> {
        HOLDFAST_TRY(read(member, request, body, records));
        if (request > 0 && has_attestation_data(body)) approved->insert(records.back().key);
        return success();
    };
    return call;
}

class HistoryCheck {
public:
    HistoryCheck(HistoryCheckInput input, SteadyTime deadline)
        : input_{std::move(input)},
          cluster_{*input_.settings.cluster},
          client_{input_.clock, input_.http, cluster_},
          deadline_{deadline} {}

    Task<Result<KeysWithoutHistory>> run();

private:
    HistoryCheckInput input_;
    const protection::Cluster& cluster_;
    protection::AdminClient client_;
    SteadyTime deadline_;
    bool unexplained_liveness_{false};  // the blocks could not be read
    KeysWithoutHistory stopped_;
    std::size_t inactive_{0};  // of the keys that were checked

    [[nodiscard]] Epoch now() const { return protection::chain_time_at(cluster_.chain, input_.clock.now()).epoch; }
    [[nodiscard]] std::size_t enough() const { return protection::blocking_set_size(cluster_.members.size(), cluster_.quorum); }
    [[nodiscard]] protection::CallOptions call_options(std::size_t keys) const {
        return {.timeout = kEvidenceTimeout + kRecordTimeoutForEach * static_cast<std::int64_t>(keys),
                .retry_for = deadline_ - input_.clock.steady(),
                .quorum_suffices = true};
    }
    Task<Result<bool>> protectors_unused();
    Task<Result<void>> wait_for_synced_node();
    Task<Result<std::vector<ActiveKey>>> find_active(std::vector<PublicKey> keys);
    Task<Result<void>> check(std::vector<PublicKey> keys);
    Task<Result<std::set<ValidatorIndex>>> signed_in(Epoch epoch, std::vector<ValidatorIndex> indices);
    Task<Result<void>> compare_with_chain(std::vector<UnrecordedEpochs> validators);
};

Task<Result<KeysWithoutHistory>> HistoryCheck::run() {
    const Result<bool> unused = co_await protectors_unused();
    if (!unused) co_return unused.error();
    if (unused.value() && !input_.all_keys_known) {
        co_return failure(ErrorCode::kUnavailable,
                          "a remote signer has not listed its keys, so their slashing-protection data cannot be checked");
    }
    const std::string file = input_.settings.data_dir + "/history-checked";
    KeySet checked;
    auto read = [file] { return read_checked_keys(file); };
    if (!unused.value()) checked = co_await input_.files.reader().run(std::move(read));
    std::vector<PublicKey> keys = input_.keys;
    std::erase_if(keys, [&](const PublicKey& key) {
        const duties::KeyLocation location = input_.registry.location(key);
        const bool of_api = location == duties::KeyLocation::kKeymanager || location == duties::KeyLocation::kKeymanagerRemote;
        return checked.contains(key) || (of_api && !unused.value());
    });
    if (keys.empty() && !unused.value()) co_return KeysWithoutHistory{};
    checked.insert(keys.begin(), keys.end());
    if (!keys.empty()) {
        const Result<void> complete = co_await check(std::move(keys));
        HOLDFAST_CO_TRY(complete);
    }
    const bool none_left = stopped_.size() + inactive_ == input_.keys.size() && !input_.repeated;
    if (!stopped_.empty() && (unused.value() || none_left)) co_return incomplete_history(stopped_.begin()->second, now());
    for (const auto& [key, evidence] : stopped_) checked.erase(key);
    StateFile{input_.files, file}.store([checked = std::move(checked)] { return render_checked_keys(checked); });
    co_return stopped_;
}

Task<Result<bool>> HistoryCheck::protectors_unused() {
    auto call = protection::status_call(cluster_);
    protection::CallOptions options = call_options(0);
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    HOLDFAST_CO_TRY(protection::require_ok(replies, enough(), "reported their status"));
    // Shared mode has no generations.
    const bool shared = cluster_.mode == protection::Mode::kShared;
    co_return std::ranges::none_of(replies, [shared](const auto& reply) {
        return reply.value.tenure.generation > 0 || (shared && reply.value.validators > 0);
    });
}

// A node that is syncing may not know a validator yet, which would be mistaken for one that cannot have signed.
Task<Result<void>> HistoryCheck::wait_for_synced_node() {
    for (;;) {
        const std::vector<beacon::NodeState> states = input_.nodes.states();
        const auto synced = [this](const beacon::NodeState& node) { return input_.nodes.fit(node.index) && !node.syncing; };
        if (std::ranges::any_of(states, synced)) co_return success();
        if (input_.clock.steady() >= deadline_) {
            co_return failure(ErrorCode::kUnavailable,
                              "no beacon node is synced, so the slashing-protection data cannot be checked");
        }
        co_await sleep_for(input_.clock, kSyncPause);
    }
}

// Those of `keys` that are active on the chain and have never attested through these protectors.
Task<Result<std::vector<ActiveKey>>> HistoryCheck::find_active(std::vector<PublicKey> keys) {
    const std::size_t count = keys.size();
    const auto found = co_await input_.nodes.validators(std::move(keys), kEvidenceTimeout);
    if (!found) co_return failure(ErrorCode::kUnavailable, found.error().message);
    std::map<PublicKey, ActiveKey> active;
    std::vector<PublicKey> asked;
    for (const beacon::Validator& validator : found.value()) {
        if (!validator.attests()) continue;
        active.emplace(validator.key, ActiveKey{validator.key, validator.index, validator.activates.value_or(Epoch{})});
        asked.push_back(validator.key);
    }
    inactive_ = count - asked.size();
    if (asked.empty()) co_return std::vector<ActiveKey>{};
    const auto approved = std::make_shared<KeySet>();
    protection::CallOptions options = call_options(asked.size());
    auto call = records_and_approvals_call(std::move(asked), approved);
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    HOLDFAST_CO_TRY(protection::require_ok(replies, enough(), "reported their records"));
    for (const auto& reply : replies) {
        for (const protection::MemberRecords::Entry& entry : reply.value) {
            ActiveKey& key = active.at(entry.key);
            key.imported = true;
            const auto note = [&key](Epoch epoch) { key.last_recorded = std::max(key.last_recorded.value_or(epoch), epoch); };
            if (entry.record.attestation) note(entry.record.attestation->target);
            if (entry.record.block) note(Epoch{entry.record.block->slot.value / cluster_.chain.slots_per_epoch});
        }
    }
    std::vector<ActiveKey> all;
    for (const auto& [key, facts] : active) {
        if (!approved->contains(key)) all.push_back(facts);
    }
    co_return all;
}

Task<Result<void>> HistoryCheck::check(std::vector<PublicKey> keys) {
    const Result<void> synced = co_await wait_for_synced_node();
    HOLDFAST_CO_TRY(synced);
    const Result<std::vector<ActiveKey>> active = co_await find_active(std::move(keys));
    if (!active) co_return active.error();
    if (active.value().empty()) co_return success();
    HistoryStatement statement{input_.settings.new_validators};
    if (input_.settings.last_signed_epoch != Settings::kNoEpoch)
        statement.last_signed = Epoch{input_.settings.last_signed_epoch};
    HOLDFAST_CO_TRY(check_statement(statement, now()));
    std::vector<UnrecordedEpochs> unrecorded;
    for (const ActiveKey& key : active.value()) {
        const Result<std::optional<UnrecordedEpochs>> found = find_unrecorded(key, statement, now());
        if (!found) {
            stopped_.emplace(key.key, found.error().message);
        } else if (const std::optional<UnrecordedEpochs>& epochs = found.value()) {
            unrecorded.push_back(*epochs);
        }
    }
    const Result<void> idle = co_await compare_with_chain(std::move(unrecorded));
    HOLDFAST_CO_TRY(idle);
    // No record keeps these keys from signing a second time in that epoch.
    if (stopped_.size() == active.value().size()) co_return success();
    if (statement.last_signed == now()) log_info("Waiting for the end of epoch {}, the --last-signed-epoch", now().value);
    while (statement.last_signed == now()) co_await sleep_for(input_.clock, kSyncPause);
    const auto without = std::ranges::count_if(
        active.value(), [this](const ActiveKey& key) { return !key.imported && !stopped_.contains(key.key); });
    if (without > 0) {
        log_warn("{} without slashing-protection data, as {} allows",
                 count_text(static_cast<std::uint64_t>(without), "active validator starts", "active validators start"),
                 statement.last_signed ? "--last-signed-epoch" : "--new-validators");
    }
    co_return success();
}

// Beacon nodes report liveness for the current and the previous epoch, and rewards for earlier ones. Liveness only selects
// the validators to search for: Lodestar also reports it for the epoch of the block that includes an attestation.
Task<Result<std::set<ValidatorIndex>>> HistoryCheck::signed_in(Epoch epoch, std::vector<ValidatorIndex> indices) {
    std::set<ValidatorIndex> found;
    if (epoch + 2 > now()) {
        const SteadyTime until = input_.clock.steady() + kEvidenceTimeout;
        const auto live = co_await input_.nodes.first(&beacon::BeaconNode::liveness, until, epoch, indices);
        if (live) {
            std::vector<ValidatorIndex> suspects;
            for (const beacon::Liveness& one : live.value()) {
                if (one.is_live) suspects.push_back(one.validator_index);
            }
            validator::ChainScanner scanner{input_.clock, input_.nodes};
            Result<std::set<ValidatorIndex>> in_blocks = co_await scanner.signed_in(epoch, std::move(suspects), until);
            unexplained_liveness_ = !in_blocks;
            co_return in_blocks;
        }
        // Unless a new epoch has begun meanwhile.
        if (epoch + 2 > now()) co_return live.error();
    }
    const SteadyTime until = input_.clock.steady() + kEvidenceTimeout;
    const auto rewards = co_await input_.nodes.first(&beacon::BeaconNode::attestation_rewards, until, epoch, indices);
    if (!rewards) co_return rewards.error();
    for (const beacon::AttestationReward& reward : rewards.value().total) {
        if (reward.source > 0 || reward.target > 0) found.insert(reward.validator);
    }
    co_return found;
}

// The newest epochs first. A node that has pruned one epoch has pruned those before it.
Task<Result<void>> HistoryCheck::compare_with_chain(std::vector<UnrecordedEpochs> validators) {
    const Epoch current = now();
    const Epoch newest_reported = beacon::newest_liveness_epoch(input_.nodes, current);
    for (std::uint64_t back = 0; back <= current.value; ++back) {
        const Epoch epoch{current.value - back};
        std::erase_if(validators, [this, epoch](const UnrecordedEpochs& validator) {
            return validator.first > epoch || stopped_.contains(validator.key);
        });
        if (validators.empty()) break;
        std::vector<ValidatorIndex> indices;
        indices.reserve(validators.size());
        for (const UnrecordedEpochs& validator : validators) indices.push_back(validator.index);
        const Result<std::set<ValidatorIndex>> found = co_await signed_in(epoch, std::move(indices));
        if (unexplained_liveness_) {
            co_return failure(
                ErrorCode::kUnavailable,
                "validators were live in epoch " + to_string(epoch) +
                    ", and no beacon node serves its blocks, so the slashing-protection data cannot be checked yet");
        }
        if (!found && epoch > newest_reported) continue;
        if (!found && input_.repeated && back <= 2) co_return found.error();
        if (!found && input_.repeated) break;
        if (!found) {
            log_warn(
                "Cannot confirm that the slashing-protection data is complete: no beacon node reports who signed in epoch "
                "{} ({})",
                epoch.value, found.error().message);
            if (back > 2) break;
            continue;
        }
        for (const UnrecordedEpochs& validator : validators) {
            if (!found.value().contains(validator.index)) continue;
            stopped_.emplace(validator.key, signed_unrecorded(validator, epoch));
            input_.seen_signing.insert_or_assign(validator.key, epoch);
        }
    }
    for (const UnrecordedEpochs& validator : validators) {
        const auto seen = input_.seen_signing.find(validator.key);
        if (seen != input_.seen_signing.end() && seen->second >= validator.first)
            stopped_.emplace(validator.key, signed_unrecorded(validator, seen->second));
    }
    co_return success();
}

}  // namespace

Task<Result<KeysWithoutHistory>> require_history(HistoryCheckInput input, SteadyTime deadline) {
    HistoryCheck check{std::move(input), deadline};
    const Result<KeysWithoutHistory> result = co_await check.run();
    co_return result;
}

bool has_attestation_data(std::string_view record) {
    JsonReader reader{record};
    bool found = false;
    reader.object([&](std::string_view name) {
        if (name != "attestation") return reader.skip();
        reader.object([&](std::string_view field) {
            found = found || field == "data";
            reader.skip();
        });
    });
    return found;
}

}  // namespace holdfast::instance
