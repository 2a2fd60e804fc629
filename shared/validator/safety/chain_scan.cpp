#include "shared/validator/safety/chain_scan.hpp"

#include <algorithm>

#include <boost/asio/this_coro.hpp>

#include "shared/base/log.hpp"
#include "shared/base/notifier.hpp"
#include "shared/validator/inclusion_book.hpp"

namespace holdfast::validator {

struct ChainScanner::Fetched {
    struct Header {
        Slot slot;
        Root parent;
    };

    InclusionBook book;  // never examined; each scan works on a copy
    std::map<Root, Header> headers{};
    SteadyTime expires{SteadyTime::max()};
};

namespace {

// The head may advance by this many blocks while the duties are fetched.
constexpr int kNewBlocksMax = 4;
// A scan needs at most three epochs of blocks.
constexpr std::uint64_t kFetchedEpochsMax = 6;
constexpr Duration kScanRetry = std::chrono::seconds{1};

class NodeScan {
public:
    NodeScan(beacon::BeaconNode& node, ethereum::ChainSpec spec, std::shared_ptr<const ScanRequest> request,
             std::shared_ptr<ChainScanner::Fetched> fetched, Epoch now, SteadyTime deadline)
        : node_{node},
          spec_{std::move(spec)},
          request_{std::move(request)},
          now_{now},
          deadline_{deadline},
          kept_{std::move(fetched)},
          book_{kept_->book},
          headers_{kept_->headers} {}

    Task<Result<NodeSightings>> run() {
        const Result<Root> before = co_await node_.block_root("head", deadline_);
        if (!before) co_return before.error();
        const Result<Header> head = co_await fetch(before.value());
        if (!head) co_return head.error();
        if (head.value().slot < request_->head_min) co_return failure(ErrorCode::kUnavailable, "its head is not recent");
        const Result<void> known = co_await fetch_duties(head.value().slot);
        if (!known) co_return known.error();
        const std::optional<Slot> first = first_block();
        if (!first) co_return NodeSightings{};
        const Result<void> same = co_await check_branch(before.value());
        if (!same) co_return same.error();

        book_.on_head(0, before.value(), head.value().slot);
        // Many nodes do not serve the genesis block.
        book_.examine_from(std::max(*first, Slot{1}));
        for (std::optional<Root> root = book_.missing_block(); root; root = book_.missing_block()) {
            const Result<Header> fetched = co_await fetch(*root);
            if (!fetched) co_return fetched.error();
        }
        NodeSightings sightings{book_.take_sightings(sought_), 0, blocks_since(*first, before.value()), std::move(searched_)};
        std::erase_if(sightings.found, [this](const Sighting& one) { return one.slot < request_->from.at(one.validator); });
        co_return sightings;
    }

private:
    using Header = ChainScanner::Fetched::Header;

    beacon::BeaconNode& node_;
    ethereum::ChainSpec spec_;
    std::shared_ptr<const ScanRequest> request_;
    Epoch now_;
    SteadyTime deadline_;
    std::shared_ptr<ChainScanner::Fetched> kept_;
    InclusionBook book_;
    std::map<Root, Header> headers_;  // of book_
    Sought sought_;
    std::set<std::pair<ValidatorIndex, Epoch>> searched_;

    [[nodiscard]] std::map<Root, Slot> blocks_since(Slot first, const Root& head) const {
        std::map<Root, Slot> blocks;
        auto block = headers_.find(head);
        while (block != headers_.end() && block->second.slot >= first &&
               blocks.emplace(block->first, block->second.slot).second) {
            block = headers_.find(block->second.parent);
        }
        return blocks;
    }

    Task<Result<Header>> fetch(Root root) {
        if (headers_.contains(root)) co_return headers_.at(root);
        const Result<beacon::ChainBlock> block = co_await node_.block(to_hex(root), deadline_);
        if (!block) co_return block.error();
        co_return take(root, block.value());
    }

    Header take(const Root& root, const beacon::ChainBlock& block) {
        book_.on_block(root, block);
        kept_->book.on_block(root, block);
        const Header header{Slot{block.object.find({"message", "slot"}).as_uint()},
                            block.object.find({"message", "parent_root"}).as_bytes<Root>()};
        headers_.emplace(root, header);
        kept_->headers.emplace(root, header);
        return header;
    }

    Task<Result<void>> fetch_duties(Slot head) {
        Slot first = head;
        for (const auto& [validator, from] : request_->from) {
            sought_.proposers.insert(validator);
            first = std::min(first, from);
        }
        // A faulty node may report any head slot.
        const Epoch last = std::min(spec_.epoch_of(head), spec_.epoch_of(first) + 2);
        for (Epoch epoch = spec_.epoch_of(first); epoch <= last; epoch = epoch + 1) {
            std::vector<ValidatorIndex> indices;
            for (const auto& [validator, from] : request_->from) {
                if (spec_.epoch_of(from) <= epoch) indices.push_back(validator);
            }
            if (indices.empty()) continue;
            const Result<beacon::AttesterDuties> duties = co_await node_.attester_duties(epoch, std::move(indices), deadline_);
            if (!duties) co_return duties.error();
            const bool abandoned = co_await is_of_other_branch(epoch, duties.value().dependent_root, head);
            if (abandoned) co_return failure(ErrorCode::kUnavailable, "its duties are those of a branch that it has left");
            for (const beacon::AttesterDuty& duty : duties.value().duties) {
                searched_.emplace(duty.validator_index, epoch);
                const auto from = request_->from.find(duty.validator_index);
                if (from != request_->from.end() && duty.slot >= from->second && duty.slot < head) {
                    sought_.duties[duty.slot].push_back(duty);
                }
            }
        }
        co_return success();
    }

    // A node computes a past epoch's duties from an older state, and Prysm may take that of an orphan. Unknown counts as on
    // its chain: a node that was synced from a checkpoint lacks the blocks that could confirm the root.
    Task<bool> is_of_other_branch(Epoch epoch, Root dependent_root, Slot head) {
        if (epoch >= now_ || epoch < Epoch{2} || dependent_root.is_zero()) co_return false;
        const beacon::ChainQuery query{spec_.first_slot(epoch - 1) - 1, dependent_root, head};
        const Result<bool> found = co_await node_.is_on_chain(query, deadline_);
        if (!found || found.value()) co_return false;
        // Some nodes name a block that no duties depend on.
        const Result<Header> named = co_await fetch(dependent_root);
        co_return named.has_value() && named.value().slot <= query.slot;
    }

    [[nodiscard]] std::optional<Slot> first_block() const {
        if (request_->from.empty()) return std::nullopt;
        if (request_->blocks_from || sought_.duties.empty()) return request_->blocks_from;
        return sought_.duties.begin()->first + 1;
    }

    // The duties are those of the branch of `before` if the head still descends from it.
    Task<Result<void>> check_branch(Root before) {
        const Result<Root> head = co_await node_.block_root("head", deadline_);
        if (!head) co_return head.error();
        Root root = head.value();
        for (int i = 0; i < kNewBlocksMax && root != before; ++i) {
            const Result<Header> header = co_await fetch(root);
            if (!header) co_return header.error();
            root = header.value().parent;
        }
        if (root != before) co_return failure(ErrorCode::kUnavailable, "its head has moved to another branch");
        co_return success();
    }
};

struct ScanProgress {
    std::vector<NodeSightings> results{};
    std::size_t running{0};
    Notifier changed{};
};

Task<void> scan_node(std::size_t node, std::unique_ptr<NodeScan> scan, std::shared_ptr<ScanProgress> progress) {
    Result<NodeSightings> result = co_await scan->run();
    if (result) {
        result.value().node = node;
        progress->results.push_back(std::move(result).value());
    } else {
        log_debug("Doppelganger detection: cannot read the recent blocks of a beacon node: {}", result.error().message);
    }
    --progress->running;
    progress->changed.notify_all();
}

}  // namespace

Task<std::vector<NodeSightings>> ChainScanner::scan(ScanRequest request, std::size_t enough, SteadyTime deadline) {
    const auto shared = std::make_shared<const ScanRequest>(std::move(request));
    const auto progress = std::make_shared<ScanProgress>();
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup scans{executor};
    const ethereum::ChainSpec spec = nodes_.spec();
    const Epoch now = spec.epoch_of(ethereum::SlotClock{spec, nodes_.genesis().time}.slot_at(clock_.now()));
    std::vector<std::size_t> asked;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        if (!nodes_.fit(node) || shared->only_node.value_or(node) != node) continue;
        std::shared_ptr<Fetched>& fetched = fetched_[node];
        if (!fetched || clock_.steady() > fetched->expires ||
            fetched->headers.size() > kFetchedEpochsMax * spec.slots_per_epoch())
            fetched = std::make_shared<Fetched>(Fetched{InclusionBook{spec.slots_per_epoch()}});
        auto one = std::make_unique<NodeScan>(nodes_.node(node), spec, shared, fetched, now, deadline);
        asked.push_back(node);
        ++progress->running;
        scans.spawn("scan of recent blocks", scan_node(node, std::move(one), progress));
    }
    bool in_time = true;
    while (in_time && progress->running > 0 && progress->results.size() < enough) {
        in_time = co_await progress->changed.wait_until(clock_, deadline);
    }
    scans.cancel();
    co_await scans.join();
    // One check may consist of several scans. A later one asks again, because the node may have served a wrong block.
    const bool complete = progress->results.size() >= std::min(enough, asked.size());
    for (const std::size_t node : asked)
        fetched_.at(node)->expires = complete ? clock_.steady() + spec.slot_duration() / 2 : SteadyTime::max();
    co_return std::move(progress->results);
}

Task<Result<std::set<ValidatorIndex>>> ChainScanner::signed_in(Epoch epoch, std::vector<ValidatorIndex> validators,
                                                               SteadyTime deadline) {
    std::set<ValidatorIndex> found;
    if (validators.empty()) co_return found;
    ScanRequest request;
    request.blocks_from = nodes_.spec().first_slot(epoch);
    for (const ValidatorIndex validator : validators) request.from.emplace(validator, *request.blocks_from);
    std::vector<NodeSightings> scans = co_await scan(request, 1, deadline);
    while (scans.empty()) {
        if (clock_.steady() + kScanRetry >= deadline)
            co_return failure(ErrorCode::kUnavailable, "the recent blocks cannot be read");
        co_await sleep_for(clock_, kScanRetry);
        scans = co_await scan(request, 1, deadline);
    }
    for (const Sighting& one : scans.front().found) {
        if (nodes_.spec().epoch_of(one.slot) == epoch) found.insert(one.validator);
    }
    co_return found;
}

}  // namespace holdfast::validator
