// A TLS connection over OpenSSL that reads and writes the socket itself, and waits on the loop when it can't.
#include <openssl/err.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <mutex>
#include <utility>

#include "shared/net/openssl.hpp"
#include "shared/net/server_tls.hpp"
#include "shared/net/tls_socket.hpp"

namespace holdfast::net {
namespace asio = boost::asio;

namespace {

constexpr auto kToken = asio::as_tuple(asio::use_awaitable);
// A head and a body up to this size leave as one piece; copying more would cost more than a record of its own.
constexpr std::size_t kJoinedMax = 64U << 10U;
// After so many bytes without a pause the others on the loop come first: one record.
constexpr std::size_t kUnpausedMax = 16U << 10U;

SslOwner make_accepting(SSL_CTX* context, TcpSocket& socket) {
    SslOwner ssl = make_ssl(context, socket);
    SSL_set_accept_state(ssl.get());
    return ssl;
}

// Why a handshake failed, as the end of a sentence about the peer; empty if it just went away.
std::string why_failed(SSL* ssl, int error) {
    if (error != SSL_ERROR_SSL) return {};
    const unsigned long first = ERR_peek_error();
    const int reason = ERR_GET_REASON(first);
    const std::string words = take_openssl_error();
    if (reason == SSL_R_UNEXPECTED_EOF_WHILE_READING) return {};
    if (reason == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE) return "the client presented no certificate";
    if (const long verdict = SSL_get_verify_result(ssl); reason == SSL_R_CERTIFICATE_VERIFY_FAILED && verdict != X509_V_OK) {
        return std::string{"the client certificate was rejected: "} + X509_verify_cert_error_string(verdict);
    }
    if (reason >= SSL_AD_REASON_OFFSET && reason < SSL_AD_REASON_OFFSET + 256)
        return "the client rejected our certificate or TLS parameters: " + words;
    if (reason == SSL_R_HTTP_REQUEST || reason == SSL_R_WRONG_VERSION_NUMBER) return "the client did not use TLS: " + words;
    return "the TLS handshake failed: " + words;
}

// As in a client's handshake.
bool is_trusted(SSL_CTX* context, X509* certificate, STACK_OF(X509) * chain) {
    const StoreContextOwner check{X509_STORE_CTX_new()};
    if (!check || X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context), certificate, chain) != 1) return false;
    X509_STORE_CTX_set_default(check.get(), "ssl_client");
    const bool good = X509_verify_cert(check.get()) == 1;
    ERR_clear_error();
    return good;
}

class TlsTransport final : public ServerTransport {
public:
    TlsTransport(TcpSocket socket, SSL_CTX* context, WorkerPool& workers)
        : socket_{std::move(socket)}, ssl_{make_accepting(context, socket_)}, workers_{workers} {}

    Task<bool> open() override {
        Want want = Want::kRead;
        while (want != Want::kNothing) {
            const bool is_ready = co_await ready(want);
            if (!is_ready || !socket_.is_open()) co_return false;
            want = co_await workers_.run([this] { return handshake_step(); });
            if (want == Want::kEnd || !socket_.is_open()) co_return false;
        }
        if (const X509* certificate = SSL_get0_peer_certificate(ssl_.get())) common_name_ = common_name_of(certificate);
        authenticated_ = SSL_get0_peer_certificate(ssl_.get()) != nullptr;
        co_return true;
    }

    Task<ReadResult> read_some(asio::mutable_buffer into) override {
        // Right after a response, the next request has rarely arrived.
        if (std::exchange(has_written_, false) && SSL_has_pending(ssl_.get()) == 0) co_await ready(Want::kRead);
        while (true) {
            std::size_t size = 0;
            ERR_clear_error();
            const Want want = after(SSL_read_ex(ssl_.get(), into.data(), into.size(), &size));
            if (want == Want::kNothing) {
                if (too_long_unpaused(size)) co_await asio::post(asio::use_awaitable);
                co_return ReadResult{{}, size};
            }
            if (want == Want::kEnd) break;
            const bool is_ready = co_await ready(want);
            if (!is_ready) break;
        }
        co_return ReadResult{asio::error::eof, 0};
    }

    Task<bool> write(Pieces pieces) override {
        has_written_ = true;
        if (asio::buffer_size(pieces) <= kJoinedMax) {
            std::string all;
            all.reserve(asio::buffer_size(pieces));
            for (const auto& piece : pieces) all.append(static_cast<const char*>(piece.data()), piece.size());
            const bool written = co_await write_piece(asio::buffer(all));
            co_return written;
        }
        for (const auto& piece : pieces) {
            const bool written = co_await write_piece(piece);
            if (!written) co_return false;
        }
        co_return true;
    }

    void shut() override {
        ERR_clear_error();
        if (!broken_) SSL_shutdown(ssl_.get());
        boost::system::error_code ignored;
        socket_.shutdown(TcpSocket::shutdown_send, ignored);
    }
    // Not decrypted any more.
    Task<ReadResult> read_rest(asio::mutable_buffer into) override { return read_socket(socket_, into); }

    void cut() override {
        const std::lock_guard lock{closing_};
        close_socket(socket_);
    }
    [[nodiscard]] std::string common_name() const override { return common_name_; }
    [[nodiscard]] bool authenticated() const override { return authenticated_; }
    [[nodiscard]] X509* certificate() const override { return SSL_get0_peer_certificate(ssl_.get()); }
    [[nodiscard]] bool accepted_by(SSL_CTX* context) const override {
        if (!authenticated_) return true;
        X509* certificate = SSL_get0_peer_certificate(ssl_.get());
        return SSL_get_SSL_CTX(ssl_.get()) == context || is_trusted(context, certificate, SSL_get_peer_cert_chain(ssl_.get()));
    }
    [[nodiscard]] std::string refusal() const override { return refusal_; }

private:
    enum class Want { kNothing, kRead, kWrite, kEnd };

    TcpSocket socket_;
    SslOwner ssl_;
    WorkerPool& workers_;
    std::mutex closing_;  // the socket is not closed while a worker uses it
    std::string common_name_;
    std::string refusal_;
    bool authenticated_{false};
    bool broken_{false};
    bool has_written_{false};  // since the last read
    std::size_t unpaused_{0};

    // On a worker thread: with P-384, which a system's crypto policy may choose, one step takes several milliseconds.
    Want handshake_step() {
        const std::lock_guard lock{closing_};
        if (!socket_.is_open()) return Want::kEnd;
        ERR_clear_error();
        return after(SSL_do_handshake(ssl_.get()));
    }

    Want after(int result) {
        if (result > 0) return Want::kNothing;
        const int error = SSL_get_error(ssl_.get(), result);
        if (error == SSL_ERROR_WANT_READ) return Want::kRead;
        if (error == SSL_ERROR_WANT_WRITE) return Want::kWrite;
        if (error != SSL_ERROR_ZERO_RETURN) broken_ = true;
        if (!SSL_is_init_finished(ssl_.get())) refusal_ = why_failed(ssl_.get(), error);
        return Want::kEnd;
    }

    Task<bool> ready(Want want) {
        const auto way = want == Want::kRead ? TcpSocket::wait_read : TcpSocket::wait_write;
        unpaused_ = 0;
        auto [error] = co_await socket_.async_wait(way, kToken);
        co_return !error;
    }

    bool too_long_unpaused(std::size_t more) {
        unpaused_ += more;
        if (unpaused_ < kUnpausedMax) return false;
        unpaused_ = 0;
        return true;
    }

    Task<bool> write_piece(asio::const_buffer piece) {
        while (piece.size() > 0) {
            std::size_t size = 0;
            ERR_clear_error();
            const Want want = after(SSL_write_ex(ssl_.get(), piece.data(), piece.size(), &size));
            if (want == Want::kEnd) co_return false;
            if (want == Want::kNothing) {
                piece += size;
                if (too_long_unpaused(size)) co_await asio::post(asio::use_awaitable);
            } else {
                const bool is_ready = co_await ready(want);
                if (!is_ready) co_return false;
            }
        }
        co_return true;
    }
};

}  // namespace

std::unique_ptr<ServerTransport> make_tls_transport(TcpSocket socket, const TlsContext& context, WorkerPool& workers) {
    return std::make_unique<TlsTransport>(std::move(socket), context.get(), workers);
}

}  // namespace holdfast::net
