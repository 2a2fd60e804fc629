#include "signer/access.hpp"

#include <openssl/crypto.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/base/secret_files.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/browser_guard.hpp"

namespace holdfast::signer {

namespace {

constexpr std::size_t kFileBytesMax = 1U << 20U;
constexpr int kUnauthorized = 401;
constexpr int kForbidden = 403;

Root digest_of(std::string_view text) { return ethereum::sha256(octets_of(text)); }

struct Wiped {
    std::string text;
    explicit Wiped(std::string its_text) : text{std::move(its_text)} {}
    Wiped(const Wiped&) = delete;
    Wiped& operator=(const Wiped&) = delete;
    ~Wiped() { OPENSSL_cleanse(text.data(), text.size()); }
};

}  // namespace

Result<void> Access::read_users() {
    if (users_file_.empty()) return success();
    struct stat status {};
    // Anyone who can write the file can add a user.
    const bool group_may_write = ::stat(users_file_.c_str(), &status) == 0 && (status.st_mode & S_IWGRP) != 0;
    if (group_may_write || open_to_other_users(users_file_)) {
        return failure(
            ErrorCode::kInvalidArgument,
            users_file_ + " contains passwords and is accessible to other users: chmod 600 it (" + kRestrictSecretAdvice + ")");
    }
    HOLDFAST_TRY(std::string content, read_text_file(users_file_, kFileBytesMax));
    const Wiped file{std::move(content)};
    std::vector<Root> users;
    std::size_t number = 0;
    for (std::string_view rest = file.text; !rest.empty();) {
        ++number;
        std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t colon = line.find(':');
        if (colon == 0 || colon == std::string_view::npos || colon + 1 == line.size()) {
            return failure(ErrorCode::kInvalidArgument,
                           users_file_ + ", line " + std::to_string(number) + ": expected NAME:PASSWORD");
        }
        const Wiped sent{to_base64(line)};
        users.push_back(digest_of(sent.text));
    }
    if (users.empty())
        return failure(ErrorCode::kInvalidArgument, users_file_ + " lists no users: expected lines of the form NAME:PASSWORD");
    users_ = std::move(users);
    return success();
}

// Compares with every user, so that the timing does not depend on the match.
bool Access::knows(std::string_view credentials) const {
    const Root digest = digest_of(credentials);
    bool found = false;
    for (const Root& one : users_) found |= CRYPTO_memcmp(one.data(), digest.data(), Root::kSize) == 0;
    return found;
}

bool Access::is_host(std::string_view host) const {
    return net::is_safe_host(host) ||
           std::ranges::any_of(hosts_, [host](const std::string& one) { return equal_ignoring_case(one, host); });
}

std::optional<net::HttpResponse> Access::refuse(const net::ServerRequest& request) const {
    const auto host = net::requested_host(request.message.headers);
    if (!tls_ && host && !is_host(*host)) {
        return net::make_error(kForbidden,
                               "host name '" + std::string{*host} + "' is not allowed: add it to --allowed-hosts to accept it");
    }
    if (users_file_.empty()) return std::nullopt;
    constexpr std::string_view kScheme = "basic ";
    const std::string_view given = net::find_header(request.message.headers, "authorization").value_or(std::string_view{});
    const bool basic = equal_ignoring_case(given.substr(0, kScheme.size()), kScheme);
    if (basic && knows(given.substr(kScheme.size()))) return std::nullopt;
    net::HttpResponse response = net::make_error(kUnauthorized, "authentication required: use https://NAME:PASSWORD@host");
    // Teku sends credentials only after this challenge.
    response.headers.push_back({"www-authenticate", "Basic realm=\"holdfast-signer\""});
    return response;
}

}  // namespace holdfast::signer
