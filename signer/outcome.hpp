// The outcome of a signing request for one key: a signature, or a failure with a result code and a message.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "shared/base/types.hpp"

namespace holdfast::signer {

enum class ResultCode : std::uint8_t {
    kSigned,
    kRefused,     // 412: too many protectors refused for a quorum to form; a retry will not help
    kNoQuorum,    // 500: too few protectors responded in time; Nimbus retries on this status
    kUnknownKey,  // 404
    kWrongRoot,   // 400: the client's signing root does not match its message
    kMalformed,   // 400
    kFailed,      // 500
};

// The metric label, e.g. "signed" or "no_quorum".
[[nodiscard]] std::string_view to_string(ResultCode result_code);
[[nodiscard]] int status_of(ResultCode result_code);

struct Failure {
    ResultCode result_code{ResultCode::kFailed};
    std::string message;
};

using Outcome = std::variant<Failure, Signature>;

}  // namespace holdfast::signer
