// OpenSSL over a socket of Asio's, without blocking, for the server's connections. Only for the sources of this folder.
#pragma once

#include <boost/asio/ip/tcp.hpp>

#include "shared/net/openssl.hpp"

namespace holdfast::net {

// Reads and writes `socket`, which must stay where it is. Neither accepts nor connects yet.
[[nodiscard]] SslOwner make_ssl(SSL_CTX* context, boost::asio::ip::tcp::socket& socket);

}  // namespace holdfast::net
