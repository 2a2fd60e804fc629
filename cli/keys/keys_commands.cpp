#include "cli/keys/keys_commands.hpp"

namespace holdfast::cli {

CommandGroup keys_group() {
    return {"holdfast keys",
            "list, add, back up and delete validator keys",
            {{"list", "list the keys of a folder, with their settings", run_keys_list},
             {"add", "add keys, with their settings and slashing-protection data, to both running instances", run_keys_add},
             {"import", "copy keys, settings and slashing-protection data into a key folder", run_keys_import},
             {"backup", "copy keys with their passwords, settings and slashing-protection data into a folder", run_keys_backup},
             {"delete", "stop signing with keys, and export them for another client", run_keys_delete},
             {"pair", "let a new or replaced machine synchronise Keymanager API keys with the other instance", run_keys_pair}},
            "Examples:\n"
            "  holdfast keys list --keystores /var/lib/lighthouse/validators\n"
            "  sudo holdfast keys add --from /var/lib/lighthouse/validators --slashing-protection-file export.json\n"};
}

}  // namespace holdfast::cli
