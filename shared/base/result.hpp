// Expected failures are values: Result<T> holds a T or an Error. Reading the wrong one ends the process (a bug, not a state).
//
//   Result<int> parse(std::string_view text);
//   HOLDFAST_TRY(auto value, parse(text));       // in a function that returns a Result
//   HOLDFAST_CO_TRY(auto value, co_await f());   // in a Task that returns a Result
#pragma once

#include <boost/outcome/basic_result.hpp>
#include <boost/outcome/policy/terminate.hpp>
#include <boost/outcome/success_failure.hpp>
#include <boost/outcome/try.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace holdfast {

// What kind of failure it is, for code that must act differently; people read the message.
enum class ErrorCode {
    kInvalidArgument = 1,  // what the caller or the user gave is wrong
    kNotFound,             // it does not exist
    kUnavailable,          // the other side can't be reached, or said that it can't now
    kTimeout,              // the deadline came first
    kCancelled,            // the caller took it back; never logged as a failure
    kRefused,              // a rule says no
    kMalformed,            // bytes or text that don't have the form they must have
    kIo,                   // disk, socket or system call
    kInternal,             // should not happen
    kNobodyThere,          // nobody takes connections there: the other program isn't running, which silence does not prove
    kUnsupportedRelease,   // the other program is too old; see release.hpp
};
// Whether the other side can't be reached, or said that it can't now: most don't care which.
[[nodiscard]] constexpr bool is_unavailable(ErrorCode code) {
    return code == ErrorCode::kUnavailable || code == ErrorCode::kNobodyThere;
}

[[nodiscard]] std::string_view to_string(ErrorCode code);

// A particular failure that some caller must tell from the others with the same code.
enum class ErrorCause : std::uint8_t {
    kUnspecified,
    kOtherChain,  // the input has another genesis validators root
    kOptimistic,  // the beacon node's execution client has not verified its head
    kNotText,     // the encoding or the line endings are not supported
};

// A failure: its kind and one clear sentence (what, where, what to do), without a final full stop.
struct Error {
    ErrorCode code{ErrorCode::kInternal};
    std::string message;
    int http_status{0};  // of the response that is the failure, where a caller decides by it; otherwise 0
    ErrorCause cause{ErrorCause::kUnspecified};
    std::uint16_t context_size{0};  // see without_context()

    friend bool operator==(const Error& a, const Error& b) {
        return a.code == b.code && a.message == b.message && a.http_status == b.http_status && a.cause == b.cause;
    }
};

// "context: message"; the other fields stay.
[[nodiscard]] Error with_context(std::string_view context, Error error);
// The message without what the last with_context() added. The message must not have been edited since.
[[nodiscard]] std::string without_context(const Error& error);

template <class T>
using Result = BOOST_OUTCOME_V2_NAMESPACE::basic_result<T, Error, BOOST_OUTCOME_V2_NAMESPACE::policy::terminate>;

[[nodiscard]] inline auto success() { return BOOST_OUTCOME_V2_NAMESPACE::success(); }
[[nodiscard]] inline Error failure(ErrorCode code, std::string message) { return Error{code, std::move(message)}; }
[[nodiscard]] inline Error failure(ErrorCode code, ErrorCause cause, std::string message) {
    return Error{code, std::move(message), 0, cause};
}

}  // namespace holdfast

#define HOLDFAST_TRY(...) BOOST_OUTCOME_TRY(__VA_ARGS__)
#define HOLDFAST_CO_TRY(...) BOOST_OUTCOME_CO_TRY(__VA_ARGS__)
