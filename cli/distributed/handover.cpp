#include "cli/distributed/handover.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <unordered_map>
#include <utility>

#include "cli/command.hpp"
#include "cli/keys.hpp"
#include "cli/protection/halts.hpp"
#include "cli/protection/history.hpp"
#include "cli/protection/recorded_history.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/reshare/history_transfer.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

using distributed::ClusterLock;
using distributed::StopReceipt;

std::vector<PublicKey> shares_of(const distributed::NodeFolder& folder) {
    std::vector<PublicKey> shares;
    shares.reserve(folder.lock.validators.size());
    for (const auto& validator : folder.lock.validators) shares.push_back(validator.public_shares.at(folder.node));
    return shares;
}

protection::Floor current_floor(const protection::ChainIdentity& chain) {
    return protection::floor_above(protection::chain_time_at(chain, wall_now()).slot, chain.slots_per_epoch);
}

std::string describe_floor(const protection::Floor& floor) {
    return "attests from epoch " + to_string(floor.target + 1) + " and signs blocks from slot " + to_string(floor.slot + 1) +
           ".";
}

struct RecordedWatermarks {
    StopReceipt node;
    std::size_t known{0};  // number of shares that have a record at the protectors
};

RecordedWatermarks watermarks_of(const RecordUnion& records, const ClusterLock& lock, std::size_t node) {
    std::unordered_map<PublicKey, const protection::ValidatorRecord*> by_key;
    for (const RecordUnion::Entry& entry : records.all()) by_key.emplace(entry.key, &entry.record);
    RecordedWatermarks marks{{node, {}}, 0};
    for (const auto& validator : lock.validators) {
        const auto found = by_key.find(validator.public_shares.at(node));
        const bool has_record = found != by_key.end();
        marks.node.watermarks.push_back(has_record ? *found->second : protection::ValidatorRecord{});
        if (has_record && (found->second->attestation || found->second->block)) ++marks.known;
    }
    return marks;
}

// Shares in `complete` get no bound.
std::vector<MemberOutcome> import_entries(const Connection& connection, std::vector<RecordUnion::Entry> entries,
                                          const std::set<PublicKey>& complete = {}) {
    std::vector<RecordUnion::Entry> proved;
    std::vector<RecordUnion::Entry> others;
    for (RecordUnion::Entry& entry : entries) (complete.contains(entry.key) ? proved : others).push_back(std::move(entry));
    if (others.empty()) return send_records(connection, proved, true);
    warn_of_lockout(connection);
    std::vector<MemberOutcome> outcomes = send_records(connection, others);
    if (proved.empty()) return outcomes;
    const std::vector<MemberOutcome> more = send_records(connection, proved, true);
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
        outcomes[i].done = outcomes[i].done && more[i].done;
        outcomes[i].sentence += ", " + more[i].sentence;
    }
    return outcomes;
}

std::string describe_import(const distributed::HistoryTransfer& transfer, const ClusterLock& old,
                            const std::vector<StopReceipt>& stopped) {
    std::set<std::size_t> nodes;
    for (const StopReceipt& each : stopped) nodes.insert(each.node);
    std::string text = "Stopped:";
    for (const std::size_t node : nodes) text += (node == *nodes.begin() ? " node " : ", ") + std::to_string(node);
    text += " of " + std::to_string(old.definition.operators.size()) + ".";
    std::optional<Epoch> last;
    for (const auto& entry : transfer.history) {
        if (entry.record.attestation) last = std::max(last.value_or(Epoch{}), entry.record.attestation->target);
    }
    text += last ? " Their last attestation is for epoch " + to_string(*last) + "." : " They never attested.";
    if (transfer.added_validators > 0)
        text +=
            " " + std::to_string(transfer.added_validators) + " validators were not in the old cluster and have no receipts.";
    return text;
}

Error unknown_shares(const distributed::NodeFolder& folder) {
    return failure(ErrorCode::kRefused,
                   "these protectors have no record of the shares in " + folder.path.string() +
                       ": check that this is the old folder and that --cluster names this node's protectors. If the shares "
                       "never signed anything, add --never-signed");
}

void warn_of_replaced_changes(const std::vector<distributed::SignedRegistration>& old,
                              const distributed::Registrations& fresh) {
    std::size_t count = 0;
    std::string first;
    for (const distributed::SignedRegistration& one : old) {
        const distributed::SignedRegistration* used = fresh.find(one.message.pubkey);
        if (used == nullptr || used->message.fee_recipient == one.message.fee_recipient) continue;
        if (++count > 1) continue;
        first = to_short_hex(one.message.pubkey) + " will pay " + to_hex(used->message.fee_recipient) + " instead of " +
                to_hex(one.message.fee_recipient);
    }
    if (count == 0) return;
    print_warning("the new cluster's own registrations replace the changed fee recipient of " + count_text(count, "validator") +
                  ": " + first +
                  ". If that is not intended, run `holdfast distributed fee-recipient sign` with the new folders");
}

}  // namespace

Result<void> take_registrations(const distributed::NodeFolder& fresh, const std::vector<distributed::SignedRegistration>& old) {
    if (old.empty()) return success();
    const auto in_force = distributed::add_registrations(fresh.lock, fresh.path, old);
    if (!in_force) return with_context("cannot keep the old cluster's changed fee recipients", in_force.error());
    warn_of_replaced_changes(old, in_force.value());
    return success();
}

void DroppedValidators::declare(OptionSet& set) {
    set.list({.name = "drop",
              .value = "KEY,..",
              .help = "validators of the old cluster that the new one omits on purpose",
              .in_file = false},
             texts);
    set.check_with([this](Problems& problems) {
        for (const std::string& text : texts) add_key(text, keys, problems);
    });
}

Result<void> DroppedValidators::check_successor(const ClusterLock& old, const ClusterLock& fresh) const {
    HOLDFAST_TRY(distributed::check_shares_replaced(old, fresh));
    std::vector<PublicKey> kept;
    kept.reserve(fresh.validators.size());
    for (const auto& validator : fresh.validators) kept.push_back(validator.key);
    return distributed::check_keeps_validators(old, kept, keys);
}

Result<Stop> stop_node(const Connection& connection, const distributed::NodeFolder& old, const StopOptions& options) {
    // The wrong folder or the wrong protectors must be refused before anything is halted.
    const RecordedHistory before = read_recorded_history(connection);
    const bool readable = exit_code(before.outcomes, connection.cluster.quorum) != kExitFailed;
    if (readable && !options.never_signed && watermarks_of(before.records, old.lock, old.node).known == 0)
        return unknown_shares(old);
    Stop stop;
    stop.outcomes = send_halt(connection, protection::HaltReason::kReplaced, shares_of(old), "shares newly halted");
    // Read after the halt, so that no later approval is missing.
    RecordedHistory recorded = read_recorded_history(connection);
    for (std::size_t i = 0; i < stop.outcomes.size(); ++i) {
        if (stop.outcomes[i].done && !recorded.outcomes[i].done) stop.outcomes[i] = recorded.outcomes[i];
    }
    if (exit_code(stop.outcomes, connection.cluster.quorum) == kExitFailed) return stop;
    if (watermarks_of(recorded.records, old.lock, old.node).known == 0 && !options.never_signed) return unknown_shares(old);
    recorded.select(shares_of(old));
    RecordedWatermarks marks = watermarks_of(recorded.records, old.lock, old.node);
    marks.node.registrations = options.registrations;
    HOLDFAST_TRY(const ethereum::SecretKey key, distributed::read_enr_key(old.path));
    const Root& chain = connection.cluster.chain.genesis_validators_root;
    const std::string receipt = distributed::write_stop_receipt(marks.node, old.lock, chain, key.view());
    const std::string file = (old.path / distributed::receipt_file(old.node)).string();
    HOLDFAST_TRY(write_private_file(file, receipt));
    stop.file = file;
    return stop;
}

Result<HistoryImport> take_history(const Connection& connection, const distributed::NodeFolder& fresh,
                                   const std::vector<ReceiptFile>& receipts, const TakeOptions& options) {
    const std::string old_file = (fresh.path / distributed::kOldLockFile).string();
    if (std::error_code error; !std::filesystem::exists(old_file, error)) {
        return failure(ErrorCode::kNotFound, fresh.path.string() + " has no " + distributed::kOldLockFile +
                                                 ": give the old cluster's lock with --old-lock");
    }
    HOLDFAST_TRY(const ClusterLock old, distributed::read_lock(old_file));
    if (const auto verified = distributed::verify_lock(old); !verified) return with_context(old_file, verified.error());
    const protection::ChainIdentity& chain = connection.cluster.chain;
    const protection::ChainTime now = protection::chain_time_at(chain, wall_now());
    std::vector<StopReceipt> stopped;
    distributed::Registrations registrations{old};
    for (const ReceiptFile& receipt : receipts) {
        auto read = distributed::read_stop_receipt(receipt.text, old, chain.genesis_validators_root);
        if (!read) return with_context(receipt.name, read.error());
        const auto timely = distributed::check_not_ahead(read.value(), old, now);
        if (!timely && !options.allow_future)
            return failure(timely.error().code, receipt.name + ": " + timely.error().message + "; " + kFutureAdvice);
        if (const auto merged = registrations.merge(read.value().registrations); !merged)
            return with_context(receipt.name, merged.error());
        stopped.push_back(std::move(read.value()));
    }
    HOLDFAST_TRY(distributed::HistoryTransfer transfer,
                 distributed::transfer_history(old, stopped, fresh.lock, fresh.node, options.assume_honest));
    std::string summary = describe_import(transfer, old, stopped);
    HOLDFAST_TRY(take_registrations(fresh, registrations.overrides()));

    RecordedHistory recorded = read_recorded_history(connection);
    if (exit_code(recorded.outcomes, connection.cluster.quorum) == kExitFailed)
        return HistoryImport{std::move(recorded.outcomes), ""};
    const std::filesystem::path marker = fresh.path / distributed::kHistoryTakenFile;
    std::error_code error;
    const bool repeated = std::filesystem::exists(marker, error);
    const std::vector<PublicKey> shares = shares_of(fresh);
    const protection::Floor floor = current_floor(chain);
    const distributed::FloorInputs inputs{shares, recorded.records.all(), repeated, now.epoch, floor};
    const std::set<PublicKey> complete = distributed::proved_complete(transfer.history, inputs);
    const std::size_t covered = distributed::cover_unknown_signatures(transfer.history, inputs);
    if (covered > 0) {
        summary += " The receipts may not cover everything that was signed since, for " + std::to_string(covered) + " of " +
                   std::to_string(shares.size()) + " validators. For these, this node " + describe_floor(floor);
    }
    HistoryImport taken{import_entries(connection, std::move(transfer.history), complete), std::move(summary)};
    if (repeated || exit_code(taken.outcomes, connection.cluster.quorum) == kExitFailed) return taken;
    if (const auto written = write_private_file(marker.string(), ""); !written)
        taken.summary += " Warning: " + written.error().message + ". If the protectors lose their data, use --no-receipts.";
    return taken;
}

Result<HistoryImport> import_safe_floor(const Connection& connection, const distributed::NodeFolder& fresh) {
    const protection::Floor floor = current_floor(connection.cluster.chain);
    protection::ValidatorRecord record;
    distributed::apply_floor(record, floor);
    std::vector<RecordUnion::Entry> entries;
    for (const PublicKey& share : shares_of(fresh)) entries.push_back({share, record});
    return HistoryImport{import_entries(connection, std::move(entries)), "This node " + describe_floor(floor)};
}

}  // namespace holdfast::cli
