#include "tests/world/installation/network_faults.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "tests/world/installation/layout.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

// Each program has an address of its own, so a request to a machine's protector port is redirected to that protector.
class ProtectorRouter final : public net::HttpClient {
public:
    ProtectorRouter(const World& world, std::unique_ptr<net::HttpClient> client) : world_{world}, client_{std::move(client)} {}

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        redirect(request.url);
        return client_->send(std::move(request), deadline);
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        redirect(request.url);
        return client_->stream(std::move(request), silence_max, std::move(on_data));
    }

private:
    const World& world_;
    std::unique_ptr<net::HttpClient> client_;

    void redirect(std::string& url) const {
        constexpr std::string_view kScheme = "https://";
        if (!url.starts_with(kScheme)) return;
        for (std::size_t protector = 0; protector < kProtectorsMax; ++protector) {
            const std::string host = protector_host(world_, protector);
            if (std::string_view{url}.substr(kScheme.size()).starts_with(host + ":" + std::to_string(kProtectorPort)))
                url.replace(kScheme.size(), host.size(), protector_machine(world_, protector).name);
        }
    }
};

class NetworkFaults {
public:
    explicit NetworkFaults(World& world) : world_{world}, scenario_{world.scenario} {
        const std::size_t protectors = scenario_.is_cluster() ? scenario_.protector_count() : kProtectorsMax;
        for (std::size_t protector = 0; protector < protectors; ++protector) {
            protectors_[protector_machine(world, protector).index] = protector;
        }
        // They must exist when the links are first cut.
        static_cast<void>(operator_machine(world));
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            static_cast<void>(signer_machine(world, instance));
            set_round_trips(instance);
        }
        world.network().set_disturbance([this](const Machine& from, const Machine& to) { return disturb(from, to); });
        world.on_faults_changed([this] { apply(); });
        if (scenario_.host_names == 0) return;
        world.network().tap_clients([&world](Process& /*process*/, std::unique_ptr<net::HttpClient> client) {
            return std::make_unique<ProtectorRouter>(world, std::move(client));
        });
    }

private:
    World& world_;
    const Scenario& scenario_;
    std::map<std::size_t, std::size_t> protectors_;  // by machine index
    std::vector<const Fault*> active_;
    std::uint64_t draws_{0};

    [[nodiscard]] bool is_instance(const Machine& machine) const { return machine.index < scenario_.instances(); }
    [[nodiscard]] bool is_protector_in(std::uint64_t mask, const Machine& machine) const {
        const auto found = protectors_.find(machine.index);
        return found != protectors_.end() && (mask >> found->second & 1U) != 0;
    }
    [[nodiscard]] bool is_protector(const Machine& machine) const { return protectors_.contains(machine.index); }
    [[nodiscard]] bool hits(const Fault& fault, const Machine& machine) const {
        return is_instance(machine) && fault.hits(machine.index);
    }

    void set_round_trips(std::size_t instance) {
        using std::chrono::milliseconds;
        const Machine& machine = world_.instance_machine(instance);
        const milliseconds to_protectors{scenario_.protector_ms.at(scenario_.is_cluster() ? 0 : instance)};
        for (const auto& [index, protector] : protectors_) {
            if (scenario_.installed != 0 && protector == instance) continue;
            world_.network().set_round_trip(machine, world_.system.machines()[index], to_protectors);
        }
        for (std::size_t other = 0; other < instance && scenario_.is_cluster(); ++other) {
            const std::uint64_t percent = 25 + mix(scenario_.seed, instance * kPeersMax + other) % 76;
            const std::chrono::microseconds round_trip{scenario_.peer_ms * 10 * percent};
            world_.network().set_round_trip(machine, world_.instance_machine(other), round_trip);
        }
    }

    [[nodiscard]] bool cuts(const Fault& fault, const Machine& target, const Machine& peer) const {
        using enum FaultKind;
        if (fault.kind == kCutMembers) return is_protector_in(fault.targets, target) && is_protector(peer);
        if (!hits(fault, target)) return false;
        switch (fault.kind) {
            case kPowerOff:
            case kIsolate: return true;
            case kCutPair: return is_instance(peer);
            case kCutNodes: return &peer == &world_.chain().node_machine(0);
            case kCutPeers: return is_instance(peer) && (fault.amount >> peer.index & 1U) != 0;
            case kCutProtectors: return is_protector_in(fault.amount, peer);
            default: return false;
        }
    }

    // Each program has an address of its own, so that observers can tell them apart. This is the machine that it runs on.
    [[nodiscard]] std::optional<std::size_t> installed_on(const Machine& program) const {
        if (scenario_.installed == 0) return std::nullopt;
        if (is_instance(program)) return program.index;
        return is_protector(program) ? std::optional{protectors_.at(program.index)} : std::nullopt;
    }

    [[nodiscard]] bool machines_are_cut(const Machine& client, const Machine& server) const {
        const std::optional<std::size_t> from = installed_on(client);
        const std::optional<std::size_t> to = installed_on(server);
        const Time now = world_.now();
        if (from && to) return is_link_down(scenario_, *from, *to, now, now);
        if (from && &server == &operator_machine(world_) && world_.active(FaultKind::kInternetOutage, *from) != nullptr)
            return true;
        return (from && is_offline(scenario_, *from, now, now)) || (to && is_offline(scenario_, *to, now, now));
    }

    [[nodiscard]] Time clock_error(const Machine& machine) const {
        using enum FaultKind;
        Time error{};
        for (const Fault* fault : active_) {
            const bool instance = hits(*fault, machine);
            const bool protector = is_protector_in(fault->targets, machine);
            const std::chrono::milliseconds amount{fault->amount};
            if ((instance && fault->kind == kClockAhead) || (protector && fault->kind == kProtectorClockAhead)) error += amount;
            if ((instance && fault->kind == kClockBehind) || (protector && fault->kind == kProtectorClockBehind))
                error -= amount;
        }
        return error;
    }

    void apply() {
        active_.clear();
        for (const Fault& fault : scenario_.faults) {
            if (fault.overlaps(world_.now(), world_.now())) active_.push_back(&fault);
        }
        for (Machine& one : world_.system.machines()) {
            one.clock_error = clock_error(one);
            if (const std::optional<std::size_t> machine = installed_on(one)) {
                one.has_address = world_.active(FaultKind::kLateAddress, *machine) == nullptr;
                one.disk_full = world_.active(FaultKind::kDiskFull, *machine) != nullptr;
            }
            for (const Machine& other : world_.system.machines()) {
                const auto applies = [&](const Fault* fault) { return cuts(*fault, one, other) || cuts(*fault, other, one); };
                const bool cut = machines_are_cut(one, other) || std::ranges::any_of(active_, applies);
                world_.network().set_cut(one, other, &one != &other && cut);
            }
        }
    }

    std::optional<Duration> disturb(const Machine& from, const Machine& to) {
        using enum FaultKind;
        Duration delay{};
        for (const Fault* fault : active_) {
            if (fault->kind == kLoseResponses && hits(*fault, to) && is_protector_in(fault->amount, from)) return std::nullopt;
            if (fault->kind != kLossy && fault->kind != kDelayed) continue;
            const auto between = [&](const Machine& one, const Machine& other) {
                return hits(*fault, one) && &one != &other && (is_protector(other) || is_instance(other));
            };
            if (!between(from, to) && !between(to, from)) continue;
            const std::uint64_t draw = mix(scenario_.seed + 2, ++draws_);
            if (fault->kind == kLossy && draw % 100 < fault->amount) return std::nullopt;
            if (fault->kind == kDelayed) delay += std::chrono::milliseconds{draw % (fault->amount + 1)};
        }
        return delay;
    }
};

}  // namespace

void add_network_faults(World& world) { world.add<NetworkFaults>(); }

}  // namespace holdfast::world
