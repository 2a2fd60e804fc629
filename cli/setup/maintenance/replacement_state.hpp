// What a replacement's archive gives the new instance beyond its keys and options, and how `setup install` applies it.
//   NAME/book.json           the settings and deletions that the surviving instance has stored; later ones come through key
//   sync NAME/survivor.txt        that instance's public pairing key NAME/followed.toml       the files and URLs that the lost
//   instance followed, by option NAME/followed-OPTION     the survivor's content for that option, for as long as the source is
//   unavailable
#pragma once

#include <filesystem>
#include <string>

#include "cli/pair/local_instance.hpp"
#include "cli/setup/machine/machine_plan.hpp"
#include "cli/setup/machine/services.hpp"
#include "cli/setup/setup_bundle.hpp"

namespace holdfast::cli {

// Adds those files, and removes the options that they supersede. Returns what the operator should know about followed files.
[[nodiscard]] Result<std::string> add_replacement_state(const LocalInstance& survivor, SetupBundle& bundle);

// These do nothing for other archives. `bundle`: the unpacked archive.

// Before the instance's first start. Adds the followed sources to `options`.
[[nodiscard]] Result<void> install_replacement_state(const Layout& layout, const std::filesystem::path& bundle,
                                                     const std::string& instance, OptionValues& options);
// Fails if the other instance says that it has not approved the new one's pairing key, and then disables the new instance.
[[nodiscard]] Result<void> check_not_cancelled(const Layout& layout, const std::filesystem::path& bundle,
                                               const MachinePlan& plan, Services& services);
// The archive may be outdated, so the new instance starts only while the other one can correct it.
[[nodiscard]] Result<void> wait_for_survivor(const Layout& layout, const std::filesystem::path& bundle, const MachinePlan& plan,
                                             const Services& services, Duration limit);
// Waits until the new instance has heard from the other one through key sync.
[[nodiscard]] Result<void> wait_for_first_sync(const Layout& layout, const std::filesystem::path& bundle,
                                               const MachinePlan& plan, Duration limit);

}  // namespace holdfast::cli
