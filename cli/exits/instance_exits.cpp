#include "cli/exits/instance_exits.hpp"

#include "cli/pair/instance_client.hpp"
#include "cli/pair/served_entry.hpp"
#include "shared/beacon/messages/exits.hpp"

namespace holdfast::cli {

InstanceKeys find_instance_keys(const LocalInstance& instance) {
    const OptionValues& options = instance.options;
    if (options.contains("dv-node-dir") || options.contains("cluster-node") || option_text(options, "distributed") == "true")
        return {};
    const Result<std::vector<duties::RegistryEntry>> entries = instance.entries();
    if (!entries) return {};
    InstanceKeys keys;
    for (const duties::RegistryEntry& entry : entries.value()) {
        if (!entry.key || entry.status != duties::KeyStatus::kEnabled) continue;
        (is_at_remote_signer(entry) ? keys.remote : keys.local).insert(*entry.key);
    }
    return keys;
}

Result<ethereum::SignedVoluntaryExit> sign_exit_at(const LocalInstance& instance, const ExitToSign& exit) {
    const std::string context =
        "the " + instance.part + " has not signed the exit of validator " + to_string(exit.exit.validator_index);
    const std::string target = "/v1/exits?pubkey=" + to_hex(exit.key) + "&epoch=" + to_string(exit.exit.epoch);
    const Result<std::string> body = InstanceClient{instance.address}.call("POST", target, "{}", std::chrono::minutes{1});
    if (!body) return with_context(context, body.error());
    HOLDFAST_TRY(const std::vector<ethereum::SignedVoluntaryExit> exits, beacon::decode_exits(body.value()));
    if (exits.size() == 1 && exits.front().message.validator_index == exit.exit.validator_index) return exits.front();
    return failure(ErrorCode::kRefused, context + ": its beacon nodes know this key by another index");
}

}  // namespace holdfast::cli
