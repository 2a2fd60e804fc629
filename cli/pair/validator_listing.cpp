#include "cli/pair/validator_listing.hpp"

#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

Result<ValidatorListing> fetch_validators(InstanceClient& client, const std::string& filter) {
    ValidatorListing listing;
    for (std::uint64_t number = 1;; ++number) {
        const Result<std::string> body =
            client.get("/validators?form=json&per_page=250&page=" + std::to_string(number) + filter, kValidatorsTimeout);
        if (!body && body.error().code == ErrorCode::kNotFound) {
            return failure(ErrorCode::kNotFound,
                           client.name() + " has no validator list: it is not an instance, or needs an upgrade");
        }
        if (!body) return body.error();
        HOLDFAST_TRY(Json::Value document, parse_object(body.value()));
        if (!part(document, "validators").isArray()) {
            return failure(ErrorCode::kMalformed, client.name() + " did not respond with a validator list");
        }
        if (number > 1 && number_in(document, "matches") != number_in(listing.last_page, "matches")) {
            return failure(ErrorCode::kUnavailable,
                           "the validators changed while they were being listed: run the command again");
        }
        const bool empty = document["validators"].empty();
        for (Json::Value& validator : document["validators"]) listing.validators.push_back(std::move(validator));
        listing.last_page = std::move(document);
        if (empty || number >= number_in(listing.last_page, "pages")) return listing;
    }
}

std::string stage_line(const Json::Value& validator) {
    const std::string index = text_in(validator, "index");
    const Result<PublicKey> key = parse_hex<PublicKey>(text_in(validator, "pubkey"));
    const std::string name = index.empty() && key ? "Key " + to_short_hex(key.value()) : "Validator " + index;
    return without_controls(name + ": " + text_in(validator, "stage_text"));
}

}  // namespace holdfast::cli
