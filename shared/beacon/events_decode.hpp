// Decodes beacon node events. Pure.
#pragma once

#include <string_view>

#include "shared/base/result.hpp"
#include "shared/beacon/messages/events_types.hpp"

namespace holdfast::beacon {

// kNotFound for an unknown event type, which callers should ignore.
[[nodiscard]] Result<NodeEvent> decode_event(std::string_view name, std::string_view data);

}  // namespace holdfast::beacon
