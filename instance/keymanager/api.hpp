// The Keymanager API (https://ethereum.github.io/keymanager-APIs), including the variations that common tools send. Errors
// are {"code", "message"}.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "instance/keymanager/manager.hpp"
#include "instance/keymanager/requests.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/duties/registry/proposer_settings.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/unsafe_address.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::keymanager {

struct ListedRemoteKey {
    PublicKey key;
    std::string url{};  // redacted
};

// The two keys that name a validator of which this instance has a share.
struct ShareAndValidator {
    PublicKey share;
    PublicKey validator;
};

// The API's access to its instance.
struct ApiSources {
    // Local and remote keys, including those that a deletion has disabled.
    std::function<std::vector<PublicKey>()> keystores;
    std::function<std::vector<ListedRemoteKey>()> remote_keys;
    std::function<bool(const PublicKey&)> has;
    // The effective settings, and the per-key settings from files.
    std::function<const duties::ProposerSettings&()> settings;
    std::function<signing::KeySettings(const PublicKey&)> of_files;
    std::function<std::optional<std::uint64_t>()> gas_limit_of_chain;
    // Unset, or nothing, if the address may be a fee recipient.
    std::function<std::optional<ethereum::UnsafeAddress>(const Address&)> unsafe_address;
    // Whether a changed setting would miss an instance that may be on duty, because of a growth. May be unset.
    std::function<Task<Result<bool>>()> settings_are_fixed;
    // See PendingChanges::deliver(). May be unset.
    std::function<Task<bool>()> deliver;
    // Signs an exit without publishing it. The epoch defaults to the current one. kNotFound if the key is not on the chain.
    std::function<Task<Result<ethereum::SignedVoluntaryExit>>(PublicKey, std::optional<Epoch>)> sign_exit;
    // Given either of the two keys. Unset, or nothing, for a key outside a DV cluster.
    std::function<std::optional<ShareAndValidator>(const PublicKey&)> find_share;
};

class Api {
public:
    // An empty `token_file` disables the token. `manager`, `workers` and everything that `sources` uses must outlive the
    // object.
    Api(Manager& manager, WorkerPool& workers, std::string token_file, ApiSources sources)
        : manager_{manager}, workers_{workers}, token_file_{std::move(token_file)}, sources_{std::move(sources)} {}

    Task<net::Reply> answer(net::ServerRequest request);

private:
    using Response = Task<net::HttpResponse>;

    Manager& manager_;
    WorkerPool& workers_;
    std::string token_file_;
    ApiSources sources_;

    Task<std::optional<net::HttpResponse>> refuse(const net::ServerRequest& request);
    Response keystores(net::ServerRequest& request);
    Response remote_keys(net::ServerRequest& request);
    Response delete_keys(net::ServerRequest& request, bool remote);
    Response of_validator(net::ServerRequest& request);
    Response sign_exit(const net::ServerRequest& request, PublicKey key) const;
    Response change_setting(const net::ServerRequest& request, PublicKey key, std::string_view what);

    [[nodiscard]] bool uses(const PublicKey& key) const { return sources_.has(key) && manager_.allows(key); }
    [[nodiscard]] Result<void> check_fee_recipient(const PublicKey& key, const Address& address) const;
    [[nodiscard]] net::HttpResponse list_keystores() const;
    [[nodiscard]] net::HttpResponse list_remote_keys() const;
    [[nodiscard]] net::HttpResponse show_setting(const PublicKey& requested, const PublicKey& validator,
                                                 std::string_view what) const;

    // Parses the body on a worker thread, then wipes it, because it may contain passwords.
    template <class T>
    Task<std::unique_ptr<Result<T>>> parse(net::ServerRequest& request, Result<T> (*parser)(std::string_view));
};

}  // namespace holdfast::keymanager
