#include "shared/protection/stops/split_state_messages.hpp"

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {

namespace {

constexpr std::size_t kSplitStateBytesMax = 4096;

std::string read_split_state(JsonReader& reader) {
    std::string state = reader.string();
    if (state.size() > kSplitStateBytesMax) reader.fail("expected at most 4096 bytes");
    return state;
}
constexpr json::Format<std::string> kSplitStateJson{read_split_state};

void split_state_request_fields(json::Fields& fields, SplitStateRequest& request) {
    request_head_fields(fields, request.head);
    fields.omit_empty("state", request.state, kSplitStateJson);
}
constexpr json::Object kSplitStateRequestJson{split_state_request_fields, kRequestRules};

void split_state_response_fields(json::Fields& fields, SplitStateResponse& response) {
    fields.required("node", response.node, kNameJson);
    fields.required("state", response.state, kSplitStateJson);
}
constexpr json::Object kSplitStateResponseJson{split_state_response_fields, kResponseRules};

void split_state_entry_fields(json::Fields& fields, SplitStatesFile::Entry& entry) {
    fields.required("instance", entry.instance, kNameJson);
    fields.required("state", entry.state, kSplitStateJson);
}
constexpr json::Object kSplitStateEntryJson{split_state_entry_fields, {"a state", json::Strictness::kExtensible}};

void split_states_file_fields(json::Fields& fields, SplitStatesFile& file) {
    fields.required("states", file.entries, json::List{kSplitStateEntryJson});
}
constexpr json::Object kSplitStatesFileJson{split_states_file_fields, {"the file", json::Strictness::kExtensible}};

}  // namespace

std::string render(const SplitStateRequest& request) { return kSplitStateRequestJson.render(request); }
std::string render(const SplitStateResponse& response) { return kSplitStateResponseJson.render(response); }
std::string render(const SplitStatesFile& file) { return kSplitStatesFileJson.render(file) + '\n'; }

Result<SplitStateRequest> parse_split_state_request(std::string_view text) { return kSplitStateRequestJson.parse(text); }
Result<SplitStateResponse> parse_split_state_response(std::string_view text) { return kSplitStateResponseJson.parse(text); }
Result<SplitStatesFile> parse_split_states_file(std::string_view text) { return kSplitStatesFileJson.parse(text); }

}  // namespace holdfast::protection
