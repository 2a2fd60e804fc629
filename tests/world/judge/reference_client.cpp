// The half of the reference client that asks the beacon nodes. reference.cpp decides what it would have signed.
#include <algorithm>
#include <array>
#include <cstring>

#include "shared/base/json_reader.hpp"
#include "tests/world/judge/observers.hpp"

namespace holdfast::world {

namespace {

using std::chrono::milliseconds;

// With slower nodes no attestation or block would be on time.
constexpr Duration kDataTimeout = milliseconds{3500};
constexpr Duration kProposalTimeout = milliseconds{1500};

// In the SSZ encoding of AttestationData.
constexpr std::size_t kHeadOffset = 16;
constexpr std::size_t kSourceEpochOffset = 48;
constexpr std::size_t kTargetRootOffset = 96;

View::Node parse_attestation_data(const net::HttpResponse& response) {
    View::Node node;
    if (net::find_header(response.headers, "content-type") == "application/octet-stream") {
        std::memcpy(&node.head, &response.body.at(kHeadOffset), sizeof node.head);
        std::memcpy(&node.source, &response.body.at(kSourceEpochOffset), sizeof node.source);
        std::memcpy(&node.target_root, &response.body.at(kTargetRootOffset), sizeof node.target_root);
        return node;
    }
    JsonReader json{response.body};
    const auto read_field = [&](std::string_view name) {
        if (name == "beacon_block_root") {
            node.head = id_of(json.bytes<Root>());
        } else if (name == "source") {
            json.object([&](std::string_view part) { part == "epoch" ? void(node.source = json.decimal()) : json.skip(); });
        } else if (name == "target") {
            json.object([&](std::string_view part) {
                part == "root" ? void(node.target_root = id_of(json.bytes<Root>())) : json.skip();
            });
        } else {
            json.skip();
        }
    };
    json.object([&](std::string_view name) { name == "data" ? json.object(read_field) : json.skip(); });
    return node;
}

class ReferenceClient {
public:
    ReferenceClient(World& world, std::size_t instance)
        : world_{world},
          instance_{instance},
          process_{world.system.start_loop(world.instance_machine(instance), {"reference"})} {
        process_.call([this] {
            http_ = net::make_http_client(process_.executor(), process_.clock(), {});
            process_.tasks().spawn("slots", follow_slots());
        });
    }

private:
    World& world_;
    std::size_t instance_;
    Process& process_;
    std::unique_ptr<net::HttpClient> http_;

    Task<void> wait_until(Time time) { return sleep_for(process_.clock(), time - world_.now()); }

    Task<Result<net::HttpResponse>> get(std::size_t node, const std::string& path, const char* accept, Duration timeout) {
        net::HttpRequest request{"GET", world_.chain().node_url(node) + path, {{"accept", accept}}, {}};
        return http_->send(std::move(request), process_.clock().steady() + timeout);
    }

    Task<void> follow_slots() {
        for (std::uint64_t slot = world_.scenario.install_slot() + 1;; ++slot) {
            co_await wait_until(start_of(slot));
            world_.recording.views.push_back({slot, instance_});
            for (const std::size_t node : world_.scenario.nodes_of(instance_)) {
                process_.tasks().spawn("node", ask(node, slot, world_.recording.views.size() - 1));
            }
        }
    }

    // The client publishes nothing, so the faults decide whether the node would have passed an attestation on.
    [[nodiscard]] bool gossips(std::size_t node, std::uint64_t slot) const {
        using enum FaultKind;
        return std::ranges::none_of(std::array{kNoGossip, kPartialGossip, kNodeErrors, kDisconnected}, [&](FaultKind kind) {
            return world_.scenario.find(kind, node, start_of(slot), start_of(slot + 1)) != nullptr;
        });
    }

    // Neither does it request blocks.
    [[nodiscard]] bool produces_blocks(std::size_t node, std::uint64_t slot) const {
        return std::ranges::none_of(std::array{FaultKind::kElSyncing, FaultKind::kRefusesBlocks}, [&](FaultKind kind) {
            return world_.scenario.find(kind, node, start_of(slot), start_of(slot)) != nullptr;
        });
    }

    Task<void> ask(std::size_t node, std::uint64_t slot, std::size_t view) {
        const Result<net::HttpResponse> status =
            co_await get(node, "/eth/v1/node/syncing", "application/json", kProposalTimeout);
        const bool prompt = status && status.value().ok() && !status.value().body.contains(":true");

        // It believes its machine's clock, and nodes serve only the current slot.
        const Time deadline = kSlotTime / (world_.scenario.is_gloas(slot) ? 4 : 3);
        const Time ahead = process_.machine().clock_error;
        co_await wait_until(start_of(slot) + deadline - (ahead > Time{} && ahead < deadline ? ahead : Time{}));
        const Time by_clock = world_.now() + process_.machine().clock_error;
        if (by_clock < start_of(slot) || by_clock >= start_of(slot + 1)) co_return;
        const std::string path = "/eth/v1/validator/attestation_data?committee_index=0&slot=" + std::to_string(slot);
        const Result<net::HttpResponse> data =
            co_await get(node, path, "application/octet-stream;q=1.0,application/json;q=0.9", kDataTimeout);
        if (!data || !data.value().ok()) co_return;
        View::Node seen = parse_attestation_data(data.value());
        seen.gossips = gossips(node, slot);
        seen.loses_sync = world_.scenario.find(FaultKind::kLostSync, node, start_of(slot), start_of(slot + 1)) != nullptr;
        seen.prompt = prompt && produces_blocks(node, slot);
        world_.recording.views.at(view).nodes.push_back(seen);
    }
};

}  // namespace

void add_reference_clients(World& world) {
    for (std::size_t instance = 0; instance < world.scenario.instances(); ++instance) world.add<ReferenceClient>(instance);
}

}  // namespace holdfast::world
