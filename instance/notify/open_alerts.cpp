#include "instance/notify/open_alerts.hpp"

namespace holdfast::instance {

namespace {

std::string event_of(const std::string& id) { return id.substr(0, id.find('/')); }

std::string all_clear_text(const std::string& id, const std::optional<Alert>& sent) {
    if (id == kQuorumAlert) return "enough protectors are available again";
    if (id == kCertificateAlert) return "the certificate was renewed";
    if (id == kCaAlert) return "the CA was renewed";
    if (id == kKeysRemovedAlert) return "signer has recovered";
    if (event_of(id) == "check") return id.substr(id.find('/') + 1) + " has recovered";
    // Later sentences are advice.
    return "resolved: " + (sent ? sent->text.substr(0, sent->text.find(". ")) : "the " + event_of(id) + " has ended");
}

}  // namespace

void OpenAlerts::adopt(const AlertIds& ids) {
    for (const std::string& id : ids) open_.try_emplace(id, Open{});
}

bool OpenAlerts::is_new(const Alert& alert) const {
    const auto open = open_.find(alert.id);
    if (open == open_.end()) return alert.mode != Alert::Mode::kDeferred;
    const std::optional<Alert>& sent = open->second.sent;
    if (!sent) return alert.mode == Alert::Mode::kSend;
    return sent->severity != alert.severity || sent->revision != alert.revision;
}

std::vector<Notification> OpenAlerts::update(const std::vector<Alert>& alerts, bool may_clear, SteadyTime now) {
    std::vector<Notification> notifications;
    const std::map<std::string, Pending> before = std::exchange(pending_, {});
    AlertIds present;
    for (const Alert& alert : alerts) {
        present.insert(alert.id);
        if (alert.mode == Alert::Mode::kSilent) continue;
        const auto earlier = before.find(alert.id);
        const SteadyTime since =
            earlier != before.end() && earlier->second.severity == alert.severity ? earlier->second.since : now;
        pending_[alert.id] = {alert.severity, since};
        if (now - since < alert.delay || !is_new(alert)) continue;
        open_.insert_or_assign(alert.id, Open{alert});
        notifications.push_back({event_of(alert.id), alert.severity, alert.text});
    }
    for (auto entry = open_.begin(); entry != open_.end();) {
        auto& [id, open] = *entry;
        if (present.contains(id)) open.last_seen = now;
        if (!may_clear || present.contains(id) || (open.sent && now - open.last_seen < open.sent->clear_delay)) {
            ++entry;
            continue;
        }
        notifications.push_back({event_of(id), Severity::kInfo, all_clear_text(id, open.sent)});
        cleared_.insert(id);
        entry = open_.erase(entry);
    }
    return notifications;
}

bool OpenAlerts::is_critical(const std::string& id) const {
    const auto open = open_.find(id);
    return open != open_.end() && open->second.sent.value_or(Alert{}).severity == Severity::kCritical;
}

AlertIds OpenAlerts::ids() const {
    AlertIds ids = cleared_;
    for (const auto& [id, open] : open_) ids.insert(id);
    return ids;
}

}  // namespace holdfast::instance
