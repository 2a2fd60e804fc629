#include "shared/beacon/beacon_nodes.hpp"

#include <algorithm>
#include <iterator>

#include "shared/base/assert.hpp"
#include "shared/beacon/ask_nodes.hpp"
#include "shared/beacon/branch_check.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/beacon/node_connect.hpp"
#include "shared/beacon/node_watch.hpp"

namespace holdfast::beacon {

// The tasks share the set and may outlive the object by a turn of the loop.
class BeaconNodes::Impl {
public:
    explicit Impl(std::shared_ptr<NodeSet> shared) : set{std::move(shared)} {}
    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;
    ~Impl() { set->cancel(); }

    const std::shared_ptr<NodeSet> set;
};

namespace {

Task<Result<std::vector<Validator>>> validators_in_parts(std::shared_ptr<NodeSet> set, std::vector<PublicKey> keys,
                                                         Duration timeout) {
    std::vector<Validator> all;
    for (std::size_t from = 0; from < keys.size(); from += set->options.validators_per_part) {
        const std::size_t to = std::min(keys.size(), from + set->options.validators_per_part);
        const SteadyTime deadline = set->clock.steady() + timeout;
        std::vector<PublicKey> part{keys.begin() + static_cast<std::ptrdiff_t>(from),
                                    keys.begin() + static_cast<std::ptrdiff_t>(to)};
        NodeQuery asked = node_query(&BeaconNode::validators, std::move(part), deadline);
        Result<AnyResponse> answer = co_await first_success(set, std::move(asked), deadline);
        Result<std::vector<Validator>> found = typed<std::vector<Validator>>(std::move(answer));
        if (!found) co_return std::move(found).error();
        std::ranges::move(found.value(), std::back_inserter(all));
    }
    co_return all;
}

// What could not be reached, or could do nothing now, has not sent it on.
Task<Result<void>> publish_to(Clock& clock, Duration delay, BeaconNode& node, std::shared_ptr<const SignedBlock> block,
                              SteadyTime deadline, std::shared_ptr<Publication> all) {
    if (delay > Duration{}) co_await sleep_for(clock, delay);
    const Result<BlockReceipt> receipt = co_await node.publish_block(std::move(block), deadline);
    all->may_be_out = all->may_be_out || receipt || !is_unavailable(receipt.error().code);
    if (!receipt) co_return receipt.error();
    (receipt.value() == BlockReceipt::kTaken ? all->taken : all->sent_on) = true;
    co_return success();
}

// Simultaneous uploads share the link, so none of them would be complete until all are. The first usable node gets as long as
// its upload takes at 1 Gbit/s.
Duration head_start(const SignedBlock& block) {
    constexpr std::size_t kSmallBytes = 256U << 10U;
    constexpr std::size_t kBytesPerMicrosecond = 125;
    constexpr Duration kHeadStartMax = std::chrono::milliseconds{100};
    const std::size_t bytes = block.object.bytes.size() + block.blobs.proofs.size() + block.blobs.blobs.size();
    const std::chrono::microseconds upload{bytes < kSmallBytes ? 0 : bytes / kBytesPerMicrosecond};
    return std::min<Duration>(upload, kHeadStartMax);
}

Task<Publication> publish_to_all(std::shared_ptr<NodeSet> set, std::shared_ptr<const SignedBlock> block, SteadyTime deadline) {
    const auto all = std::make_shared<Publication>();
    const BeaconNode* first = nullptr;
    for (std::size_t node = 0; node < set->nodes.size() && first == nullptr; ++node) {
        if (set->judge.fitness(node) == Fitness::kFit) first = set->nodes[node].get();
    }
    Sending call = [block, deadline, all, first, &clock = set->clock](BeaconNode& node) {
        const Duration delay = first == nullptr || &node == first ? Duration{} : head_start(*block);
        return publish_to(clock, delay, node, block, deadline, all);
    };
    const Result<void> sent = co_await send_to_all(std::move(set), std::move(call), deadline, Judged::kNotRefusals);
    Publication publication = *all;
    if (!sent) publication.why = sent.error().message;
    // A node that has not answered may have it.
    if (!sent && sent.error().code == ErrorCode::kTimeout) publication.may_be_out = true;
    co_return publication;
}

void start_watching(const std::shared_ptr<NodeSet>& set, std::size_t node) {
    set->watching.spawn("beacon node polling", watch_node(set, node));
    set->following[node]->spawn("beacon node events", follow_node(set, node));
}

}  // namespace

BeaconNodes::BeaconNodes(Executor executor, Clock& clock, BeaconNodesOptions options,
                         std::vector<std::unique_ptr<BeaconNode>> nodes)
    : impl_{std::make_shared<Impl>(std::make_shared<NodeSet>(std::move(executor), clock, options, std::move(nodes)))} {}

BeaconNodes::~BeaconNodes() = default;

Task<Result<void>> BeaconNodes::connect(std::size_t threshold, SteadyTime deadline) {
    return connect_nodes(impl_->set, threshold, deadline);
}

ethereum::ChainSpec BeaconNodes::spec() const {
    HOLDFAST_ASSERT(impl_->set->chain.has_value());
    return impl_->set->chain->spec;
}

const ethereum::Genesis& BeaconNodes::genesis() const {
    HOLDFAST_ASSERT(impl_->set->chain.has_value());
    return impl_->set->chain->genesis;
}

ethereum::TypeTablePtr BeaconNodes::types() const {
    HOLDFAST_ASSERT(impl_->set->types != nullptr);
    return impl_->set->types;
}

const std::vector<ForkWarning>& BeaconNodes::fork_warnings() const { return impl_->set->fork_warnings; }

void BeaconNodes::start() {
    const auto& set = impl_->set;
    HOLDFAST_ASSERT(set->chain.has_value());
    set->watching.spawn("fork schedule watch", watch_forks(set));
    for (std::size_t i = 0; i < set->nodes.size(); ++i) start_watching(set, i);
}

std::size_t BeaconNodes::add(std::unique_ptr<BeaconNode> node) {
    const std::size_t index = impl_->set->add(std::move(node));
    start_watching(impl_->set, index);
    return index;
}

void BeaconNodes::remove(std::size_t index) { impl_->set->remove(index); }

void BeaconNodes::set_threshold(std::size_t threshold) {
    NodeSet& set = *impl_->set;
    set.judge.set_threshold(threshold);
    set.vote.set_threshold(threshold);
    set.review_forks();
}

Task<void> BeaconNodes::stop() {
    const auto set = impl_->set;
    set->cancel();
    co_await set->join();
}

std::shared_ptr<Broadcast> BeaconNodes::offer(const Posting& post, const BroadcastOptions& how) {
    return broadcast_to_all(impl_->set, post, how);
}

std::vector<NodeState> BeaconNodes::states() const {
    const NodeSet& set = *impl_->set;
    std::vector<NodeState> result(set.nodes.size());
    for (std::size_t i = 0; i < result.size(); ++i) {
        result[i] = {i,
                     set.nodes[i]->url(),
                     set.judge.fitness(i),
                     set.judge.detail(i),
                     set.judge.head_slot(i),
                     set.judge.score(i),
                     set.seen[i].version,
                     set.judge.distance(i)};
        result[i].slow = set.judge.slow(i);
        result[i].syncing = set.judge.syncing(i);
        result[i].removed = set.judge.removed(i);
        result[i].isolated = set.isolated(i);
        result[i].no_peers = set.seen[i].responds && set.seen[i].peers.lost();
        result[i].refuses_duties = set.seen[i].responds && set.seen[i].refuses_duties;
        if (set.seen[i].responds && result[i].fitness != Fitness::kForeign) {
            result[i].verified_slot = set.seen[i].verified;
            result[i].execution = set.judge.execution_fault(i);
        }
        if (result[i].execution == ExecutionFault::kConfirmed && result[i].fitness != Fitness::kOptimistic)
            result[i].detail += "; it reports that its execution client is offline or not synced";
        if (fit(i) && result[i].isolated) result[i].detail += ", on a branch that too few other nodes follow";
    }
    return result;
}

std::size_t BeaconNodes::size() const { return impl_->set->nodes.size(); }
std::size_t BeaconNodes::count() const { return impl_->set->judge.count(); }
std::size_t BeaconNodes::threshold() const { return impl_->set->judge.threshold(); }
std::size_t BeaconNodes::fit_count() const { return impl_->set->judge.fit_count(); }
bool BeaconNodes::fit(std::size_t index) const { return impl_->set->judge.usable(index); }
Task<void> BeaconNodes::wait_for_change() { return impl_->set->usable_changed.wait(); }
bool BeaconNodes::isolated(std::size_t index) const { return impl_->set->isolated(index); }
bool BeaconNodes::outvoted(std::size_t index) const { return impl_->set->outvoted(index); }

Task<std::optional<bool>> BeaconNodes::branches_conflict(std::size_t one, std::size_t other) {
    return check_branches_conflict(impl_->set, one, other);
}

BeaconNode& BeaconNodes::node(std::size_t index) {
    HOLDFAST_ASSERT(index < size());
    return *impl_->set->nodes[index];
}

Duration BeaconNodes::fair_wait() const { return impl_->set->fair_wait(); }
void BeaconNodes::report(std::size_t index, const Result<void>& outcome, Duration given) {
    impl_->set->on_use(index, outcome, given);
}

Channel<NodeEventAt>& BeaconNodes::events() { return impl_->set->events; }

Task<Result<AnyResponse>> BeaconNodes::ask_first(NodeQuery question, SteadyTime deadline) {
    return first_success(impl_->set, std::move(question), deadline);
}

std::unique_ptr<AnyAsking> BeaconNodes::ask_all(const NodeQuery& question) {
    return ask_each(impl_->set, impl_->set->judge.fit_nodes(), question);
}

Task<Result<void>> BeaconNodes::tell_all(Sending call, SteadyTime deadline) {
    return send_to_all(impl_->set, std::move(call), deadline);
}

Task<Result<std::vector<Validator>>> BeaconNodes::validators(std::vector<PublicKey> keys, Duration timeout) {
    return validators_in_parts(impl_->set, std::move(keys), timeout);
}

Task<Result<ProposerDuties>> BeaconNodes::proposer_duties(Epoch epoch, SteadyTime deadline) {
    std::function<bool(const AnyResponse&)> whole = [](const AnyResponse& answer) {
        return std::static_pointer_cast<ProposerDuties>(answer)->dependent_root.has_value();
    };
    NodeQuery asked = node_query(&BeaconNode::proposer_duties, epoch, deadline);
    return typed_later<ProposerDuties>(first_success(impl_->set, std::move(asked), deadline, std::move(whole)));
}

Task<Publication> BeaconNodes::publish_block(SignedBlock block, SteadyTime deadline) {
    return publish_to_all(impl_->set, std::make_shared<const SignedBlock>(std::move(block)), deadline);
}

Task<Delivery> BeaconNodes::publish_envelope(SignedEnvelope envelope, Resending again, Duration timeout) {
    const auto shared = std::make_shared<const SignedEnvelope>(std::move(envelope));
    Sending call = [shared, timeout, &clock = impl_->set->clock](BeaconNode& node) {
        return node.publish_envelope(shared, clock.steady() + timeout);
    };
    return send_until_taken(impl_->set, std::move(call), again, Judged::kNotRefusals);
}

}  // namespace holdfast::beacon
