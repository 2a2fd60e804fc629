// The envelope of key sync (manager_sync.cpp has the content). The secondary sends requests, and the primary responds.
//
//   greeting   "from", "pairing_key" and "has_changes". It exchanges the public pairing keys
//   encrypted  "from", "pairing_key", the recipient's key in "to", and the message in "encrypted"
//
// With a pairing secret, both also have "proof".
// pairing.hpp decides whose messages are accepted. I/O thread only.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "instance/keymanager/manager.hpp"
#include "instance/keymanager/pairing.hpp"
#include "instance/keymanager/pairing_secret.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::keymanager {

class KeySync {
public:
    // `manager` must outlive the object.
    explicit KeySync(Manager& manager, PairingSecret secret = {}) : manager_{manager}, secret_{std::move(secret)} {}

    // After Manager::begin(), on an instance that takes part in key sync: loads or creates the pairing key. Until this has
    // succeeded, all messages are refused.
    Task<Result<void>> begin();

    // `has_token`: the connection is authenticated with the Keymanager token instead of certificates. Both return kRefused for
    // a sender that is not paired or too old, and kMalformed for an invalid message.
    Task<Result<std::string>> respond(std::string request, bool has_token);
    // Returns whether the next request should follow at once.
    Task<Result<bool>> read_response(std::string response, bool has_token);
    // A request that gets no valid response is followed by a greeting.
    Task<Result<std::string>> write_request();

    // Null until begin() has succeeded.
    [[nodiscard]] const std::shared_ptr<const PairingKey>& pairing_key() const { return key_; }
    // Describes the refusal of a sender within the last two minutes; otherwise empty.
    [[nodiscard]] std::string refusal() const;
    // Whether the secondary has changes, and refuses this instance's responses. It then repeats its greeting.
    [[nodiscard]] bool is_refused() const { return greetings_ > 1; }

private:
    struct Envelope {
        Contact sender{};
        std::optional<std::string> message{};  // none for a greeting
        bool has_changes{false};               // in a greeting: the sender has keys or settings to synchronize
        std::string proof{};                   // see pairing_secret.hpp
    };

    Manager& manager_;
    PairingSecret secret_;
    std::shared_ptr<const PairingKey> key_;
    std::optional<Contact> primary_;  // from its last response
    std::string refusal_;
    SteadyTime refused_at_{};
    std::size_t greetings_{0};  // in a row, from a new partner that has changes

    static Result<Envelope> parse(const PairingKey& own, const std::string& text);
    // Parses the text, and admits or refuses its sender.
    Task<Result<Envelope>> open(std::string text, bool has_token);
    Task<Result<void>> record(Contact sender, Admission admission);
    Task<Result<std::string>> write_message(Contact to);
    // Turns kUnsupportedRelease into a refusal, and returns other errors unchanged.
    [[nodiscard]] Error note_unsupported(Error error);
    [[nodiscard]] std::string greeting() const;
    void write_sender(JsonWriter& text) const;
};

}  // namespace holdfast::keymanager
