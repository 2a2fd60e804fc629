#include "shared/duties/proposal/signed_ahead.hpp"

#include <string>
#include <utility>
#include <vector>

#include "shared/base/log.hpp"

namespace holdfast::duties {

Task<std::optional<Signature>> sign_ahead(signing::SigningDoor& signer, signing::Message message, PublicKey key, bool again) {
    std::vector<PublicKey> keys{key};
    const Result<std::vector<signing::SignedKey>> made =
        co_await signer.sign(std::move(message), std::move(keys), signing::Urgency::kAhead);
    if (made && made.value().size() == 1) co_return made.value().front().signature;
    const std::string why = made ? "the key is not loaded" : made.error().message;
    again ? log_debug("Cannot sign with key {} yet: {}", to_short_hex(key), why)
          : log_warn("Cannot sign with key {}: {}", to_short_hex(key), why);
    co_return std::nullopt;
}

std::uint64_t validator_set_digest(const std::unordered_map<PublicKey, ValidatorIndex>& validators) {
    std::uint64_t mark = validators.size();
    for (const auto& [key, index] : validators) mark += (index.value + 1) * 0x9e3779b97f4a7c15ULL;
    return mark;
}

}  // namespace holdfast::duties
