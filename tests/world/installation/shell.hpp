// What an operator can do at a terminal: run `holdfast`, send HTTP requests, and wait.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "shared/base/notifier.hpp"
#include "tests/world/installation/service.hpp"

namespace holdfast::world {

class Shell {
public:
    struct Output {
        int code{0};
        std::string text;  // standard output
        [[nodiscard]] bool ok() const { return code == 0; }
        // Exit code 3 means that a quorum of the protectors succeeded, but not all.
        [[nodiscard]] bool quorum_ok() const { return code == 0 || code == 3; }
    };

    // A process on the operator's machine.
    explicit Shell(World& world);

    [[nodiscard]] World& world() const { return world_; }
    [[nodiscard]] Process& process() const { return process_; }
    // All other functions must be called from such a task.
    void spawn(Task<void> task);

    // `command` is what follows `holdfast`, with words that contain no spaces.
    Task<Output> run(Machine& machine, std::string command);
    // The same for a command that no fault can disturb. A failure is an error of the scenario.
    Task<Output> must(Machine& machine, std::string command);
    // Status 0 if there is no response.
    Task<net::HttpResponse> request(std::string method, std::string url, std::string body = {});
    Task<void> wait(Duration time);

private:
    World& world_;
    Process& process_;
    std::unique_ptr<net::HttpClient> http_;
    Notifier exited_;
};

// The bearer token of every Keymanager API.
inline constexpr std::string_view kKeymanagerToken = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

// Replaces the file, which only its owner can read. Creates its directory.
void put_file(const std::filesystem::path& file, std::string_view content);
// Copies the files and directories in `from` over those in `to`. A missing `from` counts as empty.
void copy_tree(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace holdfast::world
