// The JSON of GET /v1/nodes. Readers skip unknown fields, so releases may add some.
#include <algorithm>
#include <cstdlib>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/distributed/p2p/nodes_view.hpp"

namespace holdfast::distributed {
namespace {

// Our JSON has no negative numbers: a clock that is behind has its own field.
void write_microseconds(JsonWriter& json, std::string_view name, const std::optional<Duration>& value) {
    if (!value) return;
    json.count(name, static_cast<std::uint64_t>(std::abs(value->count()) / 1000));
}

void write_readiness(JsonWriter& json, const Readiness& readiness) {
    json.array("obstacles", [&] {
        for (const ObstacleText& each : kObstacles) {
            if (readiness.has(each.obstacle)) json.value(each.name);
        }
    });
    json.member("joining", readiness.joining);
    json.member("duties_failing", readiness.duties_failing);
}

void write_participation(JsonWriter& json, const Participation& participation) {
    for (std::size_t duty = 0; duty < participation.size(); ++duty) {
        if (participation[duty].expected == 0) continue;
        json.object(kCountedDuties[duty], [&] {
            json.count("expected", participation[duty].expected);
            json.count("received", participation[duty].received);
        });
    }
}

void write_node(JsonWriter& json, const NodesView& view, std::size_t index) {
    const NodeView& node = view.nodes[index];
    json.member("can_sign", view.obstacle(index).empty());
    json.member("heard", node.heard);
    json.member("reached", node.reached);
    json.member("doubled", node.doubled);
    json.member("foreign", node.foreign);
    json.count("quorum", node.quorum);
    json.member("version", node.version);
    const bool behind = node.clock_ahead && node.clock_ahead->count() < 0;
    write_microseconds(json, behind ? "clock_behind_us" : "clock_ahead_us", node.clock_ahead);
    write_microseconds(json, "round_trip_us", node.round_trip);
    json.list("reaches", node.reaches, [&](std::uint16_t other) { json.count(other); });
    if (node.hears) json.list("hears", *node.hears, [&](std::uint16_t other) { json.count(other); });
    json.member("outbound_only", node.outbound_only);
    json.member("idle", node.idle);
    if (node.validators > 0) json.count("validators", node.validators);
    if (node.other_lock) json.member("other_lock", true);
    if (node.other_fee_recipients) json.member("other_fee_recipients", true);
    if (node.readiness) json.object("readiness", [&] { write_readiness(json, *node.readiness); });
    json.object("participation", [&] { write_participation(json, node.participation); });
}

Readiness read_readiness(JsonReader& reader) {
    Readiness readiness;
    reader.object([&](std::string_view name) {
        if (name == "obstacles") {
            reader.array([&] {
                const auto* known = std::ranges::find(kObstacles, reader.plain_string(), &ObstacleText::name);
                readiness.add(known == kObstacles.end() ? Obstacle::kOther : known->obstacle);
            });
        } else if (name == "joining") {
            readiness.joining = reader.boolean();
        } else if (name == "duties_failing") {
            readiness.duties_failing = reader.boolean();
        } else {
            reader.skip();
        }
    });
    return readiness;
}

SignatureCount read_signature_count(JsonReader& reader) {
    SignatureCount count;
    reader.object([&](std::string_view name) {
        if (name == "expected") {
            count.expected = reader.count();
        } else if (name == "received") {
            count.received = reader.count();
        } else {
            reader.skip();
        }
    });
    return count;
}

Participation read_participation(JsonReader& reader) {
    Participation participation{};
    reader.object([&](std::string_view name) {
        const auto duty = static_cast<std::size_t>(std::ranges::find(kCountedDuties, name) - kCountedDuties.begin());
        if (duty == participation.size()) return reader.skip();
        const SignatureCount count = read_signature_count(reader);
        if (count.expected > 0) participation[duty] = count;
    });
    return participation;
}

std::set<std::uint16_t> read_node_list(JsonReader& reader) {
    std::set<std::uint16_t> nodes;
    reader.array([&] { nodes.insert(static_cast<std::uint16_t>(reader.count())); });
    return nodes;
}

NodeView read_node(JsonReader& reader) {
    NodeView node;
    const auto microseconds = [&reader] {
        constexpr std::uint64_t kMax = std::uint64_t{1} << 52U;  // 142 years, which still fit in nanoseconds
        return std::chrono::microseconds{static_cast<std::int64_t>(std::min(reader.count(), kMax))};
    };
    reader.object([&](std::string_view name) {
        if (name == "heard") {
            node.heard = reader.boolean();
        } else if (name == "reached") {
            node.reached = reader.boolean();
        } else if (name == "doubled") {
            node.doubled = reader.boolean();
        } else if (name == "foreign") {
            node.foreign = reader.boolean();
        } else if (name == "quorum") {
            node.quorum = reader.count();
        } else if (name == "version") {
            node.version = reader.string();
        } else if (name == "clock_ahead_us") {
            node.clock_ahead = microseconds();
        } else if (name == "clock_behind_us") {
            node.clock_ahead = -microseconds();
        } else if (name == "round_trip_us") {
            node.round_trip = microseconds();
        } else if (name == "reaches") {
            node.reaches = read_node_list(reader);
        } else if (name == "hears") {
            node.hears = read_node_list(reader);
        } else if (name == "outbound_only") {
            node.outbound_only = reader.boolean();
        } else if (name == "idle") {
            node.idle = reader.boolean();
        } else if (name == "validators") {
            node.validators = reader.count();
        } else if (name == "other_lock") {
            node.other_lock = reader.boolean();
        } else if (name == "other_fee_recipients") {
            node.other_fee_recipients = reader.boolean();
        } else if (name == "readiness") {
            node.readiness = read_readiness(reader);
        } else if (name == "participation") {
            node.participation = read_participation(reader);
        } else {
            reader.skip();
        }
    });
    return node;
}

}  // namespace

std::string render_nodes_view(const NodesView& view) {
    JsonWriter json{JsonWriter::Layout::kLines};
    json.object([&] {
        json.member("cluster", view.cluster);
        json.count("me", view.me);
        json.count("threshold", view.threshold);
        json.count("signers", view.signers());
        json.count("needed", view.needed());
        json.object("checkpoints", [&] {
            for (const auto& [epoch, hash] : view.checkpoints) json.member(to_string(epoch), hash);
        });
        json.array("nodes", [&] {
            for (std::size_t index = 0; index < view.nodes.size(); ++index) json.object([&] { write_node(json, view, index); });
        });
    });
    return json.take_line();
}

Result<NodesView> parse_nodes_view(std::string_view text) {
    JsonReader reader{text};
    NodesView view;
    reader.object([&](std::string_view name) {
        if (name == "cluster") {
            view.cluster = reader.bytes<Root>();
        } else if (name == "me") {
            view.me = reader.count();
        } else if (name == "threshold") {
            view.threshold = reader.count();
        } else if (name == "checkpoints") {
            reader.object([&](std::string_view number) {
                const Result<std::uint64_t> epoch = parse_decimal(number);
                view.checkpoints[Epoch{epoch ? epoch.value() : 0}] = reader.bytes<Root>();
            });
        } else if (name == "nodes") {
            reader.array([&] { view.nodes.push_back(read_node(reader)); });
        } else {
            reader.skip();
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (view.me >= view.nodes.size()) return failure(ErrorCode::kMalformed, "there is no node " + std::to_string(view.me));
    return view;
}

}  // namespace holdfast::distributed
