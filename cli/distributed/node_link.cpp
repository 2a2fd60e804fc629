#include "cli/distributed/node_link.hpp"

#include <openssl/crypto.h>

#include "cli/certificates.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

// Only the cluster's nodes trust the certificate, and they pin it, so an expiry would only cause an outage.
constexpr int kDays = 20 * 365;
constexpr const char* kCrash = "crash";
constexpr const char* kLoopbackHost = "127.0.0.1";

}  // namespace

Result<void> check_link_url(std::string& url) {
    url = net::without_trailing_slashes(url);
    HOLDFAST_TRY(net::check_server_url(url));
    if (net::Url{url}.has_port()) return success();
    return failure(ErrorCode::kInvalidArgument, "'" + url + "' has no port; use for example " + url + ":3610");
}

Result<void> check_fault_model(const std::string& name) {
    if (name.empty() || name == kCrash) return success();
    return failure(ErrorCode::kInvalidArgument,
                   "fault-model: the only value is 'crash'; omit the option to tolerate Byzantine nodes");
}

Result<std::string> make_link_certificate(const std::string& common_name, const std::vector<std::string>& urls, WallTime now,
                                          const std::filesystem::path& folder) {
    Subject subject{common_name, net::host_of(urls.front())};
    if (urls.size() > 1) subject.also = net::host_of(urls.back());
    // Lets `distributed status` reach its own node where the URL works only from outside.
    if (urls.size() == 1 && subject.host != kLoopbackHost) subject.also = kLoopbackHost;
    HOLDFAST_TRY(Credential created, issue_to_itself(subject, now, kDays));
    const std::string both = created.certificate + created.key;
    const auto written = write_private_file((folder / distributed::kLinkFile).string(), both);
    OPENSSL_cleanse(created.key.data(), created.key.size());
    HOLDFAST_TRY(written);
    return created.certificate;
}

Result<distributed::ClusterNode> make_link(const NodeLinkOptions& link_options, const distributed::ClusterLock& lock,
                                           const ethereum::SecretKey& enr_key, WallTime now,
                                           const std::filesystem::path& folder) {
    distributed::ClusterNode node;
    node.index = link_options.node;
    node.urls = link_options.urls;
    node.crashes_only = link_options.fault_model == kCrash;
    if (node.tls()) {
        HOLDFAST_TRY(node.certificate, make_link_certificate(distributed::link_name(node.index), node.urls, now, folder));
        HOLDFAST_TRY(node.signature, distributed::sign_certificate(node, lock, enr_key.view()));
    }
    HOLDFAST_TRY(write_private_file((folder / distributed::kIdentityFile).string(), distributed::render_nodes({&node, 1})));
    return node;
}

}  // namespace holdfast::cli
