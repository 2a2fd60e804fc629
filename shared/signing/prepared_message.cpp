#include "shared/signing/prepared_message.hpp"

#include <atomic>

namespace holdfast::signing {
namespace {

std::atomic<std::size_t>& table_signature_count() {
    static std::atomic<std::size_t> count{0};
    return count;
}

}  // namespace

std::size_t PreparedMessage::table_signatures() { return table_signature_count(); }

void PreparedMessage::prepare() {
    std::call_once(once_, [this] {
        hashed_.emplace(signing_root_);
        if (uses_table(signatures_, arithmetic_)) table_.emplace(*hashed_, signatures_);
    });
}

void PreparedMessage::sign(std::span<const SecretView> secrets, std::span<Signature> signatures) {
    prepare();
    if (table_) {
        table_signature_count() += secrets.size();
        return table_->sign(secrets, signatures);
    }
    for (std::size_t i = 0; i < secrets.size(); ++i) signatures[i] = ethereum::bls_sign(secrets[i], *hashed_);
}

}  // namespace holdfast::signing
