#include "instance/keymanager/key_sync.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/release.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::keymanager {

namespace {

// Several times the secondary's pause after an error.
constexpr Duration kRefusalReportTime = std::chrono::minutes{2};

Result<std::shared_ptr<const PairingKey>> load_or_create_key(const std::filesystem::path& store) {
    Result<PairingKey> stored = PairingKey::load(store);
    if (stored) return std::make_shared<const PairingKey>(std::move(stored).value());
    if (stored.error().code == ErrorCode::kIo) return stored.error();
    if (stored.error().code != ErrorCode::kNotFound) log_warn("{}; creating a new pairing key", stored.error().message);
    auto key = std::make_shared<const PairingKey>(PairingKey::generate());
    HOLDFAST_TRY(key->save(store));
    return key;
}

Error no_pairing_key() { return failure(ErrorCode::kIo, "this instance has no pairing key; see its log at startup"); }

}  // namespace

Task<Result<void>> KeySync::begin() {
    const ManagerDependencies& deps = manager_.dependencies();
    auto load = [store = manager_.files().folder()] { return load_or_create_key(store); };
    Result<std::shared_ptr<const PairingKey>> key = co_await deps.disk.reader().try_run(std::move(load));
    if (!key) co_return key.error();
    key_ = std::move(key).value();
    co_return success();
}

Result<KeySync::Envelope> KeySync::parse(const PairingKey& own, const std::string& text) {
    HOLDFAST_TRY(const Json::Value object, parse_object(text));
    Envelope envelope;
    envelope.sender.name = text_in(object, "from");
    if (!protection::good_name(envelope.sender.name))
        return failure(ErrorCode::kMalformed, "from: expected an instance's name");
    if (!object.isMember("pairing_key"))
        return failure(ErrorCode::kUnsupportedRelease, describe_unsupported_release(envelope.sender.name));
    HOLDFAST_TRY(envelope.sender.key, parse_pairing_key(text_in(object, "pairing_key")));
    envelope.has_changes = bool_in(object, "has_changes");
    envelope.proof = text_in(object, "proof");
    // A message for the key of a replaced machine counts as a greeting.
    if (text_in(object, "to") == own.public_key()) {
        HOLDFAST_TRY(envelope.message, own.decrypt(envelope.sender.key, text_in(object, "encrypted")));
    }
    return envelope;
}

Task<Result<KeySync::Envelope>> KeySync::open(std::string text, bool has_token) {
    if (!key_) co_return no_pairing_key();
    const ManagerDependencies& deps = manager_.dependencies();
    auto work = [key = key_, text = std::move(text)] { return parse(*key, text); };
    Result<Envelope> envelope = co_await deps.workers.run(std::move(work));
    if (!envelope) co_return note_unsupported(envelope.error());
    auto read = [store = manager_.files().folder()]() -> Result<std::vector<std::string>> {
        return approved_pairing_keys(store);
    };
    const Result<std::vector<std::string>> approved = co_await deps.disk.reader().try_run(std::move(read));
    Contact& sender = envelope.value().sender;
    sender.has_token = has_token;
    sender.has_secret = is_valid_pairing_proof(secret_.text, sender, envelope.value().proof);
    if (sender.name == deps.instance) {
        co_return failure(ErrorCode::kRefused,
                          "both instances are named " + sender.name + "; set a different --instance on each");
    }
    // A paired instance needs no approval, so its messages are accepted while the disk hangs.
    const bool is_approved = approved && std::ranges::count(approved.value(), sender.key) > 0;
    const PairingFacts facts{is_approved ? sender.key : "", secret_.for_first_pairing};
    const Admission admission = admit(manager_.key_registry().pairing(), sender, facts);
    if (admission == Admission::kRefuse) {
        // The sender's key is not shown, so that the operator takes it from the machine that should have it.
        const std::string advice =
            !secret_.text.empty() && !secret_.for_first_pairing
                ? "give both instances the same pairing-secret-file"
                : "run `holdfast keys pair` on each machine, and the command that it prints on the other";
        refusal_ = deps.instance + " is not paired with " + sender.name + " and refuses to synchronise keys with it. If " +
                   sender.name + " is your machine, " + advice + "; otherwise an instance certificate was stolen";
        refused_at_ = deps.clock.steady();
        co_return failure(ErrorCode::kRefused, refusal_);
    }
    Contact admitted = sender;
    const Result<void> recorded = co_await record(std::move(admitted), admission);
    HOLDFAST_CO_TRY(recorded);
    co_return envelope;
}

Task<Result<void>> KeySync::record(Contact sender, Admission admission) {
    if (admission == Admission::kPaired) co_return success();
    PairingRecord pairing = manager_.key_registry().pairing();
    // Only one partner is trusted, so the key of a replaced machine is revoked whatever its name was.
    pairing.keys = {{sender.name, sender.key}};
    const Result<void> saved = co_await manager_.set_pairing(std::move(pairing));
    if (!saved) co_return saved;
    log_info("Paired with {}, whose pairing key is {}", sender.name, sender.key);
    refusal_.clear();
    auto clean = [store = manager_.files().folder(), key = sender.key]() -> Result<void> {
        end_pairing_approval(store, key);
        return success();
    };
    static_cast<void>(co_await manager_.dependencies().disk.writer().try_run(std::move(clean)));
    co_return success();
}

void KeySync::write_sender(JsonWriter& text) const {
    const Contact own{manager_.dependencies().instance, key_->public_key()};
    text.member("from", own.name);
    text.member("pairing_key", own.key);
    if (!secret_.text.empty()) text.member("proof", pairing_proof(secret_.text, own));
}

std::string KeySync::greeting() const {
    JsonWriter text;
    text.object([&] {
        write_sender(text);
        text.member("has_changes", manager_.key_registry().changes() > 0);
    });
    return text.take_line();
}

Task<Result<std::string>> KeySync::write_message(Contact to) {
    std::string name = to.name;
    Result<std::string> message = co_await manager_.write_sync_message(std::move(name));
    if (!message) co_return message;
    auto work = [key = key_, to = to.key, message = std::move(message).value()] { return key->encrypt(to, message); };
    const Result<std::string> encrypted = co_await manager_.dependencies().workers.run(std::move(work));
    if (!encrypted) co_return encrypted.error();
    JsonWriter text;
    text.object([&] {
        write_sender(text);
        text.member("to", to.key);
        text.member("encrypted", encrypted.value());
    });
    co_return text.take_line();
}

Task<Result<std::string>> KeySync::respond(std::string request, bool has_token) {
    Result<Envelope> envelope = co_await open(std::move(request), has_token);
    if (!envelope) co_return envelope.error();
    std::optional<std::string> message = std::move(envelope.value().message);
    const bool is_new = !manager_.key_registry().partners().contains(envelope.value().sender.name);
    greetings_ = is_new && envelope.value().has_changes ? greetings_ + 1 : 0;
    if (!message) co_return greeting();
    const Result<Manager::SyncResult> read = co_await manager_.read_sync_message(std::move(*message));
    if (!read) co_return note_unsupported(read.error());
    Contact to = std::move(envelope.value().sender);
    to.name = read.value().from;
    co_return co_await write_message(std::move(to));
}

Task<Result<std::string>> KeySync::write_request() {
    if (!key_) co_return no_pairing_key();
    std::optional<Contact> primary = std::exchange(primary_, std::nullopt);
    if (!primary) co_return greeting();
    co_return co_await write_message(std::move(*primary));
}

Task<Result<bool>> KeySync::read_response(std::string response, bool has_token) {
    Result<Envelope> envelope = co_await open(std::move(response), has_token);
    if (!envelope) co_return envelope.error();
    std::optional<std::string> message = std::move(envelope.value().message);
    bool reply_now = true;
    if (message) {
        const Result<Manager::SyncResult> read = co_await manager_.read_sync_message(std::move(*message));
        if (!read) co_return note_unsupported(read.error());
        reply_now = read.value().reply_now;
    }
    primary_ = std::move(envelope.value().sender);
    co_return reply_now;
}

Error KeySync::note_unsupported(Error error) {
    if (error.code != ErrorCode::kUnsupportedRelease) return error;
    refusal_ = error.message;
    refused_at_ = manager_.dependencies().clock.steady();
    return failure(ErrorCode::kRefused, refusal_);
}

std::string KeySync::refusal() const {
    return manager_.dependencies().clock.steady() - refused_at_ < kRefusalReportTime ? refusal_ : std::string{};
}

}  // namespace holdfast::keymanager
