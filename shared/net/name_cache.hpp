// The addresses of the host names that one HTTP client connects to. Lookups run on threads of their own and always finish,
// whatever becomes of the request that caused them. libcurl's resolver would discard a response that arrives after the connect
// timeout, so that a slow name server prevented every connection. I/O thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast::net {

class NameCache {
public:
    // `on_change` is called when pending() may have become false.
    NameCache(Executor executor, Clock& clock, std::function<void()> on_change);
    NameCache(const NameCache&) = delete;
    NameCache& operator=(const NameCache&) = delete;
    ~NameCache() { close(); }

    // Starts a lookup, unless one is running or has just succeeded.
    void refresh(const std::string& host);
    // Whether a new connection should wait for the running lookup: briefly if an address is known, otherwise until it ends.
    [[nodiscard]] bool pending(const std::string& host) const;
    // The last known addresses in the form of CURLOPT_RESOLVE, or kUnavailable. They outlast a failure of the name servers, but
    // not a response that the name does not exist. Empty if there are only link-local ones, which that option cannot express.
    [[nodiscard]] Result<std::string> addresses(const std::string& host) const;
    // Abandons the running lookups. The executor and the clock are not used afterwards.
    void close();

private:
    struct Mailbox;
    struct Lookup {
        int status{0};  // of getaddrinfo()
        std::string addresses;
    };
    struct Entry {
        std::optional<std::string> addresses;
        int status{0};  // of the last lookup
        SteadyTime fresh_until{SteadyTime::min()};
        bool running{false};
        Clock::AlarmId brief_wait{0};
    };

    Clock& clock_;
    std::function<void()> on_change_;
    std::shared_ptr<Mailbox> mailbox_;
    std::map<std::string, Entry> entries_;

    static Lookup look_up(const std::string& host);
    static void run_lookup(const std::shared_ptr<Mailbox>& mailbox, const std::string& host);
    void finish(const std::string& host, const Lookup& lookup);
};

}  // namespace holdfast::net
