#include "cli/setup/machine/local_address.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "shared/net/url.hpp"

namespace holdfast::cli {

bool may_be_local(const std::string& url) {
    addrinfo wanted{};
    wanted.ai_flags = AI_NUMERICHOST;
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(net::host_of(url).c_str(), "0", &wanted, &found) != 0) return true;
    const int socket = ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool elsewhere = socket >= 0 && ::bind(socket, found->ai_addr, found->ai_addrlen) != 0 && errno == EADDRNOTAVAIL;
    if (socket >= 0) ::close(socket);
    ::freeaddrinfo(found);
    return !elsewhere;
}

}  // namespace holdfast::cli
