// Goal: no two signatures of a validator are slashable during resharing, even if peers are late, keep signing or are Byzantine.
// Method: seeded runs in which both clusters may sign at any time. With any one precaution removed, some runs must fail.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "distributed/reshare/history_transfer.hpp"
#include "shared/base/random.hpp"

namespace holdfast::distributed {
namespace {

using protection::AttestationMark;
using protection::BlockMark;
using protection::ValidatorRecord;

enum class Variant {
    kWithByzantinePeers,
    kAllHonest,           // fewer stop receipts suffice
    kTooFewReceipts,      // although some peers are Byzantine
    kReceiptsBeforeHalt,  // no receipt covers what is signed between the receipt and the halt
    kHistoryNotImported,
};

constexpr protection::VotingTerms kTerms{{Epoch{1000}, Slot{32000}}, {}, false};
constexpr std::size_t kSteps = 150;

struct Node {
    PublicKey share;
    bool byzantine{false};
    bool signs{false};
    ValidatorRecord record{};
};

// (is block, source, target or slot, root)
using Message = std::tuple<bool, std::uint64_t, std::uint64_t, std::uint8_t>;

bool slashable(const Message& a, const Message& b) {
    const auto& [a_is_block, a_source, a_target, a_root] = a;
    const auto& [b_is_block, b_source, b_target, b_root] = b;
    if (a_is_block != b_is_block || a == b) return false;
    if (a_target == b_target) return true;
    if (a_is_block) return false;
    return (a_source < b_source && b_target < a_target) || (b_source < a_source && a_target < b_target);
}

class Cluster {
public:
    Cluster(Random& random, std::uint8_t name, bool with_byzantine) : random_{random} {
        const std::size_t count = 3 + random.below(5);
        const std::size_t threshold = count / 2 + 1 + random.below(count - count / 2);
        lock.definition.operators.resize(count);
        lock.definition.threshold = threshold;
        DistributedValidator& validator = lock.validators.emplace_back();
        validator.key.bytes[0] = 1;
        for (std::size_t i = 0; i < count; ++i) {
            PublicKey share;
            share.bytes[0] = name;
            share.bytes[1] = static_cast<std::uint8_t>(i);
            validator.public_shares.push_back(share);
            // The maximum tolerated number of Byzantine peers. Their indices do not matter.
            nodes.push_back({share, with_byzantine && i + 1 < 2 * threshold - count});
        }
    }

    // Asks random peers to sign a random message. Partial signatures remain valid indefinitely.
    void sign() {
        const std::uint64_t target = 1 + random_.below(12);
        const bool block = random_.chance(25);
        const Message message{block, block ? 0 : random_.below(target), target,
                              static_cast<std::uint8_t>(1 + random_.below(2))};
        for (std::size_t i = 0; i < nodes.size(); ++i) {
            if (random_.chance(60) && gives_share(nodes[i], message)) shares_[message].insert(i);
        }
        if (shares_[message].size() >= lock.definition.threshold) signed_messages.insert(message);
    }

    ClusterLock lock;
    std::vector<Node> nodes;
    std::set<Message> signed_messages;

private:
    Random& random_;
    std::map<Message, std::set<std::size_t>> shares_;

    static bool gives_share(Node& node, const Message& message) {
        if (node.byzantine) return true;
        if (!node.signs) return false;
        const auto& [is_block, source, target, root] = message;
        if (is_block) {
            const BlockMark mark{Slot{target}, Root{{root}}};
            if (!protection::decide_block(node.record, mark, kTerms).yes()) return false;
            node.record.block = mark;
            return true;
        }
        const AttestationMark mark{Epoch{source}, Epoch{target}, Root{{root}}};
        if (!protection::decide_attestation(node.record, mark, kTerms).yes()) return false;
        node.record.attestation = mark;
        return true;
    }
};

class Change {
public:
    Change(std::uint64_t seed, Variant variant)
        : random_{seed},
          variant_{variant},
          old_cluster_{random_, 1, variant != Variant::kAllHonest},
          new_cluster_{random_, 2, variant != Variant::kAllHonest} {
        for (Node& node : old_cluster_.nodes) node.signs = true;
    }

    void run() {
        for (std::size_t step = 0; step < kSteps; ++step) {
            const std::uint64_t what = random_.below(10);
            if (what < 4) old_cluster_.sign();
            if (what >= 4 && what < 8) new_cluster_.sign();
            if (what == 8) stop_one();
            if (what == 9) start_one();
        }
    }

    [[nodiscard]] bool slashed() const {
        std::set<Message> all = old_cluster_.signed_messages;
        all.insert(new_cluster_.signed_messages.begin(), new_cluster_.signed_messages.end());
        return std::ranges::any_of(all, [&all](const Message& a) {
            return std::ranges::any_of(all, [&a](const Message& b) { return slashable(a, b); });
        });
    }
    [[nodiscard]] std::size_t signed_by_old() const { return old_cluster_.signed_messages.size(); }
    [[nodiscard]] std::size_t signed_by_new() const { return new_cluster_.signed_messages.size(); }

private:
    SeededRandom random_;
    Variant variant_;
    Cluster old_cluster_;
    Cluster new_cluster_;
    std::vector<StopReceipt> receipts_;

    // A Byzantine peer reports an empty history and keeps signing.
    void stop_one() {
        const std::size_t number = random_.below(old_cluster_.nodes.size());
        Node& node = old_cluster_.nodes[number];
        const bool written = std::ranges::any_of(receipts_, [number](const StopReceipt& each) { return each.node == number; });
        if (written || variant_ != Variant::kReceiptsBeforeHalt) node.signs = false;
        if (!written) receipts_.push_back({number, {node.byzantine ? ValidatorRecord{} : node.record}});
    }

    void start_one() {
        const std::size_t number = random_.below(new_cluster_.nodes.size());
        Node& node = new_cluster_.nodes[number];
        if (node.signs) return;
        const bool fewer = variant_ == Variant::kAllHonest || variant_ == Variant::kTooFewReceipts;
        std::vector<StopReceipt> some = receipts_;
        while (some.size() > stops_needed(old_cluster_.lock, fewer))
            some.erase(some.begin() + static_cast<std::ptrdiff_t>(random_.below(some.size())));
        const auto transfer = transfer_history(old_cluster_.lock, some, new_cluster_.lock, number, fewer);
        if (!transfer) return;
        ASSERT_EQ(transfer.value().history.front().key, node.share);
        if (variant_ != Variant::kHistoryNotImported)
            protection::merge_upwards(node.record, transfer.value().history.front().record);
        node.signs = true;
    }
};

struct Campaign {
    std::size_t slashed{0};
    std::size_t signed_by_old{0};
    std::size_t signed_by_new{0};
};

Campaign run_campaign(Variant variant) {
    constexpr std::uint64_t kSeeds = 4000;
    Campaign campaign;
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        Change change{seed, variant};
        change.run();
        campaign.slashed += change.slashed() ? 1U : 0U;
        campaign.signed_by_old += change.signed_by_old();
        campaign.signed_by_new += change.signed_by_new();
    }
    return campaign;
}

TEST(ReshareSimulation, NoRun_IsSlashable) {
    for (const Variant variant : {Variant::kWithByzantinePeers, Variant::kAllHonest}) {
        const Campaign campaign = run_campaign(variant);
        EXPECT_EQ(campaign.slashed, 0U) << static_cast<int>(variant);
        // Both clusters must have signed.
        EXPECT_GT(campaign.signed_by_old, 1000U);
        EXPECT_GT(campaign.signed_by_new, 1000U);
    }
}

TEST(ReshareSimulation, EachPrecaution_IsNeeded) {
    for (const Variant variant : {Variant::kTooFewReceipts, Variant::kReceiptsBeforeHalt, Variant::kHistoryNotImported})
        EXPECT_GT(run_campaign(variant).slashed, 0U) << static_cast<int>(variant);
}

}  // namespace
}  // namespace holdfast::distributed
