// The remote signers of a new installation: setup's options, and the keys that the signers hold.
#pragma once

#include <string>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/options_file.hpp"
#include "shared/base/types.hpp"

namespace holdfast::cli {

struct SignerChoice {
    std::vector<std::string> urls;
    std::vector<std::string> keys;  // public keys, or files of them; empty: all that the signers list
    std::string ca;
    std::string certificate;
    std::string key;

    void declare(OptionSet& set);
    // As options of an instance.
    [[nodiscard]] OptionValues options() const;
    // Queries each signer and prints its key count. Returns the keys that the instance will use. Fails if they cannot be
    // determined, or if no signer has one of the named keys.
    [[nodiscard]] Result<std::vector<PublicKey>> find_keys() const;
    // The names of the given options that differ from those of an installation.
    [[nodiscard]] std::vector<std::string> differences(const OptionValues& installed) const;
};

}  // namespace holdfast::cli
