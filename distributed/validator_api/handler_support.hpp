// Helpers shared by the request handlers: predicates for pending messages, and common responses.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "distributed/validator_api/delegating_signer.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::validator_api {

inline net::HttpResponse json_response(const Json::Value& value) {
    return net::make_response(200, "application/json", json_line(value));
}

// 503: the client may retry or give up.
inline net::HttpResponse no_consensus(Slot slot, const char* what) {
    return net::make_error(
        503, std::string{what} + " of slot " + to_string(slot) + ": the DV cluster did not reach consensus in time");
}

// A 415 response makes clients that send SSZ fall back to JSON.
inline std::optional<net::HttpResponse> refuse_body(const net::ServerRequest& request, const Result<Json::Value>& body) {
    constexpr int kUnsupportedMediaType = 415;
    const auto type = net::find_header(request.message.headers, "content-type");
    if (type && type->contains("octet-stream"))
        return net::make_error(kUnsupportedMediaType, "only JSON is supported for this endpoint");
    if (!body) return net::make_error(400, "expected a JSON array: " + body.error().message);
    if (!body.value().isArray()) return net::make_error(400, "expected a JSON array");
    return std::nullopt;
}

// True if the Accept header lists octet-stream, and not after JSON.
inline bool wants_ssz(const net::ServerRequest& request) {
    const std::string_view accept = net::find_header(request.message.headers, "accept").value_or("");
    const std::size_t octets = accept.find("octet-stream");
    return octets != std::string_view::npos && octets < accept.find("json");
}

// A path segment, counted from the end.
inline std::string_view path_segment(std::string_view path, std::size_t from_end = 0) {
    for (; from_end > 0; --from_end) path = path.substr(0, path.rfind('/'));
    return path.substr(path.rfind('/') + 1);
}

inline std::optional<Slot> parse_slot(std::string_view text) {
    const auto slot = parse_decimal(text);
    return slot ? std::optional{Slot{slot.value()}} : std::nullopt;
}

inline const signing::Message* message_of(const PendingMessage& wanted, signing::MessageKind kind, Slot slot) {
    const auto* message = std::get_if<signing::Message>(&wanted.what);
    return message != nullptr && message->kind == kind && message->slot == slot ? message : nullptr;
}

inline DelegatingSigner::Predicate message_at(signing::MessageKind kind, Slot slot) {
    return [kind, slot](const PendingMessage& wanted) { return message_of(wanted, kind, slot) != nullptr; };
}
// `Object` is attestation data or a block header.
template <class Object>
DelegatingSigner::Predicate object_at(Slot slot) {
    return [slot](const PendingMessage& wanted) {
        const auto* object = std::get_if<Object>(&wanted.what);
        return object != nullptr && object->slot == slot;
    };
}

}  // namespace holdfast::validator_api
