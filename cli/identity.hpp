// Who the operator is, and with which certificate: the options that all commands over the network share.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "shared/base/config.hpp"
#include "shared/base/result.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

struct Identity {
    std::string cluster_file;
    std::string person;  // the operator's name
    std::string ca;
    std::string certificate;
    std::string key;
    std::string run_data_dir;  // of a `holdfast run`; not an option with Need::kIfThere
    // If so, a machine without exactly one operator, such as a witness, uses its protector's certificate.
    bool reads_only_status{false};
    // Chooses another identity if the cluster file's folder has no operator's certificate. May be empty.
    std::function<void(Identity&, const std::filesystem::path& folder)> without_operator{};
    bool acts_as_instance{false};

    // Of the cluster file, if one was named.
    protection::Cluster cluster;
    net::TlsFiles tls;

    // Declares its options and checks them. It must outlive set.parse(). kCluster: without --cluster it is the file
    // that HOLDFAST_CLUSTER names, or /etc/holdfast/cluster.toml; and without --operator the only one whose files are beside
    // it. kIfThere: the same, but a machine without a cluster file is no mistake; `cluster` then has no members.
    enum class Need : std::uint8_t { kNone, kIfThere, kCluster };
    void declare_identity(OptionSet& set, Need need);
};

// The cluster file of a command without --cluster. It need not exist.
[[nodiscard]] Result<std::string> standard_cluster(const std::string& run_data_dir);

}  // namespace holdfast::cli
