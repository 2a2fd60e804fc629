#include "protector/stops/dispute_store.hpp"

#include "shared/base/busy_guard.hpp"
#include "shared/base/file.hpp"
#include "shared/protection/stops/dispute_messages.hpp"

namespace holdfast::protector {
namespace {

constexpr std::size_t kDisputesFileBytesMax = 1U << 20U;

}  // namespace

Result<StoredDisputes> load_disputes(const std::string& directory) {
    StoredDisputes stored{directory + "/disputes.json", {}};
    const Result<std::string> text = read_file(stored.file, kDisputesFileBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return stored;
    if (!text) return text.error();
    const Result<protection::DisputesResponse> content = protection::parse_disputes_response(text.value());
    if (!content) {
        return failure(ErrorCode::kMalformed, stored.file + " is damaged (" + content.error().message +
                                                  "); delete it: the instances restore it from the other protectors");
    }
    stored.disputes.merge(content.value().disputes);
    return stored;
}

std::vector<protection::Dispute> DisputeStore::merge(const std::vector<protection::Dispute>& others) {
    std::vector<protection::Dispute> changed = stored_.disputes.merge(others);
    if (!changed.empty()) ++version_;
    return changed;
}

Task<Result<void>> DisputeStore::save() {
    const std::uint64_t wanted = version_;
    while (writing_ && saved_version_ < wanted) co_await written_.wait();
    if (saved_version_ >= wanted || stored_.file.empty()) co_return success();
    const BusyGuard turn{writing_, written_};
    const std::uint64_t version = version_;
    std::string text = render(protection::DisputesResponse{{}, stored_.disputes.all()});
    auto work = [file = stored_.file, text = std::move(text)] { return write_private_file(file, text); };
    const Result<void> written = co_await workers_.run(std::move(work));
    if (written) saved_version_ = version;
    co_return written;
}

}  // namespace holdfast::protector
