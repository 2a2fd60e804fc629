// Block selection for a proposal: requests a block from the beacon nodes and picks the best one.
#include <algorithm>
#include <cstdio>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/offload.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/proposal/proposal_duty.hpp"
#include "shared/duties/proposal/signed_block.hpp"

namespace holdfast::duties {

using beacon::BlockRequest;
using beacon::NodeAnswer;
using beacon::ProducedBlock;

namespace {

constexpr std::int64_t kBasisPoints = 10'000;
constexpr std::int64_t kDefaultCutoffBps = 1667;
constexpr std::int64_t kReminderRetries = 3;

// From the start of the slot.
struct Cutoffs {
    Duration with_builder_block;
    Duration without_builder_block;
    Duration without_sound_block;
};

// A builder adds up to 2 s to block production, so the cutoff is later if builder blocks are always preferred. It is also later
// while only a faulty node may have responded. No cutoff lies after the attestation deadline, when a block is likely to be
// orphaned.
Cutoffs cutoffs_of(const ethereum::ChainSpec& spec, const BlockExpectation& expected, Duration configured) {
    const Duration latest = spec.attestation_due(expected.slot);
    const bool is_default = configured <= Duration::zero();
    const Duration usual = is_default ? spec.slot_duration() * kDefaultCutoffBps / kBasisPoints : std::min(configured, latest);
    const bool always = (expected.use_builder && expected.builder_boost_factor == kBuilderAlways) ||
                        std::ranges::count(expected.builders, kBuilderAlways, &beacon::BuilderEntry::builder_boost_factor) > 0;
    return {usual, always && is_default ? std::max(usual, latest * 3 / 4) : usual, std::max(usual, latest * 9 / 10)};
}

struct OptionalPart {
    const char* name;
    PreparationFault fault;
};

// Removes the next optional part that may have caused `error`, if there is one.
std::optional<OptionalPart> drop_optional_part(BlockRequest& request, const Error& error) {
    if (error.http_status == 0) return std::nullopt;
    // The node queries the builders, so their failures may come back with any status.
    if (!request.builders.builders.empty()) {
        request.builders.builders.clear();
        return OptionalPart{"the builder list", PreparationFault::kBuilderRejected};
    }
    if (error.code != ErrorCode::kRefused) return std::nullopt;
    if (std::exchange(request.graffiti, std::nullopt)) return OptionalPart{"the graffiti", PreparationFault::kOtherRejected};
    const bool has_factor = request.fork < ethereum::ForkName::kGloas && request.builder_boost_factor;
    request.builder_boost_factor.reset();
    if (!has_factor) return std::nullopt;
    return OptionalPart{"the builder boost factor", PreparationFault::kBuilderRejected};
}

bool has_no_usable_node(const beacon::BeaconNodes& nodes) {
    for (std::size_t node = 0; node < nodes.size(); ++node) {
        if (nodes.fit(node)) return false;
    }
    return true;
}

std::string why_no_block(const BlockChoice& choice) {
    const std::string why = choice.why_not();
    return why.empty() ? "no beacon node is synced, or none responded" : why;
}

std::string in_ether(beacon::Wei value) {
    char text[64];
    (void)std::snprintf(text, sizeof text, "%.6f ETH", static_cast<double>(value) / 1e18);
    return text;
}

std::string describe_block(const BlockChoice::Best& best, const Root& root) {
    std::string what = "block " + to_short_hex(root) + " from node " + std::to_string(best.node + 1) + " worth " +
                       in_ether(value_of(best.block));
    if (is_from_builder(best.block)) what += " (builder block)";
    if (best.verdict.fault != BlockFault::kNone) what += ", although " + best.verdict.detail;
    return what;
}

}  // namespace

BlockExpectation ProposalDuty::expectation(const Work& work) const {
    BlockExpectation expected;
    expected.slot = work.duty.slot;
    expected.fork = parts_.fork_of(work.duty.slot);
    expected.proposer = work.duty.validator_index;
    expected.randao_reveal = work.randao;
    expected.fee_recipient = settings_.fee_recipient(work.duty.key);
    expected.is_recent_fee_recipient = [this, duty = work.duty](const Address& address) {
        return options_.is_recent_fee_recipient && options_.is_recent_fee_recipient(duty, address);
    };
    expected.builder_boost_factor = settings_.boost_factor(work.duty.key);
    expected.use_builder = settings_.uses_builder(work.duty.key);
    if (expected.fork >= ethereum::ForkName::kGloas) {
        expected.use_builder = settings_.bid_terms(work.duty.key).enabled;
        expected.builder_boost_factor = work.builders.builder_boost_factor;
        expected.min_bid = work.builders.min_bid;
        expected.builders = work.builders.builders;
    }
    expected.strict_fee_recipient = settings_.is_strict_about_fee_recipient(work.duty.key);
    expected.known_head = known_head_;
    expected.parents = work.parents;
    if (settings_.behind_middleware) {
        expected.randao_reveal.reset();
        if (expected.fork < ethereum::ForkName::kGloas) expected.fee_recipient.reset();
        expected.use_builder = true;
    }
    return expected;
}

BlockRequest ProposalDuty::request(const Work& work) const {
    BlockRequest request;
    request.slot = work.duty.slot;
    request.fork = parts_.fork_of(work.duty.slot);
    request.randao_reveal = work.randao;
    request.graffiti = settings_.graffiti(work.duty.key);
    request.builder_boost_factor = settings_.uses_builder(work.duty.key) ? settings_.boost_factor(work.duty.key) : 0;
    request.builders = work.builders;
    request.blobs_max = parts_.nodes.spec().blobs_max_at(parts_.epoch_of(work.duty.slot));
    return request;
}

// After a rejection, repeats the request at once without its optional parts, one by one.
Task<Result<ProducedBlock>> ProposalDuty::request_block(std::size_t node, BlockRequest request, SteadyTime deadline) {
    std::optional<PreparationProblem> rejected;
    for (;;) {
        Result<ProducedBlock> block = co_await parts_.nodes.node(node).produce_block(request, deadline);
        if (!block) {
            const std::optional<OptionalPart> part = drop_optional_part(request, block.error());
            if (!part) co_return block;
            rejected = PreparationProblem{
                part->fault, "beacon node " + parts_.nodes.node(node).url() + " produced the block of slot " +
                                 to_string(request.slot) + " only without " + part->name +
                                 "; check that setting, or upgrade the node. Its response: " + block.error().message};
            continue;
        }
        if (rejected) {
            log_warn("Slot {}: {}", request.slot.value, rejected->detail);
            problems_.on_rejection(node, std::move(*rejected), parts_.clock.steady());
        } else {
            problems_.on_request_accepted(node);
        }
        co_return block;
    }
}

std::vector<PreparationProblem> ProposalDuty::problems() const {
    const std::vector<beacon::NodeState> states = parts_.nodes.states();
    const auto is_removed = [&states](std::size_t node) { return states[node].removed; };
    return problems_.current(settings_, is_removed, parts_.clock.steady());
}

// A node that pays the wrong fee recipient has restarted or never received ours. Sends it the fee recipient, gives it a moment
// to start a new payload, and requests a block again. From Gloas on, this helps only with Teku and Lodestar. Other nodes need
// preferences, which ProposerPreparation repeats just before the slot because they are not accepted within it.
Task<Result<ProducedBlock>> ProposalDuty::remind_and_ask(std::size_t node, BlockRequest request,
                                                         beacon::ProposerPreparation payee, SteadyTime deadline) {
    std::vector<beacon::ProposerPreparation> payees{payee};
    const Result<void> prepared = co_await parts_.nodes.node(node).prepare_proposers(std::move(payees), deadline);
    if (!prepared) co_return prepared.error();
    co_await sleep_for(parts_.clock, options_.retry);
    co_return co_await request_block(node, std::move(request), deadline);
}

RetryingRequest<ProducedBlock>::Send ProposalDuty::question(const Work& work,
                                                            std::shared_ptr<const std::set<std::size_t>> astray) {
    return [this, astray = std::move(astray), duty = work.duty, request = request(work), end = work.end](std::size_t node) {
        const beacon::ProposerPreparation payee{duty.validator_index, settings_.fee_recipient(duty.key).value_or(Address{})};
        if (astray->contains(node)) return remind_and_ask(node, request, payee, end);
        return request_block(node, request, end);
    };
}

struct ProposalDuty::Choosing {
    BlockChoice choice;
    std::shared_ptr<std::set<std::size_t>> astray;  // nodes that paid the wrong fee recipient
    RetryingRequest<ProducedBlock> asking;
    SteadyTime slot_start;
    Cutoffs cutoffs;
    const std::function<Slot()>& newest_head;
    // A proposal that started late (failover, new key) waits until this time for a node that was resent the fee recipient.
    SteadyTime reminder_deadline{};

    [[nodiscard]] SteadyTime deadline() const {
        if (choice.any_usable() && !choice.any_sound(newest_head())) return slot_start + cutoffs.without_sound_block;
        return slot_start + (choice.any_from_builder() ? cutoffs.with_builder_block : cutoffs.without_builder_block);
    }
    // Apart from those to retries after an error.
    [[nodiscard]] bool has_all_responses() const {
        return asking.unresponsive() == 0 && (astray->empty() || asking.open() == 0);
    }
    // Before the deadline, decides when every node has responded; after it, as soon as there is a block. While all blocks pay
    // the wrong fee recipient, it waits for the nodes that were resent the right one.
    [[nodiscard]] bool decided(SteadyTime now) const {
        if (!choice.any_usable()) return false;
        if (now < reminder_deadline && !choice.any_pays_right() && asking.open() > 0) return false;
        return now >= deadline() || (asking.unresponsive() == 0 && (choice.any_pays_right() || asking.open() == 0));
    }
};

// Retries until there is a block: a node may have been busy or not yet reachable.
Task<void> ProposalDuty::choose(Work& work) {
    const SteadyTime begun = parts_.clock.steady();
    const auto astray = std::make_shared<std::set<std::size_t>>();
    Choosing choosing{BlockChoice{expectation(work)},
                      astray,
                      {parts_, options_.retry, question(work, astray), options_.nodes},
                      work.start,
                      cutoffs_of(parts_.nodes.spec(), expectation(work), options_.cutoff),
                      options_.newest_head};
    if (begun > work.start + options_.retry) {
        choosing.reminder_deadline = begun + std::max(choosing.cutoffs.with_builder_block, kReminderRetries * options_.retry);
    }
    while (!choosing.decided(parts_.clock.steady()) && parts_.clock.steady() < work.end && !work.settled) {
        // Wait in short steps: the gate may close, or another instance may have produced the block.
        SteadyTime step_end = std::min(work.end, parts_.clock.steady() + options_.retry);
        if (parts_.clock.steady() < choosing.deadline()) step_end = std::min(step_end, choosing.deadline());
        std::optional<NodeAnswer<ProducedBlock>> answer = co_await choosing.asking.next(step_end);
        if (!parts_.may_perform(work.duty.slot) || !proposer_at_(work.duty.slot)) co_return;
        if (answer) take(work, choosing, std::move(*answer));
        // A node that fails at once gets a second request, and one that is optimistic for a moment gets the same time.
        const SteadyTime now = parts_.clock.steady();
        const bool had_time = now >= begun + options_.retry;
        if (had_time && now < work.end && choosing.has_all_responses() && (answer || has_no_usable_node(parts_.nodes)))
            note_refusal(work, choosing);
    }
    // After a late takeover the first block is taken, and no node was too slow.
    if (choosing.decided(parts_.clock.steady()) && begun < choosing.deadline()) warn_of_cutoff(work, choosing);
    std::optional<BlockChoice::Best> best = choosing.choice.take_best();
    work.report.decided = since_start_of(parts_, work.duty.slot);
    if (!best) {
        work.report.miss(MissedReason::kNoBlock, 1, why_no_block(choosing.choice));
        co_return;
    }
    // Other tasks take `work.best` to mean that the header is known.
    auto hash = [&best] { return header_of(best->block.block()); };
    work.header = co_await offload(options_.workers, hash, kChosenBlockUrgency);
    work.parent = parent_of(best->block);
    work.best = std::move(best);
    work.root = ethereum::ssz::hash_tree_root(work.header);
    work.report.what = describe_block(*work.best, work.root);
    check_fees(work, *work.best);
}

// Only its publication makes the block a problem of misdirected fees. Before Gloas, a middleware sets the fee recipient.
void ProposalDuty::check_fees(Work& work, const BlockChoice::Best& best) {
    const std::optional<Address> paid = fee_recipient_of(best.block);
    if (!paid || (settings_.behind_middleware && best.block.fork < ethereum::ForkName::kGloas)) return;
    const std::string node = "beacon node " + parts_.nodes.node(best.node).url();
    const std::string slot = to_string(work.duty.slot);
    PreparationProblem problem;
    if (best.verdict.fault == BlockFault::kForeignPayee) {
        const bool unprepared = options_.lacks_preferences && options_.lacks_preferences(work.duty.slot);
        problem = {
            PreparationFault::kWrongFeeRecipient,
            node +
                (unprepared ? " got no proposer preferences from this instance before slot "
                            : " ignored the fee recipient in slot ") +
                slot + ": " + best.verdict.detail +
                (unprepared ? "; make your address that node's default fee recipient" : "; check that node's configuration")};
        problems_.on_rejection(best.node, {PreparationFault::kFeeRecipientRejected, problem.detail}, parts_.clock.steady());
    } else if (is_burn_address(*paid) && !settings_.fee_recipient(work.duty.key)) {
        problem = {PreparationFault::kFeesBurned, "the block of slot " + slot + " pays its fees to the burn address " +
                                                      to_hex(*paid) + ", because neither validator " +
                                                      to_string(work.duty.validator_index) + " nor " + node +
                                                      " has a fee recipient; set one"};
        log_warn("Slot {}: {}", work.duty.slot.value, problem.detail);
    } else {
        return;
    }
    work.misdirected = MisdirectedFees{std::move(problem), best.node, work.root, work.duty.key, *paid};
}

// Only a validator without a fee recipient shows a node's default.
void ProposalDuty::note_corrections(const Work& work, std::size_t node, BlockFault fault, const std::optional<Address>& paid) {
    if (fault >= BlockFault::kForeignPayee) return;
    problems_.on_corrected(node, PreparationFault::kWrongFeeRecipient);
    if (paid && !is_burn_address(*paid) && !settings_.fee_recipient(work.duty.key))
        problems_.on_corrected(node, PreparationFault::kFeesBurned);
}

void ProposalDuty::note_refusal(const Work& work, const Choosing& choosing) {
    if (choosing.choice.any_usable() || (refused_ && refused_->slot == work.duty.slot)) return;
    refused_ = RefusedBlock{work.duty.slot, why_no_block(choosing.choice)};
    log_warn("Slot {}: no beacon node has produced a block so far: {}", work.duty.slot.value, refused_->why);
}

void ProposalDuty::warn_of_cutoff(const Work& work, const Choosing& choosing) const {
    const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(since_start_of(parts_, work.duty.slot));
    for (std::size_t node = 0; node < parts_.nodes.size(); ++node) {
        if (!choosing.asking.is_unresponsive(node)) continue;
        log_warn(
            "Slot {}: beacon node {} returned no block within {} ms and was cut off; if it waits for a builder, "
            "raise --block-cutoff",
            work.duty.slot.value, parts_.nodes.node(node).url(), waited.count());
    }
}

void ProposalDuty::take(Work& work, Choosing& choosing, NodeAnswer<ProducedBlock> answer) {
    const std::size_t node = answer.node;
    if (!answer.result) {
        choosing.choice.on_failure(node, answer.result.error());
        return;
    }
    ProducedBlock block = std::move(answer.result).value();
    work.blobs.push_back(block.blobs);
    const auto values = std::pair{static_cast<double>(block.consensus_value), static_cast<double>(block.payload_value)};
    work.report.of_nodes.emplace_back(node, values);
    const std::optional<Address> paid = block.fork == parts_.fork_of(work.duty.slot) ? fee_recipient_of(block) : std::nullopt;
    const BlockVerdict verdict = choosing.choice.on_block(node, std::move(block));
    note_corrections(work, node, verdict.fault, paid);
    if (choosing.choice.any_usable()) {
        choosing.asking.settle();
        refused_.reset();
    }
    if (verdict.fault == BlockFault::kNone) return;
    // Handle each node's fault once: a retry returns the same block.
    if (!work.blamed.insert(node).second) return;
    log_warn("Slot {}: problem with the block from beacon node {}: {}", work.duty.slot.value, node + 1, verdict.detail);
    if (verdict.fault == BlockFault::kForeignPayee || verdict.fault == BlockFault::kWrong) {
        parts_.nodes.report(node, failure(ErrorCode::kMalformed, "invalid block: " + verdict.detail));
    }
    if (verdict.fault == BlockFault::kForeignPayee && !choosing.choice.any_pays_right()) {
        choosing.astray->insert(node);
        choosing.asking.ask(node);
    }
}

}  // namespace holdfast::duties
