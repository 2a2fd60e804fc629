// Imports, deletes and configures keys at run time. The steps of each change are ordered so that any interruption is safe:
//
//   import: decrypt -> slashing-protection data to a quorum of protectors -> write the keystore -> write its row -> sign
//   delete: stop signing -> write its row -> the other instance stops -> export the data -> remove the keystore -> write its
//   row
//
// A row in the state "leaving" keeps the key disabled across restarts, until the deletion is repeated and completes. Changes
// are synchronised with the other instance of the pair (manager_sync.cpp). I/O thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/alarms/announced_fees.hpp"
#include "instance/keymanager/change_log.hpp"
#include "instance/keymanager/protectors.hpp"
#include "instance/keymanager/registry_writer.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/signing/keymanager/followed_sources.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::keymanager {

// The result for one key of a request: the API's status value and an explanation.
struct Status {
    std::string outcome{};
    std::string message{};
    friend bool operator==(const Status&, const Status&) = default;
};

struct RemoteKey {
    std::string pubkey{};  // as it was sent
    std::string url{};     // empty: the signers of --remote-signer
};

struct Deletion {
    std::vector<Status> statuses{};  // in the order of the request
    std::string history{};           // EIP-3076 data of the keys that are "deleted" or "not_active"
};

struct ManagerHooks {
    // Whether this instance has the key, from any source.
    std::function<bool(const PublicKey&)> has;
    // Whether a key of any source is at a remote signer, or was there before it disappeared. Nothing for other keys.
    std::function<std::optional<bool>(const PublicKey&)> is_remote;
    // Whether a settings file disables the key, which the API cannot override. May be empty.
    std::function<bool(const PublicKey&)> disabled{};
    // Start and stop signing with local keys.
    std::function<void(const signing::LoadedKeys&)> add;
    std::function<void(const std::vector<PublicKey>&)> remove;
    // Sets all imported remote keys, each with its signer's URL.
    std::function<void(const std::map<PublicKey, std::string>&)> use_remote;
    // Called when the set of keys, or a key's settings, have changed. May be empty.
    std::function<void()> on_keys;
    std::function<void()> on_settings;
    // Instead of on_settings, if only the stored settings of these keys have changed. May be empty.
    std::function<void(const std::vector<PublicKey>&)> on_key_settings{};
    // See ValidatorRegistry::applied_entry(). May be empty.
    std::function<signing::KeySettings(const PublicKey&)> applied_entry{};
    // The settings that apply to a key, or the defaults for kDefaultsKey. May be empty.
    std::function<signing::KeySettings(const PublicKey&)> effective{};
    // The files and URLs that this instance follows. May be empty.
    std::function<FollowedSources()> followed{};
    // Called when a row of a shared source has changed, or the first partner is known. May be empty.
    std::function<void()> on_sources{};
    // Called with each new version of the other instance's row kDisabledKeysSource. May be empty.
    std::function<void(const std::string&)> on_disabled_keys{};
};

struct ManagerDependencies {
    Clock& clock;
    WorkerPool& workers;  // dedicated: a keystore takes a second to decrypt, and must not delay signing
    StateFiles& disk;
    Protectors& protectors;
    protection::ChainIdentity chain;
    std::string instance;  // our name
    std::string run;       // unique to this run of the process
    // How long to wait for the other instance to confirm another part of the changes. A deleted key is then halted at the
    // protectors.
    Duration confirmation_timeout{std::chrono::seconds{10}};
    // Instances that the operator has retired. Their confirmation is not awaited, unless they turn out to be alive.
    std::set<std::string> retired{};
    signing::KeySettings options{};  // the defaults in this instance's configuration
    OptionDates option_dates{};
    AlarmOptions alarm_options{};
};

class Manager {
public:
    // Everything that the dependencies refer to must outlive the object.
    Manager(ManagerDependencies deps, KeyFiles files, ManagerHooks hooks);
    Manager(const Manager&) = delete;
    Manager& operator=(const Manager&) = delete;

    // Loads the stored local keys; call it first. `read_only` leaves the folder unchanged, because another process may be
    // using it; a damaged keystore is then an error. Blocks, so it runs on a worker thread, which must not read the clock.
    [[nodiscard]] Result<signing::LoadedKeys> begin(bool read_only);
    // Updates KeyRow::applied_entries, for the other instance. Call it once the key folder is loaded.
    void record_applied_entries();

    // In the following, `caller` names who asks, for the log.

    // "imported", "duplicate" or "error" for each. `history`: EIP-3076, or empty. `settings`: from the keys' folder.
    using ImportedSettings = std::map<PublicKey, signing::KeySettings>;
    Task<std::vector<Status>> import_keystores(std::vector<EncryptedKey> keys, std::string history,
                                               ImportedSettings settings = {}, std::string caller = {});
    Task<std::vector<Status>> import_remote(std::vector<RemoteKey> keys, std::string caller = {});
    // "deleted", "not_active", "not_found" or "error" for each of these public keys.
    Task<Deletion> remove(std::vector<std::string> keys, bool remote, std::string caller = {});
    // The same for local and remote keys alike, and also for keys that this instance does not have.
    Task<Deletion> remove_from_any_source(std::vector<std::string> keys, std::string caller);
    // Stores one of a key's settings, taken from `choice`. It is on disk when this returns.
    Task<Result<void>> set_setting(PublicKey key, Setting setting, signing::KeySettings choice, std::string caller = {});
    // The same for several keys and settings at once. Returns whether a stored value has changed.
    Task<Result<bool>> set_settings(std::vector<PublicKey> keys, std::vector<Setting> settings, signing::KeySettings choice,
                                    std::string caller);
    // Stores alarm settings. They are on disk when this returns. Returns whether a stored value has changed.
    Task<Result<bool>> set_alarms(AlarmChange change, std::string caller = {});
    // See KeyRegistry::follow(). The write is not awaited.
    void follow_source(const std::string& option, const SourceVersion* version);
    // Writes the row kDisabledKeysSource, if this instance has a partner. `is_empty`: the text lists no key.
    void publish_disabled_keys(std::string text, bool is_empty);
    // Merges the settings and sources of a message that `from` has left at the protectors. The write is not awaited.
    void merge_pending(const std::string& from, const KeyRegistry::ChangeSet& changes);
    // Each sync message carries the sender's latest value.
    void share_fees(instance::AnnouncedFees fees) { own_fees_ = std::move(fees); }
    [[nodiscard]] const std::optional<instance::AnnouncedFees>& fees_of_partner() const { return partner_fees_; }
    // Whether each other instance has confirmed all changes made so far. Waits for them as long as they make progress.
    Task<std::map<std::string, bool>> wait_for_partners();
    // The same without waiting, for the changes up to this number.
    [[nodiscard]] std::map<std::string, bool> confirmations(std::uint64_t change) const;
    // Whether the other instance of the pair has the changes up to this number.
    [[nodiscard]] bool is_confirmed(std::uint64_t change) const;
    // Whether its latest message is recent, and no exchange has failed since.
    [[nodiscard]] bool is_in_contact() const { return contact_until_ && deps_.clock.steady() < *contact_until_; }
    void on_contact_lost() { contact_until_ = deps_.clock.steady(); }
    // In contact, or started so recently that its first message may still come.
    [[nodiscard]] bool expects_partner() const;
    // Whether another instance has ever synchronized, and is not retired.
    [[nodiscard]] bool has_partner() const;
    // For how long changes have waited without progress for another instance; zero if one has them all.
    [[nodiscard]] Duration unconfirmed_for() const;
    // Waits until both instances have each other's changes. Returns false at the deadline.
    Task<bool> wait_until_synchronized(SteadyTime deadline);
    Task<Result<void>> set_pairing(PairingRecord pairing);
    // Stops the keys that were deleted after their import, which a restored backup does not know. Returns once a quorum of
    // protectors has responded; the keys are in their doppelganger wait meanwhile.
    // `with_other_sources`: also those of the key folder and the signers, because no other installation uses these protectors.
    Task<void> apply_recorded_deletions(bool with_other_sources);

    [[nodiscard]] const KeyRegistry& key_registry() const { return key_registry_; }
    [[nodiscard]] const ManagerDependencies& dependencies() const { return deps_; }
    [[nodiscard]] const KeyFiles& files() const { return files_; }
    // Describes the keystores that begin() found without a row, and that still have none; empty if there are none.
    [[nodiscard]] std::string unlisted_keystores() const;
    // The imported keys whose stored keystore did not open, at the start or for key sync, each with the reason. An import
    // replaces such a keystore, and so does the other instance's copy.
    [[nodiscard]] const std::map<PublicKey, std::string>& damaged_keystores() const { return damaged_; }
    // False for a key that is deleted or being deleted. Such a key must not sign, whatever its source.
    [[nodiscard]] bool allows(const PublicKey& key) const { return key_registry_.allows(key); }
    [[nodiscard]] std::map<PublicKey, std::string> remote_keys() const;

    // Returns the changes that the other instance has not confirmed. `to`: its name, or empty before its first message.
    Task<Result<std::string>> write_sync_message(std::string to);
    struct SyncResult {
        std::string from{};
        bool reply_now{false};  // something has changed, or more changes follow
    };
    // Applies the changes, which are on disk when this returns. kMalformed for an invalid message.
    Task<Result<SyncResult>> read_sync_message(std::string text);
    // Changes when the other instance needs a new message. Empty until both instances have each other's changes.
    [[nodiscard]] std::string sync_tag() const;
    // Waits for a local change, for end_wait() or for `deadline`.
    Task<void> wait_for_changes(SteadyTime deadline);
    void end_wait();
    // Waits for any change or sync message, or for `deadline`.
    Task<bool> wait_for_news(SteadyTime deadline) { return changed_.wait_until(deps_.clock, deadline); }

private:
    struct Decryption;
    struct CancelGuard;
    struct DeleteRequest;
    struct SyncMessage;
    struct Partner {
        std::string run{};                          // from its last message
        std::uint64_t seen{0};                      // we have all its changes up to this one
        std::uint64_t confirmed{0};                 // it has all of ours up to this one
        bool synchronized{false};                   // no more of its changes follow
        std::optional<FollowedSources> followed{};  // as stored in this run
    };
    // A mutex for tasks. Usage: while (mutex.locked) co_await mutex.released.wait(); const TaskLock lock{mutex};
    struct TaskMutex {
        bool locked{false};
        Notifier released{};
    };
    class TaskLock {
    public:
        explicit TaskLock(TaskMutex& mutex) : mutex_{mutex} { mutex_.locked = true; }
        TaskLock(const TaskLock&) = delete;
        TaskLock& operator=(const TaskLock&) = delete;
        ~TaskLock() {
            mutex_.locked = false;
            mutex_.released.notify_all();
        }

    private:
        TaskMutex& mutex_;
    };

    ManagerDependencies deps_;
    KeyFiles files_;
    ManagerHooks hooks_;
    KeyRegistry key_registry_;
    RegistryWriter writer_{key_registry_, files_, deps_.disk};
    std::map<std::string, Partner> partners_;
    std::optional<instance::AnnouncedFees> own_fees_;
    std::optional<instance::AnnouncedFees> partner_fees_;
    std::vector<PublicKey> unlisted_;
    std::map<PublicKey, std::string> damaged_;
    TaskMutex changing_;  // serialises requests that change keys
    TaskMutex saving_;
    SteadyTime started_{deps_.clock.steady()};
    std::optional<SteadyTime> contact_until_;  // none before the first exchange
    bool read_only_{false};
    bool unsaved_{false};
    bool waits_{false};  // in wait_for_changes()
    mutable std::optional<SteadyTime> unconfirmed_since_;
    Notifier changed_;  // a row has changed, or a partner has confirmed changes

    [[nodiscard]] bool uses(const PublicKey& key) const { return hooks_.has(key) && key_registry_.allows(key); }
    // Whether the key's row calls for a keystore in the store.
    [[nodiscard]] bool has_keystore(const PublicKey& key) const;
    [[nodiscard]] bool disabled(const PublicKey& key) const { return hooks_.disabled && hooks_.disabled(key); }
    [[nodiscard]] bool is_synchronized() const;
    [[nodiscard]] bool publishes() const;
    [[nodiscard]] ChangeLog::Settings settings_of(const PublicKey& key) const;
    [[nodiscard]] AlarmValues alarms_in_effect() const { return key_registry_.alarms().applied_to(deps_.alarm_options.values); }
    // Calls the hooks and wakes waiting tasks after a change.
    void notify_changed(bool keys, bool choices);
    void notify_settings_changed(const std::vector<PublicKey>& keys);
    // For keys that were added or removed, together with their settings.
    void notify_keys_changed(const std::vector<PublicKey>& keys);
    // Waits until `is_done`. Each confirmation of more changes extends the wait by `confirmation_timeout`.
    Task<void> wait_while_confirming(std::function<bool()> is_done);
    // Returns whether a default has changed.
    bool apply_edited_options(bool synchronized);
    Task<Result<void>> save();

    static Task<void> decrypt_one(WorkerPool& workers, std::shared_ptr<Decryption> decryption, std::size_t which);
    Task<Result<std::vector<Record>>> parse_history(std::string history);
    // An error message for each key that could not be enrolled. The protectors hold the data of all other keys.
    using Problems = std::map<PublicKey, std::string>;
    struct Enrolment {
        Problems problems{};
        std::set<PublicKey> uncovered{};  // keys without an entry in the slashing-protection data
    };
    Task<Enrolment> enrol(std::vector<PublicKey> keys, std::vector<Record> history);
    // `owner` keeps the secrets alive.
    Task<Result<void>> store(std::vector<signing::KeyToStore> keys, std::shared_ptr<const void> owner);
    Task<Result<void>> use(std::shared_ptr<Decryption> decryption, std::vector<std::size_t> which);

    // Stops the keys here and on the other instance, or else halts them at the protectors, in which case it returns a note.
    Task<Result<std::string>> stop_signing(std::vector<PublicKey> keys, std::string caller);
    // Waits for all known instances to confirm `change`. One that has never synchronised may have the key configured.
    Task<bool> confirmed(std::uint64_t change);
    Task<Result<void>> erase_keys(std::vector<PublicKey> keys, std::string caller);
    // The steps of a deletion. A step that fails sets the status of its keys and excludes them from the later steps.
    // `remote`: the kind of keys that may be deleted; without it, any key may.
    [[nodiscard]] DeleteRequest classify_keys(const std::vector<std::string>& keys, std::optional<bool> remote) const;
    Task<Deletion> delete_keys(std::vector<std::string> keys, std::optional<bool> kind, std::string caller);
    Task<void> stop_requested_keys(std::shared_ptr<DeleteRequest> request);
    Task<void> export_requested_keys(std::shared_ptr<DeleteRequest> request);
    Task<void> refuse_keys_in_use_elsewhere(std::shared_ptr<DeleteRequest> request);
    Task<void> erase_requested_keys(std::shared_ptr<DeleteRequest> request, bool remote);

    Task<Result<std::map<PublicKey, WallTime>>> read_recorded_deletions(bool with_other_sources);
    // Leaves out those that do not open, because the other instance would reject the whole message.
    Task<Result<std::map<PublicKey, EncryptedKey>>> read_keystores(std::vector<PublicKey> keys);

    // The steps of reading a sync message. Those that merge rows return whether any has changed.
    void drop_known_keys(SyncMessage& update) const;
    bool merge_sources(const std::string& from, const std::vector<SourceRow>& rows);
    // Returns the keys whose row has changed.
    std::vector<PublicKey> merge_choices(const std::string& from, const std::vector<std::pair<PublicKey, ChoiceRow>>& rows,
                                         ChangeLog& log);
    void record_progress(const SyncMessage& update, const Partner& partner);
    // Merges either the key rows that come with a new keystore, or the others. Returns the keys that have changed.
    std::vector<PublicKey> merge_keys(const SyncMessage& update, bool with_keystore);
    // Settings and deletions take effect even if the disk fails.
    bool merge_without_files(const SyncMessage& update, bool synchronized);
    Task<void> remove_keystores(std::shared_ptr<SyncMessage> update);
    Task<Result<bool>> add_keystores(std::shared_ptr<SyncMessage> update);
    static std::unique_ptr<Result<SyncMessage>> parse_sync_message(const std::string& text);
    Task<void> store_followed(std::shared_ptr<SyncMessage> update);
};

}  // namespace holdfast::keymanager
