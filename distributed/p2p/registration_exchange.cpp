#include "distributed/p2p/registration_exchange.hpp"

#include <utility>

#include "distributed/operations/operation_files.hpp"
#include "distributed/p2p/frame.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::distributed {

// A message has only one valid BLS signature, so the signatures identify the registrations.
void RegistrationExchange::set_own(const std::vector<SignedRegistration>& overrides) {
    std::vector<std::uint8_t> signatures;
    std::vector<SignedRegistration> page;
    pages_.clear();
    for (const SignedRegistration& one : overrides) {
        signatures.insert(signatures.end(), one.signature.bytes.begin(), one.signature.bytes.end());
        page.push_back(one);
        if (page.size() == kPageSize) pages_.push_back(render_overrides(std::exchange(page, {})));
    }
    if (!page.empty()) pages_.push_back(render_overrides(page));
    digest_ = short_hash(ethereum::sha256(signatures));
}

void RegistrationExchange::on_digest(std::size_t node, bool standby, std::uint64_t digest) {
    peers_[node].processes[standby ? 1 : 0].digest = digest;
}

std::map<std::size_t, std::string_view> RegistrationExchange::next_round() {
    std::map<std::size_t, std::string_view> due;
    for (auto& [node, peer] : peers_) {
        bool differs = false;
        for (Process& process : peer.processes) {
            differs = differs || (process.digest && process.digest != digest_);
            process.digest.reset();
        }
        if (differs && !pages_.empty()) due.emplace(node, pages_[peer.pages_sent++ % pages_.size()]);
    }
    return due;
}

void RegistrationExchange::on_page(std::size_t node, bool standby, std::string_view page) {
    peers_[node].processes[standby ? 1 : 0].received = page;
}

std::vector<std::string> RegistrationExchange::take_received() {
    std::vector<std::string> pages;
    for (auto& [node, peer] : peers_) {
        for (Process& process : peer.processes) {
            if (!process.received.empty()) pages.push_back(std::exchange(process.received, {}));
        }
    }
    return pages;
}

}  // namespace holdfast::distributed
