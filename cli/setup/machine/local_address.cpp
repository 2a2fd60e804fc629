#include "cli/setup/machine/local_address.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

namespace holdfast::cli {

namespace {

std::string host_in(const std::string& url) {
    const std::size_t scheme = url.find("://");
    const std::string rest = url.substr(scheme == std::string::npos ? 0 : scheme + 3);
    if (rest.starts_with('[')) return rest.substr(1, rest.find(']') - 1);
    return rest.substr(0, rest.find_first_of(":/"));
}

}  // namespace

bool may_be_local(const std::string& url) {
    addrinfo wanted{};
    wanted.ai_flags = AI_NUMERICHOST;
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(host_in(url).c_str(), "0", &wanted, &found) != 0) return true;
    const int socket = ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool elsewhere = socket >= 0 && ::bind(socket, found->ai_addr, found->ai_addrlen) != 0 && errno == EADDRNOTAVAIL;
    if (socket >= 0) ::close(socket);
    ::freeaddrinfo(found);
    return !elsewhere;
}

}  // namespace holdfast::cli
