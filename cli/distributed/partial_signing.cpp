#include "cli/distributed/partial_signing.hpp"

#include <filesystem>
#include <set>

#include "cli/exits/exit_output.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/base/output.hpp"

namespace holdfast::cli {

void declare_share_options(OptionSet& set, KeyChoice& keys, const char* default_folder) {
    set.text({.name = "keystores",
              .value = "DIR",
              .help = "folder with the node's key shares, in the layout of any validator client",
              .standard = default_folder},
             keys.keystores);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "folder of the keystores' passwords",
              .standard = "the client's usual location"},
             keys.passwords);
    set.text(
        {.name = "password-file", .value = "FILE", .help = "file with one password for all keystores", .standard = "prompt"},
        keys.password_file);
    set.check_with([&keys](Problems& problems) { keys.check(problems); });
}

std::set<PublicKey> read_named_keys(const Words& names, bool all, Problems& problems) {
    const NamedValidators named = read_validator_names(names, problems);
    if (!named.indices.empty()) {
        problems.emplace_back(
            "name validators by public key, not by index; `holdfast distributed fee-recipient show` lists them");
    }
    if (problems.empty() && all != named.empty()) problems.emplace_back("give either the validators' public keys or --all");
    return named.keys;
}

Result<std::vector<PublicKey>> select_validators(const distributed::NodeFolder& folder, const std::set<PublicKey>& named) {
    HOLDFAST_TRY(distributed::check_not_superseded(folder.path));
    const distributed::ShareKeys keys{folder.lock, folder.node};
    std::set<PublicKey> wanted;
    for (const PublicKey& key : named) {
        const PublicKey validator = keys.validator_key_of(key);
        if (!keys.index_of(validator))
            return failure(ErrorCode::kNotFound, to_hex(key) + " is not a validator of this cluster");
        wanted.insert(validator);
    }
    std::vector<PublicKey> selected;
    for (const distributed::DistributedValidator& validator : folder.lock.validators) {
        if (named.empty() || wanted.contains(validator.key)) selected.push_back(validator.key);
    }
    return selected;
}

Result<signing::LoadedKeys> open_shares(const distributed::NodeFolder& folder, KeyChoice choice,
                                        const std::vector<PublicKey>& validators) {
    if (choice.keystores.empty()) choice.keystores = (folder.path / distributed::kKeystoreFolder).string();
    const std::string advice = "; if the shares are elsewhere, give their folder with --keystores";
    Result<signing::KeyFolder> found = choice.look();
    if (!found) return failure(found.error().code, found.error().message + advice);
    const distributed::ShareKeys keys{folder.lock, folder.node};
    std::set<PublicKey> missing;
    for (const PublicKey& validator : validators) missing.insert(keys.share_of(validator));
    std::erase_if(found.value().keys, [&](const signing::FoundKey& key) { return key.named && !missing.contains(*key.named); });
    signing::KeystoreLoad load;
    if (!found.value().keys.empty()) {
        Prompter prompter{true};
        HOLDFAST_TRY(load, open_keys(found.value(), prompter, KeyUse::kBesideOthers));
    }
    for (const PublicKey& share : load.loaded.keys) missing.erase(share);
    if (missing.empty()) return std::move(load.loaded);
    return failure(ErrorCode::kNotFound, choice.keystores + " has no enabled keystore with node " +
                                             std::to_string(folder.node) + "'s share of validator " +
                                             to_hex(keys.validator_key_of(*missing.begin())) + advice);
}

Result<std::string> new_partial_path(const std::string& given, const std::string& kind, std::size_t node) {
    std::string path = given.empty() ? "partial-" + kind + "-node" + std::to_string(node) + ".json" : given;
    if (std::error_code error; std::filesystem::exists(path, error)) {
        return failure(ErrorCode::kInvalidArgument, path + " already exists; name a new file with --output");
    }
    return path;
}

Result<distributed::ClusterLock> read_verified_lock(const std::string& path) {
    std::error_code error;
    const bool is_folder = std::filesystem::is_directory(path, error);
    const std::string file = is_folder ? (std::filesystem::path{path} / distributed::kLockFile).string() : path;
    Result<distributed::ClusterLock> lock = distributed::read_lock(file);
    if (!lock) {
        return failure(lock.error().code, lock.error().message + "; expected a node's folder or its " + distributed::kLockFile);
    }
    if (const auto verified = distributed::verify_lock(lock.value()); !verified) return with_context(file, verified.error());
    return lock;
}

std::filesystem::path folder_of_lock(const std::string& path) {
    std::error_code error;
    return std::filesystem::is_directory(path, error) ? std::filesystem::path{path} : std::filesystem::path{path}.parent_path();
}

void report_lines(const char* label, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) print_error_format("%s: %s\n", label, line.c_str());
}

}  // namespace holdfast::cli
