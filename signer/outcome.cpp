#include "signer/outcome.hpp"

namespace holdfast::signer {

std::string_view to_string(ResultCode result_code) {
    switch (result_code) {
        case ResultCode::kSigned: return "signed";
        case ResultCode::kRefused: return "refused";
        case ResultCode::kNoQuorum: return "no_quorum";
        case ResultCode::kUnknownKey: return "unknown_key";
        case ResultCode::kWrongRoot: return "wrong_root";
        case ResultCode::kMalformed: return "malformed";
        case ResultCode::kFailed: break;
    }
    return "failed";
}

int status_of(ResultCode result_code) {
    constexpr int kOk = 200;
    constexpr int kBadRequest = 400;
    constexpr int kNotFound = 404;
    constexpr int kPreconditionFailed = 412;
    constexpr int kInternalError = 500;
    switch (result_code) {
        case ResultCode::kSigned: return kOk;
        case ResultCode::kRefused: return kPreconditionFailed;
        case ResultCode::kUnknownKey: return kNotFound;
        case ResultCode::kWrongRoot:
        case ResultCode::kMalformed: return kBadRequest;
        case ResultCode::kNoQuorum:
        case ResultCode::kFailed: break;
    }
    return kInternalError;
}

}  // namespace holdfast::signer
