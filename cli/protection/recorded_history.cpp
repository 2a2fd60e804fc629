#include "cli/protection/recorded_history.hpp"

#include <set>
#include <utility>

#include "shared/base/progress.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/bound.hpp"
#include "shared/protection/quorum_overlap.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kTransferLimit = std::chrono::minutes{5};

}  // namespace

void RecordUnion::add(std::vector<Entry> entries) {
    for (Entry& entry : entries) {
        const auto [position, is_new] = indices_.try_emplace(entry.key, all_.size());
        if (is_new) {
            all_.push_back(std::move(entry));
        } else {
            protection::merge_upwards(all_[position->second].record, entry.record);
        }
    }
}

std::vector<PublicKey> RecordUnion::keep(const std::vector<PublicKey>& keys) {
    std::vector<Entry> kept;
    std::vector<PublicKey> missing;
    for (const PublicKey& key : std::set<PublicKey>{keys.begin(), keys.end()}) {
        const auto position = indices_.find(key);
        if (position == indices_.end()) {
            missing.push_back(key);
        } else {
            kept.push_back(all_[position->second]);
        }
    }
    all_ = std::move(kept);
    indices_.clear();
    for (std::size_t i = 0; i < all_.size(); ++i) indices_.emplace(all_[i].key, i);
    return missing;
}

void RecordedHistory::select(const std::vector<PublicKey>& keys) {
    std::vector<RecordUnion::Entry> unknown;
    for (const PublicKey& key : records.keep(keys)) unknown.push_back({key, protection::with_bound_as_record({}, bound)});
    records.add(std::move(unknown));
}

RecordedHistory read_recorded_history(const Connection& connection) {
    const protection::CallOptions options{
        .timeout = kTransferLimit, .retry_for = connection.wait, .progress = make_progress_bar("contacting protectors")};
    RecordedHistory history;
    const auto bound = std::make_shared<protection::Bound>();
    const auto call = protection::with_own_bounds(protection::export_call(connection.cluster), bound);
    for (auto& reply : ask_all(connection.cluster, connection.tls, call, options)) {
        history.outcomes.push_back(
            {reply.member, reply.ok, reply.ok ? count_text(reply.value.size(), "validator") : reply.problem});
        history.records.add(std::move(reply.value));
    }
    history.bound = *bound;
    return history;
}

std::size_t enough_for_history(const protection::Cluster& cluster) {
    return protection::blocking_set_size(cluster.members.size(), cluster.quorum);
}

}  // namespace holdfast::cli
