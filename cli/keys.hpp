// Parses validator public keys given by an operator.
#pragma once

#include <string>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/types.hpp"

namespace holdfast::cli {

void add_key(const std::string& text, std::vector<PublicKey>& keys, Problems& problems);
// Reads a file as signing::read_key_file() does. Stops at the first problem.
void add_keys_of(const std::string& file, std::vector<PublicKey>& keys, Problems& problems);

}  // namespace holdfast::cli
