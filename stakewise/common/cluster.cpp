#include "stakewise/common/cluster.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>

#include "distributed/lock/lock.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/operations/registration_store.hpp"
#include "shared/base/file.hpp"
#include "shared/ethereum/address.hpp"
#include "stakewise/common/ssv.hpp"

namespace holdfast::stakewise {

namespace {

constexpr std::size_t kKeyFileMax = 10'000'000;

// Keys are separated by spaces, commas or newlines.
Result<std::vector<KnownValidator>> read_keys(const std::string& file, const Address& vault, std::size_t threshold) {
    HOLDFAST_TRY(std::string text, read_text_file(file, kKeyFileMax));
    std::ranges::replace(text, ',', ' ');
    std::istringstream words{text};
    std::vector<KnownValidator> all;
    for (std::string word; words >> word;) {
        const Result<PublicKey> key = parse_hex<PublicKey>(word);
        if (!key) return with_context(file, key.error());
        all.push_back({key.value(), vault, "the vault", threshold, {}});
    }
    if (all.empty()) return failure(ErrorCode::kInvalidArgument, file + " has no keys");
    return all;
}

}  // namespace

std::optional<PublicKey> KnownValidator::share(std::uint64_t index) const {
    const auto found = std::ranges::find(shares, index, &ethereum::PublicKeyShare::index);
    if (found == shares.end()) return std::nullopt;
    return found->key;
}

Result<std::vector<KnownValidator>> read_clusters(const std::vector<std::string>& files, const Network& network) {
    std::vector<KnownValidator> all;
    std::set<PublicKey> known;
    for (const std::string& file : files) {
        HOLDFAST_TRY(const distributed::ClusterLock lock, distributed::read_lock(file));
        const distributed::ClusterDefinition& definition = lock.definition;
        if (definition.fork_version != network.genesis_fork_version)
            return failure(ErrorCode::kInvalidArgument, file + " is not for the chain " + std::string{network.name});
        const Result<void> verified = distributed::verify_lock(lock);
        if (!verified) return with_context(file, verified.error());
        const auto overrides = distributed::RegistrationStore::open(lock, std::filesystem::path{file}.parent_path());
        for (std::size_t i = 0; i < lock.validators.size(); ++i) {
            const distributed::DistributedValidator& one = lock.validators[i];
            if (!known.insert(one.key).second)
                return failure(ErrorCode::kInvalidArgument, file + ": the validator " + to_hex(one.key) + " is listed twice");
            all.push_back({one.key, definition.validators[i].withdrawal, definition.name,
                           static_cast<std::size_t>(definition.threshold), one.indexed_shares(), file,
                           definition.validators[i].fee_recipient});
            if (overrides && overrides.value().registrations().is_overridden(one.key))
                all.back().fee_recipient = overrides.value().registrations().find(one.key)->message.fee_recipient;
        }
    }
    return all;
}

std::vector<KnownValidator> read_validators(const ClusterFiles& files, const Network& network,
                                            std::vector<std::string>& problems) {
    std::vector<KnownValidator> all;
    const auto take = [&](const char* option, Result<std::vector<KnownValidator>> read) {
        if (!read) problems.push_back(std::string{option} + ": " + read.error().message);
        if (read) std::ranges::move(read.value(), std::back_inserter(all));
    };
    if (!files.locks.empty()) take("cluster-lock", read_clusters(files.locks, network));
    if (!files.ssv_keyshares.empty() || !files.public_keys.empty()) {
        const Result<Address> vault = ethereum::parse_address(files.vault);
        if (!vault) {
            problems.push_back("vault: " + (files.vault.empty() ? "missing; give the address of the validators' vault"
                                                                : vault.error().message));
            return all;
        }
        if (!files.ssv_keyshares.empty()) {
            Result<std::vector<SsvValidator>> read = read_ssv_shares(files.ssv_keyshares, vault.value());
            std::vector<KnownValidator> known;
            if (read) {
                for (SsvValidator& one : read.value()) known.push_back(std::move(one.known));
            }
            take("ssv-keyshares", read ? Result<std::vector<KnownValidator>>{std::move(known)} : read.error());
        }
        if (!files.public_keys.empty() && files.threshold == 0)
            problems.emplace_back("threshold: missing; public-keys needs it");
        for (const std::string& file : files.public_keys)
            take("public-keys", read_keys(file, vault.value(), static_cast<std::size_t>(files.threshold)));
    }
    std::set<PublicKey> known;
    for (const KnownValidator& one : all) {
        if (known.insert(one.key).second) continue;
        problems.push_back("cluster-lock: the validator " + to_hex(one.key) + " is listed twice");
        break;
    }
    return all;
}

}  // namespace holdfast::stakewise
