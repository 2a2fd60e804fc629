#include "distributed/instance/distributed_runtime.hpp"

#include <filesystem>
#include <utility>

#include "distributed/lock/operator_signatures.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::distributed {

namespace {

Root hash_fee_recipients(const ClusterLock& lock, const duties::ProposerSettings& proposers) {
    std::vector<std::uint8_t> all;
    for (const DistributedValidator& validator : lock.validators) {
        const Address address = proposers.fee_recipient(validator.key).value_or(Address{});
        all.insert(all.end(), address.bytes.begin(), address.bytes.end());
    }
    return ethereum::sha256(all);
}

// A node rejects a builder's block unless builders are on for that validator. The other builder settings only affect its own
// choice.
Root hash_builder_use(const ClusterLock& lock, const duties::ProposerSettings& proposers) {
    std::vector<std::uint8_t> all;
    for (const DistributedValidator& validator : lock.validators) {
        all.push_back(proposers.uses_builder(validator.key) ? 1 : 0);
        all.push_back(proposers.bid_terms(validator.key).enabled ? 1 : 0);
    }
    return ethereum::sha256(all);
}

}  // namespace

Result<DistributedRuntime::Files> DistributedRuntime::read(const std::string& folder) {
    HOLDFAST_TRY(NodeFolder opened, open_node_folder(folder));
    const auto& definition = opened.lock.definition;
    // Otherwise two disjoint groups of nodes could sign conflicting attestations.
    if (2 * definition.threshold <= definition.operators.size()) {
        return failure(ErrorCode::kRefused, folder + ": a threshold of " + std::to_string(definition.threshold) + " of " +
                                                std::to_string(definition.operators.size()) +
                                                " nodes lets two halves of the DV cluster sign conflicting attestations, "
                                                "which is slashable; the threshold must be more than half");
    }
    HOLDFAST_TRY(const auto unverified, check_operator_signatures(definition));
    if (!unverified.empty()) {
        log_info(
            "{} of the operators' accounts in the cluster lock cannot be verified offline; `holdfast distributed check` lists "
            "them",
            count_text(unverified.size(), "signature"));
    }
    HOLDFAST_TRY(const bool stopped, has_stopped(opened));
    if (stopped) {
        return failure(ErrorCode::kRefused, folder +
                                                ": its shares have stopped permanently and were replaced by new ones; start "
                                                "with the folder of the new DV cluster");
    }
    HOLDFAST_TRY(std::vector<PublicKey> reshared, replacement_shares(opened));
    if (std::error_code error; !std::filesystem::exists(opened.path / kNodesFile, error)) {
        return failure(ErrorCode::kNotFound, folder + " has no " + kNodesFile +
                                                 ", which lists the peers' addresses; `holdfast distributed identity` "
                                                 "creates each node's entry");
    }
    HOLDFAST_TRY(TransportSettings transport, read_transport_settings(opened));
    transport.version = version();
    return Files{std::move(opened), std::move(transport), std::move(reshared)};
}

Task<Result<std::unique_ptr<DistributedRuntime>>> DistributedRuntime::open(std::string folder, DistributedDependencies deps) {
    auto work = [folder = std::move(folder)] { return std::make_unique<Result<Files>>(read(folder)); };
    std::unique_ptr<Result<Files>> files = co_await deps.workers.run(std::move(work));
    if (!*files) co_return files->error();
    co_return std::make_unique<DistributedRuntime>(std::move(deps), std::move(*files).value());
}

DistributedRuntime::DistributedRuntime(DistributedDependencies deps, Files files)
    : deps_{std::move(deps)},
      folder_{std::move(files.folder)},
      reshared_{std::move(files.reshared)},
      history_{deps_.clock, deps_.http, deps_.cluster},
      consensus_quorum_{quorum_of(files.transport.nodes)},
      keys_{folder_.lock, folder_.node},
      transport_{deps_.executor, deps_.clock, deps_.random, deps_.metrics, std::move(files.transport)} {}

Result<void> DistributedRuntime::begin(const ethereum::Genesis& genesis, const ethereum::ChainSpec& spec,
                                       signing::GuardedSigner& shares, protection::QuorumClient& protectors) {
    const ClusterLock& lock = folder_.lock;
    if (lock.definition.fork_version != genesis.fork_version) {
        return failure(ErrorCode::kRefused, folder_.path.string() + ": its validators belong to the chain with genesis fork " +
                                                "version " + to_hex(lock.definition.fork_version) +
                                                ", but the beacon nodes report " + to_hex(genesis.fork_version));
    }
    HOLDFAST_TRY(node_, DistributedNode::create({deps_.clock, transport_, deps_.workers, deps_.random, lock, folder_.node,
                                                 spec.slot_duration(), spec.slots_per_epoch(), consensus_quorum_}));
    peers_ = std::make_unique<EnginePeers>(deps_.clock, *node_);
    threshold_signer_ =
        std::make_unique<ThresholdSigner>(shares, node_->keys(), node_->shares(), deps_.clock, spec.slot_duration());
    quorum_ = std::make_unique<ShareQuorum>(protectors, node_->keys(), node_->known_records());
    const Domain test_domain = ethereum::domain_at(spec, genesis.validators_root, ethereum::kDomainSelectionProof, Epoch{0});
    tester_ = std::make_unique<SignatureTester>(SignatureTester::Dependencies{deps_.executor, deps_.clock, transport_, shares,
                                                                              lock, folder_.node, test_domain, *quorum_});
    node_->observe_partial_signatures(
        [this](std::size_t author, const PartialSignatures& message) { tester_->on_message(author, message); });
    transport_.on_test([this] { return collect_test_signatures(); });
    transport_.set_generation(0);  // until this instance is on duty
    HOLDFAST_TRY(transport_.start());
    log_info("Running as node {} of a DV cluster of {}: {}, signing threshold {}, consensus quorum {}", folder_.node,
             lock.definition.operators.size(), count_text(lock.validators.size(), "validator"), lock.definition.threshold,
             consensus_quorum_);
    return success();
}

Task<Result<std::string>> DistributedRuntime::collect_test_signatures() {
    const Result<TestSignatures> collected = co_await tester_->collect();
    if (!collected) co_return collected.error();
    co_return render_test_signatures(collected.value());
}

Task<Result<void>> DistributedRuntime::check_reshared_history(SteadyTime deadline) {
    std::vector<PublicKey> shares = reshared_;
    const Result<void> known = co_await history_.require_records(std::move(shares), deadline);
    if (!known) co_return with_context(folder_.path.string(), known.error());
    co_return success();
}

Task<void> DistributedRuntime::watch_shares(beacon::BeaconNodes& nodes, const validator::Engine& engine,
                                            const duties::ProposerSettings& proposers) {
    ShareWatch watch{{deps_.clock, deps_.workers, deps_.cluster, folder_, *quorum_, nodes, engine.validators()}};
    const ethereum::SlotClock slots{nodes.spec(), nodes.genesis().time};
    Readiness reported;
    bool has_preview = false;
    transport_.set_awaits_preview(true);
    for (;;) {
        const ShareWatch::State state = co_await watch.look();
        has_preview = has_preview || engine.reports().expected_refusals().slot != Slot{};
        // Nothing is previewed before genesis.
        transport_.set_awaits_preview(!has_preview && state.validators_in_use > 0 &&
                                      slots.slot_at(deps_.clock.now()) != Slot{});
        node_->set_share_obstacles(state.obstacles);
        transport_.set_validators_in_use(state.validators_in_use);
        transport_.set_fee_recipients(hash_fee_recipients(folder_.lock, proposers));
        transport_.set_builders(hash_builder_use(folder_.lock, proposers));
        if (const auto data = engine.duties()->attestation().checkpoints().latest())
            transport_.set_checkpoints(data->target.epoch, ethereum::ssz::hash_tree_root(*data));
        const bool is_new = std::exchange(reported, state.obstacles) != state.obstacles;
        if (is_new && reported.has(Obstacle::kStopped)) {
            log_error(
                "The shares in {} have stopped permanently or are all halted, and no longer sign. If they were replaced by new "
                "shares, start this node with the folder of the new DV cluster",
                folder_.path.string());
        } else if (is_new && !reported.can_sign()) {
            log_warn("The peers do not count this node as able to sign: {}", reported.describe());
        }
        const Duration slot = nodes.spec().slot_duration();
        co_await sleep_for(deps_.clock,
                           std::min<Duration>(slot, slots.start_of(slots.slot_at(deps_.clock.now()) + 1) - deps_.clock.now()));
    }
}

Task<void> DistributedRuntime::stop() {
    if (client_api_) co_await client_api_->stop();
    co_await transport_.stop();
    if (tester_) co_await tester_->stop();
}

std::unique_ptr<signing::SigningDoor> DistributedRuntime::make_client_signer(Duration slot) {
    std::vector<PublicKey> shares;
    shares.reserve(folder_.lock.validators.size());
    for (const DistributedValidator& validator : folder_.lock.validators)
        shares.push_back(validator.public_shares[folder_.node]);
    auto signer =
        std::make_unique<validator_api::DelegatingSigner>(deps_.clock, deps_.workers, deps_.random, std::move(shares), slot);
    client_signer_ = signer.get();
    return signer;
}

Result<void> DistributedRuntime::serve_clients(const std::string& where, beacon::BeaconNodes& nodes,
                                               std::vector<validator_api::UpstreamNode> behind,
                                               validator_api::FindValidators validators,
                                               const validator_api::RegistrationsByKey& registrations) {
    HOLDFAST_TRY(const net::Endpoint endpoint, net::parse_endpoint(where));
    client_api_ =
        std::make_unique<validator_api::ClientApi>(validator_api::ClientApiDependencies{.executor = deps_.executor,
                                                                                        .clock = deps_.clock,
                                                                                        .client_signer = *client_signer_,
                                                                                        .group_signer = *threshold_signer_,
                                                                                        .keys = keys_,
                                                                                        .consensus = node_->consensus(),
                                                                                        .nodes = nodes,
                                                                                        .upstreams = std::move(behind),
                                                                                        .validators = std::move(validators),
                                                                                        .registrations = registrations});
    HOLDFAST_TRY(client_api_->listen(endpoint));
    log_info("Serving the validator API at http://{}; use it as the beacon node of the clients that hold this node's shares",
             endpoint.text());
    return success();
}

}  // namespace holdfast::distributed
