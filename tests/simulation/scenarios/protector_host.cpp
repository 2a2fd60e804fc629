#include <optional>
#include <utility>

#include "protector/peers.hpp"
#include "protector/service.hpp"
#include "shared/base/assert.hpp"
#include "shared/protection/halt_messages.hpp"
#include "shared/protection/wire.hpp"
#include "tests/simulation/scenarios/hosts.hpp"

namespace holdfast::scenarios {

namespace {

constexpr Duration kCommitTime = std::chrono::milliseconds{2};
constexpr Duration kMaintenancePause = std::chrono::seconds{1};

// The installation attested in the epoch before its start, so no doppelganger wait is due.
Disk make_used_disk(Environment& world, std::size_t instance) {
    const std::uint64_t slot = kFirstSlot - kSlotsPerEpoch - 1;
    const auto data = std::make_shared<const ethereum::AttestationData>(Chain::data(world.chain.head(false), slot));
    if (world.scenario.is_cluster()) world.node_context.confirm(*data, instance);
    protector::AttestationBatch batch;
    for (std::uint64_t key = 0; key < world.scenario.keys; ++key) batch.keys.push_back(world.signing_key(instance, key));
    batch.marks = {{data->source.epoch, data->target.epoch, world.chain.signing_root(*data)}};
    batch.data = data;
    batch.asker = {1, instance_name(0), {data->target.epoch, data->slot}, kGenesis + start_of(slot)};
    protector::Ledger ledger;
    std::string row;
    ledger.apply(protector::AcquireCommand{1, instance_name(0), batch.asker.wall}, row);
    const protector::Applied applied = ledger.apply(batch, row);
    HOLDFAST_ASSERT(applied.verdicts.front().yes());
    return {{row}, kGenesis + world.scheduler.now()};
}

void record_request(Environment& world, std::size_t instance, const net::ServerRequest& request) {
    if (request.path == "/v1/halts/exchange") {
        const protection::HaltExchangeRequest sent = protection::parse_halt_exchange_request(request.message.body).value();
        for (const protection::HaltRecord& halt : sent.records) {
            // The operator gives no reason, and instances pass its halts on.
            if (halt.reason == protection::HaltReason::kUnspecified) continue;
            for (const PublicKey& key : halt.keys) world.recording.halted_by_instances.insert(index_of(key));
        }
    }
    if (request.path != "/v1/attestations") return;
    const protection::AttestationRequest asked = protection::wire::decode_attestation_request(request.message.body).value();
    const ethereum::AttestationData& data = *asked.data;
    const std::uint64_t id = world.node_context.index_of_data(data);
    if (!world.node_context.requested.emplace(instance, id).second) return;
    for (const PublicKey& key : asked.keys) {
        world.recording.approval_requests.push_back(world.node_context.describe(id, instance, validator_of(index_of(key))));
    }
}

// A scenario begins with protectors that have been running, so their first start is no interruption.
Task<void> maintain(Clock& clock, protector::Membership& membership, bool first_start) {
    if (first_start) co_await membership.resume();
    for (;;) {
        co_await membership.maintain();
        co_await sleep_for(clock, kMaintenancePause);
    }
}

}  // namespace

protection::Cluster make_cluster(const Environment& world, std::size_t instance) {
    protection::Cluster cluster;
    cluster.name = "simulated";
    cluster.quorum = world.scenario.quorum();
    cluster.chain = {kGenesis, world.chain.genesis().validators_root, kSlotTime, kSlotsPerEpoch};
    for (std::size_t i = 0; i < world.scenario.protectors; ++i) {
        const std::size_t host = world.protector_hosts[world.scenario.first_protector(instance) + i];
        cluster.members.push_back({world.network.name_of(host), world.network.url_of(host)});
    }
    return cluster;
}

struct ProtectorHost::Running {
    explicit Running(Process& its) : process{its} {}

    Process& process;
    WorkerPool workers{0};
    Metrics metrics;
    protector::Refusals refusals{metrics};
    net::CertificateWatch certificates{std::nullopt, metrics, "holdfast_protector", {}};
    std::unique_ptr<net::HttpClient> http;
    std::unique_ptr<protector::Store> store;
    std::optional<protector::Membership> membership;
    std::optional<protector::Service> service;
    std::optional<protector::Peers> peers;
    bool writer_woken{false};
};

ProtectorHost::ProtectorHost(Environment& world, std::size_t index)
    : world_{world}, index_{index}, instance_{index / world.scenario.protectors}, name_{"p" + std::to_string(index + 1)} {
    world.disks[name_] = make_used_disk(world, instance_);
}

ProtectorHost::~ProtectorHost() = default;

bool ProtectorHost::has_fault(FaultKind kind) const {
    return world_.scenario.find(kind, index_, world_.scheduler.now(), world_.scheduler.now()) != nullptr;
}

void ProtectorHost::on_faults_changed() {
    const bool alive = !runs_.empty() && runs_.back()->process.alive();
    if (has_fault(FaultKind::kProtectorDown)) {
        if (alive) world_.network.kill(runs_.back()->process);
    } else if (alive) {
        wake_writer(*runs_.back());
    } else {
        Process& process = world_.scheduler.spawn(name_, world_.protector_hosts[index_]);
        Running& running = *runs_.emplace_back(std::make_unique<Running>(process));
        process.post({}, [this, &running] { start(running); });
    }
}

void ProtectorHost::start(Running& running) {
    Process& process = running.process;
    const protector::Identity identity{name_, make_cluster(world_, instance_)};
    protector::StoreOptions options;
    options.directory = name_;
    options.identity = identity;
    options.alive_every = kSlotTime;
    options.clock = &process;
    options.on_decided = [](const protector::DecisionTimes&) {};
    options.wake_writer = [this, &running] { wake_writer(running); };
    running.http = net::make_http_client(process.executor(), process, {});
    running.store = protector::Store::open(std::move(options), process.executor()).value();
    protector::Membership& membership = running.membership.emplace(identity, *running.store, process);
    running.service.emplace(protector::Service::Parts{
        *running.store, membership, process, running.workers, running.metrics, running.refusals, running.certificates, false,
        [&running](const std::string& name) { running.peers->called_by(name); }, protector::load_disputes(name_).value(),
        protector::load_halts(name_).value()});
    running.peers.emplace(protector::Peers::Parts{process, *running.http, membership, running.refusals, running.metrics});
    running.peers->start(process.tasks());
    process.tasks().spawn("maintenance",
                          maintain(process, membership, runs_.size() == 1 && world_.scheduler.now() < start_of(kFirstSlot)));
    world_.network.listen(
        process,
        [this, &running](net::ServerRequest request) {
            record_request(world_, instance_, request);
            return running.service->answer(std::move(request));
        },
        [&running](const std::string& peer) { running.service->on_closed(peer); });
}

void ProtectorHost::wake_writer(Running& running) {
    if (std::exchange(running.writer_woken, true)) return;
    running.process.post(kCommitTime, [this, &running] {
        running.writer_woken = false;
        if (!has_fault(FaultKind::kDiskHang)) running.store->write_pending();
    });
}

}  // namespace holdfast::scenarios
