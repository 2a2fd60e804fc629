// A node's part in `holdfast distributed test`: it signs the test message with the signer of its duties, for its own operator
// or for a peer. The partial signatures travel like those of duties; a request for them has no shares.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <vector>

#include "distributed/operations/test_signatures.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "distributed/peer_messages.hpp"
#include "distributed/transport.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::distributed {

class SignatureTester {
public:
    // All references must outlive the object.
    struct Dependencies {
        Executor executor;
        Clock& clock;
        Transport& transport;
        signing::SigningDoor& signer;  // signs with this node's shares
        const ClusterLock& lock;
        std::size_t me{0};
        Domain domain;                     // for test_message()
        protection::QuorumClient& quorum;  // takes validator keys
    };
    explicit SignatureTester(Dependencies deps);

    // Collects the partial signatures of all nodes, for at most test_timeout(). kUnavailable during another such call.
    Task<Result<TestSignatures>> collect();
    // Ignores messages that are not part of a test.
    void on_message(std::size_t author, const PartialSignatures& message);
    // Must be awaited before the object is destroyed.
    Task<void> stop();

private:
    using Shares = std::vector<PartialSignatures::Share>;

    Dependencies deps_;
    ShareKeys keys_;
    signing::Message message_;
    Root signing_root_;
    std::optional<TestSignatures> collected_;  // during collect()
    Notifier changed_;
    std::set<std::size_t> requesters_;  // nodes that wait for this node's partial signatures, possibly itself
    TaskGroup signing_;

    void request_own(std::size_t requester);
    Task<void> sign_for_requesters();
    void deliver(std::size_t to, const Shares& shares);
    void keep(std::size_t author, const Shares& shares);
};

}  // namespace holdfast::distributed
