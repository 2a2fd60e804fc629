#include "instance/signing/key_watch.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::instance {

namespace {

// A key that is back at its signer should not wait for the next slot.
constexpr int kKeyReviewsPerSlot = 4;

}  // namespace

KeyWatch::KeyWatch(Dependencies deps) : deps_{deps} {
    // A distributed validator's keys are those of its cluster lock.
    if (deps_.settings.cluster_node.empty())
        file_ = StateDirectory{&deps_.files, deps_.settings.data_dir}.file(duties::kExpectedKeysFile);
}

Task<void> KeyWatch::load() {
    std::vector<duties::ExpectedKey> expected;
    if (file_.enabled()) {
        auto read = [data_dir = deps_.settings.data_dir] { return duties::read_expected_keys(data_dir); };
        Result<std::vector<duties::ExpectedKey>> stored = co_await file_.reader().run(std::move(read));
        if (stored) {
            expected = std::move(stored).value();
        } else {
            log_error(
                "Cannot tell whether keys have disappeared since the last start: {}. Compare `holdfast validators` with the "
                "keys that you expect",
                stored.error().message);
        }
    }
    // The operator has supplied these keys, even if they have never been loaded.
    for (const signing::KeystoreFault& fault : deps_.signer.keystore_faults()) {
        if (fault.key) expected.push_back({*fault.key, false});
    }
    std::ranges::stable_sort(expected, {}, &duties::ExpectedKey::key);
    expected.erase(std::ranges::unique(expected, {}, &duties::ExpectedKey::key).begin(), expected.end());
    deps_.states = duties::KeyStates{std::move(expected)};
}

void KeyWatch::store() const {
    if (!file_.enabled() || deps_.settings.check) return;
    file_.store([keys = deps_.states.expected()] { return duties::render_expected_keys(keys); });
}

duties::KeyInstruction KeyWatch::instruction_for(const duties::ExpectedKey& expected) const {
    const duties::KeyStatus status = deps_.registry.status(expected.key);
    const bool is_deleted = status == duties::KeyStatus::kDeleted || moved_.contains(expected.key);
    if (is_deleted || (expected.remote && deps_.signer.list_omits(expected.key))) return duties::KeyInstruction::kRemove;
    return status == duties::KeyStatus::kDisabled ? duties::KeyInstruction::kDisable : duties::KeyInstruction::kUse;
}

duties::AbsentKeys KeyWatch::on_loaded(const std::vector<PublicKey>& loaded) {
    const auto is_remote = [this](const PublicKey& key) {
        const duties::KeyLocation location = deps_.registry.location(key);
        return location != duties::KeyLocation::kFolder && location != duties::KeyLocation::kKeymanager;
    };
    const auto instruction = [this](const duties::ExpectedKey& expected) { return instruction_for(expected); };
    if (deps_.states.on_loaded(loaded, {is_remote, instruction}, deps_.clock.now())) store();
    review_signers();
    told_ = deps_.states.absent();
    return told_;
}

void KeyWatch::review_signers() {
    const RemoteSigners signers = deps_.signer.remote_signers();
    const protection::ChainIdentity& chain = deps_.settings.cluster->chain;
    const Duration epoch = chain.slot_duration * static_cast<std::int64_t>(chain.slots_per_epoch);
    deps_.states.on_signers(signers.unlisted_keys(), signers.all_respond(), epoch, deps_.clock.steady(), deps_.clock.now());
}

void KeyWatch::set_without_history(const std::map<PublicKey, std::string>& reasons) {
    std::set<PublicKey> keys;
    for (const auto& [key, reason] : reasons) keys.insert(key);
    history_reasons_ = reasons;
    deps_.states.set_without_history(std::move(keys));
    if (deps_.states.absent() != told_) deps_.connections.engine->take_keys();
}

// `holdfast keys delete` can remove nothing from a remote signer or a stopped instance, so its halt stands for the deletion.
void KeyWatch::follow_deletions() {
    const protection::HaltRecords& records = deps_.connections.engine->safety()->halts().records();
    if (std::exchange(halts_digest_, records.digest()) == halts_digest_) return;
    std::set<PublicKey> moved;
    for (const protection::HaltRecord* halt : records.active()) {
        if (halt->reason == protection::HaltReason::kMoved) moved.insert(halt->keys.begin(), halt->keys.end());
    }
    if (moved == moved_) return;
    moved_ = moved;
    deps_.signer.withhold_remote_keys(std::move(moved));
    deps_.connections.engine->look_at_keys();
}

void KeyWatch::forget_finished_keys() {
    const validator::Engine& engine = *deps_.connections.engine;
    std::set<PublicKey> finished;
    for (const auto& [key, state] : deps_.states.missing()) {
        if (state.loaded) continue;
        const std::optional<beacon::Validator> validator = engine.validators().find(key);
        const bool is_pending = validator && validator->status.starts_with("pending");
        if (engine.validators_updated() > state.since && !is_pending && !engine.has_duties(key)) finished.insert(key);
    }
    if (finished.empty()) return;
    // The deposit of such a key may still come.
    for (const signing::KeystoreFault& fault : deps_.signer.keystore_faults()) {
        if (fault.key && !engine.validators().find(*fault.key)) finished.erase(*fault.key);
    }
    if (finished.empty()) return;
    deps_.states.forget(finished);
    store();
}

Task<void> KeyWatch::run() {
    if (!deps_.settings.cluster_node.empty()) co_return;
    const Duration interval = deps_.settings.cluster->chain.slot_duration / kKeyReviewsPerSlot;
    for (;;) {
        follow_deletions();
        review_signers();
        forget_finished_keys();
        const bool has_returned = std::ranges::any_of(deps_.states.missing(), [this](const auto& entry) {
            return !entry.second.loaded && deps_.signer.has_remote_key(entry.first);
        });
        if (has_returned || deps_.states.absent() != told_) deps_.connections.engine->look_at_keys();
        const std::vector<PublicKey> missing = missing_with_duties();
        if (std::exchange(logged_missing_, missing.size()) < missing.size()) log_error("{}", describe_missing(missing));
        co_await sleep_until(deps_.clock, next_aligned_tick(deps_.clock.steady(), interval));
    }
}

// The check `halts` reports the halted ones.
std::vector<PublicKey> KeyWatch::missing_with_duties() const {
    std::vector<PublicKey> keys;
    const validator::Engine* engine = deps_.connections.engine;
    if (engine == nullptr || engine->safety() == nullptr) return keys;
    for (const auto& [key, state] : deps_.states.missing()) {
        if (engine->has_duties(key) && !engine->safety()->halts().halted(key)) keys.push_back(key);
    }
    return keys;
}

std::vector<signing::KeystoreFault> KeyWatch::open_faults() const {
    const validator::Engine* engine = deps_.connections.engine;
    std::vector<signing::KeystoreFault> faults = deps_.signer.keystore_faults();
    std::erase_if(faults, [&](const signing::KeystoreFault& fault) {
        if (!fault.key) return false;
        if (engine == nullptr || engine->safety() == nullptr) return true;
        return !deps_.states.missing().contains(*fault.key) || engine->safety()->halts().halted(*fault.key);
    });
    return faults;
}

std::string KeyWatch::describe_missing(const std::vector<PublicKey>& keys) const {
    const auto is_remote = [this](const PublicKey& key) { return deps_.states.missing().at(key).remote; };
    std::string where = "the keystores and the remote signers' lists";
    if (std::ranges::all_of(keys, is_remote)) where = "the remote signers' lists";
    if (std::ranges::none_of(keys, is_remote)) where = "the keystores";
    return count_text(keys.size(), "key of an active validator is", "keys of active validators are") + " missing from " +
           where + (keys.size() > 1 ? ", first " : ": ") + to_hex(keys.front());
}

void KeyWatch::add_checks(std::vector<validator::HealthCheck>& checks) const {
    if (!deps_.settings.cluster_node.empty()) return;
    const std::vector<PublicKey> missing = missing_with_duties();
    std::string problem = missing.empty() ? "" : describe_missing(missing);
    if (const std::vector<signing::KeystoreFault> faults = open_faults(); !faults.empty()) {
        problem += (problem.empty() ? "" : "; ") + count_text(faults.size(), "keystore") + " cannot be loaded" +
                   (faults.size() > 1 ? ", first " : ": ") + faults.front().reason;
    }
    checks.push_back({health::Check::kExpectedKeys, problem.empty(), problem.empty() ? "no key is missing" : problem});
    if (!deps_.settings.require_history) return;
    const std::set<PublicKey>& stopped = deps_.states.without_history();
    checks.push_back({health::Check::kHistory, stopped.empty(),
                      stopped.empty() ? "no key lacks its slashing-protection data"
                                      : count_text(stopped.size(), "key is", "keys are") +
                                            " stopped: " + history_reasons_.at(*stopped.begin())});
}

}  // namespace holdfast::instance
