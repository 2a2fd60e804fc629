// Sets up one machine with a protector and a primary. The files are written in a fixed order, so that an interrupted setup
// resumes: cluster.toml, protector.toml, the protector's database with the imported records, primary.toml. Nothing can sign
// before the last one exists.
#pragma once

#include <cstdint>
#include <string>

#include "cli/layout.hpp"
#include "cli/setup/inputs/setup_inputs.hpp"
#include "cli/setup/machine/services.hpp"

namespace holdfast::cli {

// The names in a single-machine cluster.
inline constexpr const char* kFirstMember = "p1";
inline constexpr const char* kFirstInstance = "primary";
inline constexpr const char* kFirstOperator = "admin";
// Certificate validity. It is long because home stakers are unlikely to remember renewals.
inline constexpr int kSetupDays = 3650;

struct Ports {
    std::uint64_t protector{7701};
    std::uint64_t status{7770};  // the primary's status page, health and metrics
};

class OneMachine {
public:
    OneMachine(Layout layout, Ports ports) : layout_{std::move(layout)}, ports_{ports} {}

    // Whether configure() has completed.
    [[nodiscard]] bool is_configured() const;
    // Fails with kRefused if configure() would mix its files with those of another installation.
    [[nodiscard]] Result<void> check_may_configure() const;
    // Writes all files, up to primary.toml.
    Result<void> configure(const SetupInputs& inputs);
    // Fails with kRefused if the protector's database is missing, since the primary may already have signed.
    [[nodiscard]] Result<void> check_database_exists() const;

private:
    Layout layout_;
    Ports ports_;

    [[nodiscard]] bool has_other_protectors() const;
    Result<void> make_cluster(const SetupInputs& inputs) const;
    Result<void> fill_protector(const std::string& history) const;
};

// Creates the single-machine cluster and installs its files. Existing files are kept.
[[nodiscard]] Result<void> make_first_cluster(const Layout& layout, const protection::ChainIdentity& chain, std::uint64_t port);
// Installs one machine's folder from `holdfast cluster create` into Layout::settings(), with the keys owned by `user`. Existing
// files are kept.
[[nodiscard]] Result<void> install_cluster_files(const Layout& layout, const std::filesystem::path& folder, const char* user);
// Writes the keys to the key folder of this machine's instance.
[[nodiscard]] Result<void> install_keys(const Layout& layout, const signing::KeystoreLoad& keys);
// Copies the files that the options refer to into the installation. Relative paths are resolved against `base`.
[[nodiscard]] Result<OptionValues> install_option_files(const Layout& layout, OptionValues options,
                                                        const std::filesystem::path& base);

}  // namespace holdfast::cli
