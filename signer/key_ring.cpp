#include "signer/key_ring.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/signing/keystore_progress.hpp"

namespace holdfast::signer {

namespace {

std::string list_of(const std::vector<PublicKey>& keys) {
    JsonWriter json;
    json.list(keys, [&](const PublicKey& key) { json.value(key); });
    return json.take();
}

}  // namespace

void KeyRing::set_progress(std::string loading) {
    loading_ = std::move(loading);
    notify_status(loading_);
}

Task<Result<void>> KeyRing::load() {
    const bool first = keys_ == nullptr;
    signing::KeystoreSource source = source_;
    source.stop = stop_.get_token();
    source.now = clock_.now();
    // Leave half of the threads for signing.
    if (!first) source.threads = std::max<std::size_t>(1, source.threads / 2);
    std::string what{"decrypting keystores"};
    if (first) set_progress(what);
    std::function<void(std::string)> report_progress;
    if (first) report_progress = [this](std::string text) { set_progress(std::move(text)); };
    Result<signing::KeystoreLoad> result =
        co_await signing::load_with_progress(clock_, loader_, std::move(source), std::move(what), std::move(report_progress));
    loading_.clear();
    if (!result) co_return result.error();
    signing::KeystoreLoad load = std::move(result).value();
    signing::log_load(load);
    source_.history.used_before = load.settings_files;
    auto keys = std::make_shared<KeySet>();
    keys->known.insert(load.loaded.keys.begin(), load.loaded.keys.end());
    keys->listed = list_of(load.loaded.keys);
    keys->signer = std::make_shared<signing::LocalDoor>(std::move(load.loaded), workers_, arithmetic_);
    keys_ = std::move(keys);
    co_return success();
}

bool KeyRing::begin_reload() {
    if (std::string_view{reload_.status} == "running") return false;
    reload_ = {"running", {}, {}};
    tasks_.spawn("reload of keys", run_reload());
    return true;
}

Task<void> KeyRing::run_reload() {
    const Result<void> loaded = co_await load();
    if (!loaded) log_error("Key reload failed, keeping the previous keys: {}", loaded.error().message);
    reload_ = {loaded ? "completed" : "failed", clock_.now(), loaded ? std::string{} : loaded.error().message};
}

Task<void> KeyRing::stop() {
    cancel_load();
    tasks_.cancel();
    co_await tasks_.join();
}

}  // namespace holdfast::signer
