#include "tests/world/installation/key_plan.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::world {

namespace {

// Instances read their settings and exchange their changes at least once a slot, and tell the beacon nodes in the next.
constexpr Time kPropagation = 2 * kSlotTime;

}  // namespace

std::vector<std::uint64_t> keys_in(const KeySet& keys) {
    std::vector<std::uint64_t> list;
    for (std::size_t key = 0, count = keys.count(); list.size() < count; ++key) {
        if (keys[key]) list.push_back(key);
    }
    return list;
}

KeySet first_keys(std::uint64_t count) { return ~(~KeySet{} << count); }

KeyPlan::KeyPlan(World& world, Hosts& hosts) : world_{world}, hosts_{hosts}, instances_(world.scenario.instances()) {
    for (std::uint64_t key = 0; key < world.scenario.keys; ++key) {
        recorded_fees_[key] = Scenario::fee_recipient(key);
        if (recorded_fees_[key] != default_fee) file_fees[key] = recorded_fees_[key];
    }
    world.scheduler().at(world.now(), [this] { tick(); });
}

std::uint64_t KeyPlan::fee_of(std::uint64_t key) const {
    if (api_fees.contains(key)) return api_fees.at(key);
    return file_fees.contains(key) ? file_fees.at(key) : default_fee;
}

bool KeyPlan::is_settled() const {
    return std::ranges::all_of(
        instances_, [](const Instance& one) { return one.has_settings && one.has_default_fee && one.has_api_changes; });
}

bool KeyPlan::settings_damaged(std::size_t instance, Time from) const {
    const bool in_folder = static_cast<FeeSource>(world_.scenario.fee_source) == FeeSource::kFolder;
    const DamagedFile file = in_folder ? DamagedFile::kFolderSettings : DamagedFile::kProposerSettings;
    return std::ranges::any_of(world_.scenario.faults, [&](const Fault& fault) {
        const bool damages = fault.kind == FaultKind::kEmptyFile || fault.kind == FaultKind::kMissingFile;
        return damages && fault.amount == static_cast<std::uint64_t>(file) && fault.hits(instance) &&
               fault.overlaps(from, world_.now());
    });
}

void KeyPlan::files_changed() {
    const bool new_default = std::exchange(recorded_default_fee_, default_fee) != default_fee;
    last_change_ = world_.now();
    for (std::size_t index = 0; index < instances_.size(); ++index) {
        Instance& instance = instances_[index];
        instance.folder.blur({folder, folder});
        instance.disabled.blur({disabled.at(index), disabled.at(index)});
        instance.has_settings = false;
        instance.has_default_fee = instance.has_default_fee && !new_default;
        ever_disabled_ |= disabled.at(index);
    }
    // An instance that a Keymanager change has not reached yet uses the file's address.
    for (const auto& [key, fee] : api_fees) {
        if (std::ranges::all_of(instances_, &Instance::has_api_changes)) break;
        const std::uint64_t of_file = file_fees.contains(key) ? file_fees.at(key) : default_fee;
        OpenAct{world_, Act::Kind::kFeeRecipient, 0, {key}, of_file}.finish(false);
        former_fees_[key].insert({fee, of_file});
        recorded_fees_[key] = 0;
    }
    record();
}

void KeyPlan::api_changed() {
    last_change_ = Time::max();
    for (Instance& instance : instances_) {
        instance.api.blur({api_keys, api_keys});
        instance.has_api_changes = false;
    }
    record();
}

void KeyPlan::api_confirmed(std::size_t instance, const KeySet& keys) {
    last_change_ = world_.now();
    instances_[instance].api.certain |= keys & api_keys;
    // A deletion is confirmed only when no instance can sign.
    for (Instance& any : instances_) any.api.possible &= ~keys | api_keys;
    record();
}

bool KeyPlan::on_start(std::size_t instance) {
    Instance& state = instances_[instance];
    const bool from_url = static_cast<FeeSource>(world_.scenario.fee_source) == FeeSource::kUrl;
    const bool readable =
        !settings_damaged(instance, world_.now()) && (!from_url || world_.active(FaultKind::kIsolate, instance) == nullptr);
    state.started = world_.now();
    state.folder = {folder & ~missing.at(instance), folder};
    state.has_default_fee = true;
    if (readable) {
        state.disabled = {disabled.at(instance), disabled.at(instance)};
        state.has_settings = state.has_settings_copy = true;
    }
    record();
    return state.has_settings_copy;
}

void KeyPlan::on_data_lost(std::size_t instance, bool restored) {
    Instance& state = instances_[instance];
    state.has_api_changes = state.has_settings = false;
    state.has_settings_copy = restored;
    state.api.certain.reset();
    state.disabled = {{}, ever_disabled_};
    state.disabled_at_peer = {{}, ever_disabled_};
    paired = paired && (restored || instances_.size() == 1 || world_.scenario.shared != 0);
    api_changes_lost = api_changes_lost || std::ranges::none_of(instances_, &Instance::has_api_changes);
    last_change_ = world_.now();
    for (const auto& [key, fees] : former_fees_) {
        for (const std::uint64_t fee : fees) OpenAct{world_, Act::Kind::kFeeRecipient, 0, {key}, fee}.finish(false);
        recorded_fees_[key] = 0;
    }
    open_fees_.clear();
    record();
}

bool KeyPlan::undisturbed(std::size_t instance) const {
    using enum FaultKind;
    const Time from = world_.now() - kPropagation;
    const auto disturbs = [&](FaultKind kind) { return world_.scenario.find(kind, instance, from, world_.now()) != nullptr; };
    return hosts_.instances.size() > instance && hosts_.instances[instance].running() && instances_[instance].started <= from &&
           last_change_ <= from && std::ranges::none_of(std::array{kFreeze, kIsolate, kCutPair, kLossy, kDelayed}, disturbs);
}

void KeyPlan::synchronize() {
    for (std::size_t index = 0; index < instances_.size(); ++index) {
        Instance& instance = instances_[index];
        if (instances_.size() > 1 && world_.scenario.shared == 0) instance.disabled_at_peer = instances_[1 - index].disabled;
        if (api_changes_lost || !paired) continue;
        instance.api = {api_keys, api_keys};
        instance.has_api_changes = true;
    }
    if (!is_settled()) return;
    for (const OpenAct& act : std::exchange(open_fees_, {})) act.finish();
}

void KeyPlan::tick() {
    const bool follows = static_cast<FeeSource>(world_.scenario.fee_source) != FeeSource::kFolder;
    std::size_t ready = 0;
    for (std::size_t index = 0; index < instances_.size(); ++index) {
        if (!undisturbed(index)) continue;
        ++ready;
        if (!follows || settings_damaged(index, world_.now() - kPropagation)) continue;
        // Enabling a key needs a restart.
        instances_[index].disabled.certain |= disabled.at(index);
        instances_[index].has_settings = true;
    }
    if (ready == instances_.size()) synchronize();
    record();
    world_.scheduler().at(world_.now() + kSlotTime, [this] { tick(); });
}

void KeyPlan::record_keys(std::size_t index) {
    Instance& instance = instances_[index];
    if (instances_.size() > 1) instance.disabled_at_peer.blur(instances_[1 - index].disabled);
    const Knowledge now{
        (instance.folder.certain | instance.api.certain) & ~instance.disabled.possible & ~instance.disabled_at_peer.possible,
        (instance.folder.possible | instance.api.possible) & ~instance.disabled.certain & ~instance.disabled_at_peer.certain};
    const Knowledge before = std::exchange(instance.recorded, now);
    const auto record = [&](Act::Kind kind, const KeySet& keys, bool confirmed) {
        if (keys.any()) OpenAct{world_, kind, bit_of(index), keys_in(keys)}.finish(confirmed);
    };
    record(Act::Kind::kLoadKeys, now.certain & ~before.certain, true);
    record(Act::Kind::kLoadKeys, now.possible & ~before.possible & ~now.certain, false);
    record(Act::Kind::kRemoveKeys, before.certain & ~now.certain & now.possible, false);
    record(Act::Kind::kRemoveKeys, before.possible & ~now.possible, true);
}

void KeyPlan::record_fees() {
    for (auto& [key, recorded] : recorded_fees_) {
        const std::uint64_t fee = fee_of(key);
        if (recorded == fee) continue;
        if (recorded != 0) former_fees_[key].insert(recorded);
        recorded = fee;
        open_fees_.emplace_back(world_, Act::Kind::kFeeRecipient, 0, std::vector{key}, fee);
    }
}

void KeyPlan::record() {
    for (std::size_t index = 0; index < instances_.size(); ++index) record_keys(index);
    record_fees();
}

}  // namespace holdfast::world
