// Manages this machine's programs as systemd units, as background processes, or by printing their commands.
#pragma once

#include <string>
#include <utility>

#include "cli/layout.hpp"
#include "cli/setup/machine/programs.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

enum class StartMethod { kSystemd, kBackground, kPrint };
// Chooses systemd if it is running, this process is root, and the files are where the units expect them.
[[nodiscard]] StartMethod default_start_method(const Layout& layout);

class Services {
public:
    Services(Layout layout, StartMethod starting) : layout_{std::move(layout)}, starting_{starting} {}

    [[nodiscard]] StartMethod starting() const { return starting_; }
    // Starts "protector", "primary" or "secondary" now and, with systemd, at each boot. Does nothing if it is already running.
    Result<void> start(const std::string& part);
    Result<void> stop(const std::string& part);
    // Stops it, and does not start it at the next boot.
    Result<void> disable(const std::string& part);
    // `once`: an option for this start only, such as "--change-cluster". An interrupt waits until the part has started.
    Result<void> restart(const std::string& part, const std::string& once = {});
    [[nodiscard]] bool runs(const std::string& part) const;
    // Whether its systemd unit is running, but not enabled.
    [[nodiscard]] bool runs_only_until_reboot(const std::string& part) const;
    // The part's command line, including its configuration file.
    [[nodiscard]] Argv command(const std::string& part) const;
    // Instructions for the user: how to start the part, restart it, or read its log.
    [[nodiscard]] std::string start_instruction(const std::string& part) const;
    [[nodiscard]] std::string restart_instruction(const std::string& part) const;
    [[nodiscard]] std::string log_location(const std::string& part) const;
    // For a part that has exited: "see LOG", followed by the last lines of that log if they can be read.
    [[nodiscard]] std::string describe_exit(const std::string& part) const;

private:
    Layout layout_;
    StartMethod starting_;

    // Whether `holdfast run` started the part, and so restarts it when it exits.
    [[nodiscard]] bool supervised(const std::string& part) const;
    Result<void> restart_supervised(const std::string& part, const std::string& once);
    [[nodiscard]] pid_t process_of(const std::string& part) const;
    Result<void> launch(const std::string& part, const std::string& once);
};

}  // namespace holdfast::cli
