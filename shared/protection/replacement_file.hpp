// The file by which an instance knows that `holdfast setup replace` has begun on its machine.
#pragma once

#include <string>

namespace holdfast::protection {

// Next to cluster.toml and readable for all, from the start of a replacement until it is cancelled. It has the certificates of
// the replacement's archives as PEM. The installation happens on another machine, so the file outlasts a finished replacement.
[[nodiscard]] inline std::string replacement_certificates_file(const std::string& protector) {
    return "replace-" + protector + ".issued";
}

}  // namespace holdfast::protection
