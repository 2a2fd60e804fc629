#include "cli/exits/exit_signing.hpp"

#include <utility>

#include "cli/request_loop.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"

namespace holdfast::cli {

Result<std::vector<Signature>> sign_messages(signing::LoadedKeys keys, const std::vector<MessageToSign>& messages) {
    EventLoop loop;
    WorkerPool workers{0};
    signing::LocalDoor signer{std::move(keys), workers};
    std::vector<Signature> result;
    for (const MessageToSign& one : messages) {
        std::vector<PublicKey> key{one.key};
        HOLDFAST_TRY(const auto signatures, run_task(loop, signer.sign(one.message, std::move(key), signing::Urgency::kAhead)));
        result.push_back(signatures.front().signature);
    }
    return result;
}

Result<std::vector<ethereum::SignedVoluntaryExit>> sign_exits(signing::LoadedKeys keys, const std::vector<ExitToSign>& exits) {
    std::vector<MessageToSign> messages;
    messages.reserve(exits.size());
    for (const ExitToSign& one : exits) {
        messages.push_back({one.key, duties::message_of(signing::MessageKind::kVoluntaryExit, one.exit, one.domain)});
    }
    HOLDFAST_TRY(const std::vector<Signature> signatures, sign_messages(std::move(keys), messages));
    std::vector<ethereum::SignedVoluntaryExit> result;
    result.reserve(exits.size());
    for (std::size_t i = 0; i < exits.size(); ++i) result.push_back({exits[i].exit, signatures[i]});
    return result;
}

}  // namespace holdfast::cli
