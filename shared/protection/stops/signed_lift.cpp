#include "shared/protection/stops/signed_lift.hpp"

#include "shared/net/signed_text.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protection {

SignedLift SignedLift::of(const Lift& lift) {
    SignedLift result{lift.ids.value_or(std::set<HaltId>{}), lift.whole};
    if (!lift.whole) result.keys.insert_range(lift.keys);
    return result;
}

std::string SignedLift::statement() const {
    std::string text = "holdfast lift of halts";
    for (const HaltId id : ids) text += " " + std::to_string(id);
    text += whole ? " for all keys" : " for keys";
    for (const PublicKey& key : keys) text += " " + to_hex(key);
    return text;
}

bool SignedLift::is_by_operator(std::string_view authorities) const {
    const std::optional<std::string> signer = net::signer_of_text(authorities, statement(), proof);
    return signer && parse_common_name(*signer).role == Role::kOperator;
}

}  // namespace holdfast::protection
