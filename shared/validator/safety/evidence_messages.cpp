#include "shared/validator/safety/evidence_messages.hpp"

#include <algorithm>
#include <array>

#include "shared/base/json_fields.hpp"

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

constexpr json::Format<Claim::Kind> kClaimKindJson{
    [](JsonReader& reader) { return read_enum<Claim::Kind>(reader, kClaimKindNames); },
    [](JsonWriter& out, const Claim::Kind& kind) { out.value(kClaimKindNames.at(static_cast<std::size_t>(kind))); }};

Slot read_claim_slot(JsonReader& reader) { return Slot{std::min(reader.decimal(), kEvidenceNumberMax)}; }

void validate_claim(JsonReader& reader, const Claim& claim) {
    if (claim.key.is_zero() || claim.is_slashing() != claim.message.is_zero()) reader.fail("incomplete evidence");
}

void claim_fields(json::Fields& fields, Claim& claim) {
    fields.optional("kind", claim.kind, kClaimKindJson);
    fields.optional("pubkey", claim.key);
    fields.optional("validator_index", claim.validator);
    fields.optional("slot", claim.slot, json::Format<Slot>{read_claim_slot});
    fields.optional("block", claim.block);
    fields.written_if(!claim.is_slashing(), "message", claim.message);
}
constexpr json::Object kClaimJson{claim_fields, {}, validate_claim};

struct NodeReportsJson {
    static void write(JsonWriter& out, const NodeReports& reports) {
        out.object([&] {
            for (const auto& [node, report] : reports) out.member(node, kNodeReportNames.at(static_cast<std::size_t>(report)));
        });
    }
    static void read(JsonReader& reader, NodeReports& reports) {
        reader.object([&](std::string_view node) { reports.emplace(node, read_enum<NodeReport>(reader, kNodeReportNames)); });
    }
};

void claim_report_fields(json::Fields& fields, std::pair<Claim, NodeReports>& report) {
    claim_fields(fields, report.first);
    fields.optional("nodes", report.second, NodeReportsJson{});
}
constexpr json::Object kClaimReportJson{claim_report_fields};

struct ClaimReportsJson {
    static void write(JsonWriter& out, const std::map<Claim, NodeReports>& reports) {
        json::List{kClaimReportJson}.write(out, reports);
    }
    static void read(JsonReader& reader, std::map<Claim, NodeReports>& reports) {
        reader.array([&] {
            std::pair<Claim, NodeReports> report;
            kClaimReportJson.read(reader, report);
            validate_claim(reader, report.first);
            reports.insert(std::move(report));
        });
    }
};

void evidence_message_fields(json::Fields& fields, EvidenceMessage& message) {
    fields.optional("node_count", message.nodes, json::kCount);
    fields.optional("claims", message.claims, json::List{kClaimJson});
    fields.optional("reports", message.reports, ClaimReportsJson{});
}
constexpr json::Object kEvidenceMessageJson{evidence_message_fields};

void stored_evidence_fields(json::Fields& fields, Evidence& evidence) {
    claim_fields(fields, evidence.claim);
    fields.optional("nodes", evidence.own, NodeReportsJson{});
    fields.optional("peer_nodes", evidence.peer, NodeReportsJson{});
    fields.omit_empty("against_all", evidence.against_all);
}

Evidence read_stored_evidence(JsonReader& reader, const Clock& clock) {
    Evidence evidence;
    evidence.stop_until = clock.steady();
    json::Fields{reader, {}}.read([&](json::Fields& fields) {
        stored_evidence_fields(fields, evidence);
        if (!fields.reads("stop_until")) return;
        evidence.stop_until = clock.steady_at(WallTime{std::chrono::seconds{std::min(reader.count(), kEvidenceNumberMax)}});
    });
    validate_claim(reader, evidence.claim);
    return evidence;
}

void write_stored_evidence(JsonWriter& json, const Evidence& evidence, const Clock& clock) {
    json::Object{stored_evidence_fields}.write_fields(json, evidence);
    if (evidence.stop_until <= clock.steady()) return;
    const WallTime until = clock.now() + (evidence.stop_until - clock.steady());
    json.count("stop_until", static_cast<std::uint64_t>(until.time_since_epoch() / std::chrono::seconds{1}));
}

}  // namespace

std::string render_evidence_message(const EvidenceMessage& message) { return kEvidenceMessageJson.render(message) + '\n'; }

Result<EvidenceMessage> parse_evidence_message(std::string_view text) { return kEvidenceMessageJson.parse(text); }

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
