#include "shared/validator/inclusion_book.hpp"

#include <algorithm>
#include <utility>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::validator {

namespace {

namespace schema = ethereum::schema;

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

std::size_t InclusionReport::included_count() const {
    std::size_t count = 0;
    for (const auto& [distance, attestations] : included) count += attestations;
    return count;
}

void InclusionReport::add(const InclusionReport& other) {
    published += other.published;
    for (const auto& [distance, attestations] : other.included) included[distance] += attestations;
    missed += other.missed;
    missed_by.add(other.missed_by);
    unknown += other.unknown;
    head_right += other.head_right;
    head_wrong += other.head_wrong;
    target_right += other.target_right;
    target_wrong += other.target_wrong;
    blocks_in_chain += other.blocks_in_chain;
    blocks_orphaned += other.blocks_orphaned;
    payloads_skipped += other.payloads_skipped;
}

InclusionBook::InclusionBook(std::uint64_t slots_per_epoch, std::uint64_t settle_slots)
    : slots_per_epoch_{slots_per_epoch}, settle_slots_{settle_slots} {}

void InclusionBook::expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
    if (duties.empty()) return;
    Open& open = open_[data.slot];
    Vote vote{data, {}, {}};
    const ethereum::ssz::Bytes encoded = ethereum::ssz::serialize(data);
    vote.encoded.assign(encoded.begin(), encoded.end());
    for (const beacon::AttesterDuty& duty : duties) {
        if (open.validators.insert(duty.validator_index).second) vote.duties.push_back(duty);
    }
    if (vote.duties.empty()) return;
    learn_own_sizes(vote.duties);
    open.votes.push_back(std::move(vote));
    open.judged_at.reset();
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
    if (examine_from_) need(*examine_from_);
    if (!tallies_.empty()) need(first_slot_of(tallies_.begin()->second.next));
    return first;
}

void InclusionBook::expect_block(Slot slot, const Root& root, const duties::ValidatorNames& proposer) {
    open_[slot].proposer = proposer;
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
    blocks_.insert_or_assign(root, std::move(known));
}

// A head that has not passed the slot shows nothing about it: the nodes may be stuck.
bool InclusionBook::settled(Slot slot, Slot now) const {
    constexpr std::uint64_t kStuckEpochsMax = 4;
    const Slot over = slot + slots_per_epoch_ + settle_slots_;
    if (now <= over) return false;
    return head() == nullptr || head()->slot > slot || now > over + kStuckEpochsMax * slots_per_epoch_;
}

std::vector<InclusionReport> InclusionBook::settle(Slot now) {
    std::vector<InclusionReport> reports;
    while (!open_.empty() && settled(open_.begin()->first, now)) {
        const auto first = open_.begin();
        const Slot slot = first->first;
        learn_sizes(branch(slot), epoch_of(slot));
        reports.push_back(report(slot, first->second));
        open_.erase(first);
    }
    forget(now);
    return reports;
}

// Every aggregate says how many members its committees have.
void InclusionBook::learn_sizes(const Branch& branch, Epoch epoch) {
    const auto sizes = sizes_.find(epoch);
    if (sizes == sizes_.end()) return;
    for (const Block* block : branch.blocks) {
        for (const Carried& carried : block->attestations) {
            if (epoch_of(carried.slot) != epoch) continue;
            sizes->second.learn(carried.slot.value % slots_per_epoch_, carried.committees, carried.members);
        }
    }
}

InclusionReport InclusionBook::report(Slot slot, const Open& open) const {
    InclusionReport report;
    report.slot = slot;
    report.epoch = epoch_of(slot);
    const Branch chain = branch(first_slot_of(slot));
    for (const Vote& vote : open.votes) count(report, vote, chain);
    if (open.block && chain.reaches(slot) && chain.blocks.front()->slot >= slot)
        ++(chain.at(slot) == open.block ? report.blocks_in_chain : report.blocks_orphaned);
    if (open.block && chain.is_full(*open.block) == false && blocks_.at(*open.block).self_built) ++report.payloads_skipped;
    if (report.blocks_orphaned + report.payloads_skipped > 0) report.orphaned_by = open.proposer;
    return report;
}

void InclusionBook::count(InclusionReport& report, const Vote& vote, const Branch& branch) const {
    const std::optional<Root> head = branch.at(vote.data.slot);
    const std::optional<Root> target = branch.at(first_slot_of(vote.data.slot));
    // From Gloas on the index gives the payload status of a head from an earlier slot, and is part of the head vote.
    const std::optional<bool> full =
        head && head == branch.at(vote.data.slot - std::min<std::uint64_t>(vote.data.slot.value, 1)) ? branch.is_full(*head)
                                                                                                     : std::nullopt;
    const bool right_head = head == vote.data.beacon_block_root && full != (vote.data.index.value == 0);
    // Where it may be, from the newest block back.
    std::vector<std::pair<const Block*, const Carried*>> of_vote;
    for (const Block* block : branch.blocks) {
        if (block->slot <= vote.data.slot || block->slot > vote.data.slot + slots_per_epoch_) continue;
        for (const Carried& carried : block->attestations) {
            if (carried.slot == vote.data.slot && carried.data == vote.encoded) of_vote.emplace_back(block, &carried);
        }
    }
    for (const beacon::AttesterDuty& duty : vote.duties) {
        ++report.published;
        std::optional<std::uint64_t> distance;
        bool uncertain = !branch.reaches(vote.data.slot) || branch.blocks.front()->slot <= vote.data.slot;
        for (const auto& [block, carried] : of_vote) {
            const Answer answer = carries(*carried, duty);
            // The last one found is the first one that has it.
            if (answer == Answer::kYes) distance = block->slot - vote.data.slot;
            uncertain = uncertain || answer == Answer::kUnknown;
        }
        if (!distance) {
            ++(uncertain ? report.unknown : report.missed);
            if (!uncertain) report.missed_by.add(duty.validator_index);
            continue;
        }
        ++report.included[*distance];
        if (head) ++(right_head ? report.head_right : report.head_wrong);
        if (target) ++(*target == vote.data.target.root ? report.target_right : report.target_wrong);
    }
}

bool InclusionBook::Carried::has(std::uint64_t place) const { return place < members && bit(votes, place); }

InclusionBook::Answer InclusionBook::carries(const Carried& carried, const beacon::AttesterDuty& duty) const {
    const auto ours = std::ranges::find(carried.committees, duty.committee_index.value);
    if (ours == carried.committees.end()) return Answer::kNo;
    const auto sizes = sizes_.find(epoch_of(carried.slot));
    if (sizes == sizes_.end()) return Answer::kUnknown;
    const std::vector<std::uint64_t> before{carried.committees.begin(), ours};
    const std::optional<std::uint64_t> start = sizes->second.sum(carried.slot.value % slots_per_epoch_, before);
    if (!start) return Answer::kUnknown;
    const std::uint64_t place = *start + duty.validator_committee_index;
    return carried.has(place) ? Answer::kYes : Answer::kNo;
}

std::size_t InclusionBook::count_in(const Block& block, Slot slot, const Open& open) const {
    std::set<ValidatorIndex> found;
    for (const Vote& vote : open.votes) {
        for (const Carried& carried : block.attestations) {
            if (carried.slot != slot || carried.data != vote.encoded) continue;
            for (const beacon::AttesterDuty& duty : vote.duties) {
                if (carries(carried, duty) == Answer::kYes) found.insert(duty.validator_index);
            }
        }
    }
    return found.size();
}

std::optional<IncludedAttestation> InclusionBook::first_in_chain() {
    for (const auto& [slot, open] : open_) {
        const Branch chain = branch(slot);
        learn_sizes(chain, epoch_of(slot));
        for (std::size_t i = chain.blocks.size(); i-- > 0;) {
            const std::size_t validators = count_in(*chain.blocks[i], slot, open);
            if (validators > 0) return IncludedAttestation{slot, validators, chain.blocks[i]->slot, chain.roots[i]};
        }
    }
    return std::nullopt;
}

bool InclusionBook::has_news(Slot slot, const Open& open, const Branch& chain) {
    for (std::size_t i = 0; i < chain.blocks.size(); ++i) {
        if (chain.roots[i] == open.judged_at) return false;
        const std::vector<Carried>& attestations = chain.blocks[i]->attestations;
        if (std::ranges::find(attestations, slot, &Carried::slot) != attestations.end()) return true;
    }
    return true;
}

std::vector<SlotInclusion> InclusionBook::latest(Slot since) {
    // An attestation for a block that we saw in the chain and that has left it says nothing about this instance.
    const auto reorged_out = [this](const Vote& vote) {
        const auto block = blocks_.find(vote.data.beacon_block_root);
        if (block == blocks_.end()) return false;
        // The blocks that would tell may not have been fetched.
        return branch(block->second.slot).at(block->second.slot).value_or(block->first) != block->first;
    };
    std::vector<SlotInclusion> slots;
    for (auto entry = open_.rbegin(); entry != open_.rend() && entry->first >= since; ++entry) {
        const Slot slot = entry->first;
        const Branch chain = branch(slot);
        if (!has_news(slot, entry->second, chain)) continue;
        const auto later = std::ranges::count_if(chain.blocks, [slot](const Block* block) { return block->slot > slot; });
        const std::optional<Root>& own = entry->second.block;
        const bool never_seen = own && !entry->second.block_was_head && chain.at(slot).value_or(*own) != *own;
        const bool block_lost = never_seen || entry->second.proposal_failed;
        if (later == 0 || entry->second.votes.empty()) {
            if (own || block_lost) slots.push_back({slot, 0, 0, 0, block_lost});
            continue;
        }
        learn_sizes(chain, epoch_of(slot));
        InclusionReport found;
        const Branch since_target = branch(first_slot_of(slot));
        for (const Vote& vote : entry->second.votes) count(found, vote, since_target);
        // A wrong target is penalised like a miss. In an epoch's first slot, a late block gives the whole network one.
        const std::size_t included = found.included_count() - (slot == first_slot_of(slot) ? 0 : found.target_wrong);
        const bool reorged = std::ranges::any_of(entry->second.votes, reorged_out);
        if (included == 0 && (found.unknown > 0 || reorged)) continue;
        const std::size_t published = reorged ? included : found.published - found.unknown;
        slots.push_back({slot, published, static_cast<std::size_t>(later), included, block_lost});
        count_all_validators(slots.back(), since_target);
        // The network's votes are compared by block only, so a wrong payload status must not count for ours.
        const auto other_block = [&](const Vote& vote) { return since_target.at(slot) != vote.data.beacon_block_root; };
        if (std::ranges::any_of(entry->second.votes, other_block))
            slots.back().wrong_head = std::min(included, found.head_wrong);
        entry->second.judged_at = later >= 2 && found.unknown == 0 ? std::optional{chain.roots.front()} : std::nullopt;
    }
    return slots;
}

// What nobody will ask for any more, and what no chain has.
void InclusionBook::forget(Slot now) {
    if (examine_from_ > now + 1) examine_from_ = now;  // the clock was set back
    const Slot first = std::min(first_slot_of(now), first_needed().value_or(now));
    const Slot oldest{first.value - std::min(first.value, slots_per_epoch_)};
    std::erase_if(blocks_,
                  [&](const auto& entry) { return entry.second.slot < oldest || entry.second.slot > now + slots_per_epoch_; });
    std::erase_if(sizes_, [&](const auto& entry) { return entry.first < epoch_of(oldest); });
}

}  // namespace holdfast::validator
