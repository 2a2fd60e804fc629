#include "shared/protection/admin/own_files.hpp"

#include <filesystem>

#include "shared/net/common_options.hpp"

namespace holdfast::protection {

net::TlsFiles own_files(const std::string& cluster_file, const std::string& name, const net::TlsFiles& named) {
    const std::filesystem::path folder = std::filesystem::path{cluster_file}.parent_path();
    const auto choose = [&folder](const std::string& given, const std::string& default_name) {
        return given.empty() ? (folder / default_name).string() : given;
    };
    return {choose(named.ca_file, "ca.pem"), choose(named.certificate_file, name + ".pem"),
            choose(named.key_file, name + ".key")};
}

void check_own_files(const net::TlsFiles& files, Problems& problems) {
    net::check_readable("ca", files.ca_file, problems);
    net::check_readable("certificate", files.certificate_file, problems);
    net::check_readable("key", files.key_file, problems);
}

}  // namespace holdfast::protection
