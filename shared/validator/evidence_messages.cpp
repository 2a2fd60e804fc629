#include "shared/validator/evidence_messages.hpp"

#include <algorithm>
#include <array>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::validator {

namespace {

using EnumNames = std::array<std::string_view, 3>;
constexpr EnumNames kClaimKindNames{"slashing_event", "slashed_state", "message"};
constexpr EnumNames kNodeReportNames{"denies", "showed", "shows"};
// Keeps arithmetic on slots and times from overflowing.
constexpr std::uint64_t kEvidenceNumberMax = std::uint64_t{1} << 33U;

template <class Enum>
Enum read_enum(JsonReader& reader, const EnumNames& names) {
    const std::string word = reader.string();
    const auto* found = std::ranges::find(names, word);
    if (found != names.end()) return static_cast<Enum>(found - names.begin());
    reader.fail("unknown value");
    return {};
}

void write_claim(JsonWriter& json, const Claim& claim) {
    json.member("kind", kClaimKindNames.at(static_cast<std::size_t>(claim.kind)));
    json.member("pubkey", claim.key);
    json.member("validator_index", claim.validator);
    json.member("slot", claim.slot);
    json.member("block", claim.block);
    if (!claim.is_slashing()) json.member("message", claim.message);
}

// Passes the object's other fields to `read_other`.
template <class ReadOther>
Claim read_claim(JsonReader& reader, ReadOther read_other) {
    Claim claim;
    reader.object([&](std::string_view name) {
        if (name == "kind") {
            claim.kind = read_enum<Claim::Kind>(reader, kClaimKindNames);
        } else if (name == "pubkey") {
            claim.key = reader.bytes<PublicKey>();
        } else if (name == "validator_index") {
            claim.validator = ValidatorIndex{reader.decimal()};
        } else if (name == "slot") {
            claim.slot = Slot{std::min(reader.decimal(), kEvidenceNumberMax)};
        } else if (name == "block" || name == "message") {
            (name == "block" ? claim.block : claim.message) = reader.bytes<Root>();
        } else {
            read_other(name);
        }
    });
    if (claim.key.is_zero() || claim.is_slashing() != claim.message.is_zero()) reader.fail("incomplete evidence");
    return claim;
}

void write_node_reports(JsonWriter& json, std::string_view name, const NodeReports& reports) {
    json.object(name, [&] {
        for (const auto& [node, report] : reports) json.member(node, kNodeReportNames.at(static_cast<std::size_t>(report)));
    });
}

void read_node_reports(JsonReader& reader, NodeReports& reports) {
    reader.object([&](std::string_view node) { reports.emplace(node, read_enum<NodeReport>(reader, kNodeReportNames)); });
}

Evidence read_stored_evidence(JsonReader& reader, const Clock& clock) {
    Evidence evidence;
    evidence.stop_until = clock.steady();
    evidence.claim = read_claim(reader, [&](std::string_view name) {
        if (name == "nodes" || name == "peer_nodes") {
            read_node_reports(reader, name == "nodes" ? evidence.own : evidence.peer);
        } else if (name == "against_all") {
            evidence.against_all = reader.boolean();
        } else if (name == "stop_until") {
            evidence.stop_until = clock.steady_at(WallTime{std::chrono::seconds{std::min(reader.count(), kEvidenceNumberMax)}});
        } else {
            reader.skip();
        }
    });
    return evidence;
}

void write_stored_evidence(JsonWriter& json, const Evidence& evidence, const Clock& clock) {
    write_claim(json, evidence.claim);
    write_node_reports(json, "nodes", evidence.own);
    write_node_reports(json, "peer_nodes", evidence.peer);
    if (evidence.against_all) json.member("against_all", true);
    if (evidence.stop_until <= clock.steady()) return;
    const WallTime until = clock.now() + (evidence.stop_until - clock.steady());
    json.count("stop_until", static_cast<std::uint64_t>(until.time_since_epoch() / std::chrono::seconds{1}));
}

}  // namespace

std::string render_evidence_message(const EvidenceMessage& message) {
    JsonWriter json;
    json.object([&] {
        json.count("node_count", message.nodes);
        json.list("claims", message.claims, [&](const Claim& claim) { json.object([&] { write_claim(json, claim); }); });
        json.list("reports", message.reports, [&](const auto& entry) {
            json.object([&] {
                write_claim(json, entry.first);
                write_node_reports(json, "nodes", entry.second);
            });
        });
    });
    return json.take_line();
}

Result<EvidenceMessage> parse_evidence_message(std::string_view text) {
    EvidenceMessage message;
    JsonReader reader{text};
    const auto read_report = [&] {
        NodeReports reports;
        const Claim claim = read_claim(
            reader, [&](std::string_view name) { name == "nodes" ? read_node_reports(reader, reports) : reader.skip(); });
        message.reports.emplace(claim, std::move(reports));
    };
    reader.object([&](std::string_view name) {
        if (name == "node_count") {
            message.nodes = reader.count();
        } else if (name == "claims") {
            reader.array([&] { message.claims.push_back(read_claim(reader, [&](std::string_view) { reader.skip(); })); });
        } else if (name == "reports") {
            reader.array(read_report);
        } else {
            reader.skip();
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    return message;
}

std::string render_evidence_file(const EvidenceBook& book, const Clock& clock) {
    JsonWriter json;
    json.object([&] {
        json.list("evidence", book.all(), [&](const auto& entry) {
            if (entry.second.status == Evidence::Status::kProven) return;
            json.object([&] { write_stored_evidence(json, entry.second, clock); });
        });
    });
    return json.take_line();
}

Result<std::vector<Evidence>> parse_evidence_file(std::string_view text, const Clock& clock) {
    std::vector<Evidence> all;
    JsonReader reader{text};
    reader.object([&](std::string_view name) {
        if (name != "evidence") return reader.skip();
        reader.array([&] { all.push_back(read_stored_evidence(reader, clock)); });
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    return all;
}

}  // namespace holdfast::validator
