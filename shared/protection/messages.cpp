#include "shared/protection/messages.hpp"

#include <algorithm>

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {
namespace {

template <class Mark>
void write_refusal(JsonWriter& out, const Verdict& verdict, const Mark& asked) {
    out.member("reason", explain(verdict, asked));
    if (std::holds_alternative<std::monostate>(verdict.record)) return;
    out.object("record", [&] { std::visit([&](const auto& record) { write_mark(out, record); }, verdict.record); });
}

template <class Mark>
std::string render_verdicts(const AnswerHead& head, std::span<const PublicKey> keys, std::span<const Mark> marks,
                            std::span<const Verdict> verdicts) {
    return render_message(head, 400 + keys.size() * 145, [&](JsonWriter& out) {
        out.array("verdicts", [&] {
            for (std::size_t i = 0; i < keys.size(); ++i) {
                out.object([&] {
                    out.member("pubkey", keys[i]);
                    out.member("verdict", to_string(verdicts[i].outcome));
                    if (verdicts[i].outcome == Outcome::kRefused)
                        write_refusal(out, verdicts[i], marks.size() == 1 ? marks[0] : marks[i]);
                });
            }
        });
    });
}

template <class Mark>
void read_messages(JsonReader& reader, std::vector<PublicKey>& keys, std::vector<Mark>& marks) {
    reader.array([&] {
        PublicKey& key = keys.emplace_back();
        Mark& mark = marks.emplace_back();
        json::Fields{reader, {"a message", json::Strictness::kClosed}}.read([&](json::Fields& fields) {
            fields.required("pubkey", key);
            mark_fields(fields, mark);
        });
        if (keys.size() > kRequestKeysMax) reader.fail(kRequestKeysJson.too_long);
    });
}

}  // namespace

std::string render_attestation_request(const RequestHead& head, const ethereum::AttestationData& data, const Domain& domain,
                                       std::span<const PublicKey> keys) {
    return render_message(head, 1000 + keys.size() * 102, [&](JsonWriter& out) {
        out.object("data", [&] { kAttestationDataJson.write_fields(out, data); });
        out.member("domain", domain);
        out.begin("pubkeys");
        kRequestKeysJson.write(out, keys);
    });
}

Result<AttestationRequest> parse_attestation_request(std::string_view text) {
    AttestationRequest request;
    JsonReader reader{text};
    request.keys.reserve(std::min(kRequestKeysMax, text.size() / 101));
    std::optional<Domain> domain;
    bool has_keys = false;
    bool has_messages = false;
    const auto declare = [&](json::Fields& fields) {
        request_head_fields(fields, request.head);
        fields.omit_empty("data", request.data, kSharedDataJson);
        fields.omit_empty("domain", domain);
        if (fields.reads("pubkeys")) {
            has_keys = true;
            if (!has_messages) kRequestKeysJson.read(reader, request.keys);
        }
        if (fields.reads("messages")) {
            has_messages = true;
            if (!has_keys) read_messages(reader, request.keys, request.marks);
        }
        if (has_keys && has_messages) reader.fail("a request must not contain both messages and pubkeys");
    };
    json::Fields{reader, kRequestRules}.read(declare, /*is_document=*/true);
    if (has_messages) {
        if (request.data || domain) reader.fail("a request must not contain both messages and data");
    } else if (!request.data || !domain || !has_keys) {
        reader.fail("the request must contain data, domain and pubkeys, or messages");
    }
    request.domain = domain.value_or(Domain{});
    HOLDFAST_TRY(reader.result());
    return request;
}

Result<BlockRequest> parse_block_request(std::string_view text) {
    BlockRequest request;
    JsonReader reader{text};
    const auto declare = [&](json::Fields& fields) {
        request_head_fields(fields, request.head);
        if (fields.reads("messages", /*is_required=*/true)) read_messages(reader, request.keys, request.marks);
    };
    json::Fields{reader, kRequestRules}.read(declare, /*is_document=*/true);
    HOLDFAST_TRY(reader.result());
    return request;
}

std::string render_answer(const AnswerHead& head, std::span<const PublicKey> keys, std::span<const AttestationMark> marks,
                          std::span<const Verdict> verdicts) {
    return render_verdicts(head, keys, marks, verdicts);
}

std::string render_answer(const AnswerHead& head, std::span<const PublicKey> keys, std::span<const BlockMark> marks,
                          std::span<const Verdict> verdicts) {
    return render_verdicts(head, keys, marks, verdicts);
}

}  // namespace holdfast::protection
