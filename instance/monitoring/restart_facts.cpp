#include "instance/monitoring/restart_facts.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

void add_needed_hosts(const std::vector<std::string>& usable_urls, std::size_t needed, std::set<std::string>& hosts) {
    std::map<std::string, std::size_t> servers;
    for (const std::string& url : usable_urls) ++servers[net::host_of(url)];
    for (const auto& [host, count] : servers) {
        // At the other instance, these would name another machine.
        const bool is_relative = host == "127.0.0.1" || host == "localhost" || host == "::1";
        if (!is_relative && usable_urls.size() - count < needed) hosts.insert(host);
    }
}

// The route to a local address has that address as its source. Nothing is sent or resolved. The units forbid the netlink socket
// of getifaddrs(), and bind() accepts any address on a machine with ip_nonlocal_bind.
bool is_local_address(const std::string& host) {
    addrinfo wanted{};
    wanted.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    wanted.ai_socktype = SOCK_DGRAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(host.c_str(), "9", &wanted, &found) != 0) return false;
    const int socket = ::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    std::array<char, NI_MAXHOST> source{};
    const bool routed =
        socket >= 0 && ::connect(socket, found->ai_addr, found->ai_addrlen) == 0 &&
        ::getsockname(socket, found->ai_addr, &found->ai_addrlen) == 0 &&
        ::getnameinfo(found->ai_addr, found->ai_addrlen, source.data(), source.size(), nullptr, 0, NI_NUMERICHOST) == 0;
    if (socket >= 0) ::close(socket);
    ::freeaddrinfo(found);
    return routed && host == source.data();
}

bool is_this_machine(const std::string& host, const healthcheck::StatusDocument& status) {
    const auto is_own_protector = [&](const protection::MemberStatus& member) {
        return net::host_of(member.url) == host &&
               status.machines.machine_of(member.name) == healthcheck::machine_of_role(status.health.role);
    };
    return std::ranges::any_of(status.protectors, is_own_protector) || is_local_address(host);
}

}  // namespace

std::vector<std::string> find_needed_hosts(const Parts& parts) {
    std::vector<std::string> nodes;
    for (const beacon::NodeState& node : parts.nodes->states()) {
        if (node.fitness == beacon::Fitness::kFit && !node.isolated) nodes.push_back(node.url);
    }
    std::vector<std::string> signers;
    for (const signing::RemoteSignerState& signer : parts.remote_signers) {
        if (signer.well) signers.push_back(signer.name);
    }
    std::vector<std::string> protectors;
    for (const protection::MemberStatus& member : parts.quorum->members()) {
        if (member.votes()) protectors.push_back(member.url);
    }
    std::set<std::string> hosts;
    add_needed_hosts(nodes, parts.settings.threshold(), hosts);
    add_needed_hosts(signers, 1, hosts);
    add_needed_hosts(protectors, parts.quorum->quorum(), hosts);
    return {hosts.begin(), hosts.end()};
}

healthcheck::RestartFacts make_restart_facts(const Parts& parts, const healthcheck::StatusDocument& status) {
    healthcheck::RestartFacts facts;
    if (parts.driver == nullptr || !status.slot) return facts;
    const healthcheck::Coordinator& coordinator = parts.driver->coordinator();
    facts.upcoming = parts.engine->upcoming();
    facts.known_until = parts.coming.update(*parts.engine->duties(), parts.nodes->spec(), *status.slot).known_until;
    facts.never_attested = parts.engine->safety()->doppelganger().never_attested();
    facts.expects_other = parts.settings.expect_secondary == healthcheck::ExpectSecondary::kYes ||
                          coordinator.operator_overrides().secondary_seen;
    facts.other_could_take_over = parts.role.other_ready();
    facts.other_is_leaving = parts.role.last_poll().draining;
    for (const std::string& host : coordinator.hosts_needed_by_peer()) {
        if (is_this_machine(host, status)) facts.needed_host = host;
    }
    return facts;
}

}  // namespace holdfast::instance
