// The endpoints of the signing port: the Web3Signer API, plus the draft endpoint for batch signing.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "shared/base/worker_pool.hpp"
#include "shared/net/http_server.hpp"
#include "signer/access.hpp"
#include "signer/health.hpp"
#include "signer/key_ring.hpp"
#include "signer/reports.hpp"
#include "signer/request.hpp"
#include "signer/signatures.hpp"

namespace holdfast::signer {

struct ServiceDependencies {
    Clock& clock;
    const Decoder& decoder;
    KeyRing& keys;
    Signatures& signatures;
    Reports& reports;
    const Access& access;
    WorkerPool& workers;
    std::function<HealthFacts()> health;
    bool refuse_exits{false};
};

class Service {
public:
    // All dependencies must outlive the object, and the keys must be loaded.
    explicit Service(ServiceDependencies dependencies);
    Service(const Service&) = delete;
    Service& operator=(const Service&) = delete;
    ~Service();

    Task<net::Reply> handle(net::ServerRequest request);

    [[nodiscard]] static std::size_t body_bytes_max(std::string_view path);

private:
    struct Read;

    ServiceDependencies deps_;
    // Recently decoded bodies. All keys of a slot send the same attestation, and an epoch's selection proofs use one body per
    // slot.
    std::unordered_map<std::string, std::unique_ptr<const Read>> known_;
    std::deque<const std::string*> known_order_;

    [[nodiscard]] net::HttpResponse handle_get(const net::ServerRequest& request) const;
    [[nodiscard]] net::HttpResponse begin_reload();
    [[nodiscard]] net::HttpResponse describe_reload(int status) const;
    Task<net::Reply> sign_one(net::ServerRequest request);
    Task<net::Reply> sign_many(net::ServerRequest request);
    Task<Read> read(std::string body, bool many);
    [[nodiscard]] static Read parse(const Decoder& decoder, const std::string& body, bool many);
    Task<std::vector<Outcome>> sign(Read read, std::vector<std::string> identifiers);
};

// The response for /healthcheck and its aliases.
[[nodiscard]] net::HttpResponse health_response(const HealthFacts& facts);

}  // namespace holdfast::signer
