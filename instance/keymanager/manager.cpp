#include "instance/keymanager/manager.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/this_coro.hpp>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>

#include "healthcheck/sight.hpp"
#include "shared/base/log.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/text.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/bound.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::keymanager {

namespace {

constexpr const char* kImported = "imported";
constexpr const char* kDuplicate = "duplicate";
constexpr const char* kDeleted = "deleted";
constexpr const char* kNotActive = "not_active";
constexpr const char* kNotFound = "not_found";
constexpr const char* kError = "error";
constexpr const char* kDisabled =
    "a settings file disables this key (enabled = false, or another client's equivalent); remove that setting and "
    "restart the instance to use the key";
constexpr const char* kHaltedKey = "this key is halted at the protectors and cannot sign; first run holdfast protection lift ";
constexpr const char* kFutureHistory =
    "the slashing-protection data has an attestation or block in the future, which would block signing until then; if it "
    "is correct, import the file with holdfast protection import --allow-future";
constexpr const char* kNoHistoryEntry =
    "warning: slashing_protection has no entry for this key; if it has signed elsewhere, it can be slashed";
// Decryption has a lower priority than the pool's other work.
constexpr std::size_t kDecryptionPriority = WorkerPool::kMiddle + 1;
// A retired instance with a more recent heartbeat is considered alive.
constexpr Duration kRetiredHeartbeatAge = std::chrono::minutes{1};

void add_applied_entries(KeyRegistry& registry, const ManagerHooks& hooks, const std::vector<PublicKey>& keys) {
    if (!hooks.applied_entry) return;
    for (const PublicKey& key : keys) {
        const signing::KeySettings entry = hooks.applied_entry(key);
        if (!entry.empty() && registry.allows(key)) registry.add_applied_entry(key, entry);
    }
}

}  // namespace

// The keystores of one request, shared with the threads that decrypt them.
struct Manager::Decryption {
    std::vector<EncryptedKey> sealed;
    std::vector<std::unique_ptr<Result<DecryptedKey>>> opened{};  // in the same order
    ImportedSettings settings{};
    std::string caller{};
    std::atomic<bool> cancelled{false};

    explicit Decryption(std::vector<EncryptedKey> keys) : sealed{std::move(keys)}, opened(sealed.size()) {}
};

// Skips the remaining decryptions when the request is cancelled at shutdown.
struct Manager::CancelGuard {
    std::shared_ptr<Decryption> decryption;
    explicit CancelGuard(std::shared_ptr<Decryption> of) : decryption{std::move(of)} {}
    CancelGuard(const CancelGuard&) = delete;
    CancelGuard& operator=(const CancelGuard&) = delete;
    ~CancelGuard() { decryption->cancelled = true; }
};

Manager::Manager(ManagerDependencies deps, KeyFiles files, ManagerHooks hooks)
    : deps_{std::move(deps)}, files_{std::move(files)}, hooks_{std::move(hooks)}, key_registry_{deps_.instance} {}

bool Manager::apply_edited_options(bool synchronized) {
    const ChangeLog::Settings defaults_before{key_registry_.choice(kDefaultsKey)};
    const AlarmValues alarms_before = alarms_in_effect();
    const std::vector<Setting> applied = key_registry_.apply_edits(synchronized);
    for (const Setting setting : applied)
        log_warn("The edited option for {} replaces the value from `holdfast set`, at both instances of a pair",
                 to_string(setting));
    const std::vector<std::string> alarms = key_registry_.apply_alarm_edits(synchronized);
    for (const std::string& name : alarms)
        log_warn("The edited option {} replaces the value from `holdfast set`, at both instances of a pair", name);
    ChangeLog log{"an edit of the options"};
    log.add_stored(kDefaultsKey, defaults_before, {key_registry_.choice(kDefaultsKey)});
    log.add_alarms(alarms_before, alarms_in_effect());
    log.write();
    return !applied.empty() || !alarms.empty();
}

Result<signing::LoadedKeys> Manager::begin(bool read_only) {
    read_only_ = read_only;
    HOLDFAST_TRY(key_registry_, files_.load_registry(deps_.instance));
    const std::uint64_t loaded = key_registry_.changes();
    key_registry_.record_options(deps_.options, deps_.option_dates);
    key_registry_.record_options(deps_.alarm_options);
    apply_edited_options(false);
    for (const Setting setting : kSettings) {
        const signing::KeySettings stored = only(setting, key_registry_.choice(kDefaultsKey));
        if (!stored.empty() && stored != only(setting, deps_.options))
            log_info("The default {} comes from `holdfast set`, and differs from this instance's options", to_string(setting));
    }
    if (!read_only) {
        const Result<void> written = writer_.begin(loaded);
        if (!written) log_warn("{}", written.error().message);
        files_.remove_deleted(key_registry_);
    }
    unlisted_ = files_.unlisted_keys(key_registry_);
    if (!unlisted_.empty()) log_warn("{}", unlisted_keystores());
    HOLDFAST_TRY(signing::KeystoreLoad load, files_.load_keys(key_registry_, !read_only));
    for (signing::KeystoreFault& fault : load.faults) {
        log_error("Cannot load a key that was imported through the Keymanager API: {}", fault.reason);
        if (fault.key) damaged_.emplace(*fault.key, std::move(fault.reason));
    }
    return std::move(load.loaded);
}

bool Manager::has_keystore(const PublicKey& key) const {
    const KeyRow* row = key_registry_.find(key);
    return row != nullptr && row->state == KeyState::kUsed && !row->remote;
}

std::string Manager::unlisted_keystores() const {
    std::vector<PublicKey> keys = unlisted_;
    std::erase_if(keys, [this](const PublicKey& key) { return key_registry_.find(key) != nullptr; });
    if (keys.empty()) return {};
    return count_text(keys.size(), "keystore has", "keystores have") +
           " no record of a completed import and will not sign, such as " + files_.keystore_of(keys.front()).string() +
           "; repeat the import, or move the files away and restart";
}

std::map<PublicKey, std::string> Manager::remote_keys() const {
    std::map<PublicKey, std::string> keys;
    for (const PublicKey& key : key_registry_.in_state(KeyState::kUsed)) {
        const KeyRow* row = key_registry_.find(key);
        if (row->remote) keys.emplace(key, row->url);
    }
    return keys;
}

void Manager::record_applied_entries() { add_applied_entries(key_registry_, hooks_, key_registry_.in_state(KeyState::kUsed)); }

ChangeLog::Settings Manager::settings_of(const PublicKey& key) const {
    return {key_registry_.choice(key), hooks_.effective ? hooks_.effective(key) : signing::KeySettings{}};
}

void Manager::notify_changed(bool keys, bool choices) {
    if (keys) std::erase_if(damaged_, [this](const auto& one) { return !has_keystore(one.first); });
    if (keys && hooks_.on_keys) hooks_.on_keys();
    if (choices && hooks_.on_settings) hooks_.on_settings();
    changed_.notify_all();
}

void Manager::notify_settings_changed(const std::vector<PublicKey>& keys) {
    if (!hooks_.on_key_settings || std::ranges::contains(keys, kDefaultsKey)) return notify_changed(false, true);
    hooks_.on_key_settings(keys);
    changed_.notify_all();
}

void Manager::notify_keys_changed(const std::vector<PublicKey>& keys) {
    add_applied_entries(key_registry_, hooks_, keys);
    notify_settings_changed(keys);
    notify_changed(true, false);
}

// Renders the rows only after taking the lock, so that the last write contains every change.
Task<Result<void>> Manager::save() {
    unsaved_ = true;
    while (saving_.locked) co_await saving_.released.wait();
    const TaskLock lock{saving_};
    const std::uint64_t changes = key_registry_.changes();
    Result<void> written = co_await writer_.save();
    if (written && changes == key_registry_.changes()) unsaved_ = false;
    co_return written;
}

Task<void> Manager::decrypt_one(WorkerPool& workers, std::shared_ptr<Decryption> decryption, std::size_t which) {
    auto work = [decryption, which] {
        if (decryption->cancelled)
            return std::make_unique<Result<DecryptedKey>>(failure(ErrorCode::kCancelled, "the instance is stopping"));
        return std::make_unique<Result<DecryptedKey>>(open_key(decryption->sealed[which]));
    };
    decryption->opened[which] = co_await workers.run(std::move(work), kDecryptionPriority);
}

Task<Result<std::vector<Record>>> Manager::parse_history(std::string history) {
    if (history.empty()) co_return std::vector<Record>{};
    auto work = [history = std::move(history), root = deps_.chain.genesis_validators_root]() mutable {
        history.reserve(history.size() + kJsonPaddingBytes);  // or the parser would hold a copy
        return std::optional{protection::parse_interchange(history, root)};
    };
    auto parsed = co_await deps_.workers.run(std::move(work));
    co_return std::move(*parsed);
}

Task<Manager::Enrolment> Manager::enrol(std::vector<PublicKey> keys, std::vector<Record> history) {
    Enrolment enrolment;
    Problems& problems = enrolment.problems;
    const auto fail_all = [&keys, &problems](const Error& error) {
        for (const PublicKey& key : keys) problems.emplace(key, error.message);
    };
    const Result<std::set<PublicKey>> halted = co_await deps_.protectors.halted();
    if (!halted) {
        fail_all(halted.error());
        co_return enrolment;
    }
    const std::set<PublicKey> imported{keys.begin(), keys.end()};
    std::erase_if(history, [&imported](const Record& record) { return !imported.contains(record.key); });
    const auto findings = protection::check_import(keys, history, halted.value(), deps_.chain, deps_.clock.now());
    for (const PublicKey& key : findings.halted) problems.emplace(key, kHaltedKey + to_hex(key));
    for (const protection::FutureRecord& record : findings.future) problems.emplace(record.key, kFutureHistory);
    for (const PublicKey& key : findings.uncovered) {
        enrolment.uncovered.insert(key);
        history.push_back({key, {}});  // an empty record enrols the key
    }
    std::erase_if(history, [&problems](const Record& record) { return problems.contains(record.key); });
    if (history.empty()) co_return enrolment;
    const Result<void> stored = co_await deps_.protectors.enrol(std::move(history));
    if (!stored) fail_all(stored.error());
    co_return enrolment;
}

Task<Result<void>> Manager::store(std::vector<signing::KeyToStore> keys, std::shared_ptr<const void> owner) {
    static constexpr std::size_t kBatch = KeyFiles::kKeysPerWrite;
    const std::size_t batches = (keys.size() + kBatch - 1) / kBatch;
    return deps_.disk.writer().try_each(
        batches, [files = files_, keys = std::move(keys), owner = std::move(owner)](std::size_t i) {
            return files.store(std::span{keys}.subspan(i * kBatch, std::min(kBatch, keys.size() - i * kBatch)));
        });
}

// Writes the rows last: a keystore without a row does not sign.
Task<Result<void>> Manager::use(std::shared_ptr<Decryption> decryption, std::vector<std::size_t> which) {
    std::vector<signing::KeyToStore> secrets;
    for (const std::size_t i : which) {
        const DecryptedKey& opened = decryption->opened[i]->value();
        secrets.push_back({opened.secret.view(), opened.key});
    }
    std::shared_ptr<const void> owner = decryption;
    const Result<void> stored = co_await store(std::move(secrets), std::move(owner));
    HOLDFAST_CO_TRY(stored);
    signing::LoadedKeys loaded;
    std::vector<PublicKey> new_keys;  // the others had a damaged keystore
    ChangeLog log{decryption->caller};
    for (const std::size_t i : which) {
        const DecryptedKey& opened = decryption->opened[i]->value();
        KeyRow row{KeyState::kUsed, false, {}, opened.path, {}};
        if (has_keystore(opened.key)) {
            row = *key_registry_.find(opened.key);
        } else {
            new_keys.push_back(opened.key);
        }
        if (decryption->settings.contains(opened.key)) row.imported = decryption->settings.at(opened.key);
        log.add_state(opened.key, key_registry_.find(opened.key), row.state);
        if (row.imported) log.add(opened.key, {}, *row.imported);
        key_registry_.put(opened.key, std::move(row), deps_.clock.now());
        loaded.vault.add(opened.secret.view());
        loaded.keys.push_back(opened.key);
    }
    const Result<void> saved = co_await save();
    if (saved) {
        for (const PublicKey& key : loaded.keys) damaged_.erase(key);
        hooks_.add(loaded);
        log.write();
    } else {
        for (const PublicKey& key : new_keys)
            key_registry_.put(key, KeyRow{KeyState::kGone, false, {}, {}, {}}, deps_.clock.now());
        // Otherwise the write could succeed later, and a restart would sign with keys whose import was refused.
        writer_.store();
    }
    notify_keys_changed(loaded.keys);
    co_return saved;
}

Task<std::vector<Status>> Manager::import_keystores(std::vector<EncryptedKey> keys, std::string history,
                                                    ImportedSettings settings, std::string caller) {
    while (changing_.locked) co_await changing_.released.wait();
    const TaskLock lock{changing_};
    std::vector<Status> statuses(keys.size());
    const bool has_history = !history.empty();
    Result<std::vector<Record>> records = co_await parse_history(std::move(history));
    if (!records) {
        const Status wrong{kError, "slashing_protection: " + records.error().message + "; nothing was imported"};
        std::ranges::fill(statuses, wrong);
        co_return statuses;
    }
    const auto decryption = std::make_shared<Decryption>(std::move(keys));
    decryption->settings = std::move(settings);
    decryption->caller = std::move(caller);
    const CancelGuard cancel_guard{decryption};
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < statuses.size(); ++i) group.spawn("open keystore", decrypt_one(deps_.workers, decryption, i));
    co_await group.join();

    std::map<PublicKey, std::size_t> fresh;  // with their index in the request
    std::map<PublicKey, std::size_t> present;
    std::vector<PublicKey> fresh_keys;
    for (std::size_t i = 0; i < statuses.size(); ++i) {
        const Result<DecryptedKey>& opened = *decryption->opened[i];
        const bool is_present = opened && uses(opened.value().key) && !damaged_.contains(opened.value().key);
        if (!opened) {
            statuses[i] = {kError, opened.error().message};
        } else if (disabled(opened.value().key)) {
            statuses[i] = {kError, kDisabled};
        } else if (is_present || !fresh.emplace(opened.value().key, i).second) {
            statuses[i] = {kDuplicate, {}};
            if (is_present) present.emplace(opened.value().key, i);
        } else {
            fresh_keys.push_back(opened.value().key);
        }
    }
    // The slashing-protection data of a duplicate is imported too: the first request may have lacked it.
    for (const Record& one : records.value()) {
        if (present.contains(one.key) && (one.record.attestation || one.record.block)) fresh_keys.push_back(one.key);
    }
    if (fresh_keys.empty()) co_return statuses;
    const Enrolment enrolment = co_await enrol(std::move(fresh_keys), std::move(records).value());
    const Problems& problems = enrolment.problems;
    for (const auto& [key, index] : present) {
        if (problems.contains(key)) statuses[index] = {kError, problems.at(key)};
    }
    std::vector<std::size_t> which;
    for (const auto& [key, index] : fresh) {
        const auto problem = problems.find(key);
        if (problem == problems.end()) {
            which.push_back(index);
        } else {
            statuses[index] = {kError, problem->second};
        }
    }
    if (which.empty()) co_return statuses;
    const Result<void> used = co_await use(decryption, which);
    for (const std::size_t index : which) {
        statuses[index] = used ? Status{kImported, {}} : Status{kError, used.error().message};
    }
    if (!used) co_return statuses;
    std::vector<PublicKey> unprotected;
    for (const PublicKey& key : enrolment.uncovered) {
        if (problems.contains(key)) continue;
        unprotected.push_back(key);
        // New validators have no slashing-protection data at all. Data that lacks a key suggests the wrong export.
        if (has_history) statuses[fresh.at(key)].message = kNoHistoryEntry;
    }
    if (!unprotected.empty()) {
        log_warn(
            "{} keys were imported without slashing-protection data, first {}: if they have signed elsewhere, they can be "
            "slashed",
            unprotected.size(), to_hex(unprotected.front()));
    }
    co_return statuses;
}

Task<std::vector<Status>> Manager::import_remote(std::vector<RemoteKey> keys, std::string caller) {
    while (changing_.locked) co_await changing_.released.wait();
    const TaskLock lock{changing_};
    std::vector<Status> statuses(keys.size());
    std::map<PublicKey, std::size_t> fresh;
    std::vector<PublicKey> fresh_keys;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        const Result<PublicKey> key = parse_hex<PublicKey>(keys[i].pubkey);
        const Result<void> url = keys[i].url.empty() ? Result<void>{success()} : net::check_url(keys[i].url);
        if (!key) {
            statuses[i] = {kError, "pubkey: expected 0x and 96 hexadecimal digits"};
        } else if (!url) {
            statuses[i] = {kError, "url: " + url.error().message};
        } else if (disabled(key.value())) {
            statuses[i] = {kError, kDisabled};
        } else if (uses(key.value()) || !fresh.emplace(key.value(), i).second) {
            statuses[i] = {kDuplicate, {}};
        } else {
            fresh_keys.push_back(key.value());
        }
    }
    if (fresh.empty()) co_return statuses;
    const Enrolment enrolment = co_await enrol(std::move(fresh_keys), {});
    const Problems& problems = enrolment.problems;
    for (const auto& [key, index] : fresh) {
        if (!problems.contains(key))
            key_registry_.put(key, KeyRow{KeyState::kUsed, true, keys[index].url, {}, {}}, deps_.clock.now());
    }
    hooks_.use_remote(remote_keys());
    ChangeLog log{std::move(caller)};
    for (const auto& [key, index] : fresh) {
        const auto problem = problems.find(key);
        if (problem != problems.end()) {
            statuses[index] = {kError, problem->second};
        } else if (!hooks_.has(key)) {
            statuses[index] = {kError, "url: is required because --remote-signer is not set"};
            key_registry_.put(key, KeyRow{KeyState::kGone, true, {}, {}, {}}, deps_.clock.now());
        } else {
            statuses[index] = {kImported, {}};
            log.add(key, "state", "not in use", "imported as a remote key");
        }
    }
    notify_changed(true, false);
    const Result<void> saved = co_await save();
    log.write();
    for (Status& status : statuses) {
        if (!saved && status.outcome == kImported)
            status = {kError, "cannot save the key, so it signs only until the next restart: " + saved.error().message};
    }
    co_return statuses;
}

Task<bool> Manager::confirmed(std::uint64_t change) {
    const Result<std::map<std::string, Duration>> heard = co_await deps_.protectors.instances();
    if (!heard) co_return false;
    std::set<std::string> others{key_registry_.partners().begin(), key_registry_.partners().end()};
    for (const auto& [name, age] : heard.value()) others.insert(name);
    others.erase(deps_.instance);
    const auto temporary = heard.value().find(healthcheck::kTemporaryStandby);
    if (temporary != heard.value().end() && temporary->second >= kRetiredHeartbeatAge) others.erase(temporary->first);
    for (const std::string& name : deps_.retired) {
        const auto last = heard.value().find(name);
        const bool alive = last != heard.value().end() && last->second < kRetiredHeartbeatAge;
        if (!alive && !partners_.contains(name)) others.erase(name);
    }
    const auto all_confirmed = [this, change, &others] {
        return std::ranges::all_of(others, [this, change](const std::string& name) {
            const auto partner = partners_.find(name);
            return partner != partners_.end() && partner->second.confirmed >= change;
        });
    };
    std::function<bool()> is_done = all_confirmed;
    co_await wait_while_confirming(std::move(is_done));
    co_return all_confirmed();
}

// A key of a folder or a signer has no row before its deletion. If it has attested since, it was imported again.
Task<Result<std::map<PublicKey, WallTime>>> Manager::read_recorded_deletions(bool with_other_sources) {
    Result<std::map<PublicKey, WallTime>> deletions = co_await deps_.protectors.deletions();
    if (!deletions) co_return deletions;
    std::map<PublicKey, WallTime>& times = deletions.value();
    const auto lacks_row = [this](const PublicKey& key) { return key_registry_.find(key) == nullptr; };
    if (!with_other_sources) std::erase_if(times, [&](const auto& one) { return lacks_row(one.first); });
    std::vector<PublicKey> keys{std::from_range, std::views::keys(times) | std::views::filter(lacks_row)};
    if (keys.empty()) co_return deletions;
    const Result<std::vector<Record>> records = co_await deps_.protectors.read(std::move(keys));
    if (!records) co_return records.error();
    for (const Record& one : records.value()) {
        const auto deleted = times.find(one.key);
        const protection::AttestationMark last = one.record.attestation.value_or(protection::AttestationMark{});
        if (deleted == times.end() || last.signing_root.is_zero()) continue;
        if (last.target > protection::chain_time_at(deps_.chain, deleted->second).epoch + 1) times.erase(deleted);
    }
    co_return deletions;
}

Task<void> Manager::apply_recorded_deletions(bool with_other_sources) {
    Result<std::map<PublicKey, WallTime>> deletions = co_await read_recorded_deletions(with_other_sources);
    while (!deletions) {
        co_await sleep_for(deps_.clock, deps_.chain.slot_duration);
        deletions = co_await read_recorded_deletions(with_other_sources);
    }
    while (changing_.locked) co_await changing_.released.wait();
    const TaskLock lock{changing_};
    std::vector<PublicKey> keys;
    bool changed = false;
    for (const auto& [key, time] : deletions.value()) {
        const KeyRow* known = key_registry_.find(key);
        if (known != nullptr && known->state != KeyState::kUsed) continue;
        // With the deletion's own time, a later import at either instance still wins.
        KeyRow row = known == nullptr ? KeyRow{.remote = hooks_.is_remote(key).value_or(false)} : *known;
        row.state = known == nullptr ? KeyState::kGone : KeyState::kLeaving;
        row.stamp = {static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::microseconds{1}), deps_.instance};
        // The row of the instance that deleted the key has that very time, and must win.
        if (known == nullptr) --row.stamp.number;
        const bool is_in_use = known != nullptr || hooks_.has(key);
        if ((known != nullptr && row.stamp.number <= known->stamp.number) || !key_registry_.merge(key, row, "")) continue;
        changed = true;
        if (is_in_use) keys.push_back(key);
    }
    if (!changed) co_return;
    hooks_.remove(keys);
    hooks_.use_remote(remote_keys());
    notify_changed(true, false);
    if (!keys.empty())
        log_error(
            "Stopped {} deleted through the Keymanager API after this data directory was saved, first {}. Delete or import "
            "them again",
            count_text(keys.size(), "key that was", "keys that were"), to_hex(keys.front()));
    const Result<void> saved = co_await save();
    if (!saved) log_warn("{}", saved.error().message);
}

Task<Result<std::string>> Manager::stop_signing(std::vector<PublicKey> keys, std::string caller) {
    ChangeLog log{std::move(caller)};
    for (const PublicKey& key : keys) {
        const KeyRow* known = key_registry_.find(key);
        KeyRow row = known == nullptr ? KeyRow{.remote = hooks_.is_remote(key).value_or(false)} : *known;
        if (row.state == KeyState::kLeaving) continue;
        row.state = KeyState::kLeaving;
        log.add_state(key, known, row.state);
        key_registry_.put(key, std::move(row), deps_.clock.now());
    }
    log.write();
    hooks_.remove(keys);
    if (std::ranges::any_of(keys, [this](const PublicKey& key) { return key_registry_.find(key)->remote; }))
        hooks_.use_remote(remote_keys());
    notify_changed(true, false);
    const Result<void> saved = co_await save();
    HOLDFAST_CO_TRY(saved);
    std::map<PublicKey, WallTime> times;
    for (const PublicKey& key : keys) times[key] = WallTime{std::chrono::microseconds{key_registry_.find(key)->stamp.number}};
    const Result<void> recorded = co_await deps_.protectors.record_deletions(std::move(times));
    if (!recorded)
        log_warn("A restored backup of this instance would use the deleted keys again: {}", recorded.error().message);
    const bool other_stopped = co_await confirmed(key_registry_.changes());
    if (other_stopped) co_return std::string{};
    // The other instance is unreachable, and may return with the keys before it learns of the deletion.
    const Result<void> halted = co_await deps_.protectors.halt(std::move(keys));
    if (!halted) {
        const std::string why =
            "the other instance has not confirmed that it stopped signing with this key, and the key could not be "
            "halted at the protectors: ";
        co_return failure(halted.error().code, why + halted.error().message);
    }
    co_return std::string{
        "the other instance did not confirm the deletion, so the key is halted at the protectors; run holdfast protection "
        "lift with its public key before using it with them again"};
}

Task<Result<void>> Manager::erase_keys(std::vector<PublicKey> keys, std::string caller) {
    std::function<Result<void>(std::size_t)> work = [files = files_, keys](std::size_t i) { return files.remove(keys[i]); };
    const Result<void> removed = co_await deps_.disk.writer().try_each(keys.size(), std::move(work));
    HOLDFAST_CO_TRY(removed);
    ChangeLog log{std::move(caller)};
    for (const PublicKey& key : keys) {
        KeyRow row = *key_registry_.find(key);
        log.add_state(key, &row, KeyState::kGone);
        row.state = KeyState::kGone;
        row.imported.reset();
        row.applied_entries.clear();
        key_registry_.put(key, std::move(row), deps_.clock.now());
        if (!key_registry_.choice(key).empty()) key_registry_.choose(key, {}, deps_.clock.now());
    }
    log.write();
    notify_settings_changed(keys);
    co_return co_await save();
}

// The keys of one delete request, each with its indices in the request.
struct Manager::DeleteRequest {
    using Indices = std::map<PublicKey, std::vector<std::size_t>>;

    Deletion deletion{};
    Indices leaving{};   // in use, disabled by an earlier request that failed, or repeated
    Indices repeated{};  // already deleted here, but the other instance may have imported them since
    Indices inactive{};  // not in use here
    std::string caller{};
    std::string note{};
    std::vector<Record> history{};
    std::set<PublicKey> exported{};  // the keys of the records that the protectors returned

    void set_status(const Indices& keys, const Status& status) {
        for (const auto& [key, indices] : keys) {
            for (const std::size_t index : indices) deletion.statuses[index] = status;
        }
    }
    static std::vector<PublicKey> keys_of(const Indices& indices) {
        std::vector<PublicKey> keys;
        for (const auto& [key, where] : indices) keys.push_back(key);
        return keys;
    }
    [[nodiscard]] bool recorded(const PublicKey& key) const { return exported.contains(key); }
};

Manager::DeleteRequest Manager::classify_keys(const std::vector<std::string>& keys, std::optional<bool> remote) const {
    DeleteRequest request;
    request.deletion.statuses.resize(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
        const Result<PublicKey> key = parse_hex<PublicKey>(keys[i]);
        if (!key) {
            request.deletion.statuses[i] = {kError, "expected 0x and 96 hexadecimal digits"};
            continue;
        }
        const KeyRow* row = key_registry_.find(key.value());
        const std::optional<bool> is_remote = row != nullptr ? row->remote : hooks_.is_remote(key.value());
        if (!remote || is_remote == remote) {
            request.leaving[key.value()].push_back(i);
            if (row != nullptr && row->state == KeyState::kGone) request.repeated[key.value()].push_back(i);
        } else if (!uses(key.value())) {
            request.inactive[key.value()].push_back(i);
        } else {
            request.deletion.statuses[i] = {
                kError, "wrong endpoint: delete local keys at /eth/v1/keystores and remote keys at /eth/v1/remotekeys"};
        }
    }
    return request;
}

Task<void> Manager::stop_requested_keys(std::shared_ptr<DeleteRequest> request) {
    if (request->leaving.empty()) co_return;
    std::vector<PublicKey> keys = DeleteRequest::keys_of(request->leaving);
    Result<std::string> stopped = co_await stop_signing(std::move(keys), request->caller);
    if (stopped) {
        request->note = std::move(stopped).value();
        co_return;
    }
    request->set_status(request->leaving,
                        {kError, stopped.error().message + "; the key stays disabled here; repeat the request"});
    request->leaving.clear();
}

Task<void> Manager::export_requested_keys(std::shared_ptr<DeleteRequest> request) {
    std::vector<PublicKey> keys = DeleteRequest::keys_of(request->leaving);
    std::ranges::copy(DeleteRequest::keys_of(request->inactive), std::back_inserter(keys));
    if (keys.empty()) co_return;
    Result<std::vector<Record>> read = co_await deps_.protectors.read(std::move(keys));
    if (read) {
        request->history = std::move(read).value();
        // A key that neither the protectors nor this instance have ever had is not found.
        std::erase_if(request->history, [&](const Record& one) {
            return one.record.bound.is_set() && !request->leaving.contains(one.key) && key_registry_.find(one.key) == nullptr;
        });
        for (Record& one : request->history) one.record = protection::with_bound_as_record(std::move(one.record));
        for (const Record& one : request->history) request->exported.insert(one.key);
        co_return;
    }
    const Status status{kError, "cannot read the slashing-protection data: " + read.error().message + "; repeat the request"};
    request->set_status(request->leaving, status);
    request->set_status(request->inactive, status);
    request->leaving.clear();
    request->inactive.clear();
}

// `not_active` tells the caller that the exported data is final. For a key that this instance has never had, that is only known
// if it is halted, or if it has not attested lately and the other instance is in contact.
Task<void> Manager::refuse_keys_in_use_elsewhere(std::shared_ptr<DeleteRequest> request) {
    const auto unknown_here = [&](const Record& one) {
        return request->inactive.contains(one.key) && key_registry_.find(one.key) == nullptr && !one.record.halted;
    };
    if (std::ranges::none_of(request->history, unknown_here)) co_return;
    const bool in_contact = co_await confirmed(key_registry_.changes());
    const Duration age = std::max(deps_.clock.now() - deps_.chain.genesis_time, Duration{});
    const Epoch now{static_cast<std::uint64_t>(age / deps_.chain.slot_duration) / deps_.chain.slots_per_epoch};
    std::erase_if(request->history, [&](const Record& one) {
        const bool attests = one.record.attestation && one.record.attestation->target + 1 >= now;
        if (!unknown_here(one) || (in_contact && !attests)) return false;
        request->set_status(
            {*request->inactive.find(one.key)},
            {kError,
             "this instance does not have the key, but another one may be signing with it: delete it there, or halt it "
             "with holdfast protection halt and repeat the request"});
        request->inactive.erase(one.key);
        return true;
    });
}

Task<void> Manager::erase_requested_keys(std::shared_ptr<DeleteRequest> request, bool remote) {
    if (request->leaving.empty()) co_return;
    std::vector<PublicKey> keys = DeleteRequest::keys_of(request->leaving);
    const Result<void> forgotten = co_await erase_keys(std::move(keys), request->caller);
    if (!forgotten) {
        request->set_status(request->leaving, {kError, forgotten.error().message + "; repeat the request"});
        std::erase_if(request->history, [&request](const Record& one) { return request->leaving.contains(one.key); });
        co_return;
    }
    for (const auto& [key, indices] : request->repeated) {
        request->set_status({{key, indices}}, {!remote && request->recorded(key) ? kNotActive : kNotFound, request->note});
        request->leaving.erase(key);
    }
    if (request->leaving.empty()) co_return;
    request->set_status(request->leaving, {kDeleted, request->note});
    for (const auto& [key, indices] : request->leaving) {
        if (!request->recorded(key)) request->history.push_back({key, {}});
    }
}

Task<Deletion> Manager::remove(std::vector<std::string> keys, bool remote, std::string caller) {
    return delete_keys(std::move(keys), remote, std::move(caller));
}

Task<Deletion> Manager::remove_from_any_source(std::vector<std::string> keys, std::string caller) {
    return delete_keys(std::move(keys), std::nullopt, std::move(caller));
}

Task<Deletion> Manager::delete_keys(std::vector<std::string> keys, std::optional<bool> kind, std::string caller) {
    const bool remote = kind.value_or(false);
    while (changing_.locked) co_await changing_.released.wait();
    const TaskLock lock{changing_};
    const auto request = std::make_shared<DeleteRequest>(classify_keys(keys, kind));
    request->caller = std::move(caller);
    co_await stop_requested_keys(request);
    co_await export_requested_keys(request);
    if (!remote) co_await refuse_keys_in_use_elsewhere(request);
    for (const auto& [key, indices] : request->inactive) {
        const bool known = !remote && request->recorded(key);
        request->set_status({{key, indices}}, {known ? kNotActive : kNotFound, {}});
    }
    co_await erase_requested_keys(request, remote);
    request->deletion.history = protection::render_interchange(request->history, deps_.chain.genesis_validators_root);
    co_return std::move(request->deletion);
}

Task<Result<void>> Manager::set_setting(PublicKey key, Setting setting, signing::KeySettings choice, std::string caller) {
    std::vector<PublicKey> keys(1, key);
    std::vector<Setting> settings(1, setting);
    const Result<bool> stored =
        co_await set_settings(std::move(keys), std::move(settings), std::move(choice), std::move(caller));
    if (!stored) co_return stored.error();
    co_return success();
}

// An unchanged value is written too: the other instance may have changed it meanwhile, and this change is the later one.
Task<Result<bool>> Manager::set_settings(std::vector<PublicKey> keys, std::vector<Setting> settings,
                                         signing::KeySettings choice, std::string caller) {
    bool changed = false;
    ChangeLog log{std::move(caller)};
    for (const PublicKey& key : keys) {
        const ChangeLog::Settings before = settings_of(key);
        for (const Setting setting : settings) key_registry_.choose(key, setting, choice, deps_.clock.now());
        changed = changed || key_registry_.choice(key) != before.stored;
        log.add_stored(key, before, settings_of(key));
    }
    log.write();
    notify_settings_changed(keys);
    const Result<void> saved = co_await save();
    if (!saved)
        co_return with_context("the change applies, but a restart would undo it; repeat it after fixing this", saved.error());
    co_return changed;
}

Task<Result<bool>> Manager::set_alarms(AlarmChange change, std::string caller) {
    const AlarmValues before = key_registry_.alarms().values();
    const AlarmValues in_effect = alarms_in_effect();
    key_registry_.set_alarms(change, deps_.clock.now());
    ChangeLog log{std::move(caller)};
    log.add_alarms(in_effect, alarms_in_effect());
    log.write();
    const bool changed = key_registry_.alarms().values() != before;
    notify_changed(false, true);
    const Result<void> saved = co_await save();
    if (!saved)
        co_return with_context("the change applies, but a restart would undo it; repeat it after fixing this", saved.error());
    co_return changed;
}

// A temporary standby follows the primary's files, and would leave its rows behind.
bool Manager::publishes() const { return has_partner() && deps_.instance != healthcheck::kTemporaryStandby; }

void Manager::publish_disabled_keys(std::string text, bool is_empty) {
    if (read_only_ || !publishes() || (is_empty && key_registry_.find_source(kDisabledKeysSource, deps_.instance) == nullptr))
        return;
    if (!key_registry_.publish(kDisabledKeysSource, make_source_version(std::move(text), deps_.clock.now()))) return;
    writer_.store();
    changed_.notify_all();
}

void Manager::follow_source(const std::string& option, const SourceVersion* version) {
    if (!key_registry_.follow(option, version, publishes(), deps_.clock.now())) return;
    if (!read_only_) writer_.store();
    if (hooks_.on_sources) hooks_.on_sources();
    changed_.notify_all();
}

Task<Result<void>> Manager::set_pairing(PairingRecord pairing) {
    key_registry_.set_pairing(std::move(pairing));
    co_return co_await save();
}

Task<void> Manager::wait_for_changes(SteadyTime deadline) {
    const std::uint64_t before = key_registry_.changes();
    bool in_time = true;
    waits_ = true;
    while (key_registry_.changes() == before && in_time && waits_)
        in_time = co_await changed_.wait_until(deps_.clock, deadline);
}

void Manager::end_wait() {
    waits_ = false;
    changed_.notify_all();
}

}  // namespace holdfast::keymanager
