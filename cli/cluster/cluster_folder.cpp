#include "cli/cluster/cluster_folder.hpp"

#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "cli/shell_word.hpp"
#include "cli/spawn.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Cluster;
using protection::Role;

namespace {

constexpr std::size_t kFileBytesMax = 1U << 20U;
constexpr ::mode_t kPublic = 0644;
constexpr const char* kArchiveEnd = ".tar.gz";

Error io_failure(const std::string& doing, const std::error_code& error) {
    return failure(ErrorCode::kIo, "cannot " + doing + ": " + error.message());
}

Result<void> make_folder(const fs::path& folder) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return io_failure("create " + folder.string(), error);
    return success();
}

Result<void> write_public(const fs::path& file, const std::string& text) { return write_file(file.string(), text, {kPublic}); }

Result<std::string> read(const fs::path& file) { return read_file(file.string(), kFileBytesMax); }

Error missing_authority(const fs::path& folder, const fs::path& file) {
    const std::string dir = shell_word(folder.string());
    return failure(ErrorCode::kNotFound,
                   file.string() +
                       " is missing. Set --dir to the directory that `holdfast cluster create` created. If that is lost, copy "
                       "cluster.toml and the .pem files of a surviving machine into " +
                       dir + ", and create a new CA: holdfast cluster new-ca --dir " + dir);
}

Result<void> run_tar(std::vector<std::string> words) {
    words.insert(words.begin(), "tar");
    int status = -1;
    const ::mode_t before = ::umask(0077);
    const Result<pid_t> process = spawn_program(words);
    ::umask(before);
    if (process && ::waitpid(process.value(), &status, 0) == process.value() && status == 0) return success();
    return failure(ErrorCode::kIo, "tar failed on " + words.back() + "; check that tar is installed");
}

}  // namespace

bool ClusterFolder::is_archived(const std::string& name) const { return fs::exists(folder_ / (name + kArchiveEnd)); }

ClusterFolder ClusterFolder::with_cluster(Cluster cluster) const {
    ClusterFolder next = *this;
    next.next_cluster_ = std::move(cluster);
    return next;
}

ClusterFolder ClusterFolder::with_authority_certificates(std::string certificates) const {
    ClusterFolder next = *this;
    next.next_certificates_ = std::move(certificates);
    return next;
}

Result<Cluster> ClusterFolder::cluster() const {
    if (next_cluster_) return *next_cluster_;
    auto loaded = protection::load_cluster((folder_ / "cluster.toml").string());
    if (auto* cluster = std::get_if<Cluster>(&loaded)) return std::move(*cluster);
    std::string all;
    for (const std::string& problem : std::get<Problems>(loaded)) all += (all.empty() ? "" : "; ") + problem;
    return failure(ErrorCode::kInvalidArgument, all);
}

Result<std::vector<Machine>> ClusterFolder::machines() const {
    std::vector<Machine> all;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{folder_ / "ca" / "issued", error}) {
        if (entry.path().extension() != ".pem") continue;
        HOLDFAST_TRY(const std::string pem, read(entry.path()));
        HOLDFAST_TRY(const auto facts, read_certificates(pem));
        const protection::Caller caller = protection::parse_common_name(facts.front().common_name);
        if (caller.role == Role::kNone || caller.name != entry.path().stem()) {
            return failure(ErrorCode::kMalformed, entry.path().string() + " is not a certificate of this cluster");
        }
        all.push_back({caller.name, caller.role, caller.role == Role::kInstance ? facts.front().host : ""});
    }
    if (error == std::errc::no_such_file_or_directory) return missing_authority(folder_, folder_ / "ca" / "issued");
    if (error) return io_failure("read " + (folder_ / "ca" / "issued").string(), error);
    std::ranges::sort(all, {}, &Machine::name);
    return all;
}

Result<std::string> ClusterFolder::authority_certificates() const {
    if (next_certificates_) return *next_certificates_;
    const fs::path file = folder_ / "ca" / "ca.pem";
    if (std::error_code error; !fs::exists(file, error) && !error) return missing_authority(folder_, file);
    return read(file);
}

Result<Credential> ClusterFolder::authority() const {
    HOLDFAST_TRY(const std::string all, authority_certificates());
    HOLDFAST_TRY(std::string first, first_certificate(all));
    const fs::path key_file = folder_ / "ca" / "ca.key";
    if (std::error_code error; !fs::exists(key_file, error) && !error) {
        return failure(ErrorCode::kNotFound,
                       key_file.string() + " is missing. If the key is lost, create a new CA: holdfast cluster new-ca --dir " +
                           shell_word(folder_.string()));
    }
    HOLDFAST_TRY(std::string key, read(key_file));
    return Credential{std::move(first), std::move(key)};
}

Result<std::string> ClusterFolder::issued(const std::string& name) const {
    return read(folder_ / "ca" / "issued" / (name + ".pem"));
}

net::KeyIds ClusterFolder::issued_keys(const std::string& name) const {
    const Result<std::string> pem = issued(name);
    const Result<net::CertificateRecord> record = net::CertificateRecord::parse(pem ? pem.value() : "");
    if (!record) return {};
    net::KeyIds keys = record.value().replaced_keys;
    keys.insert(record.value().key);
    return keys;
}

Result<void> ClusterFolder::write_authority(const std::string& certificates, const std::string& key) const {
    HOLDFAST_TRY(make_folder(folder_ / "ca" / "issued"));
    if (!key.empty()) {
        HOLDFAST_TRY(write_private_file((folder_ / "ca" / "ca.key").string(), key));
    }
    return write_public(folder_ / "ca" / "ca.pem", certificates);
}

Result<void> ClusterFolder::write_cluster(const Cluster& cluster) const {
    HOLDFAST_TRY(make_folder(folder_));
    return write_public(folder_ / "cluster.toml", protection::render_cluster(cluster));
}

fs::path ClusterFolder::step_file(const Cluster& cluster) const {
    constexpr std::size_t kDigits = 8;
    return folder_ / ("cluster-" + to_hex(cluster.id()).substr(2, kDigits) + ".toml");
}

Result<void> ClusterFolder::keep_step(const Cluster& cluster) const {
    return write_public(step_file(cluster), protection::render_cluster(cluster));
}

Result<void> ClusterFolder::equip(const Machine& machine, WallTime now, int days, bool archive) const {
    HOLDFAST_TRY(const Cluster cluster, this->cluster());
    HOLDFAST_TRY(const Credential authority, this->authority());
    const protection::ClusterMember* member = machine.role == Role::kMember ? cluster.member(machine.name) : nullptr;
    const std::string host = member == nullptr ? machine.host : net::host_of(member->url);
    HOLDFAST_TRY(
        const Credential made,
        issue(authority, {protection::common_name(machine.role, machine.name), host, machine.also, machine.replaced_keys}, now,
              days));
    const bool was_archived = is_archived(machine.name);
    if (was_archived) {
        HOLDFAST_TRY(unpack(machine.name));
    }
    HOLDFAST_TRY(fill_common(machine.name));
    const fs::path folder = machine_path(machine.name);
    HOLDFAST_TRY(write_private_file((folder / (machine.name + ".key")).string(), made.key));
    HOLDFAST_TRY(write_public(folder / (machine.name + ".pem"), made.certificate));
    HOLDFAST_TRY(write_public(folder_ / "ca" / "issued" / (machine.name + ".pem"), made.certificate));
    return archive || was_archived ? pack(machine.name) : Result<void>{success()};
}

Result<void> ClusterFolder::refresh(const std::string& name) const {
    const bool archived = is_archived(name);
    if (!archived && !fs::exists(machine_path(name))) return success();
    if (archived) {
        HOLDFAST_TRY(unpack(name));
    }
    HOLDFAST_TRY(fill_common(name));
    return archived ? pack(name) : Result<void>{success()};
}

Result<void> ClusterFolder::forget(const std::string& name) const {
    std::error_code error;
    const fs::path folder = machine_path(name);
    for (const std::string& file : {std::string{"cluster.toml"}, std::string{"ca.pem"}, name + ".pem", name + ".key"}) {
        if (!error) fs::remove(folder / file, error);
    }
    // What else is in it is the user's, and stays.
    if (!error && fs::is_directory(folder) && fs::is_empty(folder)) fs::remove(folder, error);
    if (!error) fs::remove(folder_ / (name + kArchiveEnd), error);
    if (!error) fs::remove(folder_ / "ca" / "issued" / (name + ".pem"), error);
    if (error) return io_failure("remove the files of " + name, error);
    return success();
}

Result<void> ClusterFolder::fill_common(const std::string& name) const {
    const fs::path folder = machine_path(name);
    HOLDFAST_TRY(make_folder(folder));
    std::error_code error;
    fs::permissions(folder, fs::perms::owner_all, error);
    if (error) return io_failure("set the permissions of " + folder.string(), error);
    HOLDFAST_TRY(const std::string cluster, read(folder_ / "cluster.toml"));
    HOLDFAST_TRY(const std::string authority, authority_certificates());
    HOLDFAST_TRY(write_public(folder / "cluster.toml", next_cluster_ ? protection::render_cluster(*next_cluster_) : cluster));
    return write_public(folder / "ca.pem", authority);
}

Result<void> ClusterFolder::pack(const std::string& name) const {
    const std::string draft = (folder_ / (name + kArchiveEnd + ".new")).string();
    HOLDFAST_TRY(
        run_tar({"--create", "--gzip", "--owner=0", "--group=0", "--file", draft, "--directory", folder_.string(), name}));
    std::error_code error;
    fs::rename(draft, folder_ / (name + kArchiveEnd), error);
    if (!error) fs::remove_all(machine_path(name), error);
    if (error) return io_failure("archive the files of " + name, error);
    return success();
}

Result<void> ClusterFolder::unpack(const std::string& name) const {
    return run_tar({"--extract", "--gzip", "--no-same-owner", "--directory", folder_.string(), "--file",
                    (folder_ / (name + kArchiveEnd)).string()});
}

}  // namespace holdfast::cli
