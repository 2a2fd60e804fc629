// Sends one notification for each problem that lasts, and its all-clear when it ends. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "instance/notify/notification.hpp"
#include "instance/notify/record.hpp"
#include "shared/base/time.hpp"

namespace holdfast::instance {

inline constexpr const char* kQuorumAlert = "quorum";
inline constexpr const char* kOutageAlert = "outage";
inline constexpr const char* kAlarmAlert = "alarm";
inline constexpr const char* kCertificateAlert = "certificate";
inline constexpr const char* kCaAlert = "certificate/ca";
inline constexpr const char* kKeysRemovedAlert = "check/keys_removed";

// A problem that exists now, or is not known to have ended.
struct Alert {
    enum class Mode : std::uint8_t {
        kSend,
        kSendOnce,  // not again after a restart
        kDeferred,  // planned maintenance explains it for now; its delay runs meanwhile
        kSilent,    // it only prevents an all-clear: another alert covers it, or its state is unknown
    };

    std::string id;  // "EVENT" or "EVENT/SUBJECT"
    Mode mode{Mode::kSilent};
    Severity severity{Severity::kWarning};
    std::string text{};
    Duration delay{};        // how long it must last
    std::string revision{};  // it is sent again if this or the severity changes
    Duration clear_delay{};  // how long it must be absent
};

class OpenAlerts {
public:
    // Takes over the alerts of an earlier process. Each is sent again if its problem continues, because that process may have
    // ended before the delivery.
    void adopt(const AlertIds& ids);
    // `alerts` is the complete list. `may_clear` is false while the absence of an alert proves nothing yet.
    [[nodiscard]] std::vector<Notification> update(const std::vector<Alert>& alerts, bool may_clear, SteadyTime now);
    // All notifications so far have left the queues.
    void on_delivered() { cleared_.clear(); }

    // Those that were sent, and whose all-clear has not been delivered.
    [[nodiscard]] AlertIds ids() const;
    [[nodiscard]] bool is_critical(const std::string& id) const;

private:
    struct Pending {
        Severity severity{};
        SteadyTime since;
    };
    struct Open {
        std::optional<Alert> sent{};  // nothing if adopted
        SteadyTime last_seen{};
    };

    std::map<std::string, Pending> pending_;
    std::map<std::string, Open> open_;
    AlertIds cleared_;

    [[nodiscard]] bool is_new(const Alert& alert) const;
};

}  // namespace holdfast::instance
