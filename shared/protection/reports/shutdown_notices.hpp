// /v1/shutdowns: a program that receives a stop signal tells the protectors, so that the instances can tell a reboot from a
// failure. Protectors keep the notices in memory. They affect no approval and no failover.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "shared/protection/admin/admin_client.hpp"

namespace holdfast::protection {

// The time since each program's last notice. Programs are named as in their certificates: "instance/primary", "member/p3".
using ShutdownAges = std::map<std::string, Duration>;

// At a protector. Pure.
class ShutdownNotices {
public:
    // `certified` is the sender's common name, and replaces the name in `body`; it is empty without TLS. kMalformed for a bad
    // body.
    Result<void> add(std::string_view body, const std::string& certified, SteadyTime now);
    // The program is working, so its notice must not make a later crash look like a reboot.
    void on_working(const std::string& program, bool on_duty, SteadyTime now);
    [[nodiscard]] std::string render(SteadyTime now) const;

private:
    std::map<std::string, SteadyTime> received_;
};

// Each of these takes at most a second, and ignores protectors that fail or are too old.
Task<void> announce_shutdown(Clock& clock, net::HttpClient& http, Cluster cluster, std::string program);
Task<ShutdownAges> fetch_shutdowns(Clock& clock, net::HttpClient& http, Cluster cluster);

}  // namespace holdfast::protection
