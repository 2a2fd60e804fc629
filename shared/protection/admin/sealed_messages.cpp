#include "shared/protection/admin/sealed_messages.hpp"

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protection {

namespace {

constexpr std::size_t kSealedFieldBytesMax = 128;
constexpr std::size_t kKnownIdsMax = 64;

void write_sealed_message(JsonWriter& json, const SealedMessage& message) {
    json.member("from", message.from);
    json.member("id", message.id);
    json.member("pairing_key", message.pairing_key);
    json.member("to", message.to);
    if (message.sealed) json.member("sealed", *message.sealed);
}

std::string read_limited_text(JsonReader& reader, std::size_t bytes_max) {
    std::string text = reader.string();
    if (text.size() > bytes_max) reader.fail("expected at most " + std::to_string(bytes_max) + " bytes");
    return text;
}

SealedMessage read_sealed_message(JsonReader& reader) {
    SealedMessage message;
    reader.object([&](std::string_view name) {
        if (name == "from") {
            message.from = read_limited_text(reader, kSealedFieldBytesMax);
        } else if (name == "id") {
            message.id = read_limited_text(reader, kSealedFieldBytesMax);
        } else if (name == "pairing_key") {
            message.pairing_key = read_limited_text(reader, kSealedFieldBytesMax);
        } else if (name == "to") {
            message.to = read_limited_text(reader, kSealedFieldBytesMax);
        } else if (name == "sealed") {
            message.sealed = std::make_shared<const std::string>(read_limited_text(reader, kSealedBytesMax));
        } else {
            reader.skip();
        }
    });
    const bool is_whole = good_name(message.from) && !message.id.empty() && !message.pairing_key.empty() && !message.to.empty();
    if (!is_whole && !reader.failed()) reader.fail("expected an instance's name in from, and id, pairing_key and to");
    return message;
}

}  // namespace

std::string render_sealed_exchange(const SealedExchange& request) {
    JsonWriter json;
    json.object([&] {
        json.member("from", request.from);
        json.list("known", request.known, [&](const std::string& id) { json.value(id); });
        if (request.message) json.object("message", [&] { write_sealed_message(json, *request.message); });
        if (request.withdraw) json.member("withdraw", true);
    });
    return json.take();
}

Result<SealedExchange> parse_sealed_exchange(std::string_view json) {
    SealedExchange request;
    JsonReader reader{json};
    reader.object([&](std::string_view name) {
        if (name == "from") {
            request.from = read_limited_text(reader, kSealedFieldBytesMax);
        } else if (name == "known") {
            reader.array([&] {
                request.known.push_back(read_limited_text(reader, kSealedFieldBytesMax));
                if (request.known.size() > kKnownIdsMax) reader.fail("expected at most 64 ids");
            });
        } else if (name == "message") {
            request.message = read_sealed_message(reader);
        } else if (name == "withdraw") {
            request.withdraw = reader.boolean();
        } else {
            reader.fail("unknown field");
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (!good_name(request.from)) return failure(ErrorCode::kMalformed, "from: expected an instance's name");
    if (request.message && (request.message->from != request.from || !request.message->sealed))
        return failure(ErrorCode::kMalformed, "message: expected the same from as in the request, and sealed");
    return request;
}

std::string render_sealed_messages(const std::vector<SealedMessage>& messages) {
    JsonWriter json;
    json.object([&] {
        json.list("messages", messages,
                  [&](const SealedMessage& one) { json.object([&] { write_sealed_message(json, one); }); });
    });
    return json.take_line();
}

Result<std::vector<SealedMessage>> parse_sealed_messages(std::string_view json) {
    std::vector<SealedMessage> messages;
    bool has_list = false;
    JsonReader reader{json};
    reader.object([&](std::string_view name) {
        if (name != "messages") return reader.skip();
        has_list = true;
        reader.array([&] { messages.push_back(read_sealed_message(reader)); });
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (!has_list) return failure(ErrorCode::kMalformed, "messages: expected a list");
    return messages;
}

}  // namespace holdfast::protection
