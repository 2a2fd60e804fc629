#include "cli/setup/advice.hpp"

#include "cli/setup/machine/config_files.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/options_file.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kOneMachineTolerance =
    "Layout: one machine with one protector.\n"
    "  Survives: a crash or a reboot, with the duties missed until it is back.\n"
    "  Does not survive: the loss of this machine or its disk. `holdfast setup grow` adds failover.\n";

constexpr const char* kWitnessTolerance =
    "Layout: a pair and a witness on three machines; 2 of 3 protectors must approve each signature.\n"
    "  The quorum survives: any one machine down or cut off, or one lost disk. A protector that lost its\n"
    "    disk needs both others to rejoin.\n"
    "  Does not survive: two machines down. Signing then stops until one is back; nothing is slashed.\n"
    "  Sites: two sites cannot survive the loss of either one: signing stops if the site with two\n"
    "    machines is lost. To survive the loss of any site, put each machine at a site of its own.\n"
    "  Never restore a protector from a backup or snapshot: with 2 of 3, that can get you slashed.\n";

constexpr const char* kFourMachineTolerance =
    "Layout: a pair on four machines; 3 of 4 protectors must approve each signature.\n"
    "  The quorum survives: any one machine down or cut off, one lost disk, or one protector restored from a backup.\n"
    "  Does not survive: two machines down. Signing then stops until one is back; nothing is slashed.\n"
    "  Sites: two sites cannot survive the loss of either one: signing stops if a site with two or more\n"
    "    machines is lost. To survive the loss of any site, put each machine at a site of its own.\n";

// ADDRESS:PORT as a browser on this machine reaches it.
std::string status_page_address(const Layout& layout, const std::string& instance) {
    const Result<OptionValues> options = read_instance_options(layout.file_of(instance));
    const std::string listen = options ? option_text(options.value(), "listen") : "";
    if (listen.empty()) return instance == "secondary" ? "127.0.0.1:7771" : "127.0.0.1:7770";
    const bool everywhere = listen.starts_with("0.0.0.0:") || listen.starts_with("[::]:");
    return everywhere ? "127.0.0.1" + listen.substr(listen.rfind(':')) : listen;
}

}  // namespace

std::string describe_fault_tolerance(std::size_t protectors) {
    if (protectors == 1) return kOneMachineTolerance;
    if (protectors == 3) return kWitnessTolerance;
    return protectors == 4 ? kFourMachineTolerance : "";
}

std::string next_steps(const Layout& layout, const std::string& instance) {
    const std::string holdfast = layout.is_system() ? "sudo holdfast" : "holdfast";
    const std::string root = layout.is_system() ? "" : " --root " + shell_word(layout.root.string());
    const std::string check = "  Find problems:    " + holdfast + " check" + root + "\n";
    if (instance.empty()) return std::string{kNextStepsHeading} + "\n" + check;
    const std::string socket = layout.is_system() ? "" : " --socket " + shell_word(layout.socket_of(instance).string());
    std::string text = std::string{kNextStepsHeading} + "\n  Your validators:  " + holdfast + " validators" + socket +
                       "\n  Status:           " + holdfast + " status" + socket + "\n" + check;
    const std::string address = status_page_address(layout, instance);
    if (!address.contains(':')) return text;
    text += "  Status page:      http://" + address + "/\n";
    if (!address.starts_with("127.")) return text;
    return text + "                    from another computer, first: ssh -L " + address.substr(address.rfind(':') + 1) + ":" +
           address + " THIS-MACHINE\n";
}

}  // namespace holdfast::cli
