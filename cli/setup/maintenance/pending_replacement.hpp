// The record of a replacement on the machine that has begun it, from which it is resumed or cancelled.
#pragma once

#include <string>
#include <vector>

#include "cli/setup/check/findings.hpp"
#include "cli/setup/remote/ssh_delivery.hpp"

namespace holdfast::cli {

struct PendingReplacement {
    std::string old_address{};  // empty: none has begun
    std::string address{};      // of --address
    std::string folder{};       // of --dir, as an absolute path
    SshOptions ssh{};           // `enabled` until a run with --ssh has succeeded
    // What its archives contain. The command may have been repeated, and any of them may be the one that is installed.
    std::vector<std::string> certificates{};
    std::vector<std::string> pairing_keys{};
    // The cluster folder's certificates from before, of the protector and of the instance.
    std::string old_protector_certificate{};
    std::string old_instance_certificate{};
    // Of cancelled replacements, for the next one to shut out.
    std::vector<std::string> abandoned{};

    // Empty if there is no record.
    [[nodiscard]] static Result<PendingReplacement> load(const Layout& layout, const std::string& protector);
    [[nodiscard]] Result<void> save(const Layout& layout, const std::string& protector) const;

    [[nodiscard]] bool has_begun() const { return !old_address.empty(); }
    [[nodiscard]] bool moves() const { return !address.empty() && address != old_address; }
};

// The installation happens on another machine, so this is derived from its effects here.
struct ReplacementProgress {
    bool has_connected{false};  // a protector knows the new machine's certificate, and refuses the old one's
    bool is_paired{false};      // or has no instance
    bool has_address{false};    // this machine's cluster file no longer has the old one
    bool is_delivered{false};   // no run with --ssh was left interrupted

    [[nodiscard]] bool is_finished() const { return has_connected && is_paired && has_address && is_delivered; }
};

// `cluster`: this machine's. `survivor`: its instance.
[[nodiscard]] ReplacementProgress find_progress(const Layout& layout, const protection::Cluster& cluster,
                                                const std::string& survivor, const SetupBundle& machine,
                                                const PendingReplacement& pending);

// The names of the machines whose replacement has begun here, and is not finished.
[[nodiscard]] std::vector<std::string> find_unfinished_replacements(const Layout& layout);
// For `holdfast check`.
void check_replacements(const Layout& layout, Findings& findings);

}  // namespace holdfast::cli
