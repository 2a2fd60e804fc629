// Key sync between the two instances of a pair. The secondary sends a message and the primary responds with one. Each message
// holds the changes that the recipient has not confirmed, and confirms the recipient's changes. Keystores are sent with their
// passwords; key_sync.hpp encrypts the messages.
#include <algorithm>
#include <utility>

#include "healthcheck/sight.hpp"
#include "instance/keymanager/manager.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/release.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::keymanager {

namespace {

// A message with this many keys is smaller than 1 MiB.
constexpr std::size_t kRowsMax = 500;
// Longer than the pause between the messages of an idle pair.
constexpr Duration kContactTime = std::chrono::seconds{35};

}  // namespace

struct Manager::SyncMessage {
    std::string from;
    std::string run;        // of the sender
    std::uint64_t upto{0};  // the last change of that run in this message
    bool more{false};       // more changes follow in the next message
    std::string known_run;  // the recipient's run, as known to the sender
    std::uint64_t known{0};
    std::vector<std::pair<PublicKey, KeyRow>> keys;
    std::vector<std::pair<PublicKey, ChoiceRow>> choices;
    std::vector<SourceRow> sources;
    bool has_sources{false};                   // the field exists, so the sender also reads messages at the protectors
    std::map<PublicKey, DecryptedKey> opened;  // the local keys among `keys` that are in use
    StoredAlarms alarms;                       // all of them, in every message
    std::optional<instance::AnnouncedFees> fees;
    std::optional<FollowedSources> followed;  // none if the sender has no hook for them
};

Task<Result<std::map<PublicKey, EncryptedKey>>> Manager::read_keystores(std::vector<PublicKey> keys) {
    std::map<PublicKey, EncryptedKey> intact;
    if (keys.empty()) co_return intact;
    const auto keystores = std::make_shared<std::map<PublicKey, Result<EncryptedKey>>>();
    const std::size_t count = keys.size();
    std::function<Result<void>(std::size_t)> read = [files = files_, keystores, keys = std::move(keys)](std::size_t i) {
        keystores->emplace(keys[i], files.read(keys[i]));
        return Result<void>{success()};
    };
    const Result<void> complete = co_await deps_.disk.reader().try_each(count, std::move(read));
    HOLDFAST_CO_TRY(complete);
    auto verify = [keystores] {
        for (auto& [key, keystore] : *keystores) {
            if (!keystore) continue;
            if (const Result<DecryptedKey> opened = open_key(keystore.value(), key); !opened) keystore = opened.error();
        }
        return true;
    };
    co_await deps_.workers.run(std::move(verify));
    for (auto& [key, keystore] : *keystores) {
        if (keystore) {
            if (hooks_.has(key)) damaged_.erase(key);
            intact.emplace(key, std::move(keystore).value());
        } else if (has_keystore(key) && damaged_.emplace(key, keystore.error().message).second) {
            log_error("Cannot send a key to the other instance: {}", keystore.error().message);
        }
    }
    co_return intact;
}

Task<Result<std::string>> Manager::write_sync_message(std::string to) {
    const Partner partner = partners_[to];
    KeyRegistry::ChangeSet part = key_registry_.since(partner.confirmed, to, kRowsMax);
    // An earlier message has left these out, and their files may be readable again.
    for (const auto& [key, reason] : damaged_) {
        if (part.keys.size() >= kRowsMax) break;
        const bool is_listed = std::ranges::contains(part.keys, key, &std::pair<PublicKey, KeyRow>::first);
        if (!is_listed && has_keystore(key) && hooks_.has(key)) part.keys.emplace_back(key, *key_registry_.find(key));
    }
    const auto needs_keystore = [](const KeyRow& row) { return row.state == KeyState::kUsed && !row.remote; };
    std::vector<PublicKey> sealed;
    for (const auto& [key, row] : part.keys) {
        if (needs_keystore(row)) sealed.push_back(key);
    }
    const Result<std::map<PublicKey, EncryptedKey>> read = co_await read_keystores(std::move(sealed));
    if (!read) co_return read.error();
    const std::map<PublicKey, EncryptedKey>& keystores = read.value();
    std::erase_if(part.keys, [&](const auto& row) { return needs_keystore(row.second) && !keystores.contains(row.first); });
    JsonWriter text;
    text.object([&] {
        text.member("from", deps_.instance);
        text.member("run", deps_.run);
        text.decimal("upto", part.upto);
        text.member("more", part.more);
        text.member("known_run", partner.run);
        text.decimal("known", partner.seen);
        text.array("keys", [&] {
            for (const auto& row : part.keys) {
                text.object([&] {
                    write_row(text, row.first, row.second);
                    const auto keystore = keystores.find(row.first);
                    if (keystore == keystores.end()) return;
                    text.member("keystore", keystore->second.keystore);
                    text.member("password", keystore->second.password);
                });
            }
        });
        text.array("settings", [&] {
            for (const auto& row : part.choices) text.object([&] { write_row(text, row.first, row.second); });
        });
        text.list("sources", part.sources, [&](const SourceRow& row) { text.object([&] { write_row(text, row); }); });
        text.object("alarms", [&] { key_registry_.alarms().write_values(text); });
        if (hooks_.followed) write_followed_sources(text, "followed", hooks_.followed());
        if (!own_fees_) return;
        const instance::AnnouncedFees& fees = *own_fees_;
        text.object("announced_fees", [&] {
            text.member("digest", fees.digest);
            text.decimal("number", fees.number);
        });
    });
    co_return text.take_line();
}

// Alarm settings count as changes. The locations of the followed sources are left out: only a replacement needs them, so they
// can wait.
std::string Manager::sync_tag() const {
    if (!is_synchronized()) return {};
    std::string state = deps_.run + ' ' + std::to_string(key_registry_.changes());
    for (const auto& [name, partner] : partners_) state += ' ' + partner.run + ' ' + std::to_string(partner.seen);
    if (own_fees_) state += ' ' + own_fees_->digest + ' ' + std::to_string(own_fees_->number);
    return std::to_string(std::hash<std::string>{}(state));
}

std::unique_ptr<Result<Manager::SyncMessage>> Manager::parse_sync_message(const std::string& text) {
    const auto parse = [&text]() -> Result<SyncMessage> {
        HOLDFAST_TRY(const Json::Value object, parse_object(text));
        SyncMessage update;
        HOLDFAST_TRY(update.from, required_text(object, "from"));
        HOLDFAST_TRY(update.run, required_text(object, "run"));
        HOLDFAST_TRY(update.upto, required_number(object, "upto"));
        HOLDFAST_TRY(update.known_run, required_text(object, "known_run"));
        HOLDFAST_TRY(update.known, required_number(object, "known"));
        update.more = object["more"].isBool() && object["more"].asBool();
        if (!protection::good_name(update.from)) return failure(ErrorCode::kMalformed, "from: expected an instance's name");
        const bool whole = object["keys"].isArray() && object["settings"].isArray();
        if (!whole) return failure(ErrorCode::kMalformed, "keys, settings: expected a list");
        for (const Json::Value& one : object["keys"]) {
            HOLDFAST_TRY(auto row, read_key_row(one));
            if (row.second.state == KeyState::kUsed && !row.second.remote) {
                const EncryptedKey sealed{text_in(one, "keystore"), text_in(one, "password")};
                HOLDFAST_TRY(DecryptedKey opened, open_key(sealed, row.first));
                update.opened.emplace(row.first, std::move(opened));
            }
            update.keys.push_back(std::move(row));
        }
        for (const Json::Value& one : object["settings"]) {
            HOLDFAST_TRY(auto row, read_choice_row(one));
            update.choices.push_back(std::move(row));
        }
        update.has_sources = object.isMember("sources");
        for (const Json::Value& one : items(object["sources"])) {
            HOLDFAST_TRY(update.sources.emplace_back(), read_source_row(one));
        }
        // Messages have no version, but from 0.5.0 on they always have this field.
        if (!object.isMember("alarms"))
            return failure(ErrorCode::kUnsupportedRelease, describe_unsupported_release(update.from));
        HOLDFAST_TRY(update.alarms, StoredAlarms::read(object["alarms"]));
        if (const Json::Value& fees = object["announced_fees"]; fees.isObject())
            update.fees = instance::AnnouncedFees{text_in(fees, "digest"), number_in(fees, "number")};
        if (object.isMember("followed")) update.followed = read_followed_sources(object["followed"]);
        return update;
    };
    return std::make_unique<Result<SyncMessage>>(parse());
}

Task<void> Manager::wait_while_confirming(std::function<bool()> is_done) {
    const auto progress = [this] {
        std::uint64_t sum = 0;
        for (const auto& [name, partner] : partners_) sum += partner.confirmed;
        return sum;
    };
    // Later changes are no progress: an instance that is in contact keeps confirming them while we wait for another one.
    const std::uint64_t most = key_registry_.changes() * std::max<std::size_t>(partners_.size(), 1);
    std::uint64_t reached = progress();
    SteadyTime deadline = deps_.clock.steady() + deps_.confirmation_timeout;
    for (bool in_time = true; in_time && !is_done();) {
        in_time = co_await changed_.wait_until(deps_.clock, deadline);
        if (std::min(progress(), most) <= reached) continue;
        reached = progress();
        deadline = deps_.clock.steady() + deps_.confirmation_timeout;
    }
}

std::map<std::string, bool> Manager::confirmations(std::uint64_t change) const {
    std::map<std::string, bool> all;
    for (const std::string& name : key_registry_.partners()) {
        const auto partner = partners_.find(name);
        if (!deps_.retired.contains(name)) all[name] = partner != partners_.end() && partner->second.confirmed >= change;
    }
    return all;
}

Task<std::map<std::string, bool>> Manager::wait_for_partners() {
    const std::uint64_t change = key_registry_.changes();
    std::function<bool()> is_done = [this, change] {
        return std::ranges::all_of(confirmations(change), [](const auto& one) { return one.second; });
    };
    co_await wait_while_confirming(std::move(is_done));
    co_return confirmations(change);
}

bool Manager::is_confirmed(std::uint64_t change) const {
    return std::ranges::any_of(confirmations(change),
                               [](const auto& one) { return one.second && one.first != healthcheck::kTemporaryStandby; });
}

bool Manager::expects_partner() const {
    return contact_until_ ? is_in_contact() : deps_.clock.steady() < started_ + kContactTime;
}

bool Manager::has_partner() const {
    return std::ranges::any_of(key_registry_.partners(), [this](const std::string& name) {
        return !deps_.retired.contains(name) && name != healthcheck::kTemporaryStandby;
    });
}

bool Manager::is_synchronized() const {
    return std::ranges::any_of(partners_, [this](const auto& one) {
        return one.second.synchronized && one.second.confirmed >= key_registry_.changes();
    });
}

Duration Manager::unconfirmed_for() const {
    if (key_registry_.changes() == 0 || is_synchronized()) return {};
    if (!is_in_contact() && key_registry_.progress().confirmed >= key_registry_.changes()) return {};
    if (!unconfirmed_since_) unconfirmed_since_ = deps_.clock.steady();
    return deps_.clock.steady() - *unconfirmed_since_;
}

Task<bool> Manager::wait_until_synchronized(SteadyTime deadline) {
    bool in_time = true;
    while (!is_synchronized() && in_time) in_time = co_await changed_.wait_until(deps_.clock, deadline);
    co_return is_synchronized();
}

void Manager::drop_known_keys(SyncMessage& update) const {
    std::erase_if(update.keys, [&](const auto& row) {
        const KeyRow* known = key_registry_.find(row.first);
        const bool repairs = damaged_.contains(row.first) && update.opened.contains(row.first);
        return known != nullptr && !row.second.replaces(*known) && !repairs;
    });
    // Some tools import the same keys on both instances. An intact keystore in use is never rewritten, because a crash between
    // writing its two files would corrupt it.
    std::erase_if(update.opened, [this](const auto& one) { return has_keystore(one.first) && !damaged_.contains(one.first); });
}

std::vector<PublicKey> Manager::merge_keys(const SyncMessage& update, bool with_keystore) {
    signing::LoadedKeys added;
    std::vector<PublicKey> removed_keys;
    std::vector<PublicKey> merged;
    bool has_remote_keys = false;
    ChangeLog log{"the instance " + update.from};
    for (const auto& [key, row] : update.keys) {
        if (update.opened.contains(key) != with_keystore) continue;
        const KeyRow* known = key_registry_.find(key);
        const std::optional<KeyRow> before = known == nullptr ? std::nullopt : std::optional{*known};
        const bool is_repaired = with_keystore && has_keystore(key) && damaged_.erase(key) > 0;
        if (is_repaired) log_warn("Replaced the damaged keystore of {} with the copy from {}", to_hex(key), update.from);
        if (!key_registry_.merge(key, row, update.from) && !is_repaired) continue;
        log.add_state(key, before ? &*before : nullptr, row.state);
        merged.push_back(key);
        has_remote_keys = has_remote_keys || row.remote || (before && before->remote);
        if (with_keystore) {
            added.vault.add(update.opened.at(key).secret.view());
            added.keys.push_back(key);
        } else if (row.state != KeyState::kUsed) {
            removed_keys.push_back(key);
        }
    }
    if (merged.empty()) return merged;
    if (!removed_keys.empty()) hooks_.remove(removed_keys);
    if (!added.keys.empty()) hooks_.add(added);
    if (has_remote_keys) hooks_.use_remote(remote_keys());
    log.write();
    log_info("Synchronised keys from {}: {} added, {} removed", update.from, merged.size() - removed_keys.size(),
             removed_keys.size());
    return merged;
}

bool Manager::merge_sources(const std::string& from, const std::vector<SourceRow>& rows) {
    bool merged = false;
    for (const SourceRow& row : rows) {
        if (!key_registry_.merge(row, from)) continue;
        merged = true;
        const bool stops_keys = row.option == kDisabledKeysSource && row.stamp.by != deps_.instance;
        if (stops_keys && hooks_.on_disabled_keys) hooks_.on_disabled_keys(*row.text);
    }
    if (!merged) return false;
    unsaved_ = true;
    if (hooks_.on_sources) hooks_.on_sources();
    return true;
}

std::vector<PublicKey> Manager::merge_choices(const std::string& from, const std::vector<std::pair<PublicKey, ChoiceRow>>& rows,
                                              ChangeLog& log) {
    std::vector<PublicKey> chosen;
    for (const auto& [key, row] : rows) {
        const ChangeLog::Settings before = settings_of(key);
        if (!key_registry_.merge(key, row, from)) continue;
        log.add_stored(key, before, settings_of(key));
        chosen.push_back(key);
    }
    return chosen;
}

void Manager::merge_pending(const std::string& from, const KeyRegistry::ChangeSet& changes) {
    ChangeLog log{"the instance " + from + ", through the protectors"};
    const bool has_sources = merge_sources(from, changes.sources);
    const std::vector<PublicKey> chosen = merge_choices(from, changes.choices, log);
    if (!has_sources && chosen.empty()) return;
    log.write();
    // An edit of an option here may be later than a default that has just arrived.
    apply_edited_options(false);
    unsaved_ = true;
    writer_.store();
    notify_changed(false, true);
}

void Manager::record_progress(const SyncMessage& update, const Partner& partner) {
    if (update.from == healthcheck::kTemporaryStandby) return;
    contact_until_ = deps_.clock.steady() + kContactTime;
    SyncProgress progress;
    // A release without sources confirms them too, although it ignores them.
    if (update.has_sources) {
        progress = key_registry_.progress();
        progress.reads_protectors = true;
        progress.confirmed = std::max(progress.confirmed, std::min(partner.confirmed, key_registry_.changes()));
        if (!update.more) progress.seen = partner.seen;
    }
    if (progress == key_registry_.progress() && !writer_.is_lost()) return;
    key_registry_.set_progress(progress);
    writer_.store();
}

bool Manager::merge_without_files(const SyncMessage& update, bool synchronized) {
    const std::vector<PublicKey> keys = merge_keys(update, false);
    ChangeLog log{"the instance " + update.from};
    const std::vector<PublicKey> chosen = merge_choices(update.from, update.choices, log);
    const AlarmValues alarms_before = alarms_in_effect();
    const bool alarms = key_registry_.merge(update.alarms);
    log.add_alarms(alarms_before, alarms_in_effect());
    log.write();
    partner_fees_ = update.fees;
    const bool affects_all = apply_edited_options(synchronized) || alarms;
    if (!affects_all && chosen.empty() && keys.empty()) return false;
    unsaved_ = true;
    if (affects_all) {
        notify_changed(false, true);
    } else if (!chosen.empty()) {
        notify_settings_changed(chosen);
    }
    if (!keys.empty()) notify_keys_changed(keys);
    return true;
}

// Keystores are written before their rows are applied.
Task<Result<bool>> Manager::add_keystores(std::shared_ptr<SyncMessage> update) {
    std::vector<signing::KeyToStore> secrets;
    for (const auto& [key, row] : update->keys) {
        if (update->opened.contains(key)) secrets.push_back({update->opened.at(key).secret.view(), key});
    }
    if (secrets.empty()) co_return false;
    std::shared_ptr<const void> owner = update;
    const Result<void> stored = co_await store(std::move(secrets), std::move(owner));
    HOLDFAST_CO_TRY(stored);
    const std::vector<PublicKey> merged = merge_keys(*update, true);
    if (merged.empty()) co_return false;
    unsaved_ = true;
    notify_keys_changed(merged);
    co_return true;
}

Task<void> Manager::remove_keystores(std::shared_ptr<SyncMessage> update) {
    std::vector<PublicKey> gone;
    for (const auto& [key, row] : update->keys) {
        // An instance that deletes a remote key has copied no keystore, and may not know of this one.
        if (row.state == KeyState::kGone && !row.remote) gone.push_back(key);
    }
    if (gone.empty()) co_return;
    std::function<Result<void>(std::size_t)> clean = [files = files_, gone](std::size_t i) -> Result<void> {
        const Result<void> removed = files.remove(gone[i]);
        if (!removed) log_warn("{}", removed.error().message);
        return success();
    };
    // The next start removes what is left.
    static_cast<void>(co_await deps_.disk.writer().try_each(gone.size(), std::move(clean)));
}

// Nothing but a replacement needs the file, so a failure only causes another attempt at the next message.
Task<void> Manager::store_followed(std::shared_ptr<SyncMessage> update) {
    if (!update->followed || !hooks_.followed || update->from == healthcheck::kTemporaryStandby) co_return;
    if (partners_[update->from].followed == update->followed) co_return;
    PairSources sources{*update->followed, hooks_.followed()};
    auto write = [store = files_.folder(), update, sources = std::move(sources)] {
        return save_pair_sources(store, update->from, sources);
    };
    const Result<void> saved = co_await deps_.disk.writer().try_run(std::move(write));
    if (saved) partners_[update->from].followed = update->followed;
}

Task<Result<Manager::SyncResult>> Manager::read_sync_message(std::string text) {
    auto parse = [text = std::move(text)] { return parse_sync_message(text); };
    std::unique_ptr<Result<SyncMessage>> parsed = co_await deps_.workers.run(std::move(parse));
    if (!*parsed) co_return parsed->error();
    const auto update = std::make_shared<SyncMessage>(std::move(*parsed).value());
    if (update->from == deps_.instance) {
        co_return failure(ErrorCode::kRefused,
                          "both instances are named " + update->from + "; set a different --instance on each");
    }
    // After a restart, it may have lost its data, and confirms changes that were sent only to its previous run.
    const auto known = partners_.find(update->from);
    const bool restarted = known != partners_.end() && !known->second.run.empty() && known->second.run != update->run;
    if (restarted) key_registry_.forget_origin(update->from);
    // Only a message that knows this run has all rows that a restart may have lost.
    const bool synchronized = update->known_run == deps_.run && !restarted && !update->more;
    drop_known_keys(*update);
    // A row takes effect when it is merged, because a repeated message changes nothing. It is confirmed once it is saved.
    const bool has_sources = merge_sources(update->from, update->sources);
    const bool merged = merge_without_files(*update, synchronized) || has_sources;
    co_await remove_keystores(update);
    const Result<bool> added = co_await add_keystores(update);
    const bool is_new = added && key_registry_.add_partner(update->from);
    if (is_new && hooks_.on_sources) hooks_.on_sources();
    if (is_new || unsaved_) {
        const Result<void> saved = co_await save();
        HOLDFAST_CO_TRY(saved);
    }
    if (!added) co_return added.error();
    co_await store_followed(update);
    Partner& partner = partners_[update->from];
    partner.synchronized = synchronized;
    partner.run = update->run;
    partner.seen = update->upto;
    const std::uint64_t before =
        std::exchange(partner.confirmed, update->known_run == deps_.run && !restarted ? update->known : 0);
    record_progress(*update, partner);
    // A large import takes many messages.
    if (partner.confirmed > before || is_synchronized()) unconfirmed_since_.reset();
    changed_.notify_all();
    co_return SyncResult{update->from, merged || added.value() || update->more || restarted};
}

}  // namespace holdfast::keymanager
