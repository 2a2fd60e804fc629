#include "simulator/node.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cctype>

#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

// "/eth/v1/validator/duties/attester/5" -> ".../{}": what requests are counted by.
std::string without_ids(const std::string& path) {
    std::string result;
    for (std::size_t at = 0; at < path.size();) {
        const std::size_t end = std::min(path.find('/', at + 1), path.size());
        const std::string part = path.substr(at, end - at);
        const bool id = part.size() > 1 && std::isdigit(static_cast<unsigned char>(part[1])) != 0;
        result += id ? "/{}" : part;
        at = end;
    }
    return result;
}

const char* text(bool value) { return value ? "true" : "false"; }

Root state_root(const Block& block) { return digest("state", {}, block.root); }

}  // namespace

Node::Node(World& world, std::size_t number)
    : world_{world},
      number_{number},
      head_{&world.chain.genesis()},
      forks_{world.chain.config()},
      hub_{std::make_shared<EventHub>(world.clock)},
      latencies_{draw("latency", {world.chain.config().seed, number})} {}

Result<void> Node::open(std::uint16_t port) {
    net::HttpServerOptions options;
    options.connections_max = 256;
    auto handler = [this](net::ServerRequest request) { return answer(std::move(request)); };
    auto server = std::make_unique<net::HttpServer>(world_.executor, world_.clock, options, handler);
    HOLDFAST_TRY(server->listen(world_.address, port));
    port_ = server->port();
    server_ = std::move(server);
    return success();
}

Task<void> Node::close() {
    if (!server_) co_return;
    const std::unique_ptr<net::HttpServer> server = std::move(server_);
    // Streams end with the hub's subscribers, requests that hang with the connections.
    hub_ = std::make_shared<EventHub>(world_.clock);
    co_await server->stop(world_.clock.steady());
}

void Node::set_build(const Build& build) { manners_ = Quirks{build}; }

void Node::set_faults(const Faults& faults) {
    faults_ = faults;
    frozen_.reset();
    faults_changed_.notify_all();
    catch_up();
}

void Node::set_forks(const ForkView& forks) {
    forks_ = forks;
    catch_up();
}

void Node::catch_up() {
    if (missed_ != nullptr) receive(*std::exchange(missed_, nullptr));
}

void Node::follow(std::size_t branch) {
    if (std::exchange(branch_, branch) == branch) return;
    missed_ = nullptr;
    receive(*world_.chain.branch(branch).head);
}

void Node::stall(Duration length) { stalled_until_ = std::max(stalled_until_, world_.clock.steady() + length); }

bool Node::has_block(const Block& block) const {
    if (&block == head_) return true;
    if (!world_.chain.on_branch(block, branch_)) return false;
    if (imported_.contains(block)) return true;
    const bool only_imported = faults_.stuck || faults_.disconnected || config().realistic();
    return !only_imported && &world_.chain.ancestor(*world_.chain.branch(branch_).head, block.slot) == &block;
}

void Node::import_later(const Block& block) {
    if (missed_ == nullptr || outweighs(block, *missed_, world_.chain.branch(branch_))) missed_ = &block;
}

void Node::receive(const Block& block) {
    if (!world_.chain.on_branch(block, branch_)) return;
    faults_.disconnected ? import_later(block) : import_block(block);
}

void Node::import_block(const Block& block) {
    if (!world_.chain.on_branch(block, branch_)) return;
    if (world_.clock.steady() < stalled_until_) {
        world_.clock.call_at(stalled_until_, [this, &block] { import_block(block); });
        return;
    }
    const bool lacks_parent = faults_.disconnected && block.parent != nullptr && !imported_.contains(*block.parent);
    if (head_is_stuck() || !follows(block) || lacks_parent) return import_later(block);
    imported_.add(block);
    const bool genesis = &block == head_ && block.parent == nullptr;
    if (!genesis && world_.chain.on_branch(*head_, branch_) && !outweighs(block, *head_, world_.chain.branch(branch_))) return;
    const Block& old_head = *std::exchange(head_, &block);
    if (&common_ancestor(old_head, block) != &old_head) send_reorg_event(old_head, block);
    send_head_event(block);
}

void Node::send_head_event(const Block& block) {
    const Chain& chain = world_.chain;
    const Epoch epoch = chain.config().epoch_of(block.slot);
    const bool transition = block.parent == nullptr || chain.config().epoch_of(block.parent->slot) != epoch;
    publish("block", fmt::format(R"({{"slot":"{}","block":"{}","execution_optimistic":{}}})", block.slot.value,
                                 to_hex(shown(block.root)), text(is_optimistic())));
    publish("head", fmt::format(R"({{"slot":"{}","block":"{}","state":"{}","epoch_transition":{},"execution_optimistic":{},)"
                                R"("previous_duty_dependent_root":"{}","current_duty_dependent_root":"{}"}})",
                                block.slot.value, to_hex(shown(block.root)), to_hex(state_root(block)), text(transition),
                                text(is_optimistic()), to_hex(chain.dependent_root(block, epoch)),
                                to_hex(chain.dependent_root(block, epoch + 1))));
    send_head_v2(block);
    if (!faults_.no_events && faults_.late_events_ms == 0) world_.intake.arrivals().head_event(block.slot, world_.clock.now());
}

void Node::send_reorg_event(const Block& old_head, const Block& new_head) {
    const std::uint64_t depth = old_head.slot - common_ancestor(old_head, new_head).slot;
    publish("chain_reorg",
            fmt::format(R"({{"slot":"{}","depth":"{}","old_head_block":"{}","new_head_block":"{}","old_head_state":"{}",)"
                        R"("new_head_state":"{}","epoch":"{}","execution_optimistic":{}}})",
                        new_head.slot.value, depth, to_hex(old_head.root), to_hex(shown(new_head.root)),
                        to_hex(state_root(old_head)), to_hex(state_root(new_head)), config().epoch_of(new_head.slot).value,
                        text(is_optimistic())));
}

void Node::send_slashing_event(std::uint64_t validator, bool by_blocks) {
    const std::string signature = to_hex(Signature{{0xC0}});
    const std::string root = to_hex(Root{});
    if (by_blocks) {
        const auto header = [&](const std::string& body) {
            return fmt::format(R"({{"message":{{"slot":"1","proposer_index":"{}","parent_root":"{}","state_root":"{}",)"
                               R"("body_root":"{}"}},"signature":"{}"}})",
                               validator, root, root, body, signature);
        };
        publish("proposer_slashing",
                fmt::format(R"({{"signed_header_1":{},"signed_header_2":{}}})", header(root), header(to_hex(Root{{1}}))));
        return;
    }
    const std::string point = fmt::format(R"({{"epoch":"0","root":"{}"}})", root);
    const std::string one =
        fmt::format(R"({{"attesting_indices":["{}"],"data":{{"slot":"1","index":"0","beacon_block_root":"{}","source":{},)"
                    R"("target":{}}},"signature":"{}"}})",
                    validator, root, point, point, signature);
    publish("attester_slashing", fmt::format(R"({{"attestation_1":{},"attestation_2":{}}})", one, one));
}

void Node::publish(const std::string& topic, const std::string& data) {
    if (faults_.no_events || faults_.hang) return;
    const int times = faults_.duplicate_events ? 2 : 1;
    const auto send = [hub = hub_, topic, data, times] {
        for (int i = 0; i < times; ++i) hub->publish(topic, data);
    };
    if (faults_.late_events_ms == 0) {
        send();
    } else {
        world_.clock.call_at(world_.clock.steady() + std::chrono::milliseconds{faults_.late_events_ms}, send);
    }
}

Root Node::shown(const Root& root) const { return faults_.wrong_head ? digest("wrong head", {number_}, root) : root; }

ethereum::Checkpoint Node::shown(ethereum::Checkpoint checkpoint) const {
    if (faults_.wrong_checkpoints) checkpoint.root = digest("wrong checkpoint", {number_}, checkpoint.root);
    return checkpoint;
}

ethereum::AttestationData Node::data_for(Slot slot) {
    const bool freezes = faults_.freeze_attestation_data || manners_.of(Quirk::kFrozenData) > 0;
    if (freezes && frozen_ && frozen_->first == slot) return frozen_->second;
    const Block& head = manners_.of(Quirk::kPastDataHasHeadSource) > 0 ? *head_ : world_.chain.ancestor(*head_, slot);
    ethereum::AttestationData data = world_.chain.attestation_data(head, slot);
    if (config().epoch_of(slot) < config().gloas_epoch) {
        data.index = CommitteeIndex{0};
    } else if (faults_.wrong_payload && head_->slot < slot) {
        data.index = CommitteeIndex{1 - data.index.value};
    }
    data.beacon_block_root = shown(data.beacon_block_root);
    data.source = shown(data.source);
    data.target = shown(data.target);
    if (!frozen_ || frozen_->first <= slot) frozen_.emplace(slot, data);
    return data;
}

Task<net::Reply> Node::answer(net::ServerRequest request) {
    const bool is_probe = request.path.ends_with("/pool/attestations") && request.message.body == "[]";
    ++requests_[without_ids(request.path) + (is_probe ? " (empty)" : "")];
    const bool hung = faults_.hang;
    while (faults_.hang) co_await faults_changed_.wait();
    if (hung) {
        net::Reply dropped{net::DropConnection{}};
        co_return dropped;
    }
    const std::chrono::milliseconds latency{latency_ms(request)};
    if (latency.count() > 0) co_await sleep_for(world_.clock, latency);
    while (world_.clock.steady() < stalled_until_) co_await sleep_until(world_.clock, stalled_until_);
    if (world_.random.below(100) < faults_.error_percent) {
        net::Reply error{net::make_error(500, "Internal server error")};
        co_return error;
    }
    if (faults_.garbage) {
        net::Reply nonsense{garbage()};
        co_return nonsense;
    }
    const bool had_block = head_->slot == world_.time.slot_at(world_.clock.now());
    std::optional<net::HttpResponse> found = refusal(request);
    if (!found) found = over_limit(request);
    if (!found) found = answer_of_make(request);
    if (!found) {
        std::optional<net::HttpResponse> slow = co_await route_slow(request);
        found = std::move(slow);
    }
    net::Reply reply = found ? net::Reply{std::move(*found)} : route(request);
    if (auto* const response = std::get_if<net::HttpResponse>(&reply)) dress(request, *response, had_block);
    co_return reply;
}

// Each answer is broken in another way.
net::HttpResponse Node::garbage() {
    constexpr const char* kBodies[] = {
        R"({"data":[[[)",       R"({"data":{"slot":-1,"index":[],"root":7}})",      R"([])", R"(null)", R"({"data":"0xzz"})",
        "\x01\xff\xfe garbage", R"({"data":{"head_slot":"99999999999999999999"}})", ""};
    return net::make_response(200, "application/json", kBodies[garbage_++ % std::size(kBodies)]);
}

Json::Value Node::status() const {
    Json::Value result;
    result["node"] = Json::UInt64{number_};
    result["url"] = url();
    result["open"] = is_open();
    if (!manners_.is(Client::kNone)) result["make"] = to_string(manners_.build());
    result["branch"] = Json::UInt64{branch_};
    result["head_slot"] = Json::UInt64{head_->slot.value};
    result["head"] = to_hex(head_->root);
    result["event_streams"] = Json::UInt64{hub_->subscribers()};
    result["faults"] = to_json(faults_);
    result["left_behind"] = !forks_.follows(current_epoch());
    result["requests"] = Json::objectValue;
    for (const auto& [path, count] : requests_) result["requests"][path] = Json::UInt64{count};
    return result;
}

}  // namespace holdfast::sim
