// `holdfast setup renew`: extends the certificates of a cluster and its CA. All keys stay the same, so only public certificates
// move between machines: the protector beside the CA serves them, and each other machine takes those that renew its own.
#include <algorithm>
#include <iterator>
#include <variant>

#include "cli/ask.hpp"
#include "cli/cluster/cluster_folder.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kRenewProgram = "holdfast setup renew";
constexpr const char* kPublishedFile = "certificates.pem";
constexpr std::chrono::days kRenewBefore{90};
constexpr std::chrono::days kFailBefore{30};

using Certificates = std::vector<CertificateFacts>;

Result<Certificates> certificates_in(const fs::path& file) {
    constexpr std::size_t kPemFileBytesMax = 1U << 20U;
    HOLDFAST_TRY(const std::string text, read_file(file.string(), kPemFileBytesMax));
    Result<Certificates> all = read_certificates(text);
    if (!all) return with_context(file.string(), all.error());
    return all;
}

Result<void> write_certificates(const fs::path& file, const Certificates& all) {
    std::string text;
    for (const CertificateFacts& one : all) text += one.pem;
    // The services must be able to read the file at every moment.
    const std::string draft = file.string() + ".new";
    HOLDFAST_TRY(write_private_file(draft, text));
    std::error_code error;
    fs::permissions(draft, fs::perms::group_read | fs::perms::others_read, fs::perm_options::add, error);
    if (!error) fs::rename(draft, file, error);
    if (error) return failure(ErrorCode::kIo, "cannot write " + file.string() + ": " + error.message());
    return success();
}

// The CA's file, and each certificate that has a key beside it.
std::vector<fs::path> installed_certificates(const fs::path& settings) {
    std::vector<fs::path> files{settings / "ca.pem"};
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{settings, error}) {
        const fs::path file = fs::path{entry.path()}.replace_extension(".pem");
        if (entry.path().extension() == ".key" && file != files.front() && fs::exists(file, error)) files.push_back(file);
    }
    std::ranges::sort(files);
    return files;
}

// Renews the certificates in the cluster folder that are due. Returns those to publish.
Result<Certificates> renew_in_folder(const ClusterFolder& folder, const Certificates& trusted, bool force, bool& changed) {
    HOLDFAST_TRY(const Credential authority, folder.authority());
    const auto signed_it = [&authority](const CertificateFacts& one) {
        return is_signed_by(one.pem, authority.certificate).value();
    };
    if (std::ranges::none_of(trusted, signed_it))
        return failure(ErrorCode::kRefused, "the CA in " + folder.path().string() + " is not the one that this machine trusts");
    HOLDFAST_TRY(const std::vector<Machine> machines, folder.machines());
    std::vector<fs::path> files{folder.path() / "ca/ca.pem"};
    for (const Machine& machine : machines) files.push_back(folder.path() / "ca/issued" / (machine.name + ".pem"));
    Certificates all;
    for (const fs::path& file : files) {
        HOLDFAST_TRY(Certificates in_file, certificates_in(file));
        CertificateFacts& first = in_file.front();
        if (signed_it(first) && (force || first.ends < wall_now() + kRenewBefore)) {
            if (first.ends < wall_now()) {
                print_format(
                    "%s has expired, so its machine cannot fetch the renewal. Copy %s to /etc/holdfast there now, and run this "
                    "command there\n",
                    first.common_name.c_str(), kPublishedFile);
            }
            HOLDFAST_TRY(const std::string renewed, renew_certificate(authority, first.pem, wall_now()));
            first = read_certificates(renewed).value().front();
            HOLDFAST_TRY(write_certificates(file, in_file));
            changed = true;
        }
        // It renews nothing, and would shut out the machine in use if its archive was never installed.
        if (!net::CertificateRecord::parse(first.pem).value().is_replacement) all.push_back(first);
    }
    return all;
}

// From this machine's own file, and from each protector that responds.
Certificates published_certificates(const Layout& layout, const protection::Cluster& cluster) {
    const Result<Certificates> own = certificates_in(layout.settings() / kPublishedFile);
    Certificates all = own ? own.value() : Certificates{};
    const std::string name = value_in(layout.file_of("protector"), "node-id");
    const auto file = [&layout](const std::string& file_name) { return (layout.settings() / file_name).string(); };
    const auto read = [](const std::string&, std::size_t, std::string_view body, Certificates& into) -> Result<void> {
        HOLDFAST_TRY(into, read_certificates(std::string{body}));
        return success();
    };
    const protection::AdminCall<Certificates> call{{{.path = std::string{"/"} + kPublishedFile, .may_be_absent = true}}, read};
    for (const auto& reply : ask_all(cluster, {file("ca.pem"), file(name + ".pem"), file(name + ".key")}, call, {}))
        std::ranges::copy(reply.value, std::back_inserter(all));
    return all;
}

// Replaces each certificate in `file` by its latest renewal from the CA that signed it. Returns when the file expires.
Result<WallTime> install_renewals(const fs::path& file, const Certificates& offered, const Certificates& trusted,
                                  bool& changed) {
    HOLDFAST_TRY(Certificates installed, certificates_in(file));
    bool renewed = false;
    for (CertificateFacts& one : installed) {
        for (const CertificateFacts& offer : offered) {
            const auto signed_both = [&](const CertificateFacts& authority) {
                return is_signed_by(one.pem, authority.pem).value() && is_signed_by(offer.pem, authority.pem).value();
            };
            if (!is_renewal_of(offer.pem, one.pem) || std::ranges::none_of(trusted, signed_both)) continue;
            one = offer;
            renewed = changed = true;
        }
    }
    if (renewed) {
        HOLDFAST_TRY(write_certificates(file, installed));
    }
    const WallTime ends = installed.front().ends;
    const auto days = std::chrono::floor<std::chrono::days>(ends - wall_now()).count();
    const std::string validity = days < 0 ? "has expired" : "is valid for " + std::to_string(days) + " days";
    print_format("%s %s%s\n", file.c_str(), renewed ? "was renewed, and " : "", validity.c_str());
    return ends;
}

// Returns whether anything has changed. `folder`: empty if this machine lacks the CA.
Result<bool> renew_installation(const Layout& layout, const protection::Cluster& cluster, const fs::path& folder, bool force) {
    HOLDFAST_TRY(const Certificates trusted, certificates_in(layout.settings() / "ca.pem"));
    bool changed = false;
    Certificates offered = published_certificates(layout, cluster);
    Certificates issued;
    if (!folder.empty()) {
        HOLDFAST_TRY(issued, renew_in_folder(ClusterFolder{folder}, trusted, force, changed));
        std::ranges::copy(issued, std::back_inserter(offered));
        HOLDFAST_TRY(write_certificates(layout.settings() / kPublishedFile, issued));
        if (changed)
            print_format("Renewed the certificates in %s; back it up again. The other machines take theirs within a day\n",
                         folder.c_str());
    }
    WallTime first_end = WallTime::max();
    for (const fs::path& file : installed_certificates(layout.settings())) {
        HOLDFAST_TRY(const WallTime ends, install_renewals(file, offered, trusted, changed));
        first_end = std::min(first_end, ends);
    }
    if (first_end >= wall_now() + kFailBefore) return changed;
    return failure(ErrorCode::kRefused,
                   folder.empty()
                       ? "a certificate expires within 30 days, and no protector offers a renewal: run this with --dir "
                         "and your backup of the cluster folder"
                       : "a certificate expires within 30 days, and the cluster folder cannot extend it: issue a new "
                         "one with `holdfast cluster renew`");
}

}  // namespace

int run_setup_renew(const Words& words) {
    SetupTarget target;
    std::string folder;
    bool force = false;
    OptionSet set{
        kRenewProgram, "renew the certificates that expire within 90 days, on all machines",
        "Examples:\n  sudo holdfast setup renew\n  sudo holdfast setup renew --dir /mnt/usb/cluster\n"
        "\nholdfast-renew.timer runs this daily. With the cluster folder, it renews all certificates and the CA; without,\n"
        "it takes this machine's from the protectors. No restart is needed.\n"
        "\nExit codes: 0 done or nothing to do, 1 failed or a certificate still expires within 30 days, 2 usage error.\n"};
    set.text(
        {.name = "dir", .value = "DIR", .help = "the cluster folder, which has the CA", .standard = "/etc/holdfast/cluster"},
        folder);
    set.toggle({.name = "force", .help = "renew all certificates now; needs the cluster folder", .in_file = false}, force);
    target.declare_for_change(set);
    Words none;
    if (const auto code = read_words(set, {.program = kRenewProgram}, words, none)) return *code;
    const Layout layout = target.layout();
    const auto loaded = protection::load_cluster(layout.cluster_file().string());
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    if (cluster == nullptr) {
        return fail(kRenewProgram,
                    std::get<Problems>(loaded).front() + "; for files in another place, use `holdfast cluster renew`");
    }
    std::error_code error;
    if (folder.empty() && fs::exists(layout.cluster_folder() / "ca/ca.key", error)) folder = layout.cluster_folder().string();
    if (folder.empty() && force) return complain(kRenewProgram, {"force: needs --dir, because this machine lacks the CA"});
    if (!cluster->tls()) print_text("This installation uses no certificates\n");
    const Result<bool> changed = cluster->tls() ? renew_installation(layout, *cluster, folder, force) : Result<bool>{false};
    if (!changed) return fail(kRenewProgram, changed.error().message);
    print_result(changed.value());
    return kExitDone;
}

}  // namespace holdfast::cli
