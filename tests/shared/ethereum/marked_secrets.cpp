// Signs with keys that are marked as undefined, so that valgrind reports every branch and address that depends on them. Used by
// constant_time_test.py. The argument selects the signer: "table", "single", or "leak", which deliberately branches on a key.
#if __has_include(<valgrind/memcheck.h>)
#include <valgrind/memcheck.h>
#else
#define VALGRIND_MAKE_MEM_UNDEFINED(start, size) static_cast<void>(start)
#define VALGRIND_MAKE_MEM_DEFINED(start, size) static_cast<void>(start)
#endif

#include <cstdio>
#include <string_view>
#include <vector>

#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/message_table.hpp"

namespace {

using namespace holdfast;
using namespace holdfast::ethereum;

using Secret = std::array<std::uint8_t, 32>;

std::vector<Signature> sign(std::string_view how, const HashedMessage& message, const std::vector<Secret>& secrets) {
    std::vector<Signature> signatures(secrets.size());
    if (how == "table") {
        const std::vector<MessageTable::SecretView> views(secrets.begin(), secrets.end());
        MessageTable{message, secrets.size()}.sign(views, signatures);
        return signatures;
    }
    for (std::size_t i = 0; i < secrets.size(); ++i) {
        const bool skip = how == "leak" && secrets[i][31] % 2 == 0;
        if (!skip) signatures[i] = bls_sign(secrets[i], message);
    }
    return signatures;
}

}  // namespace

int main(int count, char** arguments) {
    if (count != 2) return 2;
    std::vector<Secret> secrets;
    secrets.reserve(3);
    for (std::uint64_t i = 0; i < 3; ++i) secrets.push_back(interop_secret(i));
    const HashedMessage message{Root{{1}}};
    VALGRIND_MAKE_MEM_UNDEFINED(secrets.data(), secrets.size() * sizeof(Secret));
    std::vector<Signature> signatures = sign(arguments[1], message, secrets);
    VALGRIND_MAKE_MEM_DEFINED(signatures.data(), signatures.size() * sizeof(Signature));
    for (const Signature& signature : signatures) std::puts(to_hex(signature).c_str());
    return 0;
}
