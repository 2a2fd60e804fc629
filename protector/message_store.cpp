#include "protector/message_store.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::protector {

namespace {

// A pair has two. The others are those of renamed instances.
constexpr std::size_t kMessageSendersMax = 4;

}  // namespace

void MessageStore::load(const StateDirectory& directory) {
    file_ = directory.file("sealed-messages.json");
    const Result<std::string> text = read_file(file_.path(), (kMessageSendersMax + 1) * protection::kSealedBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return;
    Result<std::vector<protection::SealedMessage>> stored =
        text ? protection::parse_sealed_messages(text.value()) : text.error();
    if (!stored) {
        log_warn("Ignoring {}: {}. Running instances send their messages again", file_.path(), stored.error().message);
        return;
    }
    messages_ = std::move(stored).value();
    std::erase_if(messages_, [](const protection::SealedMessage& one) { return !one.sealed; });
}

Task<std::vector<protection::SealedMessage>> MessageStore::exchange(protection::SealedExchange request, SteadyTime deadline) {
    const auto is_own = [&request](const protection::SealedMessage& one) { return one.from == request.from; };
    if (request.message || (request.withdraw && std::ranges::any_of(messages_, is_own))) {
        std::erase_if(messages_, is_own);
        if (request.message) messages_.push_back(*request.message);
        if (messages_.size() > kMessageSendersMax) messages_.erase(messages_.begin());
        std::function<std::string()> render = [messages = messages_] { return protection::render_sealed_messages(messages); };
        file_.store(std::move(render));
    }
    // Taken before the wait, which therefore covers it.
    std::vector<protection::SealedMessage> listed = messages_;
    Result<void> saved = success();
    if (std::ranges::any_of(listed, is_own)) saved = co_await file_.flush(deadline);
    if (!saved || !file_.enabled()) std::erase_if(listed, is_own);
    for (protection::SealedMessage& one : listed) {
        if (is_own(one) || std::ranges::contains(request.known, one.id)) one.sealed.reset();
    }
    co_return listed;
}

}  // namespace holdfast::protector
