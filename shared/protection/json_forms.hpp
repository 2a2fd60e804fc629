// The fields and formats that several JSON messages have in common. Internal to shared/protection.
#pragma once

#include <memory>
#include <string>

#include "shared/base/json_fields.hpp"
#include "shared/ethereum/attestation.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {

inline constexpr json::Rules kRequestRules{"the request", json::Strictness::kClosed};
inline constexpr json::Rules kResponseRules{"the response", json::Strictness::kExtensible};
inline constexpr json::Rules kLenientResponseRules{"the response", json::Strictness::kLenient};

void request_head_fields(json::Fields& fields, RequestHead& head);
void response_head_fields(json::Fields& fields, AnswerHead& head);
void tenure_fields(json::Fields& fields, Tenure& tenure);
void mark_fields(json::Fields& fields, AttestationMark& mark);
void mark_fields(json::Fields& fields, BlockMark& mark);

// Empty, or a name as in the cluster file.
extern const json::Format<std::string> kNameJson;
extern const json::Format<Position> kPositionJson;
extern const json::Format<std::int64_t> kUnixSecondsJson;
extern const json::Object<ethereum::Checkpoint> kCheckpointJson;
extern const json::Object<ethereum::AttestationData> kAttestationDataJson;
// Must not be null when it is written.
extern const json::Format<std::shared_ptr<const ethereum::AttestationData>> kSharedDataJson;

static_assert(kRequestKeysMax == 100'000);
inline constexpr json::List kRequestKeysJson{json::Plain{}, kRequestKeysMax, "more than 100000 keys in one request"};

// These write into an object that `out` has begun.
inline void write_head(JsonWriter& out, const RequestHead& head) { json::Object{request_head_fields}.write_fields(out, head); }
inline void write_head(JsonWriter& out, const AnswerHead& head) { json::Object{response_head_fields}.write_fields(out, head); }
template <class Mark>
void write_mark(JsonWriter& out, const Mark& mark) {
    json::Object<Mark>{mark_fields}.write_fields(out, mark);
}
inline void write_mark(JsonWriter&, std::monostate) {}

// A whole message: its head, and what `more` writes.
template <class Head, class F>
std::string render_message(const Head& head, std::size_t bytes, F more) {
    JsonWriter out;
    out.reserve(bytes);
    out.object([&] {
        write_head(out, head);
        more(out);
    });
    return out.take();
}

}  // namespace holdfast::protection
