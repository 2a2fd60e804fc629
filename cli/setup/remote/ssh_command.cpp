#include "cli/setup/remote/ssh_command.hpp"

#include <pwd.h>
#include <unistd.h>

#include <fstream>

#include "cli/setup/machine/programs.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

bool is_ssh_name(std::string_view name, std::string_view more_characters) {
    const std::string allowed =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-" + std::string{more_characters};
    return !name.empty() && !name.starts_with('-') && name.find_first_not_of(allowed) == std::string_view::npos;
}

// The rest of the first entry of a file in /proc that starts with `prefix`.
std::string process_entry(const std::string& process, const char* file, char separator, const std::string& prefix) {
    std::ifstream entries{"/proc/" + process + "/" + file, std::ios::binary};
    for (std::string entry; std::getline(entries, entry, separator);) {
        if (entry.starts_with(prefix)) return entry.substr(prefix.size());
    }
    return {};
}

// sudo removes SSH_AUTH_SOCK from its command's environment, but keeps it in its own.
std::string invoking_agent_socket() {
    for (std::string process = "self"; !process.empty(); process = process_entry(process, "status", '\n', "PPid:\t")) {
        std::string socket = process_entry(process, "environ", '\0', "SSH_AUTH_SOCK=");
        const bool is_below_sudo = !process_entry(process, "environ", '\0', "SUDO_USER=").empty();
        if (!socket.empty() || !is_below_sudo) return socket;
    }
    return {};
}

// The user's ssh configuration can run commands, so root never reads it.
Result<Argv> ssh_as_invoking_user() {
    const std::string name = ::geteuid() == 0 ? process_entry("self", "environ", '\0', "SUDO_USER=") : "";
    if (name.empty()) return Argv{"ssh"};
    passwd user{};
    passwd* found = nullptr;
    std::string buffer(1U << 14U, '\0');
    ::getpwnam_r(name.c_str(), &user, buffer.data(), buffer.size(), &found);
    if (found == nullptr)
        return failure(ErrorCode::kNotFound, "SUDO_USER is " + name + ", which is not a user of this machine");
    Argv argv{"setpriv", "--reuid=" + std::to_string(user.pw_uid), "--regid=" + std::to_string(user.pw_gid), "--init-groups"};
    argv.insert(argv.end(), {"env", std::string{"HOME="} + user.pw_dir, "USER=" + name, "LOGNAME=" + name});
    if (const std::string socket = invoking_agent_socket(); !socket.empty()) argv.push_back("SSH_AUTH_SOCK=" + socket);
    argv.emplace_back("ssh");
    return argv;
}

}  // namespace

bool is_ssh_destination(std::string_view text) {
    const net::Url url{text};
    const bool is_url = url.scheme() == "ssh";
    if (is_url && !url.target().empty()) return false;
    if (is_url) text = text.substr(text.size() - url.credentials().size() - url.host_and_port().size());
    if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
        if (!is_ssh_name(text.substr(0, at), "@")) return false;
        text.remove_prefix(at + 1);
    }
    if (const std::size_t end = text.find(']'); is_url && text.starts_with('[') && end != std::string_view::npos) {
        return is_ssh_name(text.substr(1, end - 1), ":") &&
               text.find_first_not_of(":0123456789", end + 1) == std::string_view::npos;
    }
    // Outside a URL, ssh would take HOST:PORT for a host name.
    const bool has_port = text.contains(':') && text.find(':') == text.rfind(':');
    return is_ssh_name(text, ":") && (is_url || !has_port);
}

Result<Argv> ssh_command(const std::string& destination, const std::string& remote_command, bool may_prompt) {
    if (!is_ssh_destination(destination))
        return failure(ErrorCode::kInvalidArgument, "this is not an ssh destination; give one with --ssh-to");
    HOLDFAST_TRY(Argv argv, ssh_as_invoking_user());
    Argv query = argv;
    query.insert(query.end(), {"-G", "-T", "--", destination});
    const Result<ProgramResult> settings = run_program(query);
    if (!settings || settings.value().code != 0) {
        const std::string reason = settings ? settings.value().output : settings.error().message;
        return failure(ErrorCode::kUnavailable, "ssh does not run on this machine (" +
                                                    reason.substr(0, reason.find_first_of("\r\n")) +
                                                    "); install openssh-client, or correct your ssh configuration");
    }
    const bool is_strict = !may_prompt || settings.value().output.contains("stricthostkeychecking true");
    argv.emplace_back(is_strict ? "-oStrictHostKeyChecking=yes" : "-oStrictHostKeyChecking=ask");
    if (!may_prompt) argv.emplace_back("-oBatchMode=yes");
    // A shared connection may have been opened without a check of the host key.
    argv.insert(argv.end(),
                {"-oControlPath=none", "-oNoHostAuthenticationForLocalhost=no", "-oClearAllForwardings=yes",
                 "-oForwardAgent=no", "-oForwardX11=no", "-oRemoteCommand=none", "-oLogLevel=ERROR", "-oConnectTimeout=20",
                 "-oServerAliveInterval=10", "-oServerAliveCountMax=4", "-T", "--", destination, remote_command});
    return argv;
}

}  // namespace holdfast::cli
