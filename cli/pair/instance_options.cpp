#include "cli/pair/instance_options.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/pair/local_instance.hpp"
#include "cli/run_directory.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

Result<InstanceAddress> the_only_socket(const std::string& run_data_dir) {
    HOLDFAST_TRY(const std::optional<Layout> run, find_run_installation(run_data_dir, kRunVariable));
    const std::string folder = run ? run->run().string() : run_folder();
    std::error_code error;
    std::vector<std::string> found;
    for (fs::directory_iterator it{folder, error}; !error && it != fs::directory_iterator{}; it.increment(error)) {
        std::error_code ignored;
        if (it->path().extension() == ".sock" && fs::is_socket(it->symlink_status(ignored))) found.push_back(it->path());
    }
    if (error && error != std::errc::no_such_file_or_directory) {
        const char* advice = error == std::errc::permission_denied ? "; run this command with sudo" : "";
        return failure(ErrorCode::kIo, "cannot search for instances in " + folder + ": " + error.message() + advice);
    }
    if (found.empty() && run) {
        return failure(ErrorCode::kNotFound,
                       "no socket found in " + folder +
                           ": `holdfast run` is stopped or still starting; its log and /readyz show what it is waiting for");
    }
    if (found.empty()) {
        return failure(ErrorCode::kNotFound, "no instance is running here: no socket found in " + folder +
                                                 "; select an instance with --socket or --url");
    }
    if (found.size() == 1) return socket_address(found.front());
    std::ranges::sort(found);
    std::string all;
    for (const std::string& path : found) all += (all.empty() ? "" : ", ") + path;
    return failure(ErrorCode::kInvalidArgument, "several instances are running here; select one with --socket: " + all);
}

void check_urls(const InstanceOptions& options, bool several, Problems& problems) {
    if (!options.socket.empty() && !options.urls.empty()) problems.emplace_back("url: give --socket or --url, not both");
    if (!several && options.urls.size() > 1) problems.emplace_back("url: this command accepts only one instance");
    for (const std::string& url : options.urls) {
        if (const auto good = net::check_url(url); !good) {
            problems.push_back("url: " + good.error().message);
        } else if (url.starts_with("https:") && options.cluster_file.empty()) {
            problems.push_back("cluster: " + net::redact(url) +
                               " requires a client certificate: give --cluster and --operator");
        }
    }
}

}  // namespace

void InstanceOptions::declare(OptionSet& set, bool several) {
    set.text({.name = "socket", .value = "PATH", .help = "the instance's Unix socket", .standard = "the one in /run/holdfast"},
             socket);
    set.list({.name = "url",
              .value = several ? "URL,URL" : "URL",
              .help = several ? "URLs of one or both instances, instead of --socket"
                              : "URL of the instance's --control-listen address, instead of --socket"},
             urls);
    declare_identity(set, Need::kNone);
    set.check_with([this, several](Problems& problems) { check_urls(*this, several, problems); });
}

Result<std::vector<InstanceAddress>> InstanceOptions::addresses() const {
    std::vector<InstanceAddress> all;
    for (std::string url : urls) {
        url = net::without_trailing_slashes(url);
        all.push_back({net::redact(url), url, {}, tls});
    }
    if (!all.empty()) return all;
    if (!socket.empty()) return std::vector{socket_address(socket)};
    HOLDFAST_TRY(InstanceAddress found, the_only_socket(run_data_dir));
    all.push_back(std::move(found));
    return all;
}

std::optional<int> read_instance_words(const OptionSet& set, const char* program, const Words& words,
                                       const InstanceOptions& options, std::vector<InstanceAddress>& addresses) {
    Words none;
    if (const auto code = read_words(set, {.program = program, .repeatable = {"url"}}, words, none)) return code;
    auto found = options.addresses();
    if (found) {
        addresses = std::move(found.value());
        return std::nullopt;
    }
    const bool unclear = found.error().code == ErrorCode::kInvalidArgument;
    return unclear ? complain(program, {found.error().message}) : fail(program, found.error().message);
}

}  // namespace holdfast::cli
