#include "shared/net/name_cache.hpp"

#include <netdb.h>

#include <array>
#include <boost/asio/post.hpp>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/net/failures.hpp"

namespace holdfast::net {
namespace {

// A changed address is found at once, and a peer that is down causes about one lookup per second.
constexpr Duration kAddressLifetime = std::chrono::seconds{1};
// Enough for a working name server, and little of a duty's time.
constexpr Duration kBriefLookupWait = std::chrono::milliseconds{100};

}  // namespace

// Shared with the lookup threads, which may outlive the cache and its loop.
struct NameCache::Mailbox {
    std::mutex mutex;
    std::optional<Executor> executor;  // guarded by `mutex`; empty once closed
    NameCache* cache{nullptr};         // I/O thread only; null once closed
};

NameCache::NameCache(Executor executor, Clock& clock, std::function<void()> on_change)
    : clock_{clock}, on_change_{std::move(on_change)}, mailbox_{std::make_shared<Mailbox>()} {
    mailbox_->executor.emplace(std::move(executor));
    mailbox_->cache = this;
}

void NameCache::close() {
    for (auto& [host, entry] : entries_) {
        if (entry.brief_wait != 0) clock_.cancel(entry.brief_wait);
    }
    entries_.clear();
    mailbox_->cache = nullptr;
    const std::lock_guard lock{mailbox_->mutex};
    mailbox_->executor.reset();
}

void NameCache::refresh(const std::string& host) {
    if (mailbox_->cache == nullptr) return;
    Entry& entry = entries_[host];
    if (entry.running || clock_.steady() < entry.fresh_until) return;
    try {
        // getaddrinfo() cannot be interrupted, so joining the thread would hold up the end of the program.
        std::thread{&NameCache::run_lookup, mailbox_, host}.detach();
    } catch (const std::system_error&) {
        entry.status = EAI_MEMORY;
        return;
    }
    entry.running = true;
    entry.brief_wait = clock_.call_at(clock_.steady() + kBriefLookupWait, [this, &entry] {
        entry.brief_wait = 0;
        on_change_();
    });
}

bool NameCache::pending(const std::string& host) const {
    const auto found = entries_.find(host);
    return found != entries_.end() && found->second.running && (!found->second.addresses || found->second.brief_wait != 0);
}

Result<std::string> NameCache::addresses(const std::string& host) const {
    const auto found = entries_.find(host);
    if (found != entries_.end() && found->second.addresses) return *found->second.addresses;
    const int status = found == entries_.end() ? EAI_AGAIN : found->second.status;
    return failure(ErrorCode::kUnavailable, "Could not resolve host: " + host + " (" + lower(::gai_strerror(status)) + ")");
}

NameCache::Lookup NameCache::look_up(const std::string& host) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    Lookup lookup{::getaddrinfo(host.c_str(), nullptr, &hints, &found), {}};
    if (lookup.status != 0) return lookup;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
        std::array<char, NI_MAXHOST> text{};
        if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0) continue;
        const std::string address{text.data()};
        if (address.contains('%')) continue;
        if (!lookup.addresses.empty()) lookup.addresses += ',';
        lookup.addresses += one->ai_family == AF_INET6 ? "[" + address + "]" : address;
    }
    ::freeaddrinfo(found);
    return lookup;
}

void NameCache::run_lookup(const std::shared_ptr<Mailbox>& mailbox, const std::string& host) {
    Lookup lookup = look_up(host);
    const std::lock_guard lock{mailbox->mutex};
    if (!mailbox->executor) return;
    boost::asio::post(*mailbox->executor, [mailbox, host, lookup = std::move(lookup)] {
        if (mailbox->cache != nullptr) mailbox->cache->finish(host, lookup);
    });
}

void NameCache::finish(const std::string& host, const Lookup& lookup) {
    Entry& entry = entries_[host];
    entry.running = false;
    if (entry.brief_wait != 0) clock_.cancel(std::exchange(entry.brief_wait, 0));
    const int before = std::exchange(entry.status, lookup.status);
    if (lookup.status == 0) {
        entry.addresses = lookup.addresses;
        entry.fresh_until = clock_.steady() + kAddressLifetime;
    } else if (lookup.status == EAI_NONAME || lookup.status == EAI_NODATA) {
        // The address of a removed container may be given to another one.
        entry.addresses.reset();
    } else if (entry.addresses && before == 0) {
        log_warn("Cannot resolve {} ({}); using its last known address. Check the name servers", host,
                 lower(::gai_strerror(lookup.status)));
    }
    on_change_();
}

}  // namespace holdfast::net
