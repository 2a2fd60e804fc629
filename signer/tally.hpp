// Request statistics since startup, for the status page: per type, the number of signatures, and the count and latest instance
// of each kind of failure. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "shared/base/time.hpp"
#include "signer/outcome.hpp"

namespace holdfast::signer {

class Tally {
public:
    struct Unsigned {
        std::uint64_t count{0};
        // The latest failure.
        WallTime when;
        std::string key;
        std::string message;  // may quote client input
    };
    struct Type {
        std::uint64_t signed_count{0};
        WallTime signed_at;  // of the latest signature
        std::map<ResultCode, Unsigned> unsigned_by;
    };

    // `type` and `key` are as in Reports::on_outcome.
    void note(std::string_view type, const std::string& key, const Outcome& outcome, WallTime now);

    // By the API's request type.
    [[nodiscard]] const std::map<std::string, Type, std::less<>>& types() const { return types_; }
    [[nodiscard]] std::uint64_t signed_count() const;
    [[nodiscard]] std::uint64_t refused_count() const;

private:
    std::map<std::string, Type, std::less<>> types_;
};

}  // namespace holdfast::signer
