// Which recent attestations were requested by a client that is still connected. An import bounds all other keys, because they
// may have signed elsewhere since. Pure; nothing is stored.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "shared/ethereum/attestation.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::protector {

class ConnectedClients {
public:
    // Identifies a request: the records of its approved keys share the pointer.
    using Data = std::shared_ptr<const ethereum::AttestationData>;

    struct Snapshot {
        bool instance{false};       // an instance reports the keys that leave it, so its heartbeat counts for all others
        std::set<Data> requests{};  // on open connections; a signer sends no heartbeats

        [[nodiscard]] bool requested(const Data& data) const { return data && (instance || requests.contains(data)); }
    };

    void on_request(std::string connection, Data data, Epoch now) {
        while (!requests_.empty() && (requests_.front().epoch + 1 < now || requests_.front().epoch > now))
            requests_.pop_front();
        requests_.push_back({std::move(connection), std::move(data), now});
    }

    void on_closed(const std::string& connection) {
        std::erase_if(requests_, [&connection](const Request& request) { return request.connection == connection; });
    }

    [[nodiscard]] Snapshot snapshot(const std::vector<protection::Heard>& instances) const {
        const auto is_running = [](const protection::Heard& heard) { return !heard.closed && heard.age <= kHeartbeatAgeMax; };
        Snapshot result{std::ranges::any_of(instances, is_running)};
        // The connections of an instance that lost power stay open for a while.
        if (!std::ranges::all_of(instances, &protection::Heard::closed)) return result;
        for (const Request& request : requests_) result.requests.insert(request.data);
        return result;
    }

private:
    static constexpr Duration kHeartbeatAgeMax = std::chrono::seconds{5};

    struct Request {
        std::string connection;
        Data data;
        Epoch epoch;
    };
    std::deque<Request> requests_;
};

}  // namespace holdfast::protector
