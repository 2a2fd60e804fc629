#include "stakewise/sidecar/keys.hpp"

#include <boost/asio/this_coro.hpp>
#include <string>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/keystore_directory.hpp"
#include "shared/signing/local_door.hpp"
#include "shared/signing/remote/remote_signer_pool.hpp"
#include "stakewise/common/ssv.hpp"

namespace holdfast::sidecar {

namespace {

using signing::LoadedKeys;
using SignerPtr = std::unique_ptr<signing::SigningDoor>;

constexpr std::size_t kKeyFileMax = 100'000;
constexpr Duration kSignerStartTimeout = std::chrono::seconds{20};

Result<LoadedKeys> load_keystores(const Options& options, std::size_t threads, std::stop_token stop) {
    signing::KeystoreSource source;
    source.keystores = options.keystores;
    source.passwords = options.passwords;
    source.password_file = options.password_file;
    source.threads = threads;
    source.stop = std::move(stop);
    source.beside_others = true;  // nothing that is signed here can be slashed
    HOLDFAST_TRY(signing::KeystoreLoad load, signing::load_keystores(source, Progress{}));
    for (const std::string& warning : load.warnings) log_warn("{}", warning);
    return std::move(load.loaded);
}

Result<LoadedKeys> load_ssv_shares(const Options& options) {
    HOLDFAST_TRY(const std::string json, read_text_file(options.ssv_operator_key, kKeyFileMax));
    HOLDFAST_TRY(std::string password, read_password_file(options.password_file, kKeyFileMax));
    password.resize(password.find_last_not_of("\r\n") + 1);
    Result<stakewise::SsvOperatorKey> key = stakewise::SsvOperatorKey::open(json, password);
    if (!key) {
        key.error().message += password_encoding_advice(password);
        return with_context(options.ssv_operator_key, key.error());
    }
    HOLDFAST_TRY(const std::vector<stakewise::SsvValidator> validators,
                 stakewise::read_ssv_shares(options.files.ssv_keyshares, Address{}));
    LoadedKeys loaded;
    for (const stakewise::SsvValidator& one : validators) {
        for (std::size_t i = 0; i < one.encrypted.size(); ++i) {
            if (one.known.shares[i].index != options.ssv_operator_id) continue;
            const Result<signing::Secret> share = key.value().decrypt(one.encrypted[i]);
            if (!share) return with_context("the validator " + to_hex(one.known.key), share.error());
            const PublicKey held = ethereum::derive_public_key(share.value().view());
            if (held != one.known.shares[i].key)
                return failure(ErrorCode::kMalformed,
                               "this operator's share of " + to_hex(one.known.key) + " does not match its public share");
            loaded.vault.add(share.value().view());
            loaded.keys.push_back(held);
        }
    }
    return loaded;
}

// The minimal chain specification that a remote signer needs: the forks in whose domains exits and deposits are signed.
signing::SignedChain signed_chain(const stakewise::Network& network) {
    ethereum::SpecValues values;
    values["SLOT_DURATION_MS"] =
        std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(network.slot_duration).count());
    values["SLOTS_PER_EPOCH"] = "32";
    values["GENESIS_FORK_VERSION"] = to_hex(network.genesis_fork_version);
    values["CAPELLA_FORK_VERSION"] = to_hex(network.exit_fork_version);
    values["CAPELLA_FORK_EPOCH"] = std::to_string(network.exit_epoch.value);
    const Result<ethereum::ChainSpec> spec = ethereum::ChainSpec::parse(std::move(values));
    HOLDFAST_ASSERT(spec.has_value());
    const ethereum::Genesis genesis{{}, network.genesis_validators_root, network.genesis_fork_version};
    return {spec.value(), genesis, std::make_shared<const ethereum::TypeTable>(spec.value())};
}

Task<Result<SignerPtr>> open_remote_signers(const Options& options, Clock& clock, WorkerPool& workers, TaskGroup& background) {
    const Executor executor = co_await boost::asio::this_coro::executor;
    signing::RemoteSignerPool::Signers signers;
    for (const std::string& url : options.remote_signers) {
        const auto client = [&](std::size_t response_max) {
            net::HttpClientOptions limits;
            limits.tls = options.signer_tls;
            limits.response_bytes_max = response_max;
            return net::make_http_client(executor, clock, std::move(limits));
        };
        signers.push_back(std::make_shared<signing::RemoteSigner>(
            clock, client(signing::kSignatureResponseMax), signing::SignerAddress{url, {}, net::redact(url)},
            signing::RemoteSigner::ResponseHandler{}, client(signing::kListResponseMax)));
    }
    signing::RemoteSignerPoolOptions signer_options;
    signer_options.chain = [chain = signed_chain(*options.network)] { return std::optional{chain}; };
    auto signer = std::make_unique<signing::RemoteSignerPool>(clock, workers, std::move(signers), std::move(signer_options));
    const Result<void> begun = co_await signer->begin(true, clock.steady() + kSignerStartTimeout);
    if (!begun) co_return begun.error();
    signer->follow(background);
    co_return SignerPtr{std::move(signer)};
}

}  // namespace

Task<Result<SignerPtr>> open_signer(const Options& options, Clock& clock, WorkerPool& workers, std::stop_token stop,
                                    TaskGroup& background) {
    if (!options.remote_signers.empty()) {
        Result<SignerPtr> signer = co_await open_remote_signers(options, clock, workers, background);
        co_return signer;
    }
    auto work = [&options, stop, threads = workers.threads()]() -> Result<LoadedKeys> {
        return options.ssv_operator_key.empty() ? load_keystores(options, threads, stop) : load_ssv_shares(options);
    };
    Result<LoadedKeys> loaded = co_await workers.run(std::move(work));
    if (!loaded) co_return loaded.error();
    co_return SignerPtr{std::make_unique<signing::LocalDoor>(std::move(loaded).value(), workers)};
}

}  // namespace holdfast::sidecar
