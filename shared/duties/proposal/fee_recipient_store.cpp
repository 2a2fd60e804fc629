#include "shared/duties/proposal/fee_recipient_store.hpp"

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::duties {

namespace {

constexpr std::size_t kHistoryBytesMax = std::size_t{64} << 20U;

}  // namespace

Task<void> FeeRecipientStore::load() {
    if (!file_.enabled()) co_return;
    auto work = [path = file_.path()]() -> Result<FeeRecipientHistory> {
        HOLDFAST_TRY(const std::string text, read_file(path, kHistoryBytesMax));
        return FeeRecipientHistory::parse(text);
    };
    Result<FeeRecipientHistory> stored = co_await file_.reader().run(std::move(work));
    loaded_ = true;
    if (stored) {
        history_ = std::move(stored).value();
    } else if (stored.error().code != ErrorCode::kNotFound) {
        log_warn("Ignoring the previous fee recipients in {}: {}", file_.path(), stored.error().message);
    }
}

void FeeRecipientStore::update(const std::vector<beacon::ProposerPreparation>& configured, Slot now, std::uint64_t slots) {
    if (history_.update(configured, now, slots) && loaded_) file_.store([history = history_] { return history.render(); });
}

}  // namespace holdfast::duties
