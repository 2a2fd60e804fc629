// The signing keys. They are loaded at startup and on request; the current keys keep signing during a reload.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <unordered_set>

#include "shared/base/result.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/signing/keystore_directory.hpp"
#include "shared/signing/local_door.hpp"

namespace holdfast::signer {

// The result of one load of the key directory.
struct KeySet {
    std::shared_ptr<signing::SigningDoor> signer;
    std::unordered_set<PublicKey> known;
    std::string listed;  // JSON array of all keys, in file order
};

class KeyRing {
public:
    struct Reload {
        const char* status{"idle"};  // or "running", "completed", "failed"
        WallTime ended{};
        std::string error{};
    };

    // `workers` do the signing. `clock` and `workers` must outlive the object. Call stop() before destroying it.
    KeyRing(Executor executor, Clock& clock, WorkerPool& workers, signing::KeystoreSource source,
            signing::Arithmetic arithmetic)
        : clock_{clock}, workers_{workers}, arithmetic_{arithmetic}, source_{std::move(source)}, tasks_{std::move(executor)} {}

    // Returns kCancelled after cancel_load(), otherwise the errors of load_keystores(). Progress is logged and available from
    // loading().
    Task<Result<void>> load();
    // Returns false if a reload is already running. A failed reload keeps the current keys.
    bool begin_reload();
    [[nodiscard]] const Reload& reload() const { return reload_; }
    // Progress of the first load, e.g. "decrypting keystores: 1200 of 10000, 61 min left". Empty afterwards.
    [[nodiscard]] const std::string& loading() const { return loading_; }

    // Null before the first load.
    [[nodiscard]] std::shared_ptr<const KeySet> keys() const { return keys_; }

    // Stops decryption once the keystores in progress are finished.
    void cancel_load() { stop_.request_stop(); }
    Task<void> stop();

private:
    Clock& clock_;
    WorkerPool& workers_;
    signing::Arithmetic arithmetic_;
    // A separate thread, so that signing never waits for keystore decryption.
    WorkerPool loader_{1};
    signing::KeystoreSource source_;
    std::stop_source stop_;
    std::shared_ptr<const KeySet> keys_;
    std::string loading_;
    Reload reload_;
    TaskGroup tasks_;

    void set_progress(std::string loading);
    Task<void> run_reload();
};

}  // namespace holdfast::signer
