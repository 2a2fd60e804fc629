#include "cli/exits/exit_signing.hpp"

#include <utility>

#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"

namespace holdfast::cli {

namespace {

Task<void> sign_all(signing::SigningDoor& signer, const std::vector<MessageToSign>& messages,
                    Result<std::vector<Signature>>& into) {
    std::vector<Signature> result;
    for (const MessageToSign& one : messages) {
        signing::Message message = one.message;
        std::vector<PublicKey> keys{one.key};
        const auto signatures = co_await signer.sign(std::move(message), std::move(keys), signing::Urgency::kAhead);
        if (!signatures) {
            into = signatures.error();
            co_return;
        }
        result.push_back(signatures.value().front().signature);
    }
    into = std::move(result);
}

}  // namespace

Result<std::vector<Signature>> sign_messages(signing::LoadedKeys keys, const std::vector<MessageToSign>& messages) {
    EventLoop loop;
    WorkerPool workers{0};
    signing::LocalDoor signer{std::move(keys), workers};
    Result<std::vector<Signature>> result = failure(ErrorCode::kInternal, "nothing was signed");
    TaskGroup group{loop.executor()};
    group.spawn("sign messages", sign_all(signer, messages, result));
    loop.finish(group);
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
