// The sample clusters in $HOLDFAST_SHARED/dv-samples, which other programs created. They are read in place; expected.json in
// each folder has the expected values.
#pragma once

#include <json/value.h>

#include <filesystem>
#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

struct Sample {
    std::filesystem::path folder;
    [[nodiscard]] std::filesystem::path lock_file() const { return folder / "node0" / kLockFile; }
    [[nodiscard]] Json::Value expected() const;
    [[nodiscard]] std::string read(const std::string& file) const;
    [[nodiscard]] ClusterLock lock() const { return read_lock(lock_file().string()).value(); }
};

// Empty without the folder.
std::vector<Sample> samples();

Json::Value read_json(const std::filesystem::path& file);
Json::Value parse_json(const std::string& text);

template <class Bytes>
Bytes bytes_of(const Json::Value& value) {
    return parse_hex<Bytes>(value.asString()).value();
}

}  // namespace holdfast::distributed
