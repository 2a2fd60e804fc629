#include "tests/world/chain_recorder.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/json_reader.hpp"
#include "simulator/attestation_json.hpp"
#include "simulator/replies.hpp"

namespace holdfast::world {

namespace {

// With a later first block, an epoch's first target is a matter of luck.
constexpr Time kLatestUsualBlock = std::chrono::milliseconds{3100};

std::uint64_t source_id_of(const ethereum::Checkpoint& source) { return mix(source.epoch.value, id_of(source.root)); }

std::uint64_t fee_recipient_of(const Address& address) {
    return address == address_of(address.bytes[0]) ? address.bytes[0] : kWrongFeeRecipient;
}

bool has_validator(const sim::Included& group, std::uint64_t key) {
    return std::ranges::find(group.validators, key) != group.validators.end();
}

Result<sim::Object> decode_body(const net::ServerRequest& request, const ethereum::schema::TypePtr& type) {
    const std::string& body = request.message.body;
    if (!type) return failure(ErrorCode::kMalformed, "this fork has no such block");
    if (sim::sends_ssz(request)) return sim::Object::make(type, sim::Bytes(body.begin(), body.end()));
    HOLDFAST_TRY(const Json::Value json, sim::parse_object(body));
    return sim::from_json(type, json);
}

}  // namespace

ChainRecorder::ChainRecorder(World& world, sim::Simulation& simulation, const Process& process)
    : world_{world}, simulation_{simulation}, chain_{simulation.chain()}, domains_{chain_.config()} {
    for (const sim::Block* block = &simulation.head(); block != nullptr; block = block->parent) {
        blocks_[id_of(block->root)] = {block, start_of(block->slot.value), {}};
    }
    chain_.on_block([this](const sim::Block& block, const sim::Inclusion& inclusion) { on_block(block, inclusion); });
    world.network().tap_servers([this, &process](Process& server, net::HttpHandler handler) -> net::HttpHandler {
        if (&server != &process) return handler;
        return
            [this, handler = std::move(handler)](net::ServerRequest request) { return observe(std::move(request), handler); };
    });
    if (world.scenario.has_spare_client() || world.scenario.find_split(Time{}, Time::max()) != nullptr) record_heads();
}

void ChainRecorder::record_heads() {
    constexpr Time kInterval = std::chrono::milliseconds{100};
    for (std::size_t node = 0; node < world_.scenario.node_count(); ++node) {
        const std::uint64_t head = id_of(simulation_.node(node).head().root);
        if (std::exchange(heads_[node], head) != head) world_.recording.node_heads.push_back({world_.now(), node, head});
    }
    world_.scheduler().at(world_.now() + kInterval, [this] { record_heads(); });
}

// Messages are recorded on arrival, whatever the node then does with them.
Task<net::Reply> ChainRecorder::observe(net::ServerRequest request, const net::HttpHandler& handler) {
    const Machine* machine = world_.network().machine_of_peer(request.peer);
    const std::size_t client = machine == nullptr ? kForeignSigner : world_.instance_on(*machine);
    const std::string& path = request.path;
    if (path == "/eth/v2/beacon/pool/attestations") record_attestations(request.message, client);
    if (path == "/eth/v2/beacon/blocks" || path == "/eth/v2/beacon/blinded_blocks") record_block(request, client);
    if (path == "/eth/v1/validator/prepare_beacon_proposer" && client != kForeignSigner)
        record_preparations(request.message, client);
    return handler(std::move(request));
}

void ChainRecorder::record_preparations(const net::HttpRequest& request, std::size_t instance) {
    JsonReader json{request.body};
    json.array([&] {
        Preparation made{world_.now(), instance};
        json.object([&](std::string_view name) {
            if (name == "validator_index") made.key = json.decimal();
            if (name == "fee_recipient") made.fee_recipient = fee_recipient_of(json.bytes<Address>());
        });
        const bool changed = std::exchange(prepared_[{instance, made.key}], made.fee_recipient) != made.fee_recipient;
        if (changed) world_.recording.preparations.push_back(made);
    });
}

void ChainRecorder::record_attestations(const net::HttpRequest& request, std::size_t signer) {
    if (request.body == "[]") return;  // a standby's probe publishes nothing
    if (signer != kForeignSigner) world_.recording.publications.at(signer).push_back(world_.now());
    // A client sends the same body to all of its nodes.
    if (std::exchange(last_body_[signer], request.body) == request.body) return;
    const auto attestations = sim::parse_attestations(request.body);
    if (!attestations) return world_.recording.errors.push_back("malformed attestations: " + attestations.error().message);
    for (const ethereum::SingleAttestation& attestation : attestations.value()) record(attestation, signer);
}

void ChainRecorder::record(const ethereum::SingleAttestation& attestation, std::size_t signer) {
    const std::uint64_t key = attestation.attester_index.value;
    const std::uint64_t data = index_of(attestation.data);
    if (attestation.signature != BeaconChain::sign(key, data_[data].signing_root)) {
        return world_.recording.invalid_signatures.push_back({world_.now(), signer});
    }
    if (!signed_.emplace(signer == kForeignSigner, key, data).second) return;
    world_.recording.attestations.push_back(describe(attestation.data, signer, key));
}

void ChainRecorder::record_block(const net::ServerRequest& request, std::size_t signer) {
    const bool gloas = net::find_header(request.message.headers, "eth-consensus-version") == "gloas";
    const ethereum::BlockTypes& types = simulation_.desk().types().at(gloas ? chain_.config().gloas_epoch : Epoch{0});
    const bool blinded = request.path.ends_with("blinded_blocks");
    const bool with_contents = !blinded && !gloas;
    const auto& full = with_contents ? types.signed_block_contents : types.signed_block;
    const Result<sim::Object> object = decode_body(request, blinded ? types.signed_blinded_block : full);
    if (!object) return world_.recording.errors.push_back("malformed block: " + object.error().message);
    if (!with_contents) return record(object.value(), signer);
    record(sim::Object{types.signed_block, sim::copy(object.value().find({"signed_block"}))}, signer);
}

void ChainRecorder::record(const sim::Object& signed_block, std::size_t signer) {
    const sim::Part message = signed_block.find({"message"});
    const Root root = hash_tree_root(*message.type, message.bytes);
    const sim::Offer* offer = simulation_.desk().proposals().find(root);
    constexpr std::string_view kUnknown = "a signed block is not one that a beacon node produced";
    if (offer == nullptr) return world_.recording.errors.push_back(std::string{kUnknown});
    const Epoch epoch = chain_.config().epoch_of(offer->slot);
    const std::uint64_t key = offer->proposer.value;
    const Root signed_root = domains_.signing_root(root, sim::Purpose::kProposer, epoch);
    if (signed_block.find({"signature"}).as_bytes<Signature>() != BeaconChain::sign(key, signed_root)) {
        return world_.recording.invalid_signatures.push_back({world_.now(), signer});
    }
    const auto same = [&](const Recording::Block& block) { return block.root == id_of(root) && block.instance == signer; };
    if (std::ranges::none_of(world_.recording.blocks, same)) world_.recording.blocks.push_back(describe_block(root, signer));
}

Recording::Block ChainRecorder::describe_block(const Root& root, std::size_t instance) const {
    const sim::Offer* offer = simulation_.desk().proposals().find(root);
    HOLDFAST_ASSERT(offer != nullptr);
    const bool from_builder =
        chain_.config().epoch_of(offer->slot) >= chain_.config().gloas_epoch ? !offer->forged.envelope : offer->blinded;
    const std::size_t maker = world_.scenario.is_cluster() ? offer->node / world_.scenario.nodes[0] : instance;
    return {world_.now(), instance, offer->proposer.value, offer->slot.value, id_of(root), fee_recipient_of(offer->payee),
            from_builder, maker};
}

void ChainRecorder::on_block(const sim::Block& block, const sim::Inclusion& inclusion) {
    const std::uint64_t slot = block.slot.value;
    const bool by_client = simulation_.desk().proposals().find(block.root) != nullptr;
    const Time after = block.branch == 0 ? publications_[slot] : std::chrono::milliseconds{simulation_.options().block_ms};
    KnownBlock& known = blocks_[id_of(block.root)];
    known = {&block, by_client ? world_.now() : start_of(slot) + after, inclusion};
    if (block.branch == 0) slots_[slot].valid_blocks.push_back(&known);
    if (!world_.tracing) return;
    std::string text = std::string{block.branch == 0 ? "" : "invalid "} + "block " + to_short_hex(block.root) + " on slot " +
                       to_string(block.parent->slot) + (by_client ? ", ours" : "");
    for (const sim::Included& group : inclusion) {
        if (group.validators.empty()) continue;
        text += "; " + std::to_string(group.validators.size()) + " of our attestations of slot " + to_string(group.data.slot);
    }
    world_.scheduler().at(known.time, [this, text] { world_.trace("chain", text); });
}

void ChainRecorder::note_head(std::uint64_t slot) {
    slots_[slot].head = &simulation_.head();
    world_.recording.justified[slot] = chain_.attestation_data(simulation_.head(), Slot{slot}).source.epoch.value;
}

void ChainRecorder::note_pool(std::uint64_t slot) {
    if (SlotFacts& facts = slots_[slot]; facts.head != nullptr) {
        sim::SyncBook& sync = simulation_.desk().sync();
        for (const auto& [key, subcommittees] : sync.members(Slot{slot})) {
            if (key < world_.scenario.keys)
                facts.sync_messages[key] = sync.close_messages(Slot{slot}, facts.head->root, {key}).right != 0;
        }
    }
    const auto& pool = simulation_.ledger().pool().by_slot();
    const auto groups = pool.find(Slot{slot});
    if (groups == pool.end()) return;
    for (const sim::DataVotes& group : groups->second) {
        if (chain_.find(group.data.beacon_block_root)->branch == 0)
            slots_[slot].gossiped.push_back({group.data, group.validators});
    }
}

Root ChainRecorder::signing_root(const ethereum::AttestationData& data) const {
    return domains_.signing_root(sim::root_of(data), sim::Purpose::kAttester, data.target.epoch);
}

std::uint64_t ChainRecorder::index_of(const ethereum::AttestationData& data) {
    if (!data_.empty() && data_.back().data == data) return data_.size() - 1;
    const auto [entry, is_new] = data_by_root_.try_emplace(sim::root_of(data), data_.size());
    if (is_new) data_.push_back({data, signing_root(data)});
    return entry->second;
}

Recording::Attestation ChainRecorder::describe(const ethereum::AttestationData& data, std::size_t instance, std::uint64_t key) {
    Recording::Attestation made{world_.now(),  instance, key, data.slot.value, data.source.epoch.value, data.target.epoch.value,
                                index_of(data)};
    made.source_id = source_id_of(data.source);
    made.head = id_of(data.beacon_block_root);
    return made;
}

void ChainRecorder::place(Recording::Attestation& attestation) const {
    const ethereum::AttestationData& data = data_.at(attestation.data).data;
    const sim::Block* voted = chain_.find(data.beacon_block_root);
    if (voted == nullptr) return;
    attestation.abandoned = !is_final(*voted);
    const sim::Block* target = chain_.find(data.target.root);
    if (voted->branch == 0 || target == nullptr) return;
    const sim::Block* source = chain_.find(data.source.root);
    const sim::Block& valid = *final_.at(std::min<std::size_t>(attestation.slot, final_.size() - 1));
    // A valid chain that has no block in the epoch yet may still justify what the source says.
    const bool unjustified =
        valid.state.epoch == data.target.epoch && data.source.epoch > valid.state.finality.current_justified.epoch;
    attestation.invalid_checkpoint = target->branch != 0 || (source != nullptr && source->branch != 0) || unjustified;
}

std::vector<std::uint64_t> ChainRecorder::foreign_keys(const sim::Inclusion& inclusion) {
    std::vector<std::uint64_t> keys;
    for (const sim::Included& group : inclusion) {
        if (group.validators.empty()) continue;
        const std::uint64_t data = index_of(group.data);
        for (const std::uint64_t key : group.validators) {
            if (signed_.contains({true, key, data}) && !signed_.contains({false, key, data})) keys.push_back(key);
        }
    }
    return keys;
}

void ChainRecorder::complete() {
    Recording& recording = world_.recording;
    final_.resize(slot_at(world_.now()) + 1);
    const sim::Block* last = &simulation_.head();
    for (std::uint64_t slot = final_.size(); slot-- > 0;) {
        last = &chain_.ancestor(*last, Slot{slot});
        final_[slot] = last;
    }
    for (const auto& [id, known] : blocks_) {
        const sim::Block& block = *known.block;
        recording.chain[id] = {known.time,
                               block.slot.value,
                               block.parent == nullptr ? 0 : id_of(block.parent->root),
                               is_final(block),
                               foreign_keys(known.inclusion),
                               block.participation};
        recording.chain[id].invalid = block.branch != 0;
        if (!world_.scenario.has_spare_client()) continue;
        for (const sim::Included& group : known.inclusion) {
            for (const std::uint64_t key : group.validators)
                recording.chain[id].attestations.emplace(key, index_of(group.data));
        }
    }
    for (Recording::Attestation& attestation : recording.attestations) place(attestation);
    const std::uint64_t end = std::min(world_.scenario.end_slot(), slot_at(world_.now()));
    for (std::uint64_t slot = world_.scenario.first_slot(); slot < end; ++slot) {
        if (final_[slot]->slot.value == slot) recording.block_slots.push_back(slot);
        add_proposal_duty(slot);
        add_attestation_duties(slot);
        add_sync_duties(slot);
    }
    for (std::uint64_t slot = world_.scenario.install_slot() + 1; slot < final_.size(); ++slot)
        recording.slots[slot] = duties_of(slot);
}

Recording::SlotDuties ChainRecorder::duties_of(std::uint64_t slot) const {
    const Scenario& scenario = world_.scenario;
    const sim::Block& head = *final_[slot];
    const Epoch epoch{scenario.epoch_of(slot)};
    Recording::SlotDuties duties;
    duties.has_block = head.slot.value == slot;
    duties.lacks_payload = duties.has_block && scenario.is_gloas(slot) && !head.payload;
    if (const std::uint64_t key = simulation_.desk().proposer(head, Slot{slot}).value; key < scenario.keys)
        duties.proposer = key;
    for (const std::uint64_t key : chain_.committees(head, epoch).attesters(Slot{slot})) duties.attesters.push_back({key});
    const std::uint64_t end = std::min<std::uint64_t>(final_.size(), (epoch.value + 2) * scenario.epoch_slots());
    for (std::uint64_t later = slot + 1; later < end; ++later) {
        if (final_[later]->slot.value != later) continue;
        for (const sim::Included& group : blocks_.at(id_of(final_[later]->root)).inclusion) {
            for (Recording::SlotDuties::Attester& attester : duties.attesters) {
                if (attester.included_slot == 0 && group.data.slot.value == slot && has_validator(group, attester.key))
                    attester = {attester.key, later, group.data.target == chain_.target(head, epoch)};
            }
        }
    }
    return duties;
}

bool ChainRecorder::has_late_block(std::uint64_t slot) const {
    const auto late = [slot](const KnownBlock* known) { return known->time > start_of(slot) + kLatestUsualBlock; };
    return std::ranges::any_of(slots_.at(slot).valid_blocks, late);
}

// The other validators voted for the final chain's head.
bool ChainRecorder::has_clear_head(std::uint64_t slot) const {
    return slots_.at(slot).head == final_[slot] && !has_late_block(slot);
}

void ChainRecorder::add_sync_duties(std::uint64_t slot) {
    if (!has_clear_head(slot)) return;
    for (const auto& [key, done] : slots_.at(slot).sync_messages)
        world_.recording.head_votes.push_back({slot, key, id_of(final_[slot]->root), true, done});
}

void ChainRecorder::add_proposal_duty(std::uint64_t slot) {
    const SlotFacts& facts = slots_.at(slot);
    const std::uint64_t key = simulation_.desk().proposer(*final_[slot], Slot{slot}).value;
    const bool has_block = final_[slot]->slot.value == slot;
    if (key >= world_.scenario.keys) return;
    const bool done = has_block && (!world_.scenario.is_gloas(slot) || final_[slot]->payload);
    const bool orphaned = !has_block && (!is_final(*facts.head) || !facts.valid_blocks.empty());
    Recording& recording = world_.recording;
    (orphaned ? recording.orphaned_proposals : recording.duties).push_back({slot, key, true, done, 0, 0, has_block ? slot : 0});
}

void ChainRecorder::add_attestation_duties(std::uint64_t slot) {
    const SlotFacts& facts = slots_.at(slot);
    const Epoch epoch{slot / world_.scenario.epoch_slots()};
    const sim::Block& head = *final_[slot];
    const ethereum::Checkpoint target = chain_.target(head, epoch);
    const bool race = slot % world_.scenario.epoch_slots() == 0 && has_late_block(slot);
    if (race || chain_.target(*facts.head, epoch) != target) return;

    std::optional<ethereum::Checkpoint> source;                        // of the other validators
    std::map<std::uint64_t, std::pair<std::uint64_t, bool>> included;  // by key: in which slot, and with the right target
    std::set<std::uint64_t> right_heads;                               // keys
    for (std::uint64_t later = slot + 1;
         later < std::min<std::uint64_t>(final_.size(), slot + 2 * world_.scenario.epoch_slots()); ++later) {
        if (final_[later]->slot.value != later) continue;
        for (const sim::Included& group : blocks_.at(id_of(final_[later]->root)).inclusion) {
            if (group.data.slot.value != slot) continue;
            if (group.data.beacon_block_root == head.root) right_heads.insert(group.validators.begin(), group.validators.end());
            if (group.others > 0) source = group.data.source;
            for (const std::uint64_t key : group.validators) included.try_emplace(key, later, group.data.target == target);
        }
    }
    if (!source) return;
    for (const std::uint64_t key : chain_.committees(head, epoch).attesters(Slot{slot})) {
        const auto [where, done] = included[key];
        const auto right = [&](const sim::Included& group) {
            return group.data.source == *source && group.data.target == target && has_validator(group, key);
        };
        // It was right and in time, but the blocks were full.
        if (where == 0 && std::ranges::any_of(facts.gossiped, right)) continue;
        world_.recording.duties.push_back({slot, key, false, done, source->epoch.value, id_of(target.root), where});
        if (has_clear_head(slot))
            world_.recording.head_votes.push_back({slot, key, id_of(head.root), false, right_heads.contains(key)});
    }
}

}  // namespace holdfast::world
