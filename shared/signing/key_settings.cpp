#include "shared/signing/key_settings.hpp"

#include <algorithm>
#include <string>

#include "shared/base/text.hpp"
#include "shared/ethereum/address.hpp"

namespace holdfast::signing {

std::string_view to_string(GasLimitSource source) { return source == GasLimitSource::kSchedule ? "schedule" : "configured"; }

Result<GasLimitSource> parse_gas_limit_source(std::string_view text) {
    for (const GasLimitSource source : {GasLimitSource::kSchedule, GasLimitSource::kConfigured}) {
        if (text == to_string(source)) return source;
    }
    return failure(ErrorCode::kInvalidArgument, "expected schedule or configured");
}

void KeySettings::fill_up(const KeySettings& weaker) {
    if (!fee_recipient) fee_recipient = weaker.fee_recipient;
    if (!gas_limit) gas_limit = weaker.gas_limit;
    if (!gas_limit_source) gas_limit_source = weaker.gas_limit_source;
    if (!graffiti) graffiti = weaker.graffiti;
    if (!builder) builder = weaker.builder;
    if (!builder_boost_factor) builder_boost_factor = weaker.builder_boost_factor;
    if (!strict_fee_recipient) strict_fee_recipient = weaker.strict_fee_recipient;
    if (!builder_config) builder_config = weaker.builder_config;
    if (builder_config && weaker.builder_config) builder_config->fill_up(*weaker.builder_config);
}

Result<Address> parse_fee_recipient(std::string_view text) {
    HOLDFAST_TRY(const Address address, ethereum::parse_address(text));
    if (address.is_zero()) {
        return failure(ErrorCode::kInvalidArgument,
                       "the zero address would burn all fees; specify an address that you control");
    }
    return address;
}

Result<Root> parse_graffiti(std::string_view text) {
    Root graffiti;
    if (text.size() > Root::kSize) {
        return failure(ErrorCode::kInvalidArgument,
                       "has " + std::to_string(text.size()) + " bytes; at most 32 fit into a block");
    }
    if (!is_utf8(text)) return failure(ErrorCode::kInvalidArgument, "is not UTF-8");
    std::copy(text.begin(), text.end(), graffiti.bytes.begin());
    return graffiti;
}

}  // namespace holdfast::signing
