#include "shared/duties/registry/received_source.hpp"

#include <utility>

#include "shared/duties/registry/settings_source.hpp"
#include "shared/signing/fee_recipient_file.hpp"

namespace holdfast::duties {

std::string name_of_received(const keymanager::SourceRow& row) { return "the " + row.option + " of " + row.stamp.by; }

Result<ProposerFile> parse_received(const keymanager::SourceRow& row) {
    // The other instance has already decided that this version may replace the previous one.
    if (row.option != keymanager::kFeeRecipientSource)
        return parse_followed_settings(*row.text, name_of_received(row), [] { return false; });
    const Result<Address> address = signing::parse_fee_recipient_file(*row.text);
    if (!address) return with_context(name_of_received(row), address.error());
    return ProposerFile{.defaults = {address.value()}};
}

void apply_received(const std::string& option, std::optional<ProposerFile> parsed, ValidatorRegistry& registry) {
    if (option != keymanager::kFeeRecipientSource) return registry.set_received_file(std::move(parsed));
    registry.set_received_address(parsed ? parsed->defaults.fee_recipient : std::nullopt);
}

}  // namespace holdfast::duties
