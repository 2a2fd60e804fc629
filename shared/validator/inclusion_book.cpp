#include "shared/validator/inclusion_book.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <numeric>
#include <span>
#include <utility>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::validator {

namespace {

namespace schema = ethereum::schema;

constexpr std::uint64_t kStuckEpochsMax = 4;

bool bit(const std::vector<std::uint8_t>& bits, std::uint64_t place) {
    return place / 8 < bits.size() && (bits[place / 8] & (1U << (place % 8))) != 0;
}

// Of a bitlist: its highest set bit ends it.
std::uint64_t length_of(const std::vector<std::uint8_t>& bits) {
    if (bits.empty() || bits.back() == 0) return 0;
    std::uint64_t length = bits.size() * 8 - 1;
    while (!bit(bits, length)) --length;
    return length;
}

std::vector<std::uint64_t> places_of(schema::View bits) {
    std::vector<std::uint64_t> places;
    for (std::uint64_t place = 0; place < bits.size() * 8; ++place) {
        if ((bits[place / 8] & (1U << (place % 8))) != 0) places.push_back(place);
    }
    return places;
}

std::vector<std::uint8_t> copy(schema::View bytes) { return {bytes.begin(), bytes.end()}; }

}  // namespace

InclusionBook::InclusionBook(std::uint64_t slots_per_epoch, std::uint64_t settle_slots)
    : slots_per_epoch_{slots_per_epoch}, settle_slots_{settle_slots} {}

void InclusionBook::expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
    if (duties.empty()) return;
    Open& open = open_[data.slot];
    const std::size_t before = open.validators.size();
    for (const beacon::AttesterDuty& duty : duties) open.validators.insert(duty.validator_index);
    if (open.validators.size() == before) return;
    learn_own_sizes(duties);
    const ethereum::ssz::Bytes encoded = ethereum::ssz::serialize(data);
    open.votes.emplace_back(encoded.begin(), encoded.end());
}

void InclusionBook::learn_own_sizes(const std::vector<beacon::AttesterDuty>& duties) {
    for (const beacon::AttesterDuty& duty : duties) {
        const auto place = sizes_.try_emplace(epoch_of(duty.slot), slots_per_epoch_, duty.committees_at_slot).first;
        const std::uint64_t index = duty.committee_index.value;
        place->second.learn(duty.slot.value % slots_per_epoch_, {&index, 1}, duty.committee_length);
    }
}

std::optional<Slot> InclusionBook::first_needed() const {
    std::optional<Slot> first;
    const auto need = [&first](Slot slot) { first = first ? std::min(*first, slot) : slot; };
    if (!open_.empty()) need(first_slot_of(open_.begin()->first));
    if (!watched_.empty()) need(Slot{watched_.begin()->first.value * slots_per_epoch_});
    if (need_from_) need(first_slot_of(*need_from_));
    if (examine_from_) need(*examine_from_);
    if (!tallies_.empty()) need(first_slot_of(tallies_.begin()->second.next));
    return first;
}

void InclusionBook::expect_block(Slot slot, const Root& root) {
    open_[slot].block = root;
    open_[slot].block_was_head = std::ranges::any_of(heads_, [&root](const auto& entry) { return entry.second.root == root; });
}

void InclusionBook::on_head(std::size_t node, const Root& root, Slot slot) {
    heads_[node] = {root, slot};
    const auto open = open_.find(slot);
    if (open != open_.end() && open->second.block == root) open->second.block_was_head = true;
}

// The one that most nodes have, and of those the newest.
const InclusionBook::Head* InclusionBook::head() const {
    std::map<Root, std::size_t> nodes;
    for (const auto& [node, head] : heads_) ++nodes[head.root];
    const Head* best = nullptr;
    for (const auto& [node, head] : heads_) {
        const bool better = best == nullptr || nodes[head.root] > nodes[best->root] ||
                            (nodes[head.root] == nodes[best->root] && head.slot > best->slot);
        if (better) best = &head;
    }
    return best;
}

InclusionBook::Branch InclusionBook::branch(Slot down_to) const {
    Branch branch;
    const Head* from = head();
    if (from == nullptr) return branch;
    Root root = from->root;
    while (!branch.reaches(down_to)) {
        const auto block = blocks_.find(root);
        const bool older = block != blocks_.end() && (branch.blocks.empty() || block->second.slot < branch.blocks.back()->slot);
        if (!older) {
            branch.missing = root;
            break;
        }
        branch.blocks.push_back(&block->second);
        branch.roots.push_back(root);
        // The first block has no parent.
        if (block->second.slot.value == 0) break;
        root = block->second.parent;
    }
    return branch;
}

InclusionBook::Branch InclusionBook::public_branch(Slot down_to) const {
    Branch chain = branch(down_to);
    const auto hidden = std::ranges::find(chain.blocks, false, &Block::may_be_private) - chain.blocks.begin();
    chain.blocks.erase(chain.blocks.begin(), chain.blocks.begin() + hidden);
    chain.roots.erase(chain.roots.begin(), chain.roots.begin() + hidden);
    return chain;
}

// On a small network, our validators may be most of a committee.
bool InclusionBook::shows_network(const Carried& carried) const {
    std::uint64_t bits = 0;
    for (const std::uint8_t byte : carried.votes) bits += static_cast<std::uint64_t>(std::popcount(byte));
    const std::uint64_t votes = bits - std::min<std::uint64_t>(bits, 1);  // the last bit ends the list
    const auto open = open_.find(carried.slot);
    return votes > (open == open_.end() ? 0 : open->second.validators.size()) || 2 * votes > carried.members;
}

std::optional<Root> InclusionBook::Branch::at(Slot slot) const {
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        if (blocks[i]->slot <= slot) return roots[i];
    }
    return std::nullopt;
}

std::optional<bool> InclusionBook::Branch::is_full(const Root& block) const {
    const auto at = static_cast<std::size_t>(std::ranges::find(roots, block) - roots.begin());
    if (at == 0 || at == roots.size() || blocks[at]->payload.is_zero()) return std::nullopt;
    return blocks[at - 1]->parent_payload == blocks[at]->payload;
}

std::optional<Root> InclusionBook::missing_block() const {
    const std::optional<Slot> first = first_needed();
    if (!first) return std::nullopt;
    const std::optional<Root> missing = branch(*first).missing;
    if (!missing || blocks_.contains(*missing)) return std::nullopt;
    return missing;
}

void InclusionBook::on_block(const Root& root, const beacon::ChainBlock& block) {
    Block known;
    known.slot = Slot{block.object.find({"message", "slot"}).as_uint()};
    known.parent = block.object.find({"message", "parent_root"}).as_bytes<Root>();
    known.proposer = ValidatorIndex{block.object.find({"message", "proposer_index"}).as_uint()};
    known.sync_bits = copy(block.object.find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes);
    if (block.fork >= ethereum::ForkName::kGloas) {
        const auto of_bid = [&block](const char* name) {
            return block.object.find({"message", "body", "signed_execution_payload_bid", "message", name});
        };
        known.payload = of_bid("block_hash").as_bytes<Root>();
        known.parent_payload = of_bid("parent_block_hash").as_bytes<Root>();
        known.self_built = of_bid("builder_index").as_uint() == ~std::uint64_t{0};
    }
    for (const schema::Part& attestation : schema::elements(block.object.find({"message", "body", "attestations"}))) {
        const auto field = [&](const char* name) { return schema::find(*attestation.type, attestation.bytes, {name}); };
        const schema::Part data = field("data");
        Carried carried;
        carried.data = copy(data.bytes);
        carried.slot = Slot{schema::find(*data.type, data.bytes, {"slot"}).as_uint()};
        carried.committees = places_of(field("committee_bits").bytes);
        carried.votes = copy(field("aggregation_bits").bytes);
        carried.members = length_of(carried.votes);
        known.attestations.push_back(std::move(carried));
    }
    const auto open = open_.find(known.slot);
    known.may_be_private = open != open_.end() && open->second.block == root &&
                           std::ranges::none_of(known.attestations, [this](const Carried& one) { return shows_network(one); });
    blocks_.insert_or_assign(root, std::move(known));
}

// A head that has not passed the slot shows nothing about it: the nodes may be stuck.
bool InclusionBook::settled(Slot slot, Slot now) const {
    const Slot over = slot + slots_per_epoch_ + settle_slots_;
    if (now <= over) return false;
    return head() == nullptr || head()->slot > slot || now > over + kStuckEpochsMax * slots_per_epoch_;
}

void InclusionBook::learn_sizes(const Branch& branch, Epoch epoch) {
    const auto sizes = sizes_.find(epoch);
    if (sizes != sizes_.end()) learn_sizes(branch, epoch, sizes->second);
}

// Every aggregate says how many members its committees have.
void InclusionBook::learn_sizes(const Branch& branch, Epoch epoch, CommitteeSizes& sizes) const {
    for (const Block* block : branch.blocks) {
        for (const Carried& carried : block->attestations) {
            if (epoch_of(carried.slot) != epoch) continue;
            sizes.learn(carried.slot.value % slots_per_epoch_, carried.committees, carried.members);
        }
    }
}

bool InclusionBook::Carried::has(std::uint64_t place) const { return place < members && bit(votes, place); }

InclusionBook::Answer InclusionBook::carries(const Carried& carried, const beacon::AttesterDuty& duty) const {
    const auto ours = std::ranges::find(carried.committees, duty.committee_index.value);
    if (ours == carried.committees.end()) return Answer::kNo;
    const auto sizes = sizes_.find(epoch_of(carried.slot));
    if (sizes == sizes_.end()) return Answer::kUnknown;
    const std::vector<std::uint64_t> before{carried.committees.begin(), ours};
    // The position need not be certain if the bit is the same at every possible one.
    std::set<bool> bits;
    for (const std::uint64_t start : sizes->second.possible_sums(carried.slot.value % slots_per_epoch_, before))
        bits.insert(carried.has(start + duty.validator_committee_index));
    if (bits.size() != 1) return Answer::kUnknown;
    return *bits.begin() ? Answer::kYes : Answer::kNo;
}

// What nobody will ask for any more, and what no chain has.
void InclusionBook::forget(Slot now) {
    while (!open_.empty() && settled(open_.begin()->first, now)) open_.erase(open_.begin());
    if (examine_from_ > now + 1) examine_from_ = now;  // the clock was set back
    const Slot first = std::min(first_slot_of(now), first_needed().value_or(now));
    const Slot oldest{first.value - std::min(first.value, slots_per_epoch_)};
    std::erase_if(blocks_,
                  [&](const auto& entry) { return entry.second.slot < oldest || entry.second.slot > now + slots_per_epoch_; });
    std::erase_if(sizes_, [&](const auto& entry) { return entry.first < epoch_of(oldest); });
}

// Determines from blocks which validators attested or proposed.

void InclusionBook::watch(Epoch epoch, std::vector<beacon::AttesterDuty> duties) {
    learn_own_sizes(duties);
    watched_.insert_or_assign(epoch, std::move(duties));
}

std::optional<InclusionBook::Presence> InclusionBook::presence(Epoch epoch) {
    const auto watched = watched_.find(epoch);
    if (watched == watched_.end()) return std::nullopt;
    const Slot first{epoch.value * slots_per_epoch_};
    const Slot end = first + slots_per_epoch_ + std::max<std::uint64_t>(2, slots_per_epoch_ / 4);
    const Branch chain = branch(first);
    if (!chain.reaches(first) || chain.blocks.front()->slot + 1 < end) return std::nullopt;
    learn_sizes(chain, epoch);
    Committees committees;
    std::set<ValidatorIndex> all;
    for (const beacon::AttesterDuty& duty : watched->second) {
        committees[{duty.slot, duty.committee_index.value}].push_back(&duty);
        all.insert(duty.validator_index);
    }
    Presence presence;
    for (const Block* block : chain.blocks) {
        if (epoch_of(block->slot) == epoch && all.contains(block->proposer)) presence.live.insert(block->proposer);
        for (const Carried& carried : block->attestations) look_for(committees, carried, presence);
    }
    return presence;
}

void InclusionBook::look_for(const Committees& committees, const Carried& carried, Presence& presence) const {
    for (std::size_t i = 0; i < carried.committees.size(); ++i) {
        const auto duties = committees.find({carried.slot, carried.committees[i]});
        if (duties == committees.end()) continue;
        std::optional<std::uint64_t> start;
        const auto sizes = sizes_.find(epoch_of(carried.slot));
        if (sizes != sizes_.end()) {
            const std::span<const std::uint64_t> before{carried.committees.data(), i};
            start = sizes->second.sum(carried.slot.value % slots_per_epoch_, before);
        }
        for (const beacon::AttesterDuty* duty : duties->second) {
            if (!start) {
                presence.unsure.insert(duty->validator_index);
            } else if (carried.has(*start + duty->validator_committee_index)) {
                presence.live.insert(duty->validator_index);
            }
        }
    }
}

// Finds the messages of given validators in blocks, regardless of who signed them.

Sightings InclusionBook::take_sightings(const Sought& sought) {
    Sightings sightings;
    if (!examine_from_) return sightings;
    const Branch chain = branch(*examine_from_);
    for (const auto& [slot, duties] : sought.duties) {
        if (!duties.empty() && !sizes_.contains(epoch_of(slot))) learn_own_sizes(duties);
    }
    for (const auto& [epoch, sizes] : sizes_) learn_sizes(chain, epoch);
    std::optional<Slot> unfinished;
    for (std::size_t i = 0; i < chain.blocks.size(); ++i) {
        Block& block = blocks_.at(chain.roots[i]);
        if (block.examined) continue;
        std::set<ValidatorIndex> unsure_before = std::exchange(sightings.unsure, {});
        const auto open = open_.find(block.slot);
        const bool published = open != open_.end() && open->second.block == chain.roots[i];
        if (sought.proposers.contains(block.proposer) && !published && block.slot.value > 0) {
            sightings.found.push_back({block.proposer, block.slot, {}, chain.roots[i]});
        }
        for (const Carried& carried : block.attestations) {
            const auto duties = sought.duties.find(carried.slot);
            if (duties != sought.duties.end()) add_sightings(carried, chain.roots[i], duties->second, sightings);
        }
        // Later blocks reveal more about the committee sizes.
        block.examined = sightings.unsure.empty();
        if (!block.examined) unfinished = block.slot;
        sightings.unsure.merge(unsure_before);
    }
    if (!chain.reaches(*examine_from_)) return sightings;
    sightings.through = chain.blocks.front()->slot;
    examine_from_ = std::max(*examine_from_, unfinished.value_or(*sightings.through));
    return sightings;
}

void InclusionBook::add_sightings(const Carried& carried, const Root& block, const std::vector<beacon::AttesterDuty>& duties,
                                  Sightings& sightings) {
    const auto open = open_.find(carried.slot);
    const bool our_data = open != open_.end() && std::ranges::count(open->second.votes, carried.data) > 0;
    bool learned = false;
    for (const beacon::AttesterDuty& duty : duties) {
        if (our_data && open->second.validators.contains(duty.validator_index)) continue;
        if (!std::exchange(learned, true)) learn_own_sizes(duties);
        const Answer answer = carries(carried, duty);
        if (answer == Answer::kYes) sightings.found.push_back({duty.validator_index, carried.slot, carried.data, block});
        if (answer == Answer::kUnknown) sightings.unsure.insert(duty.validator_index);
    }
}

// Computes the participation of all attesters from blocks, one slot at a time: with a million validators a slot takes a
// millisecond.

namespace {

// Offsets in, and size of, an SSZ-encoded AttestationData.
constexpr std::size_t kIndexAt = 8;
constexpr std::size_t kHeadAt = 16;
constexpr std::size_t kTargetRootAt = 96;
constexpr std::size_t kDataSize = 128;

bool has_root_at(const std::vector<std::uint8_t>& data, std::size_t at, const Root& root) {
    return data.size() == kDataSize && std::equal(root.bytes.begin(), root.bytes.end(), data.begin() + static_cast<long>(at));
}

constexpr std::uint8_t kSource = 1;
constexpr std::uint8_t kTarget = 2;
constexpr std::uint8_t kHead = 4;
constexpr std::uint8_t kOtherHeadBlock = 8;

std::uint8_t head_flags(bool right_block, bool rewardable) {
    if (!right_block) return kOtherHeadBlock;
    return rewardable ? kHead : 0;
}

void add_member(AttestationCounts& counts, std::uint8_t distance, std::uint8_t flags) {
    ++counts.due;
    if (distance == 0) return;
    ++counts.included;
    counts.distance_sum += distance;
    if ((flags & kSource) != 0) ++counts.source;
    if ((flags & kTarget) != 0) ++counts.target;
    if ((flags & kHead) != 0) ++counts.head;
}

std::uint64_t square_root(std::uint64_t number) {
    std::uint64_t root = 0;
    while ((root + 1) * (root + 1) <= number) ++root;
    return root;
}

}  // namespace

void InclusionBook::tally(Epoch epoch, std::vector<beacon::AttesterDuty> duties) {
    if (duties.empty() || tallied(epoch)) return;
    learn_own_sizes(duties);
    Tally& tally = tallies_[epoch];
    tally.duties = std::move(duties);
    tally.next = Slot{epoch.value * slots_per_epoch_};
    tally.sum.epoch = epoch;
    last_tally_ = epoch;
}

void InclusionBook::drop_tallies_after(Slot fork) {
    std::erase_if(tallies_, [&](const auto& entry) {
        const auto& [epoch, tally] = entry;
        return epoch > epoch_of(fork) + 1 || (tally.sum.slots > 0 && tally.next > fork);
    });
}

std::optional<EpochParticipation> InclusionBook::count_votes(Slot now) {
    if (tallies_.empty()) return std::nullopt;
    Tally& tally = tallies_.begin()->second;
    if (!settled(tally.next, now)) return std::nullopt;
    // The nodes may have failed between announcing their head and serving it.
    const bool lacks_head = head() != nullptr && !blocks_.contains(head()->root);
    if (lacks_head && now <= tally.next + (kStuckEpochsMax + 1) * slots_per_epoch_) return std::nullopt;
    count_slot(tally.next, tally);
    tally.next = tally.next + 1;
    if (epoch_of(tally.next) == tally.sum.epoch) return std::nullopt;
    const EpochParticipation sum = tally.sum;
    tallies_.erase(tallies_.begin());
    return sum;
}

std::vector<InclusionBook::Member> InclusionBook::members_of(Slot slot, const Branch& chain,
                                                             const std::vector<std::uint64_t>& starts) const {
    const std::optional<Root> head = chain.at(slot);
    const std::optional<Root> target = chain.at(first_slot_of(slot));
    std::vector<Member> members(starts.back());
    // Oldest block first: the first inclusion determines the distance.
    for (auto block = chain.blocks.rbegin(); block != chain.blocks.rend(); ++block) {
        if ((*block)->slot <= slot || epoch_of((*block)->slot) > epoch_of(slot) + 1) continue;
        const std::uint64_t distance = (*block)->slot - slot;
        for (const Carried& carried : (*block)->attestations) {
            if (carried.slot != slot) continue;
            const bool right_target = !target || has_root_at(carried.data, kTargetRootAt, *target);
            std::uint8_t flags = distance <= square_root(slots_per_epoch_) ? kSource : 0;
            if (right_target) flags |= kTarget;
            if (head) flags |= head_flags(has_root_at(carried.data, kHeadAt, *head), right_target && distance == 1);
            std::uint64_t at = 0;
            for (const std::uint64_t committee : carried.committees) {
                if (committee + 1 >= starts.size()) break;
                for (std::uint64_t member = starts[committee]; member < starts[committee + 1]; ++member, ++at) {
                    if (!carried.has(at)) continue;
                    if (members[member].distance == 0) members[member].distance = static_cast<std::uint8_t>(distance);
                    members[member].flags |= flags;
                }
            }
        }
    }
    return members;
}

// A committee size that is wrong by one hardly changes the result, so the sizes need not be certain.
void InclusionBook::count_all_validators(Slot slot, const Branch& chain, const CommitteeSizes& sizes,
                                         AttestationEvidence& evidence) const {
    std::vector<std::uint64_t> starts{0};
    for (std::uint64_t index = 0; index < sizes.committees_at_slot(); ++index) {
        starts.push_back(starts.back() + sizes.estimate(slot.value % slots_per_epoch_, index));
    }
    const bool any_target = slot == first_slot_of(slot);
    const std::vector<Member> members = members_of(slot, chain, starts);
    evidence.all = {members.size(), 0, 0};
    for (const Member& member : members) {
        if (member.distance == 0 || (!any_target && (member.flags & kTarget) == 0)) continue;
        ++evidence.all.included;
        if ((member.flags & kOtherHeadBlock) != 0) ++evidence.all.wrong_head;
    }
}

void InclusionBook::count_slot(Slot slot, Tally& tally) {
    const Branch chain = branch(first_slot_of(slot));
    const auto known = sizes_.find(epoch_of(slot));
    if (!chain.reaches(first_slot_of(slot)) || known == sizes_.end()) return;
    learn_sizes(chain, epoch_of(slot));
    const CommitteeSizes& sizes = known->second;
    const std::uint64_t slot_in_epoch = slot.value % slots_per_epoch_;
    std::vector<std::uint64_t> committees(sizes.committees_at_slot());
    std::iota(committees.begin(), committees.end(), 0);
    std::vector<std::uint64_t> starts;  // each committee's offset among the slot's members, then the total
    for (std::size_t i = 0; i <= committees.size(); ++i) {
        const std::optional<std::uint64_t> start = sizes.sum(slot_in_epoch, {committees.data(), i});
        if (!start) return;
        starts.push_back(*start);
    }
    const std::vector<Member> members = members_of(slot, chain, starts);
    ++tally.sum.slots;
    for (const Member& member : members) add_member(tally.sum.all, member.distance, member.flags);
    for (const beacon::AttesterDuty& duty : tally.duties) {
        if (duty.slot != slot || duty.committee_index.value >= committees.size()) continue;
        const std::uint64_t member = starts[duty.committee_index.value] + duty.validator_committee_index;
        if (member < members.size()) add_member(tally.sum.ours, members[member].distance, members[member].flags);
    }
}

// Finds the results of our duties, for the record of duties.

bool InclusionBook::was_never_seen(Slot slot) const {
    const auto open = open_.find(slot);
    if (open == open_.end() || open->second.block_was_head) return false;
    const std::optional<Root>& own = open->second.block;
    return own && branch(slot).at(slot).value_or(*own) != *own;
}

std::map<Slot, Root> InclusionBook::roots() const {
    const Branch chain = public_branch(Slot{});
    std::map<Slot, Root> all;
    for (std::size_t i = 0; i < chain.blocks.size(); ++i) all.emplace(chain.blocks[i]->slot, chain.roots[i]);
    return all;
}

std::optional<ChainSlot> InclusionBook::at(Slot slot) const {
    const Branch chain = public_branch(slot);
    if (!chain.reaches(slot) || chain.blocks.front()->slot < slot) return std::nullopt;
    ChainSlot found{.head = chain.blocks.front()->slot, .later_blocks = chain.blocks.size() - 1};
    const Block& block = *chain.blocks.back();
    if (block.slot != slot) return found;
    found.proposer = block.proposer;
    found.root = chain.roots.back();
    found.self_built = block.self_built;
    found.has_payload = chain.is_full(found.root);
    found.sync_bits = block.sync_bits;
    return found;
}

bool InclusionBook::has_news(Slot slot, const Branch& chain, const std::optional<Root>& since) {
    for (std::size_t i = 0; i < chain.blocks.size(); ++i) {
        if (chain.roots[i] == since) return false;
        const std::vector<Carried>& attestations = chain.blocks[i]->attestations;
        if (std::ranges::find(attestations, slot, &Carried::slot) != attestations.end()) return true;
    }
    return true;
}

// The blocks that would tell may not have been fetched.
bool InclusionBook::is_reorged_out(const Root& block) const {
    const auto found = blocks_.find(block);
    return found != blocks_.end() && branch(found->second.slot).at(found->second.slot).value_or(block) != block;
}

void InclusionBook::find_attestations(Slot slot, std::span<Attester> attesters,
                                      std::span<const ethereum::AttestationData> published_data, CommitteeSizes& sizes,
                                      AttestationEvidence& evidence) const {
    const Branch chain = public_branch(first_slot_of(slot));
    if (!chain.reaches(slot + 1)) return;
    evidence.head = chain.blocks.front()->slot;
    evidence.later_blocks = static_cast<std::size_t>(
        std::ranges::count_if(chain.blocks, [slot](const Block* block) { return block->slot > slot; }));
    if (!has_news(slot, chain, evidence.complete_at)) return;
    ++evidence.version;
    for (Attester& attester : attesters) attester.chain = {};
    learn_sizes(chain, epoch_of(slot), sizes);
    // Oldest block first: the first inclusion determines the distance.
    for (auto block = chain.blocks.rbegin(); block != chain.blocks.rend(); ++block) {
        if ((*block)->slot <= slot || epoch_of((*block)->slot) > epoch_of(slot) + 1) continue;
        for (const Carried& carried : (*block)->attestations) {
            if (carried.slot != slot) continue;
            const bool is_our_data = std::ranges::any_of(published_data, [&carried](const ethereum::AttestationData& data) {
                return std::ranges::equal(ethereum::ssz::serialize(data), carried.data);
            });
            mark_attesters(carried, (*block)->slot - slot, chain, sizes, is_our_data, attesters);
        }
    }
    count_all_validators(slot, chain, sizes, evidence);
    evidence.knows_head = chain.at(slot).has_value();
    evidence.knows_target = chain.at(first_slot_of(slot)).has_value();
    evidence.reorged = std::ranges::any_of(
        published_data, [this](const ethereum::AttestationData& data) { return is_reorged_out(data.beacon_block_root); });
    // Later blocks reveal more about the committee sizes.
    const bool certain = std::ranges::none_of(attesters, [](const Attester& one) { return one.chain.uncertain; });
    evidence.complete_at =
        evidence.later_blocks >= kBlocksToJudge && certain ? std::optional{chain.roots.front()} : std::nullopt;
}

void InclusionBook::mark_attesters(const Carried& carried, std::uint64_t distance, const Branch& chain,
                                   const CommitteeSizes& sizes, bool is_our_data, std::span<Attester> attesters) const {
    const Slot slot = carried.slot;
    const std::optional<Root> head = chain.at(slot);
    const std::optional<Root> target = chain.at(first_slot_of(slot));
    // From Gloas on the index gives the payload status of a head from an earlier slot, and is part of the head vote.
    const bool is_earlier_head = head && slot.value > 0 && head == chain.at(slot - 1);
    const std::optional<bool> full = is_earlier_head ? chain.is_full(*head) : std::nullopt;
    AttesterOnChain found;
    found.distance = static_cast<std::uint8_t>(std::min<std::uint64_t>(distance, UINT8_MAX));
    found.wrong_head_block = head && !has_root_at(carried.data, kHeadAt, *head);
    found.wrong_payload_status = full && carried.data.size() == kDataSize && *full == (carried.data[kIndexAt] == 0);
    found.wrong_target = target && !has_root_at(carried.data, kTargetRootAt, *target);
    // By committee: the offsets at which its members may begin.
    std::vector<std::optional<std::set<std::uint64_t>>> starts(UINT8_MAX + 1);
    std::vector<std::optional<std::size_t>> places(UINT8_MAX + 1);
    for (std::size_t i = 0; i < carried.committees.size() && carried.committees[i] < places.size(); ++i)
        places[carried.committees[i]] = i;
    for (Attester& attester : attesters) {
        const std::optional<std::size_t> place = places[attester.committee];
        if (!place || attester.chain.distance > 0 || (attester.published && !is_our_data)) continue;
        std::optional<std::set<std::uint64_t>>& possible = starts[attester.committee];
        if (!possible) possible = sizes.possible_sums(slot.value % slots_per_epoch_, {carried.committees.data(), *place});
        // The position need not be certain if the bit is the same at every possible one.
        const auto set_bits = static_cast<std::size_t>(
            std::ranges::count_if(*possible, [&](std::uint64_t start) { return carried.has(start + attester.position); }));
        if (set_bits > 0 && set_bits == possible->size()) {
            attester.chain = found;
        } else if (set_bits > 0 || possible->empty()) {
            attester.chain.uncertain = true;
        }
    }
}

}  // namespace holdfast::validator
