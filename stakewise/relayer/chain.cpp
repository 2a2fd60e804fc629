#include "stakewise/relayer/chain.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "shared/base/busy_guard.hpp"
#include "shared/base/log.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/net/url.hpp"
#include "stakewise/relayer/ipfs.hpp"

namespace holdfast::relayer {

namespace {

constexpr std::string_view kConfigUpdated = "0x3f8d0d126f4c7f870ec9de90e2f4aa192e5e721bd3c48a77547fb9a7550eed32";
constexpr std::string_view kDepositEvent = "0x649bbc62d0e31342afea4e5cd82d4049e7e1ee912fc0889aa790803be39038c5";
// Function selectors.
constexpr std::uint32_t kGetDepositRoot = 0xc5f2892f;
constexpr std::uint32_t kGetDepositCount = 0x621fd130;
constexpr std::uint32_t kValidatorsManager = 0xb1f0e7c7;
constexpr std::uint32_t kMevEscrow = 0x3229fa95;
constexpr std::uint32_t kValidatorsManagerNonce = 0x24a14b14;

// A chain this young may have no finalized block.
constexpr std::uint64_t kYoungChain = 256;
// The deposit logs of this many recent blocks are compared with the contract's count. Nodes keep state for longer.
constexpr std::uint64_t kCountedBlocks = 32;
constexpr Duration kScanTimePerUpdate = std::chrono::seconds{2};
constexpr Duration kGatewayTime = std::chrono::seconds{10};
constexpr Duration kGatewayRetry = std::chrono::seconds{3};
constexpr std::size_t kOraclesMax = 100;

Root topic(std::string_view text) { return parse_hex<Root>(text).value(); }

stakewise::EventQuery deposits_and_configurations(const stakewise::Network& network, std::uint64_t from, std::uint64_t to) {
    return {{network.deposit_contract, network.keeper}, {topic(kDepositEvent), topic(kConfigUpdated)}, from, to};
}

Error with_pruning_advice(Error error) {
    if (error.code == ErrorCode::kRefused) error.message += "; if the node has pruned these logs, give --oracles-checkpoint";
    return error;
}

Task<Result<void>> call_into(stakewise::ExecutionNode& node, Address contract, std::uint32_t function, std::uint64_t block,
                             stakewise::Octets& result) {
    Result<stakewise::Octets> returned = co_await node.call(contract, function, block);
    if (!returned) co_return returned.error();
    result = std::move(returned).value();
    co_return success();
}

// Returns nullopt if the call fails or its result is malformed.
Task<std::optional<std::uint64_t>> deposit_count(stakewise::ExecutionNode& node, Address contract, std::uint64_t block) {
    const Result<stakewise::Octets> returned = co_await node.call(contract, kGetDepositCount, block);
    if (!returned) co_return std::nullopt;
    const auto bytes = stakewise::dynamic_bytes(returned.value(), 0);
    if (!bytes || bytes.value().size() != sizeof(std::uint64_t)) co_return std::nullopt;
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < sizeof count; ++i) count |= std::uint64_t{bytes.value()[i]} << (8 * i);
    co_return count;
}

}  // namespace

Result<Oracles> read_oracles(std::string_view json, std::string cid, std::uint64_t block) {
    constexpr const char* kThreshold = "exit_signature_recover_threshold";
    HOLDFAST_TRY(const Json::Value root, beacon::parse_json_object(json));
    HOLDFAST_TRY(const Json::Value* oracles, beacon::array_field(root, "oracles", kOraclesMax));
    Oracles result{std::move(cid), block, {}, 0};
    for (const Json::Value& one : *oracles) {
        HOLDFAST_TRY(const std::string_view text, beacon::string_field(one, "public_key", 132));
        stakewise::Octets bytes((text.starts_with("0x") ? text.size() - 2 : text.size()) / 2);
        HOLDFAST_TRY(from_hex(text, bytes.data(), bytes.size()));
        HOLDFAST_TRY(const auto key, ethereum::parse_secp256k1_key(bytes));
        result.keys.push_back(key);
    }
    if (!root[kThreshold].isUInt64())
        return failure(ErrorCode::kMalformed, std::string{"'"} + kThreshold + "' is not a number");
    result.threshold = root[kThreshold].asUInt64();
    if (result.threshold == 0 || result.threshold > result.keys.size())
        return failure(ErrorCode::kMalformed, std::string{"'"} + kThreshold + "' must be between 1 and the number of oracles");
    return result;
}

// One call of update(). Errors of a node are returned to the pool, which tries the next node; all others go into `stopped`.
struct Chain::Update {
    Head head;
    SteadyTime began;
    std::optional<Error> stopped;
    bool catching_up{false};

    // When a scan that starts now should pause. With a slow node, the requests around it must not take most of the time.
    [[nodiscard]] SteadyTime scan_deadline(SteadyTime now) const {
        return now + std::max(kScanTimePerUpdate, 4 * (now - began));
    }
    void pause(std::string progress) {
        stopped = failure(ErrorCode::kUnavailable, std::move(progress));
        catching_up = true;
    }
};

Chain::Chain(ChainDependencies deps, const StoredChain& stored)
    : deps_{std::move(deps)},
      execution_{deps_.client, deps_.clock, deps_.network, deps_.execution_nodes, [this] { on_failure("execution"); }},
      beacon_{stakewise::beacon_addresses(deps_.client, deps_.beacon_nodes), deps_.clock, deps_.workers, deps_.network,
              [this] { on_failure("beacon"); }},
      ours_{deps_.keys.begin(), deps_.keys.end()},
      final_{stored.deposited.begin(), stored.deposited.end()},
      deposited_{final_},
      scanned_{stored.scanned},
      search_next_{stored.search_next},
      oracles_text_{stored.oracles} {
    // The configuration in use counts as final only where no other is recorded, as in a database of release 46d078f.
    const bool may_be_orphaned = stored.oracles_block > stored.scanned || !stored.announced_cid.empty();
    Announcement& in_use = may_be_orphaned ? recent_announcement_ : final_announcement_;
    in_use = {stored.oracles_cid, stored.oracles_block};
    select_announcement();
    announce(stored.announced_cid, stored.announced_block);
    if (oracles_text_.empty()) return;
    const Result<Oracles> oracles = read_oracles(oracles_text_, stored.oracles_cid, stored.oracles_block);
    if (oracles) oracles_ = std::make_shared<const Oracles>(oracles.value());
}

Task<Result<Chain::Head>> Chain::update() {
    while (updating_) co_await updated_.wait();
    const BusyGuard turn{updating_, updated_};
    Update update;
    update.began = deps_.clock.steady();
    stakewise::ExecutionNodes::Work work = [this, &update](stakewise::ExecutionNode& node, std::uint64_t head) {
        return update_from(node, head, update);
    };
    const Result<void> done = co_await execution_.run(std::move(work));
    if (!done) update.stopped = done.error();
    co_await save_progress(update);
    catching_up_ = update.catching_up;
    problem_ = update.stopped ? update.stopped->message : "";
    failures_ = update.stopped && !catching_up_ ? failures_ + 1 : 0;
    if (update.stopped) co_return *update.stopped;
    block_ = update.head.block;
    if (oracles_ && oracles_->cid == announced_cid_) oracles_confirmed_ = deps_.clock.now();
    co_return update.head;
}

Duration Chain::update_pause() const {
    if (catching_up_) return {};
    if (failures_ == 0) return oracles_problem_.empty() ? deps_.network.slot_duration : kGatewayRetry;
    return std::min<Duration>(std::chrono::seconds{1U << std::min(failures_ - 1, 8U)}, deps_.network.slot_duration);
}

Task<Result<void>> Chain::update_from(stakewise::ExecutionNode& node, std::uint64_t head, Update& update) {
    const Result<std::uint64_t> reported = co_await node.finalized();
    if (!reported) co_return reported.error();
    const std::uint64_t finalized = std::min(reported.value(), head);
    if (finalized == 0 && head > kYoungChain)
        co_return failure(ErrorCode::kUnavailable, node.name() + ": has no finalized block yet");
    if (head < scanned_) {
        co_return failure(ErrorCode::kUnavailable, node.name() + ": its head " + std::to_string(head) +
                                                       " is behind the finalized block " + std::to_string(scanned_));
    }
    if (deps_.checkpoint && deps_.checkpoint->block > head) {
        update.stopped =
            failure(ErrorCode::kInvalidArgument, "oracles-checkpoint: block " + std::to_string(deps_.checkpoint->block) +
                                                     " is after the chain's head " + std::to_string(head));
        co_return success();
    }
    skip_old_blocks(head, finalized);
    const Result<void> scanned = co_await scan_finalized(node, finalized, update);
    if (!scanned || update.stopped) co_return scanned;
    const Result<void> recent = co_await scan_recent(node, head);
    if (!recent) co_return recent;
    const Result<void> searched = co_await search_oracles(node, head, update);
    if (!searched || update.stopped) co_return searched;
    // At the block where the scan ended: a key without a deposit event has no deposit under this root.
    const Result<stakewise::Octets> root = co_await node.call(deps_.network.deposit_contract, kGetDepositRoot, head);
    if (!root) co_return root.error();
    if (root.value().size() != Root::size())
        co_return failure(ErrorCode::kMalformed, node.name() + ": the deposit contract's root is not 32 bytes long");
    update.head.block = head;
    std::ranges::copy(root.value(), update.head.registry_root.bytes.begin());
    co_return success();
}

const stakewise::OraclesCheckpoint* Chain::checkpoint_at(std::uint64_t head) const {
    const stakewise::OraclesCheckpoint& checkpoint = deps_.checkpoint ? *deps_.checkpoint : deps_.network.checkpoint;
    return checkpoint.block != 0 && checkpoint.block <= head ? &checkpoint : nullptr;
}

// The beacon state covers the deposits of skipped blocks, and the search or the checkpoint covers their configurations.
void Chain::skip_old_blocks(std::uint64_t head, std::uint64_t finalized) {
    const std::uint64_t before = scanned_;
    if (scanned_ == 0) scanned_ = finalized;
    if (const stakewise::OraclesCheckpoint* checkpoint = checkpoint_at(head)) {
        // The user's checkpoint also corrects an older configuration. An unfinished search ends at it instead.
        const bool corrects = deps_.checkpoint && !announced_cid_.empty();
        if (scanned_ < checkpoint->block || corrects) announce(checkpoint->cid, checkpoint->block);
        scanned_ = std::max(scanned_, std::min(checkpoint->block, finalized));
    }
    dirty_ = dirty_ || scanned_ != before;
}

Task<Result<void>> Chain::scan_finalized(stakewise::ExecutionNode& node, std::uint64_t finalized, Update& update) {
    const SteadyTime deadline = update.scan_deadline(deps_.clock.steady());
    while (scanned_ < finalized && !update.stopped) {
        stakewise::EventQuery query = deposits_and_configurations(deps_.network, scanned_ + 1, finalized);
        const Result<stakewise::EventPage> page = co_await node.events(std::move(query), stakewise::ScanOrder::kOldestFirst);
        if (!page) co_return with_pruning_advice(page.error());
        Announcement newest;
        const std::set<PublicKey> keys = apply(page.value().events, newest);
        announce(newest.cid, newest.block);
        for (const PublicKey& key : keys) add_final(key);
        scanned_ = page.value().to;
        dirty_ = true;
        failures_ = 0;
        if (scanned_ < finalized && deps_.clock.steady() > deadline)
            update.pause("scanning the execution logs: " + std::to_string(finalized - scanned_) + " blocks left");
        co_await save_progress(update);
    }
    co_return success();
}

// A reorg can change these blocks, so they are scanned again by every update.
Task<Result<void>> Chain::scan_recent(stakewise::ExecutionNode& node, std::uint64_t head) {
    // Behind a load balancer, the logs may come from a backend that lacks the newest blocks without reporting it.
    const Address contract = deps_.network.deposit_contract;
    const std::uint64_t counted_after = head - std::min(head - scanned_, kCountedBlocks);
    const std::optional<std::uint64_t> count = co_await deposit_count(node, contract, head);
    std::optional<std::uint64_t> count_before;
    if (count && count != verified_deposit_count_) count_before = co_await deposit_count(node, contract, counted_after);

    std::set<PublicKey> keys;
    Announcement newest;
    std::uint64_t logged = 0;
    std::uint64_t from = scanned_ + 1;
    while (from <= head) {
        stakewise::EventQuery query = deposits_and_configurations(deps_.network, from, head);
        const Result<stakewise::EventPage> page = co_await node.events(std::move(query), stakewise::ScanOrder::kOldestFirst);
        if (!page) co_return page.error();
        keys.merge(apply(page.value().events, newest));
        for (const stakewise::ChainEvent& event : page.value().events) {
            if (event.contract == contract && event.block > counted_after) ++logged;
        }
        from = page.value().to + 1;
    }
    if (count && count_before && *count_before + logged < *count) {
        co_return failure(ErrorCode::kUnavailable, node.name() + ": its logs lack deposits of the newest blocks");
    }
    if (count_before) verified_deposit_count_ = count;
    recent_announcement_ = std::move(newest);
    select_announcement();
    recent_ = std::move(keys);
    merge_deposits();
    co_return success();
}

Task<Result<void>> Chain::search_oracles(stakewise::ExecutionNode& node, std::uint64_t head, Update& update) {
    // If no gateway has the built-in checkpoint's configuration, the older logs are searched too, in case they name another.
    const stakewise::OraclesCheckpoint& built_in = deps_.network.checkpoint;
    const bool doubted = !oracles_ && !oracles_problem_.empty() && !deps_.checkpoint && announced_cid_ == built_in.cid &&
                         announced_block_ == built_in.block;
    if (!announced_cid_.empty() && !doubted) co_return success();
    const stakewise::OraclesCheckpoint* checkpoint = doubted ? nullptr : checkpoint_at(head);
    const std::uint64_t oldest = checkpoint != nullptr ? checkpoint->block + 1 : deps_.network.keeper_block;
    if (search_next_ == 0) {
        search_next_ = doubted ? built_in.block : scanned_;
        log_info("Searching blocks {} to {} for the oracle configuration, newest first", oldest, search_next_);
    }
    const SteadyTime deadline = update.scan_deadline(deps_.clock.steady());
    bool found = false;
    while (search_next_ >= oldest && !found && !update.stopped) {
        stakewise::EventQuery query{{deps_.network.keeper}, {topic(kConfigUpdated)}, oldest, search_next_};
        const Result<stakewise::EventPage> page = co_await node.events(std::move(query), stakewise::ScanOrder::kNewestFirst);
        if (!page) co_return with_pruning_advice(page.error());
        found = !page.value().events.empty();
        if (found) final_announcement_.block = 0;  // an event outranks the checkpoint
        Announcement newest;
        apply(page.value().events, newest);
        announce(newest.cid, newest.block);
        search_next_ = page.value().from - 1;
        dirty_ = true;
        failures_ = 0;
        if (search_next_ >= oldest && !found && deps_.clock.steady() > deadline)
            update.pause("searching for the oracle configuration: at most " + std::to_string(search_next_ - oldest + 1) +
                         " blocks left");
        co_await save_progress(update);
    }
    if (!announced_cid_.empty() || update.stopped) co_return success();
    if (checkpoint == nullptr) {
        // This node may have hidden pruned logs, so the next search starts over.
        search_next_ = 0;
        dirty_ = true;
        co_return failure(ErrorCode::kNotFound,
                          node.name() + ": has no ConfigUpdated event; if it has pruned its logs, give --oracles-checkpoint");
    }
    log_info("No oracle configuration is newer than the checkpoint at block {}: using {}", checkpoint->block, checkpoint->cid);
    announce(checkpoint->cid, checkpoint->block);
    co_return success();
}

std::set<PublicKey> Chain::apply(const std::vector<stakewise::ChainEvent>& events, Announcement& newest) const {
    std::set<PublicKey> keys;
    for (const stakewise::ChainEvent& event : events) {
        const auto bytes = stakewise::dynamic_bytes(event.data, 0);
        if (!bytes) continue;
        if (event.contract == deps_.network.keeper && event.topic == topic(kConfigUpdated)) {
            if (!bytes.value().empty()) newest = {std::string{bytes.value().begin(), bytes.value().end()}, event.block};
        } else if (event.topic == topic(kDepositEvent) && bytes.value().size() == PublicKey::size()) {
            PublicKey key;
            std::ranges::copy(bytes.value(), key.bytes.begin());
            if (ours_.contains(key)) keys.insert(key);
        }
    }
    return keys;
}

void Chain::announce(const std::string& cid, std::uint64_t block) {
    const Announcement& known = final_announcement_;
    if (cid.empty() || block < known.block || (cid == known.cid && block == known.block)) return;
    final_announcement_ = {cid, block};
    dirty_ = true;
    select_announcement();
}

void Chain::select_announcement() {
    const bool recent = !recent_announcement_.cid.empty() && recent_announcement_.block > final_announcement_.block;
    const Announcement& newest = recent ? recent_announcement_ : final_announcement_;
    if (newest.cid != announced_cid_) oracles_problem_.clear();
    announced_cid_ = newest.cid;
    announced_block_ = newest.block;
}

void Chain::add_final(const PublicKey& key) {
    if (!final_.insert(key).second) return;
    deposited_.insert(key);
    unsaved_.insert(key);
    dirty_ = true;
}

void Chain::merge_deposits() {
    deposited_ = final_;
    deposited_.insert(recent_.begin(), recent_.end());
    deposited_.insert(queued_.begin(), queued_.end());
}

std::set<PublicKey> Chain::keys_without_final_deposit() const {
    std::set<PublicKey> keys = ours_;
    for (const PublicKey& key : final_) keys.erase(key);
    return keys;
}

void Chain::apply(const stakewise::KeyStates& states) {
    queued_.clear();
    for (const auto& [key, state] : states) {
        if (state == stakewise::KeyState::kValidator) add_final(key);
        if (state == stakewise::KeyState::kPending) queued_.insert(key);
    }
    merge_deposits();
}

Task<Result<void>> Chain::check_keys() {
    std::set<PublicKey> keys = keys_without_final_deposit();
    const Result<stakewise::KeyStates> states = co_await beacon_.find(std::move(keys));
    if (!states) co_return states.error();
    apply(states.value());
    co_return success();
}

Task<void> Chain::watch_beacon(std::function<void()> on_change) {
    return beacon_.watch(keys_without_final_deposit(),
                         [this, on_change = std::move(on_change)](const stakewise::KeyStates& states) {
                             apply(states);
                             on_change();
                         });
}

Task<Result<void>> Chain::save() {
    if (!dirty_ || !deps_.save) co_return success();
    const std::vector<PublicKey> keys{unsaved_.begin(), unsaved_.end()};
    StoredChain state{scanned_,
                      keys,
                      oracles_ ? oracles_->cid : "",
                      oracles_ ? oracles_->block : 0,
                      oracles_text_,
                      final_announcement_.cid,
                      final_announcement_.block,
                      search_next_};
    dirty_ = false;
    const Result<void> saved = co_await deps_.save(std::move(state));
    if (!saved) {
        dirty_ = true;
        co_return saved;
    }
    for (const PublicKey& key : keys) unsaved_.erase(key);
    co_return success();
}

Task<void> Chain::save_progress(Update& update) {
    const Result<void> saved = co_await save();
    if (saved) co_return;
    update.stopped = saved.error();
    update.catching_up = false;
}

Task<void> Chain::renew_oracles() {
    const std::string cid = announced_cid_;
    const std::uint64_t block = announced_block_;
    if (cid.empty() || (oracles_ && oracles_->cid == cid)) co_return;
    std::string reasons;
    for (const std::string& gateway : deps_.gateways) {
        std::string its_gateway = gateway;
        std::string its_cid = cid;
        const Result<std::string> text = co_await fetch(std::move(its_gateway), std::move(its_cid));
        const Result<Oracles> oracles = text ? read_oracles(text.value(), cid, block) : Result<Oracles>{text.error()};
        if (!oracles) {
            on_failure("gateway");
            reasons += (reasons.empty() ? "" : "; ") + net::redact(gateway) + ": " +
                       net::strike_out(oracles.error().message, net::secrets_of(gateway));
            continue;
        }
        oracles_ = std::make_shared<const Oracles>(oracles.value());
        oracles_text_ = text.value();
        oracles_problem_.clear();
        oracles_confirmed_ = deps_.clock.now();
        log_info("Loaded the oracle configuration of block {}: {} of {} oracles can recover an exit signature", block,
                 oracles_->threshold, oracles_->keys.size());
        dirty_ = true;
        const Result<void> saved = co_await save();
        if (!saved) log_error("{}", saved.error().message);
        co_return;
    }
    const std::string problem = "the oracle configuration " + cid + " of block " + std::to_string(block) +
                                " cannot be fetched" + (oracles_ ? "; the previous one remains in use" : "") + " (" + reasons +
                                ")";
    if (problem != oracles_problem_) log_error("{}", problem);
    oracles_problem_ = problem;
}

Task<Result<std::string>> Chain::fetch(std::string gateway, std::string cid) {
    // A CID is the hash of the raw block, not of the file.
    net::HttpRequest request{
        "GET", net::join_url(gateway, "/ipfs/" + cid + "?format=raw"), {{"accept", "application/vnd.ipld.raw"}}, {}};
    const Result<net::HttpResponse> response =
        co_await deps_.client.send(std::move(request), deps_.clock.steady() + kGatewayTime);
    if (!response) co_return response.error();
    if (!response.value().ok()) co_return failure(ErrorCode::kUnavailable, "status " + std::to_string(response.value().status));
    co_return open_ipfs_block(cid, response.value().body);
}

Task<Result<ValidatorIndex>> Chain::next_index() {
    if (next_index_ && deps_.clock.steady() - next_index_at_ < deps_.network.slot_duration) co_return *next_index_;
    const Result<ValidatorIndex> index = co_await beacon_.next_index();
    if (!index) co_return index;
    next_index_ = index.value();
    next_index_at_ = deps_.clock.steady();
    co_return index;
}

Task<Result<stakewise::Octets>> Chain::call_at_head(Address contract, std::uint32_t function) {
    stakewise::Octets result;
    stakewise::ExecutionNodes::Work work = [&](stakewise::ExecutionNode& node, std::uint64_t head) {
        return call_into(node, contract, function, head, result);
    };
    const Result<void> done = co_await execution_.run(std::move(work));
    if (!done) co_return done.error();
    co_return result;
}

Task<Result<Address>> Chain::address_from(Address vault, std::uint32_t selector) {
    const Result<stakewise::Octets> output = co_await call_at_head(vault, selector);
    // An account returns nothing, and another contract reverts.
    if (!output && !output.error().message.contains("revert")) co_return output.error();
    if (!output || output.value().size() != Root::size())
        co_return failure(ErrorCode::kNotFound, to_hex(vault) + " is not a vault with a validators manager");
    Address address;
    std::copy(output.value().end() - Address::size(), output.value().end(), address.bytes.begin());
    co_return address;
}

Task<Result<Address>> Chain::manager_of(Address vault) { return address_from(vault, kValidatorsManager); }

Task<Result<Address>> Chain::escrow_of(Address vault) { return address_from(vault, kMevEscrow); }

Task<Result<std::uint64_t>> Chain::nonce_of(Address vault) {
    const Result<stakewise::Octets> output = co_await call_at_head(vault, kValidatorsManagerNonce);
    if (!output) co_return output.error();
    co_return stakewise::word_number(output.value());
}

}  // namespace holdfast::relayer
