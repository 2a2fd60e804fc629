#include "distributed/operations/combination.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/lock/deposit_file.hpp"
#include "distributed/operations/registrations.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {
namespace {

Root root_to_verify(const ClusterLock& /*lock*/, const ExitMessage& message) {
    return ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(message.exit), message.domain);
}

Root root_to_verify(const ClusterLock& lock, const ethereum::ValidatorRegistration& message) {
    return registration_signing_root(lock, message);
}

Root root_to_verify(const ClusterLock& lock, const ethereum::DepositMessage& message) {
    return deposit_signing_root(lock, message);
}

std::string message_text(const ethereum::DepositMessage& message) {
    return std::to_string(message.amount.value / kGweiPerEther) + " ETH, credentials " + to_hex(message.withdrawal_credentials);
}

std::string message_text(const ExitMessage& message) {
    return "index " + to_string(message.exit.validator_index) + ", epoch " + to_string(message.exit.epoch) + ", domain " +
           to_short_hex(message.domain);
}

std::string message_text(const ethereum::ValidatorRegistration& message) { return describe_registration(message); }

std::string node_list(const std::set<std::uint64_t>& nodes) {
    std::string text;
    for (const std::uint64_t node : nodes) text.append(text.empty() ? "" : ", ").append(std::to_string(node));
    return (nodes.size() == 1 ? "node " : "nodes ") + text;
}

template <class Message>
class Combiner {
public:
    explicit Combiner(const ClusterLock& lock) : lock_{lock} {
        for (std::size_t i = 0; i < lock.validators.size(); ++i) positions_.emplace(lock.validators[i].key, i);
    }

    Combination<Message> run(const std::vector<NamedPartialFile<Message>>& files) {
        for (const NamedPartialFile<Message>& file : files) add(file);
        for (const auto& [position, groups] : groups_) combine(lock_.validators[position].key, groups);
        return std::move(result_);
    }

private:
    // The valid partial signatures of one message.
    struct Group {
        Message message;
        std::set<std::uint64_t> nodes{};
        std::vector<ethereum::SignatureShare> shares{};
    };

    const ClusterLock& lock_;
    std::map<PublicKey, std::size_t> positions_;
    std::map<std::size_t, std::vector<Group>> groups_;  // by position of the validator
    Combination<Message> result_;

    void ignore(const NamedPartialFile<Message>& file, const std::string& why) {
        result_.ignored.push_back(file.name + ": " + why);
    }

    void add(const NamedPartialFile<Message>& file) {
        const std::uint64_t node = file.content.node;
        if (file.content.lock_hash != lock_.lock_hash) {
            return ignore(file, "signed for another cluster lock (" + to_short_hex(file.content.lock_hash) + ", not " +
                                    to_short_hex(lock_.lock_hash) +
                                    "); after a resharing or added validators, sign again in the new folder");
        }
        if (node >= lock_.definition.operators.size()) return ignore(file, "the cluster has no node " + std::to_string(node));
        for (const SignedMessage<Message>& one : file.content.parts) add_part(file, one);
    }

    void add_part(const NamedPartialFile<Message>& file, const SignedMessage<Message>& one) {
        const std::uint64_t node = file.content.node;
        const auto position = positions_.find(one.message.pubkey);
        if (position == positions_.end())
            return ignore(file, to_hex(one.message.pubkey) + " is not a validator of this cluster");
        std::vector<Group>& groups = groups_[position->second];
        const PublicKey& share = lock_.validators[position->second].public_shares[node];
        if (!ethereum::bls_verify(share, root_to_verify(lock_, one.message), one.signature)) {
            return ignore(file, "invalid partial signature of node " + std::to_string(node) + " for validator " +
                                    to_short_hex(one.message.pubkey));
        }
        auto group = std::ranges::find(groups, one.message, &Group::message);
        if (group == groups.end()) group = groups.insert(groups.end(), Group{one.message});
        if (group->nodes.insert(node).second) group->shares.push_back({node + 1, one.signature});
    }

    void combine(const PublicKey& key, const std::vector<Group>& groups) {
        const std::string name = "validator " + to_short_hex(key) + ": ";
        const std::size_t complete_before = result_.complete.size();
        std::set<std::uint64_t> missing;
        for (std::uint64_t node = 0; node < lock_.definition.operators.size(); ++node) missing.insert(node);
        std::size_t most = 0;
        std::string unused;
        for (const Group& group : groups) {
            for (const std::uint64_t node : group.nodes) missing.erase(node);
            most = std::max(most, group.nodes.size());
            const bool enough = group.nodes.size() >= lock_.definition.threshold;
            if (enough && aggregate(group)) continue;
            unused.append("; ").append(node_list(group.nodes)).append(" signed ").append(message_text(group.message));
            if (enough) unused += ", but the combined signature is invalid";
        }
        if (result_.complete.size() > complete_before) {
            if (!unused.empty()) result_.ignored.push_back(name + "partial signatures of a different message" + unused);
            return;
        }
        result_.incomplete.push_back(name + std::to_string(most) + " of " + std::to_string(lock_.definition.threshold) +
                                     " required partial signatures" + (groups.size() > 1 ? " for the same message" : "") +
                                     unused + (missing.empty() ? "" : "; missing: " + node_list(missing)));
    }

    bool aggregate(const Group& group) {
        const Result<Signature> signature = ethereum::combine_signatures(group.shares);
        if (!signature ||
            !ethereum::bls_verify(group.message.pubkey, root_to_verify(lock_, group.message), signature.value())) {
            return false;
        }
        result_.complete.push_back({group.message, signature.value()});
        return true;
    }
};

}  // namespace

Combination<ExitMessage> combine_exits(const ClusterLock& lock, const std::vector<NamedPartialFile<ExitMessage>>& files) {
    return Combiner<ExitMessage>{lock}.run(files);
}

Combination<ethereum::DepositMessage> combine_deposits(const ClusterLock& lock,
                                                       const std::vector<NamedPartialFile<ethereum::DepositMessage>>& files) {
    return Combiner<ethereum::DepositMessage>{lock}.run(files);
}

Combination<ethereum::ValidatorRegistration> combine_registrations(
    const ClusterLock& lock, const std::vector<NamedPartialFile<ethereum::ValidatorRegistration>>& files) {
    return Combiner<ethereum::ValidatorRegistration>{lock}.run(files);
}

}  // namespace holdfast::distributed
