// The paths of an installation: /etc/holdfast, /var/lib/holdfast and so on, optionally below another root.
#pragma once

#include <filesystem>
#include <string>

#include "shared/protection/growth_file.hpp"

namespace holdfast::cli {

using protection::kLastClusterFile;

struct Layout {
    std::filesystem::path root{"/"};

    // In a system installation, files are owned by the users of the systemd units.
    [[nodiscard]] bool is_system() const { return root == "/"; }

    [[nodiscard]] std::filesystem::path settings() const { return root / "etc/holdfast"; }
    [[nodiscard]] std::filesystem::path cluster_file() const { return settings() / "cluster.toml"; }
    // `part`: "protector", "primary" or "secondary".
    [[nodiscard]] std::filesystem::path file_of(const std::string& part) const { return settings() / (part + ".toml"); }
    [[nodiscard]] std::filesystem::path keystores() const { return settings() / "keystores"; }
    // The --dir of `holdfast cluster`. It contains the CA's key.
    [[nodiscard]] std::filesystem::path cluster_folder() const { return settings() / "cluster"; }
    // For the archives of `holdfast setup replace`.
    [[nodiscard]] std::filesystem::path archives() const { return settings() / "archives"; }
    // The part's data directory.
    [[nodiscard]] std::filesystem::path data_of(const std::string& part) const { return root / "var/lib/holdfast" / part; }
    [[nodiscard]] std::filesystem::path database() const { return data_of("protector") / "protection.sqlite"; }
    [[nodiscard]] std::filesystem::path run() const { return root / "run/holdfast"; }
    [[nodiscard]] std::filesystem::path socket_of(const std::string& instance) const { return run() / (instance + ".sock"); }
    [[nodiscard]] std::filesystem::path pid_file(const std::string& part) const { return run() / (part + ".pid"); }
    // Holds an option for the part's next start under `holdfast run`.
    [[nodiscard]] std::filesystem::path once_file(const std::string& part) const { return run() / (part + ".once"); }
    [[nodiscard]] std::filesystem::path logs() const { return root / "var/log/holdfast"; }
};

}  // namespace holdfast::cli
