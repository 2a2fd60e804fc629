#include "cli/setup/setup_commands.hpp"

#include <unistd.h>

#include <filesystem>

#include "cli/run_directory.hpp"
#include "cli/setup/machine/interrupts.hpp"

namespace holdfast::cli {

namespace {

struct TargetHelpTexts {
    const char* root;
    const char* start;
    const char* yes;
    const char* needs_root;
};

void declare_target(OptionSet& set, SetupTarget& target, const TargetHelpTexts& texts) {
    set.text({.name = "root", .value = "DIR", .help = texts.root}, target.root);
    set.choice({.name = "start", .value = "WORD", .help = texts.start, .standard = "systemd if available, otherwise print"},
               target.starting,
               {{"systemd", StartMethod::kSystemd}, {"background", StartMethod::kBackground}, {"print", StartMethod::kPrint}});
    set.toggle({.name = "yes", .help = texts.yes, .in_file = false}, target.yes);
    set.check_with([&target, needs_root = texts.needs_root](Problems& problems) {
        std::string& root = target.root;
        std::error_code error;
        root = std::filesystem::absolute(root, error).lexically_normal().string();
        while (root.size() > 1 && root.ends_with('/')) root.pop_back();
        if (root == "/" && ::geteuid() != 0) problems.emplace_back(needs_root);
        if (root != "/" && target.starting == StartMethod::kSystemd) {
            problems.emplace_back("start: the systemd units read /etc/holdfast, so they cannot be used with --root");
        }
    });
}

void declare_run_data_dir(OptionSet& set, std::string& root, std::string& run_data_dir) {
    set.text(
        {.name = "data-dir", .value = "DIR", .help = "data directory of `holdfast run`, if it is not detected automatically"},
        run_data_dir);
    set.check_with([&root, &run_data_dir](Problems& problems) {
        if (root != "/") {
            if (!run_data_dir.empty()) problems.emplace_back("data-dir: give --root or --data-dir, not both");
        } else if (const auto run = find_run_installation(run_data_dir); !run) {
            problems.push_back(run.error().message);
        } else if (const std::optional<Layout>& layout = run.value()) {
            root = layout->root.string();
        }
    });
}

}  // namespace

void SetupTarget::declare(OptionSet& set) {
    declare_target(set, *this,
                   {"install below DIR (DIR/etc/holdfast and so on), for a trial or without root",
                    "how to start the services: systemd, background (until the next boot), or print the commands",
                    "do not ask questions; report all missing options at once",
                    "writing to /etc/holdfast needs root: run this with sudo, or give --root DIR"});
}

void SetupTarget::declare_for_check(OptionSet& set) {
    declare_run_data_dir(set, root, run_data_dir);
    declare_target(
        set, *this,
        {"check the installation created by `holdfast setup --root DIR`",
         "how the services were started, for the suggested commands: systemd, background or print",
         "has no effect; this command asks no questions",
         "reading the keys and certificates in /etc/holdfast needs root: run `sudo holdfast check`, or give --root DIR"});
}

void SetupTarget::declare_for_change(OptionSet& set) {
    declare_run_data_dir(set, root, run_data_dir);
    declare_target(set, *this,
                   {"change the installation created by `holdfast setup --root DIR`",
                    "how the services were started: systemd or background", "do not ask questions",
                    "this needs root: run it with sudo, or give --root DIR"});
}

int run_setup(const Words& words) {
    survive_lost_terminal();
    const std::string first = words.empty() ? "" : words.front();
    const Words rest{words.begin() + (words.empty() ? 0 : 1), words.end()};
    if (first == "pair") return run_setup_pair(rest);
    if (first == "grow") return run_setup_grow(rest);
    if (first == "install") return run_setup_install(rest);
    if (first == "receive") return run_setup_receive(rest);
    if (first == "rejoin") return run_setup_rejoin(rest);
    if (first == "renew") return run_setup_renew(rest);
    if (first == "replace") return run_setup_replace(rest);
    if (first == "address") return run_setup_address(rest);
    return run_setup_one(words);
}

}  // namespace holdfast::cli
