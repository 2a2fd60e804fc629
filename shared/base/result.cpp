#include "shared/base/result.hpp"

#include <algorithm>

#include "shared/base/text.hpp"

namespace holdfast {

std::string_view to_string(ErrorCode code) {
    switch (code) {
        case ErrorCode::kInvalidArgument: return "invalid argument";
        case ErrorCode::kNotFound: return "not found";
        case ErrorCode::kUnavailable: return "unavailable";
        case ErrorCode::kTimeout: return "timeout";
        case ErrorCode::kCancelled: return "cancelled";
        case ErrorCode::kRefused: return "refused";
        case ErrorCode::kMalformed: return "malformed";
        case ErrorCode::kIo: return "input/output error";
        case ErrorCode::kInternal: return "internal error";
        case ErrorCode::kNobodyThere: return "not listening";
        case ErrorCode::kUnsupportedRelease: return "unsupported release";
    }
    return "unknown";
}

Error with_context(std::string_view context, Error error) {
    const std::string prefix = abridged(std::string{context} + ": ");
    error.message = abridged(prefix + error.message);
    error.context_size = error.message.starts_with(prefix) ? static_cast<std::uint16_t>(prefix.size()) : 0;
    return error;
}

std::string without_context(const Error& error) {
    return error.message.substr(std::min<std::size_t>(error.context_size, error.message.size()));
}

}  // namespace holdfast
