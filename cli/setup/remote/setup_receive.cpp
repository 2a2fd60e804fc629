// `holdfast setup receive`: checks this machine, and installs an archive from standard input. See receive_protocol.hpp.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <iostream>
#include <map>

#include "cli/ask.hpp"
#include "cli/certificates.hpp"
#include "cli/setup/inputs/node_search.hpp"
#include "cli/setup/installed_archive.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/local_address.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/machine/programs.hpp"
#include "cli/setup/remote/piped_process.hpp"
#include "cli/setup/remote/receive_protocol.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kReceiveProgram = "holdfast setup receive";
constexpr std::size_t kReceivedBytesMax = std::size_t{1} << 30U;
constexpr Duration kReceiverNodeLimit = std::chrono::seconds{5};

void report_to_sender(const std::string& name, const std::string& value = {}) {
    print_line(std::string{kReceiverReport} + name + " " + value);
}

// Machines that were cloned from one image may share /etc/machine-id.
std::string running_machine_id(const Layout& layout) {
    std::string boot;
    std::getline(std::ifstream{"/proc/sys/kernel/random/boot_id"}, boot);
    std::error_code ignored;
    return boot + fs::read_symlink("/proc/self/ns/net", ignored).string() + layout.root.string();
}

class ArchiveReceiver {
public:
    ArchiveReceiver(SetupTarget target, Words words)
        : target_{std::move(target)}, layout_{target_.layout()}, words_{std::move(words)} {}

    Result<int> run() {
        report_to_sender("ready");
        HOLDFAST_TRY(read_until("check"));
        HOLDFAST_TRY(check_programs());
        HOLDFAST_TRY(check_role());
        HOLDFAST_TRY(check_beacon_nodes());
        report_to_sender("checked", running_machine_id(layout_));
        HOLDFAST_TRY(read_until("archive"));
        wait_for_earlier_run();
        const DeferredInterrupt deferred;
        Result<int> code = install_archive();
        std::error_code ignored;
        fs::remove_all(archive_folder(), ignored);
        if (const auto lock = MachineLock::take(layout_)) fs::remove_all(layout_.settings() / ".unpacked", ignored);
        return code;
    }

private:
    SetupTarget target_;
    Layout layout_;
    Words words_;  // for `setup install`
    std::map<std::string, Words> fields_;

    // /run is in memory, so not even a power failure leaves the archive behind.
    [[nodiscard]] fs::path archive_folder() const { return layout_.root / "run/holdfast-setup"; }
    std::string field(const std::string& name) { return fields_[name].empty() ? "" : fields_[name].back(); }

    Result<void> read_until(const std::string& last) {
        std::string name;
        for (std::size_t size = 0; std::cin >> name >> size && size <= kReceivedBytesMax && std::cin.get() == '\n';) {
            std::string value(size, '\0');
            if (!std::cin.read(value.data(), static_cast<std::streamsize>(size))) break;
            fields_[name].push_back(std::move(value));
            if (name == last) return success();
        }
        return failure(ErrorCode::kMalformed, "the input is incomplete; use `holdfast setup install` to install a file");
    }
    Result<void> check_programs() {
        const std::string instance = field("instance");
        for (const std::string& part : {instance, std::string{"protector"}}) {
            if (part.empty()) continue;
            const Result<ProgramResult> found = run_program({program_beside("holdfast-" + part), "--version"});
            if (found && found.value().code == 0) continue;
            return failure(ErrorCode::kNotFound, "holdfast-" + part + " is missing; install the package " +
                                                     (instance.empty() ? "holdfast-protector" : "holdfast") + " there");
        }
        if (target_.how() != StartMethod::kPrint) return success();
        return failure(ErrorCode::kRefused, "systemd does not run there; install the archive by hand, without --ssh");
    }
    Result<void> check_role() {
        const auto is_local = [](const std::string& host) { return may_be_local(https_url(host, 1)); };
        for (const std::string& other : fields_["other-host"]) {
            const bool is_name = listen_text(other, 1).starts_with("0.0.0.0");
            if (is_name || !is_local(other) || is_local(field("host"))) continue;
            return failure(ErrorCode::kRefused,
                           "that machine has the address " + other + ", not " + field("host") + "; correct --ssh-to");
        }
        const std::string start_over = "; check the destination. To start over there, stop the services, and move " +
                                       layout_.settings().string() + " and " + layout_.data_of("").string() + " away";
        if (const auto authority = read_file((layout_.settings() / "ca.pem").string(), kReceivedBytesMax)) {
            const Result<bool> same = is_signed_by(field("ca"), authority.value());
            if (!same || !same.value()) return failure(ErrorCode::kRefused, "it belongs to another cluster" + start_over);
        }
        const std::string installed = value_in(layout_.file_of("protector"), "node-id");
        if (installed.empty()) return success();
        if (installed != field("protector"))
            return failure(ErrorCode::kRefused, "it already has the protector " + installed + start_over);
        // Until it has joined, a protector takes the keys of the latest archive.
        std::error_code error;
        if (fs::exists(layout_.database(), error) || fs::exists(layout_.settings() / kInitializedFile, error)) {
            HOLDFAST_TRY(std::string certificate,
                         read_file((layout_.settings() / (installed + ".pem")).string(), kReceivedBytesMax));
            std::erase(certificate, '\n');
            report_to_sender("has-protector", certificate);
        }
        return success();
    }
    Result<void> check_beacon_nodes() {
        if (field("instance").empty()) return success();
        if (std::error_code error; fs::exists(layout_.file_of(field("instance")), error)) {
            report_to_sender("has-instance");
            return success();
        }
        Words& urls = fields_["beacon-node"];
        const std::vector<ProbedNode> nodes =
            urls.empty() ? find_local_nodes(default_node_ports(), kReceiverNodeLimit) : probe_nodes(urls, kReceiverNodeLimit);
        // The installation uses the nodes that were checked, even if one is restarting by then.
        urls.clear();
        for (const ProbedNode& node : nodes) {
            urls.push_back(node.url);
            if (!node.chain) {
                print_line("the beacon node " + net::origin(node.url) + " does not respond (" + node.problem + ")");
            } else if (to_hex(node.chain->genesis_validators_root) != field("chain")) {
                return failure(ErrorCode::kRefused, "the beacon node " + net::origin(node.url) + " is on another chain; " +
                                                        "name the right ones with --" + field("nodes-option"));
            }
        }
        report_to_sender("beacon-nodes", std::to_string(nodes.size()));
        if (std::ranges::any_of(nodes, &ProbedNode::responds)) return success();
        return failure(ErrorCode::kNotFound,
                       "no beacon node responds there; start one, or give its URL with --" + field("nodes-option"));
    }
    // After a broken connection, the previous receiver runs until it misses the heartbeats.
    void wait_for_earlier_run() const {
        if (!MachineLock::is_held(layout_)) return;
        print_line("Waiting for another `holdfast setup` on this machine to end");
        const WallTime give_up = wall_now() + kSenderSilenceLimit + kSenderHeartbeatInterval;
        while (MachineLock::is_held(layout_) && wall_now() < give_up) pause_for(std::chrono::seconds{1});
        pause_for(std::chrono::seconds{2});  // for it to delete its files
    }
    Result<int> install_archive() {
        const std::string archive = (archive_folder() / "archive.tar.gz").string();
        HOLDFAST_TRY(make_folder_at(archive_folder(), Access::kPrivate));
        HOLDFAST_TRY(write_private_file(archive, field("archive")));
        words_.insert(words_.end(), {archive, "--wait=24h"});
        for (const std::string& url : fields_["beacon-node"]) words_.insert(words_.end(), {"--beacon-nodes", url});
        for (const std::string& count : fields_["threshold"]) words_.insert(words_.end(), {"--attestation-threshold", count});
        HOLDFAST_TRY(const auto installer, PipedProcess::call([this] { return run_setup_install(words_); }));
        // Counted in polls, because a new machine's clock may still jump.
        for (Duration silence{}; silence < kSenderSilenceLimit; silence += kRemotePollInterval) {
            for (const std::string& line : installer->exchange()) print_line(line);
            if (const std::optional<int> code = installer->exit_code()) return *code;
            HOLDFAST_TRY(DeferredInterrupt::check());
            pollfd input{STDIN_FILENO, POLLIN, 0};
            if (::poll(&input, 1, static_cast<int>(kRemotePollInterval / std::chrono::milliseconds{1})) <= 0) continue;
            std::array<char, 256> heartbeats{};
            if (::read(STDIN_FILENO, heartbeats.data(), heartbeats.size()) <= 0) break;
            silence = {};
        }
        return failure(ErrorCode::kCancelled, "the sender has stopped");
    }
};

}  // namespace

int run_setup_receive(const Words& words) {
    SetupTarget target;
    std::uint64_t status_port = 0;
    OptionSet set{kReceiveProgram, "install an archive that `holdfast setup grow --ssh` or `replace --ssh` sends",
                  "Example:\n  sudo holdfast setup receive\n\n"
                  "Those commands run it on the other machines. To install a file, use `holdfast setup install`.\n"};
    target.declare(set);
    set.number({.name = "status-port",
                .value = "PORT",
                .help = "loopback port of the status page, health and metrics",
                .standard = "7770, or 7771 for a secondary"},
               status_port, {1, 65'535});
    Words none;
    if (const auto code = read_words(set, {.program = kReceiveProgram}, words, none)) return *code;
    const Result<int> code = ArchiveReceiver{target, words}.run();
    if (code) return code.value();
    report_to_sender("error", code.error().message);
    return kExitFailed;
}

}  // namespace holdfast::cli
