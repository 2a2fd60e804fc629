#include "shared/beacon/event_stream.hpp"

#include <utility>

#include "shared/beacon/events_decode.hpp"

namespace holdfast::beacon {

EventStream::EventStream(std::function<void(NodeEvent)> on_event)
    : on_event_{std::move(on_event)}, parser_{[this](std::string_view name, std::string_view data) { take(name, data); }} {}

bool EventStream::feed(std::string_view piece) {
    any_ = true;
    Result<void> fed = parser_.feed(piece);
    if (fed) return true;
    broken_ = std::move(fed).error();
    return false;
}

void EventStream::take(std::string_view name, std::string_view data) {
    Result<NodeEvent> event = decode_event(name, data);
    if (!event) {
        if (event.error().code != ErrorCode::kNotFound && malformed_++ == 0) first_problem_ = event.error().message;
        return;
    }
    if (const auto* head = std::get_if<HeadEvent>(&event.value())) {
        // If a node announces each head in both versions, keep only head_v2.
        if (name == "head" && head->block == last_head_v2_) return;
        if (name == "head_v2") last_head_v2_ = head->block;
    }
    on_event_(std::move(event).value());
}

}  // namespace holdfast::beacon
