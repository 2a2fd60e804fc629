#include "cli/setup/check/check_deposits.hpp"

#include <json/value.h>

#include <map>

#include "cli/command.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/pair/validator_listing.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

void check_deposits(const Layout& layout, const std::string& role, Findings& findings) {
    const Result<InstanceStatus> status = local_status(layout, role);
    if (!status) return;
    InstanceClient client{socket_address(layout.socket_of(role).string())};
    std::map<std::string, std::vector<Json::Value>> by_stage;
    for (const char* filter : {"&status=pending", "&status=unknown"}) {
        const Result<ValidatorListing> listing = fetch_validators(client, filter);
        if (!listing) return;
        for (const Json::Value& one : listing.value().validators) by_stage[text_in(one, "stage")].push_back(one);
    }
    for (const auto& [stage, validators] : by_stage) {
        std::string text = stage_line(validators.front());
        if (validators.size() > 1)
            text += " `holdfast validators` lists " + count_text(validators.size() - 1, "more such key") + ".";
        stage == "queued" ? findings.pass(text) : findings.warn(text);
        if (stage != "no_deposit") continue;
        findings.set_summary("No problems found on this machine, but " + count_text(validators.size(), "key has", "keys have") +
                             " no deposit on its network.");
    }
}

}  // namespace holdfast::cli
