#include "instance/nodes/configured_nodes.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_server.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

// Without credentials, paths and queries.
std::string describe_node_list(const NodeList& list) {
    std::string text;
    for (const std::string& url : list.urls) text.append(text.empty() ? "" : ", ").append(net::redact(url));
    return text + " (threshold " + std::to_string(list.needed()) + ")";
}

}  // namespace

// Undoes a change that is not committed.
class ConfiguredNodes::Attempt {
public:
    explicit Attempt(ConfiguredNodes& owner) : owner_{owner} { owner_.changing_ = true; }
    Attempt(const Attempt&) = delete;
    Attempt& operator=(const Attempt&) = delete;
    ~Attempt() {
        owner_.changing_ = false;
        if (committed_) return;
        for (std::size_t index = first_new_; index < owner_.nodes_->size(); ++index) owner_.nodes_->remove(index);
        owner_.nodes_->set_threshold(owner_.with_.settings.threshold());
    }

    [[nodiscard]] std::size_t first_new() const { return first_new_; }
    void commit() { committed_ = true; }

private:
    ConfiguredNodes& owner_;
    std::size_t first_new_{owner_.nodes_->size()};
    bool committed_{false};
};

std::unique_ptr<beacon::BeaconNodes> ConfiguredNodes::create() {
    const Settings& settings = with_.settings;
    if (settings.node_list() != settings.configured_nodes) {
        log_info("Using the beacon nodes from `holdfast set`, not the configured ones");
    } else if (!settings.data_dir.empty() && !settings.check) {
        // Otherwise a replaced list would return with the configuration that it once replaced.
        StateFile{with_.files, stored_nodes_file(settings.data_dir)}.remove();
    }
    urls_ = settings.beacon_nodes;
    with_.metrics.use_nodes(urls_);
    auto nodes = std::make_unique<beacon::BeaconNodes>(with_.executor, with_.clock, beacon::BeaconNodesOptions{},
                                                       with_.clients.make_nodes(settings, with_.workers));
    nodes_ = nodes.get();
    return nodes;
}

Task<Result<Settings>> ConfiguredNodes::settings_with(NodeList list) const {
    if (with_.settings.data_dir.empty())
        co_return failure(ErrorCode::kRefused, "the instance needs the option data-dir to store changes");
    if (!with_.settings.clients_listen.empty()) {
        co_return failure(ErrorCode::kRefused, "with a validator API, edit beacon-nodes in the configuration and restart");
    }
    Settings wanted = with_.settings;
    wanted.beacon_nodes = list.urls;
    wanted.attestation_threshold = list.threshold;
    auto read = [wanted = std::move(wanted)]() mutable -> Result<Settings> {
        std::vector<std::string> problems = find_node_problems(wanted);
        if (problems.empty()) problems = read_node_access(wanted);
        if (!problems.empty()) return failure(ErrorCode::kRefused, problems.front());
        return std::move(wanted);
    };
    co_return co_await with_.files.reader().try_run(std::move(read));
}

// Adds the nodes that are new.
std::vector<std::size_t> ConfiguredNodes::indices_for(const Settings& wanted) {
    const std::vector<beacon::NodeState> states = nodes_->states();
    std::vector<std::unique_ptr<beacon::BeaconNode>> made = with_.clients.make_nodes(wanted, with_.workers);
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < made.size(); ++i) {
        const auto known = std::ranges::find_if(states, [&](const beacon::NodeState& node) {
            return !node.removed && same_node(urls_[node.index], wanted.beacon_nodes[i]);
        });
        if (known == states.end()) urls_.push_back(wanted.beacon_nodes[i]);
        indices.push_back(known == states.end() ? nodes_->add(std::move(made[i])) : known->index);
    }
    with_.metrics.use_nodes(urls_);
    return indices;
}

// kTimeout while a new node has not been polled.
Result<void> ConfiguredNodes::check_usable(const std::vector<std::size_t>& indices, std::size_t first_new, const NodeList& list,
                                           bool force) const {
    using beacon::Fitness;
    const std::vector<beacon::NodeState> states = nodes_->states();
    std::uint64_t synced = 0;
    for (const std::size_t index : indices) {
        const beacon::NodeState& node = states[index];
        // Isolation is judged by the threshold in force. Only a node that calls itself synced has a distance.
        const bool alone = node.isolated && list.needed() >= nodes_->threshold();
        if (node.fitness == Fitness::kFit && node.distance && !alone) ++synced;
        if (index < first_new) continue;
        if (node.fitness == Fitness::kUnknown) return failure(ErrorCode::kTimeout, node.url + " does not respond");
        if (!force && node.fitness == Fitness::kForeign) {
            return failure(ErrorCode::kRefused,
                           node.url + ": " + node.detail + "; if the current nodes have missed a fork, use --force");
        }
        if (!force && (node.fitness == Fitness::kUnreachable || node.fitness == Fitness::kFailing)) {
            return failure(ErrorCode::kRefused, node.url + " does not respond (" + node.detail + "); --force adds it anyway");
        }
    }
    if (synced >= list.needed() || force) return success();
    return failure(ErrorCode::kRefused, "only " + std::to_string(synced) +
                                            " of these beacon nodes are synced to the same branch, and " +
                                            std::to_string(list.needed()) + " are needed; --force uses them anyway");
}

// A slot's duties keep the nodes and the threshold with which they began. So old and new nodes are used together until the end
// of the next slot, which also gives the new ones time to receive the fee recipients and subscriptions.
Task<Result<void>> ConfiguredNodes::switch_to(NodeList list, bool force) {
    Result<Settings> wanted = co_await settings_with(list);
    if (!wanted) co_return wanted.error();
    Clock& clock = with_.clock;
    Attempt attempt{*this};
    const std::vector<std::size_t> indices = indices_for(wanted.value());
    const SteadyTime give_up = clock.steady() + std::chrono::seconds{30};
    Result<void> usable = check_usable(indices, attempt.first_new(), list, force);
    while (!usable && usable.error().code == ErrorCode::kTimeout && clock.steady() < give_up) {
        co_await sleep_for(clock, std::chrono::milliseconds{20});
        usable = check_usable(indices, attempt.first_new(), list, force);
    }
    HOLDFAST_CO_TRY(usable);
    // Outdated nodes make one that knows a further fork look foreign. Not even `force` accepts another genesis.
    for (std::size_t index = attempt.first_new(); index < nodes_->size(); ++index) {
        if (nodes_->states()[index].fitness != beacon::Fitness::kForeign) continue;
        const Result<ethereum::Genesis> genesis =
            co_await nodes_->node(index).genesis(clock.steady() + std::chrono::seconds{5});
        if (genesis && genesis.value().validators_root == nodes_->genesis().validators_root) continue;
        co_return failure(ErrorCode::kRefused, nodes_->node(index).url() + " is on another chain");
    }
    nodes_->set_threshold(std::max<std::size_t>(nodes_->threshold(), list.needed()));
    const ethereum::ChainSpec spec = nodes_->spec();
    const ethereum::SlotClock slots{spec, nodes_->genesis().time};
    if (clock.now() >= slots.genesis()) {
        const WallTime late_in_slot = slots.start_of(slots.slot_at(clock.now()) + 2) - spec.slot_duration() / 6;
        co_await sleep_for(clock, late_in_slot - clock.now());
    }
    HOLDFAST_CO_TRY(check_usable(indices, attempt.first_new(), list, force));
    store(list);
    std::string file = stored_nodes_file(with_.settings.data_dir);
    const Result<void> stored = co_await with_.files.flush(std::move(file));
    if (!stored) store(with_.settings.node_list());
    HOLDFAST_CO_TRY(stored);
    attempt.commit();
    for (std::size_t index = 0; index < nodes_->size(); ++index) {
        if (std::ranges::find(indices, index) == indices.end()) nodes_->remove(index);
    }
    nodes_->set_threshold(list.needed());
    with_.clock.set_nodes(list.needed());
    with_.settings.beacon_nodes = list.urls;
    with_.settings.attestation_threshold = list.threshold;
    with_.settings.node_access = std::move(wanted.value().node_access);
    with_.on_change();
    co_return success();
}

void ConfiguredNodes::store(const NodeList& list) const {
    const Settings& settings = with_.settings;
    with_.files.store(stored_nodes_file(settings.data_dir),
                      [data_dir = settings.data_dir, configured = settings.configured_nodes, list] {
                          return store_nodes(data_dir, configured, list);
                      });
}

void ConfiguredNodes::report(std::string text) const {
    log_info("Configuration: {}", text);
    with_.notifications.on_node_change(std::move(text));
}

Task<Result<std::string>> ConfiguredNodes::change(std::string body, std::string caller, bool in_split) {
    if (changing_) co_return failure(ErrorCode::kRefused, "another change of the beacon nodes is in progress");
    const Result<NodeChange> change = parse_node_change(body);
    if (!change) co_return change.error();
    const Result<NodeList> list = changed_list(with_.settings.node_list(), change.value());
    if (!list) co_return list.error();
    const bool changed = list.value() != with_.settings.node_list();
    if (changed && in_split && !change.value().force) {
        co_return failure(ErrorCode::kRefused,
                          "during a chain split, a node on the invalid branch could end the hold and lock the validators out; "
                          "use --force if you know that all these nodes follow the valid branch");
    }
    if (changed) {
        if (caller == net::kUnixPeer) caller = "a command on this instance's machine";
        NodeList wanted = list.value();
        const std::string what =
            " the beacon nodes from " + describe_node_list(with_.settings.node_list()) + " to " + describe_node_list(wanted);
        const std::size_t known_before = urls_.size();
        const Result<void> switched = co_await switch_to(std::move(wanted), change.value().force);
        // A new node is in use during the attempt, so it may have supplied a block.
        if (!switched && urls_.size() > known_before) report(caller + " tried and failed to change" + what);
        if (!switched) co_return failure(ErrorCode::kRefused, switched.error().message);
        report(caller + " changed" + what);
    }
    std::string shown;
    for (const NodeAccess& node : with_.settings.node_access) shown += (shown.empty() ? "" : ", ") + node.shown;
    shown += " (threshold " + std::to_string(list.value().needed()) + ")";
    JsonWriter json;
    json.object([&] {
        json.member("changed", changed);
        json.member("message", shown);
    });
    co_return json.take_line();
}

}  // namespace holdfast::instance
