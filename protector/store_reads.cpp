// Reads from the store. They run on the writer thread, in order with the commands.
#include <utility>

#include "protector/store.hpp"
#include "protector/store_waiting.hpp"

namespace holdfast::protector {

template <class Answer>
Task<Answer> Store::read(std::function<Answer()> look) {
    // Shared with the writer, which may still run the query after this task has been cancelled.
    const auto answer = std::make_shared<std::optional<Answer>>();
    const auto waiting = std::make_shared<Waiting>();
    waiting->work = std::function<void()>{[answer, look = std::move(look)] { *answer = look(); }};
    co_await run(waiting);
    co_return std::move(**answer);
}

Task<Applied> Store::preview(AttestationBatch batch) {
    std::function<Applied()> look = [this, batch = std::move(batch)] { return ledger_.preview(batch); };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::RecordGroup>> Store::records_for(Epoch target, bool with_earlier) {
    std::function<std::vector<protection::RecordGroup>()> look = [this, target, with_earlier] {
        return ledger_.records_for(target, with_earlier);
    };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::MemberRecords::Entry>> Store::all_records() {
    using Entries = std::vector<protection::MemberRecords::Entry>;
    std::function<Entries()> look = [this] {
        Entries entries;
        entries.reserve(ledger_.validators().size());
        for (const Validator& validator : ledger_.validators()) entries.push_back({validator.key, validator.record});
        return entries;
    };
    co_return co_await read(std::move(look));
}

Task<std::optional<protection::ValidatorRecord>> Store::record(PublicKey key) {
    using Found = std::optional<protection::ValidatorRecord>;
    std::function<Found()> look = [this, key]() -> Found {
        const Validator* validator = ledger_.find(key);
        if (validator == nullptr) return std::nullopt;
        return validator->record;
    };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::Halt>> Store::halts() {
    using Halts = std::vector<protection::Halt>;
    std::function<Halts()> look = [this] {
        Halts halts;
        for (const Validator& validator : ledger_.validators()) {
            const auto& record = validator.record;
            if (record.halted) halts.push_back({validator.key, record.enrolled || record.attestation || record.block});
        }
        return halts;
    };
    co_return co_await read(std::move(look));
}

Task<void> Store::keep(protection::MembershipChange::Memory clusters) {
    std::function<bool()> write = [this, clusters = std::move(clusters)] {
        write_clusters(clusters);
        return true;
    };
    co_await read(std::move(write));
}

Task<Result<std::string>> Store::check_integrity() {
    std::function<Result<std::string>()> look = [this] { return compare_with_disk(); };
    co_return co_await read(std::move(look));
}

}  // namespace holdfast::protector
