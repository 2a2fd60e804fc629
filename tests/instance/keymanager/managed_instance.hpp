// The parts of an instance that the Keymanager API changes: a Manager with its folder, a fake signer that only lists its keys,
// and in-memory protectors.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "instance/keymanager/manager.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/signing/keystore.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::keymanager {

inline PublicKey key_of(std::uint64_t index) { return ethereum::derive_public_key(ethereum::interop_secret(index)); }

inline EncryptedKey sealed(std::uint64_t index, const std::string& password = "secret") {
    return {signing::encrypt_keystore(ethereum::interop_secret(index), "secret", signing::KeyDerivation::kPbkdf2, true),
            password};
}

// The virtual clock starts in 2023, at the start of epoch 1,000. Slots last one second, and an epoch has 8.
inline protection::ChainIdentity test_chain() {
    protection::ChainIdentity chain;
    chain.genesis_time = WallTime{std::chrono::seconds{1'700'000'000 - 8000}};
    chain.genesis_validators_root.bytes.fill(7);
    chain.slot_duration = std::chrono::seconds{1};
    chain.slots_per_epoch = 8;
    return chain;
}

inline Record attested(const PublicKey& key, std::uint64_t target) {
    Record record{key, {}};
    record.record.attestation = protection::AttestationMark{Epoch{target - 1}, Epoch{target}, {}};
    return record;
}

inline std::string history_of(const std::vector<Record>& records) {
    return protection::render_interchange(records, test_chain().genesis_validators_root);
}

class FakeProtectors final : public Protectors {
public:
    std::map<PublicKey, protection::ValidatorRecord> records;
    std::set<PublicKey> halts;
    std::map<PublicKey, WallTime> deleted;
    std::map<std::string, Duration> heard;
    bool unreachable{false};
    std::function<void(const PublicKey&)> on_enrolled;

    Task<Result<void>> enrol(std::vector<Record> history) override {
        if (unreachable) co_return gone();
        for (const Record& one : history) {
            records[one.key] = one.record;
            if (on_enrolled) on_enrolled(one.key);
        }
        co_return success();
    }
    Task<Result<std::vector<Record>>> read(std::vector<PublicKey> keys) override {
        if (unreachable) co_return gone();
        std::vector<Record> known;
        for (const PublicKey& key : keys) {
            if (records.contains(key)) known.push_back({key, records.at(key)});
        }
        co_return known;
    }
    Task<Result<std::set<PublicKey>>> halted() override {
        if (unreachable) co_return gone();
        co_return halts;
    }
    Task<Result<void>> halt(std::vector<PublicKey> keys) override {
        if (unreachable) co_return gone();
        halts.insert(keys.begin(), keys.end());
        co_return success();
    }
    Task<Result<void>> record_deletions(std::map<PublicKey, WallTime> times) override {
        if (unreachable) co_return gone();
        for (const auto& [key, time] : times) deleted[key] = time;
        co_return success();
    }
    Task<Result<std::map<PublicKey, WallTime>>> deletions() override {
        if (unreachable) co_return gone();
        co_return deleted;
    }
    Task<Result<std::map<std::string, Duration>>> instances() override {
        if (unreachable) co_return gone();
        co_return heard;
    }

private:
    static Error gone() { return failure(ErrorCode::kUnavailable, "the protectors are unreachable"); }
};

// The event loop, clock and protectors that all instances of a test share.
struct TestEnvironment {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    FakeProtectors protectors;

    template <class T>
    static Task<void> keep(Task<T> task, std::shared_ptr<std::optional<T>> into) {
        *into = co_await std::move(task);
    }
    template <class T>
    std::shared_ptr<std::optional<T>> begin(Task<T> task) {
        auto into = std::make_shared<std::optional<T>>();
        tasks.spawn("test", keep(std::move(task), into));
        time.advance({});
        return into;
    }
    template <class T>
    T run(Task<T> task) {
        const auto result = begin(std::move(task));
        for (int second = 0; second < 60 && !*result; ++second) time.advance(std::chrono::seconds{1});
        return std::move(result->value());
    }

    TaskGroup tasks{io.get_executor()};
};

class ManagedInstance {
public:
    ManagedInstance(TestEnvironment& env, std::string name, std::string folder)
        : env_{env}, name_{std::move(name)}, folder_{std::move(folder)} {
        restart();
    }

    std::map<PublicKey, std::string> remote;
    std::set<std::string> retired;  // from the next restart on
    std::set<PublicKey> disabled;   // by a settings file
    std::function<void(const PublicKey&)> on_added;
    std::function<void()> on_keys{[] {}};
    std::function<void()> on_settings{[] {}};
    std::unique_ptr<StateFiles> disk;
    std::unique_ptr<Manager> manager;

    void restart() {
        manager.reset();
        ManagerHooks hooks;
        hooks.has = [this](const PublicKey& key) { return local_keys_.contains(key) || remote.contains(key); };
        hooks.is_remote = [this](const PublicKey& key) -> std::optional<bool> {
            if (!local_keys_.contains(key) && !remote.contains(key)) return std::nullopt;
            return remote.contains(key);
        };
        hooks.disabled = [this](const PublicKey& key) { return disabled.contains(key); };
        hooks.add = [this](const signing::LoadedKeys& keys) {
            for (const PublicKey& key : keys.keys) {
                local_keys_.insert(key);
                if (on_added) on_added(key);
            }
        };
        hooks.remove = [this](const std::vector<PublicKey>& keys) {
            for (const PublicKey& key : keys) local_keys_.erase(key);
        };
        hooks.use_remote = [this](const std::map<PublicKey, std::string>& keys) { remote = keys; };
        hooks.on_keys = [this] { on_keys(); };
        hooks.on_settings = [this] { on_settings(); };
        disk = std::make_unique<StateFiles>(env_.io.get_executor(), env_.clock, 0);
        ManagerDependencies deps{
            env_.clock, workers_, *disk, env_.protectors, test_chain(), name_, name_ + std::to_string(++runs_)};
        deps.retired = retired;
        manager = std::make_unique<Manager>(std::move(deps), KeyFiles{folder_}, std::move(hooks));
        const signing::LoadedKeys loaded = manager->begin(false).value();
        local_keys_ = {loaded.keys.begin(), loaded.keys.end()};
        remote = manager->remote_keys();
    }
    [[nodiscard]] bool signs(const PublicKey& key) const {
        return (local_keys_.contains(key) || remote.contains(key)) && manager->allows(key);
    }
    void configure(const PublicKey& key) { local_keys_.insert(key); }  // as if it were in --keystores

    std::vector<std::string> import(std::vector<EncryptedKey> keys, const std::string& history = {}) {
        return outcomes(env_.run(manager->import_keystores(std::move(keys), history)));
    }
    Deletion remove(const PublicKey& key, bool is_remote = false) {
        return env_.run(manager->remove({to_hex(key)}, is_remote));
    }
    static std::vector<std::string> outcomes(const std::vector<Status>& statuses) {
        std::vector<std::string> all;
        all.reserve(statuses.size());
        for (const Status& status : statuses) all.push_back(status.outcome);
        return all;
    }

private:
    TestEnvironment& env_;
    std::string name_;
    std::string folder_;
    WorkerPool workers_{0};
    std::set<PublicKey> local_keys_;
    int runs_{0};
};

}  // namespace holdfast::keymanager
