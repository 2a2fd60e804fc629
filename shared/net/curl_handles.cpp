#include "shared/net/curl_handles.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/text.hpp"
#include "shared/net/failures.hpp"
#include "shared/net/system_trust.hpp"
#include "shared/net/url.hpp"

namespace holdfast::net {

namespace {

constexpr Duration kIdleMax = std::chrono::seconds{100};
constexpr Duration kSweepInterval = std::chrono::seconds{1};
// libcurl counts resends over the life of a handle, not per request, and fails the sixth.
constexpr int kResendsMax = 4;
// Probes start after 2 s of silence and repeat every second. They also keep the entries of NAT routers alive.
constexpr long kKeepaliveIdleSeconds = 2;
constexpr long kKeepaliveIntervalSeconds = 1;
// Well within a slot, yet three retransmissions at a round-trip time of 300 ms.
constexpr Duration kUnacknowledgedMax = std::chrono::seconds{5};
// For the few names that NameCache leaves to libcurl.
constexpr long kDnsCacheSeconds = 1;
// Large responses need fewer turns of the loop than with the default of 16 KiB.
constexpr long kReceiveBufferBytes = 100L << 10U;

long whole_ms(Duration duration) { return std::max<long>(1, std::chrono::ceil<std::chrono::milliseconds>(duration).count()); }

bool is_ip_address(const std::string& host) {
    in_addr parsed{};
    return host.contains(':') || ::inet_pton(AF_INET, host.c_str(), &parsed) == 1;
}

bool is_closed_by_peer(curl_socket_t socket) {
    pollfd state{socket, POLLRDHUP, 0};
    return ::poll(&state, 1, 0) > 0;
}

}  // namespace

std::string_view pool_origin(std::string_view url) { return url.substr(0, url.size() - Url{url}.target().size()); }

bool CurlHandle::connected() const { return socket != CURL_SOCKET_BAD && !is_closed_by_peer(socket); }

std::string name_to_resolve(std::string_view url, const HttpClientOptions& options) {
    if (!options.unix_socket.empty()) return {};
    const std::string host = lower(host_of(url));
    const bool local = host == "localhost" || host.ends_with(".localhost");
    return local || is_ip_address(host) || host.contains('%') ? std::string{} : host;
}

Duration connect_limit(std::string_view url, const HttpClientOptions& options) {
    const bool named = options.unix_socket.empty() && !is_ip_address(host_of(url));
    return options.connect_timeout * (1 + (named ? 1 : 0) + (Url{url}.is_https() ? 2 : 0));
}

void detect_dead_peer(curl_socket_t socket, Duration connect_limit) {
    // The option also limits connecting. It fails on Unix sockets, which do not need it.
    const auto limit_ms = static_cast<unsigned>(whole_ms(std::max(kUnacknowledgedMax, connect_limit)));
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
}

bool CurlHandles::has_idle(std::string_view url) const {
    const auto found = idle_.find(pool_origin(url));
    return found != idle_.end() && !found->second.empty();
}

std::unique_ptr<CurlHandle> CurlHandles::take(std::string_view url, std::shared_ptr<const TlsPemData> tls) {
    const auto found = idle_.find(pool_origin(url));
    if (found == idle_.end()) return make(url, std::move(tls));
    auto& idle = found->second;
    // Connections that were made with an old certificate.
    std::erase_if(idle, [&tls](const auto& handle) { return handle->tls != tls; });
    if (idle.empty()) return make(url, std::move(tls));
    std::unique_ptr<CurlHandle> handle = std::move(idle.back());
    idle.pop_back();
    return handle;
}

std::unique_ptr<CurlHandle> CurlHandles::make(std::string_view url, std::shared_ptr<const TlsPemData> tls) const {
    auto handle = std::make_unique<CurlHandle>();
    handle->tls = std::move(tls);
    handle->origin = pool_origin(url);
    handle->cache.reset(curl_share_init());
    handle->easy.reset(curl_easy_init());
    HOLDFAST_ASSERT(handle->cache != nullptr && handle->easy != nullptr);
    curl_share_setopt(handle->cache.get(), CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT);
    curl_easy_setopt(handle->easy.get(), CURLOPT_SHARE, handle->cache.get());
    set_limits(*handle);
    set_tls(*handle);
    return handle;
}

void CurlHandles::close_idle(std::string_view origin, SteadyTime since) {
    const auto found = idle_.find(origin);
    if (found != idle_.end()) std::erase_if(found->second, [since](const auto& handle) { return handle->idle_since <= since; });
}

void CurlHandles::sweep(SteadyTime now) {
    next_sweep_ = now + kSweepInterval;
    for (auto& entry : idle_) {
        std::erase_if(entry.second, [now](const auto& handle) {
            return now >= handle->idle_since + kIdleMax || is_closed_by_peer(handle->socket);
        });
    }
    std::erase_if(idle_, [](const auto& entry) { return entry.second.empty(); });
}

void CurlHandles::give_back(std::unique_ptr<CurlHandle> handle, SteadyTime now) {
    if (now >= next_sweep_) sweep(now);
    if (handle->socket == CURL_SOCKET_BAD || handle->resends >= kResendsMax) return;
    // Reset everything that belongs to the request.
    CURL* easy = handle->easy.get();
    curl_easy_setopt(easy, CURLOPT_PRIVATE, nullptr);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, nullptr);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, nullptr);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, nullptr);
    curl_easy_setopt(easy, CURLOPT_READDATA, nullptr);
    curl_easy_setopt(easy, CURLOPT_SEEKFUNCTION, nullptr);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, nullptr);
    curl_easy_setopt(easy, CURLOPT_RESOLVE, nullptr);
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, nullptr);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, nullptr);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t{-1});
    // Must come last, because the options above switch the method to POST.
    curl_easy_setopt(easy, CURLOPT_HTTPGET, 1L);
    handle->idle_since = now;
    auto& idle = idle_[handle->origin];
    idle.push_back(std::move(handle));
}

void CurlHandles::set_limits(const CurlHandle& handle) const {
    CURL* easy = handle.easy.get();
    curl_easy_setopt(easy, CURLOPT_USERAGENT, options_.user_agent.c_str());
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, whole_ms(connect_limit(handle.origin, options_)));
    curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, kDnsCacheSeconds);
    curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, kReceiveBufferBytes);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_TCP_NODELAY, 1L);
    curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(easy, CURLOPT_HTTPAUTH, CURLAUTH_BASIC);
    // With HTTP/2, a timeout resets only its stream, and later requests would reuse a dead connection.
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
    // Without this, abandoning a request during its name lookup would block the loop until the resolver times out.
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
    if (!options_.unix_socket.empty()) curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, options_.unix_socket.c_str());
    // A dead peer is noticed on idle connections too, before a duty needs them.
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, kKeepaliveIdleSeconds);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, kKeepaliveIntervalSeconds);
}

void CurlHandles::set_tls(const CurlHandle& handle) const {
    CURL* easy = handle.easy.get();
    const TlsFiles& tls = options_.tls;
    // Use the validated content if there is any. Otherwise pass the file, so that curl reports the error.
    const auto set = [&](CURLoption as_text, CURLoption as_file, const std::string& file, const std::string TlsPemData::*text) {
        if (!handle.tls) return static_cast<void>(curl_easy_setopt(easy, as_file, file.c_str()));
        const std::string& all = (*handle.tls).*text;
        curl_blob blob{const_cast<char*>(all.data()), all.size(),
                       CURL_BLOB_NOCOPY};  // NOLINT(*-const-cast): curl only reads it
        curl_easy_setopt(easy, as_text, &blob);
    };
    curl_easy_setopt(easy, CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2);
    if (!tls.ca_file.empty()) {
        // Trust only this CA, not the system's.
        set(CURLOPT_CAINFO_BLOB, CURLOPT_CAINFO, tls.ca_file, &TlsPemData::ca);
        curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
        // Require a chain up to a root in that file, and disable curl's one-day CA cache so that each connection uses the
        // current file.
        curl_easy_setopt(easy, CURLOPT_SSL_OPTIONS, static_cast<long>(CURLSSLOPT_NO_PARTIALCHAIN));
        curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);
        // A resumed session would skip verification of both sides' current certificates.
        curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
    } else {
        use_system_trust(easy);
    }
    if (!tls.certificate_file.empty()) {
        set(CURLOPT_SSLCERT_BLOB, CURLOPT_SSLCERT, tls.certificate_file, &TlsPemData::certificate);
    }
    if (!tls.key_file.empty()) set(CURLOPT_SSLKEY_BLOB, CURLOPT_SSLKEY, tls.key_file, &TlsPemData::key);
}

}  // namespace holdfast::net
