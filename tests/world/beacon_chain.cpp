#include "tests/world/beacon_chain.hpp"

#include "shared/base/assert.hpp"
#include "simulator/keystore_files.hpp"
#include "tests/world/chain_faults.hpp"
#include "tests/world/chain_recorder.hpp"
#include "tests/world/other_client.hpp"

namespace holdfast::world {

namespace {

constexpr std::uint16_t kFirstNodePort = 5052;

std::unique_ptr<sim::SignatureChecker> derive_keys(std::uint64_t count) {
    auto keys = std::make_unique<sim::SignatureChecker>(count);
    keys->derive(0, count);
    return keys;
}

}  // namespace

// Constructed and run in the process of the beacon nodes.
struct BeaconChain::Impl {
    Impl(World& its_world, Process& its_process)
        : world{its_world},
          process{its_process},
          random{world.scenario.seed},
          keys{derive_keys(world.scenario.keys)},
          simulation{process.executor(),
                     process.clock(),
                     random,
                     pool,
                     *keys,
                     simulation_options(world.scenario, process.machine().address)} {
        HOLDFAST_ASSERT(simulation.time().genesis() == kGenesis);
        const Result<void> opened = simulation.open(kFirstNodePort);
        HOLDFAST_ASSERT(opened.has_value());
        process.tasks().spawn("chain", simulation.run());
        process.tasks().spawn("slots", follow_slots());
        world.on_faults_changed([this] { process.call([this] { faults.apply(); }); });
        world.on_end([this] { recorder.complete(); });
    }

    World& world;
    Process& process;
    SeededRandom random;
    WorkerPool pool{0};
    std::unique_ptr<sim::SignatureChecker> keys;
    sim::Simulation simulation;
    ChainRecorder recorder{world, simulation, process};
    ChainFaults faults{world, simulation, process.tasks()};
    OtherClient other_client{world, simulation, recorder};
    std::size_t pairs_seen{0};
    std::set<std::uint64_t> slashed;

    [[nodiscard]] Task<void> wait_until(Time time) const { return sleep_for(process.clock(), time - world.now()); }

    Task<void> follow_slots() {
        using std::chrono::milliseconds;
        for (std::uint64_t slot = world.scenario.install_slot() + 1;; ++slot) {
            co_await wait_until(start_of(slot) - milliseconds{1});
            recorder.note_pool(slot - 1);
            recorder.expect_block(slot, faults.plan(slot));
            run_slasher(slot);
            co_await wait_until(start_of(slot) + milliseconds{350});
            co_await other_client.propose(Slot{slot});
            co_await wait_until(start_of(slot) + kSlotTime / 3);
            recorder.note_head(slot);
            other_client.attest(Slot{slot});
            co_await wait_until(start_of(slot) + kSlotTime * 2 / 3);
            faults.stall_nodes();
        }
    }

    // The slasher sees what was gossiped before this slot.
    void run_slasher(std::uint64_t slot) {
        const std::vector<sim::SlashablePair>& pairs = simulation.ledger().slashings().pairs();
        for (; world.scenario.slasher != 0 && pairs_seen < pairs.size(); ++pairs_seen) {
            const Time when = start_of(slot + world.scenario.slasher - 1) + kSlotTime / 4;
            process.post(when - world.now(), [this, key = pairs[pairs_seen].validator] { slash(key); });
        }
    }

    void slash(std::uint64_t key) {
        if (!slashed.insert(key).second) return;
        world.trace("chain", "validator " + std::to_string(key) + " is slashed");
        world.recording.acts.push_back({Act::Kind::kSlashed, world.now(), world.now(), 0, {key}, world.scenario.halt_all});
        simulation.slash(key, false);
    }
};

BeaconChain::BeaconChain(World& world) {
    Process& process = world.system.start_loop(world.system.add_machine("beacon"), {"beacon"});
    process.call([&] { impl_ = std::make_unique<Impl>(world, process); });
}

BeaconChain::~BeaconChain() = default;

Root BeaconChain::genesis_validators_root() const { return sim::genesis_validators_root_of(simulation().options().config); }

ForkVersion BeaconChain::genesis_fork_version() const { return sim::forks_of(simulation().options().config).front().version; }

Machine& BeaconChain::node_machine(std::size_t /*node*/) const { return process().machine(); }

std::string BeaconChain::node_url(std::size_t node) const { return simulation().node(node).url(); }

std::size_t BeaconChain::foreign_node() const { return simulation().size() - 1; }

const PublicKey& BeaconChain::public_key(std::uint64_t key) const { return impl_->keys->key(key); }

std::optional<std::uint64_t> BeaconChain::key_of(const PublicKey& public_key) const {
    return impl_->keys->index_of(public_key);
}

bool BeaconChain::has_attester(std::uint64_t slot) const {
    const Epoch epoch{impl_->world.scenario.epoch_of(slot)};
    return !simulation().chain().committees(simulation().head(), epoch).attesters(Slot{slot}).empty();
}

std::array<std::uint8_t, 32> BeaconChain::secret_key(std::uint64_t key) { return sim::interop_secret(key); }

std::string BeaconChain::keystore(std::uint64_t key) const {
    SeededRandom random{key};
    return sim::keystore(secret_key(key), public_key(key), std::string{kKeystorePassword}, random, 1);
}

Signature BeaconChain::sign(std::uint64_t key, const Root& signing_root) { return sim::sign(secret_key(key), signing_root); }

Root BeaconChain::signing_root(const ethereum::AttestationData& data) const { return impl_->recorder.signing_root(data); }

void BeaconChain::set_other_client(std::uint64_t key, bool running) { impl_->other_client.set(key, running); }

void BeaconChain::slash(std::uint64_t key) {
    process().post({}, [this, key] { impl_->slash(key); });
}

Recording::Attestation BeaconChain::describe(const ethereum::AttestationData& data, std::size_t instance, std::uint64_t key) {
    return impl_->recorder.describe(data, instance, key);
}

Recording::Block BeaconChain::describe_block(const Root& root, std::size_t instance) const {
    return impl_->recorder.describe_block(root, instance);
}

void BeaconChain::place(Recording::Attestation& attestation) const { impl_->recorder.place(attestation); }

sim::Simulation& BeaconChain::simulation() const { return impl_->simulation; }

Process& BeaconChain::process() const { return impl_->process; }

}  // namespace holdfast::world
