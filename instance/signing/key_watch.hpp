// Feeds duties::KeyStates from the signer stack and the engine, stores the expected keys, and reports those that cannot sign.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "instance/signing/signer_stack.hpp"
#include "shared/duties/registry/key_states.hpp"

namespace holdfast::instance {

class KeyWatch {
public:
    // All references must outlive the object.
    struct Dependencies {
        Clock& clock;
        StateFiles& files;
        const Settings& settings;
        const duties::ValidatorRegistry& registry;
        SignerStack& signer;
        const Connections& connections;
        duties::KeyStates& states;
    };

    explicit KeyWatch(Dependencies deps);

    // All of these need a loaded signer stack.
    Task<void> load();
    // For EngineHooks::absent_keys.
    [[nodiscard]] duties::AbsentKeys on_loaded(const std::vector<PublicKey>& loaded);
    // Stops exactly these keys, each for the given reason.
    void set_without_history(const std::map<PublicKey, std::string>& reasons);
    // Once the engine has started. Ends by cancellation.
    Task<void> run();
    // "expected_keys", and "history" with --require-history.
    void add_checks(std::vector<validator::HealthCheck>& checks) const;

private:
    Dependencies deps_;
    StateFile file_;
    duties::AbsentKeys told_;  // to the engine
    Root halts_digest_;
    std::set<PublicKey> moved_;  // halted by `holdfast keys delete`
    std::size_t logged_missing_{0};
    std::map<PublicKey, std::string> history_reasons_;

    [[nodiscard]] duties::KeyInstruction instruction_for(const duties::ExpectedKey& expected) const;
    [[nodiscard]] std::vector<PublicKey> missing_with_duties() const;
    // Of the keys that should sign, and of keystores that name no key.
    [[nodiscard]] std::vector<signing::KeystoreFault> open_faults() const;
    [[nodiscard]] std::string describe_missing(const std::vector<PublicKey>& keys) const;
    void review_signers();
    void follow_deletions();
    void forget_finished_keys();
    void store() const;
};

}  // namespace holdfast::instance
