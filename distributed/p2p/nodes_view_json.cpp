// The JSON of GET /v1/nodes. Readers skip unknown fields, so releases may add some.
#include <algorithm>
#include <cstdlib>

#include "distributed/p2p/nodes_view.hpp"
#include "shared/base/json_fields.hpp"

namespace holdfast::distributed {
namespace {

Duration read_microseconds(JsonReader& reader) {
    constexpr std::uint64_t kMax = std::uint64_t{1} << 52U;  // 142 years, which still fit in nanoseconds
    return std::chrono::microseconds{static_cast<std::int64_t>(std::min(reader.count(), kMax))};
}

// Our JSON has no negative numbers: a clock that is behind has its own field.
struct MicrosecondsJson {
    int sign{1};

    static void write(JsonWriter& out, const std::optional<Duration>& value) {
        out.count(static_cast<std::uint64_t>(std::abs(value->count()) / 1000));
    }
    void read(JsonReader& reader, std::optional<Duration>& value) const { value = sign * read_microseconds(reader); }
};

struct ObstaclesJson {
    static void write(JsonWriter& out, const Readiness& readiness) {
        out.list(kObstacles, [&](const ObstacleText& each) {
            if (readiness.has(each.obstacle)) out.value(each.name);
        });
    }
    static void read(JsonReader& reader, Readiness& readiness) {
        reader.array([&] {
            const auto* known = std::ranges::find(kObstacles, reader.plain_string(), &ObstacleText::name);
            readiness.add(known == kObstacles.end() ? Obstacle::kOther : known->obstacle);
        });
    }
};

void readiness_fields(json::Fields& fields, Readiness& readiness) {
    fields.optional("obstacles", readiness, ObstaclesJson{});
    fields.optional("joining", readiness.joining);
    fields.optional("duties_failing", readiness.duties_failing);
}

void signature_count_fields(json::Fields& fields, SignatureCount& count) {
    fields.optional("expected", count.expected, json::kCount);
    fields.optional("received", count.received, json::kCount);
}
constexpr json::Object kSignatureCountJson{signature_count_fields};

void write_participation(JsonWriter& out, const Participation& participation) {
    out.object([&] {
        for (std::size_t duty = 0; duty < participation.size(); ++duty) {
            if (participation[duty].expected == 0) continue;
            out.begin(kCountedDuties[duty]);
            kSignatureCountJson.write(out, participation[duty]);
        }
    });
}

Participation read_participation(JsonReader& reader) {
    Participation participation{};
    reader.object([&](std::string_view name) {
        const auto duty = static_cast<std::size_t>(std::ranges::find(kCountedDuties, name) - kCountedDuties.begin());
        if (duty == participation.size()) return reader.skip();
        SignatureCount count;
        kSignatureCountJson.read(reader, count);
        if (count.expected > 0) participation[duty] = count;
    });
    return participation;
}

std::set<std::uint16_t> read_node_list(JsonReader& reader) {
    std::set<std::uint16_t> nodes;
    reader.array([&] { nodes.insert(static_cast<std::uint16_t>(reader.count())); });
    return nodes;
}

constexpr json::Format<std::set<std::uint16_t>> kNodeListJson{
    read_node_list, [](JsonWriter& out, const auto& nodes) { json::List{json::kCount}.write(out, nodes); }};

void node_view_fields(json::Fields& fields, NodeView& node) {
    fields.optional("heard", node.heard);
    fields.optional("reached", node.reached);
    fields.optional("doubled", node.doubled);
    fields.optional("foreign", node.foreign);
    fields.optional("quorum", node.quorum, json::kCount);
    fields.optional("version", node.version);
    const bool behind = node.clock_ahead && node.clock_ahead->count() < 0;
    fields.written_if(behind, "clock_behind_us", node.clock_ahead, MicrosecondsJson{-1});
    fields.written_if(node.clock_ahead && !behind, "clock_ahead_us", node.clock_ahead, MicrosecondsJson{});
    fields.written_if(node.round_trip.has_value(), "round_trip_us", node.round_trip, MicrosecondsJson{});
    fields.optional("reaches", node.reaches, kNodeListJson);
    fields.omit_empty("hears", node.hears, kNodeListJson);
    fields.optional("outbound_only", node.outbound_only);
    fields.optional("idle", node.idle);
    fields.omit_empty("validators", node.validators, json::kCount);
    fields.omit_empty("other_lock", node.other_lock);
    fields.omit_empty("other_fee_recipients", node.other_fee_recipients);
    fields.omit_empty("other_builders", node.other_builders);
    fields.omit_empty("readiness", node.readiness, json::Object{readiness_fields});
    fields.optional("participation", node.participation, json::Format<Participation>{read_participation, write_participation});
}
constexpr json::Object kNodeViewJson{node_view_fields};

void write_node(JsonWriter& out, const NodesView& view, std::size_t index) {
    out.member("can_sign", view.obstacle(index).empty());
    kNodeViewJson.write_fields(out, view.nodes[index]);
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
        if (view.awaits_preview) json.member("awaits_preview", true);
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
    json::Fields{reader, {}}.read([&](json::Fields& fields) {
        fields.optional("cluster", view.cluster);
        fields.optional("me", view.me, json::kCount);
        fields.optional("threshold", view.threshold, json::kCount);
        fields.optional("nodes", view.nodes, json::List{kNodeViewJson});
        fields.optional("awaits_preview", view.awaits_preview);
        if (!fields.reads("checkpoints")) return;
        reader.object([&](std::string_view number) {
            const Result<std::uint64_t> epoch = parse_decimal(number);
            view.checkpoints[Epoch{epoch ? epoch.value() : 0}] = reader.bytes<Root>();
        });
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (view.me >= view.nodes.size()) return failure(ErrorCode::kMalformed, "there is no node " + std::to_string(view.me));
    return view;
}

}  // namespace holdfast::distributed
