// HttpQuorumClient as a RecordSource.
#include "shared/protection/http_quorum_client.hpp"
#include "shared/protection/http_quorum_gathering.hpp"

namespace holdfast::protection {

namespace {

// Older targets first: a record that advances meanwhile is then seen twice instead of never.
Task<Result<RecordedAttestations>> read_attestations(std::shared_ptr<QuorumMember> member, RecordQuery query,
                                                     SteadyTime deadline) {
    RecordedAttestations result;
    for (Epoch target = query.first; target <= query.last; target = target + 1) {
        const bool with_earlier = query.with_earlier && target == query.first;
        Result<RecordsAnswer> records = co_await member->records(target, deadline, query.from_slot, with_earlier);
        if (!records) co_return records.error();
        std::ranges::move(records.value().groups, std::back_inserter(result.groups));
    }
    if (!query.with_status) co_return result;
    const Result<StatusAnswer> status = co_await member->ask_status(deadline);
    if (!status) co_return status.error();
    result.floor = status.value().floor;
    result.highest_target = status.value().highest_target;
    co_return result;
}

}  // namespace

Task<Result<std::vector<RecordedAttestations>>> HttpQuorumClient::recorded_attestations(RecordQuery query,
                                                                                        SteadyTime deadline) {
    auto gathering = std::make_shared<Gathering<RecordedAttestations>>();
    for (const MemberPtr& member : members_) {
        requests_.spawn("records of protector", ask_into(member, gathering, read_attestations(member, query, deadline)));
    }
    co_await gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return too_few(*gathering, "returned their records");
    co_return std::exchange(gathering->answers, {});
}

Task<Result<std::vector<std::optional<BlockMark>>>> HttpQuorumClient::recorded_blocks(PublicKey key, SteadyTime deadline) {
    auto gathering = std::make_shared<Gathering<std::optional<BlockMark>>>();
    for (const MemberPtr& member : members_) {
        requests_.spawn("record of protector", ask_into(member, gathering, member->latest_block(key, deadline)));
    }
    co_await gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return too_few(*gathering, "returned their records");
    co_return gathering->answers;
}

}  // namespace holdfast::protection
