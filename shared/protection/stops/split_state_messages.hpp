// POST /v1/split-states: an instance reads or replaces its state for chain splits, which the protector keeps without
// interpreting it. Parsers return kMalformed.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/protection/messages.hpp"

namespace holdfast::protection {

inline constexpr std::string_view kSplitStatesPath = "/v1/split-states";

struct SplitStateRequest {
    RequestHead head;     // the generation is ignored
    std::string state{};  // empty: only read
};

struct SplitStateResponse {
    std::string node;
    std::string state{};  // empty if there is none
};

struct SplitStatesFile {
    struct Entry {
        std::string instance;
        std::string state;
    };
    std::vector<Entry> entries;  // the oldest first
};

[[nodiscard]] std::string render(const SplitStateRequest& request);
[[nodiscard]] std::string render(const SplitStateResponse& response);
[[nodiscard]] std::string render(const SplitStatesFile& file);
[[nodiscard]] Result<SplitStateRequest> parse_split_state_request(std::string_view text);
[[nodiscard]] Result<SplitStateResponse> parse_split_state_response(std::string_view text);
[[nodiscard]] Result<SplitStatesFile> parse_split_states_file(std::string_view text);

}  // namespace holdfast::protection
