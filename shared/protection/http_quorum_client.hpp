// The quorum over HTTP. One request body a slot, encoded once, goes to all protectors at the same time; keys are approved as
// soon as Q have said yes. Requests to slow members go on until the deadline, so that these record it too, but nobody waits for
// them. One protector never counts twice: its answers must carry the name that the cluster file gives it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/heartbeats/http_heartbeats.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/quorum_member.hpp"
#include "shared/protection/record_source.hpp"

namespace holdfast::protection {

struct HttpQuorumOptions {
    Cluster cluster;
    std::string instance;  // who we are; with TLS the certificate's name counts instead
    // How long keys that have their quorum wait for those that have not; and, where Q members suffice, for the others.
    Duration straggler_grace{std::chrono::milliseconds{100}};
    Duration heartbeat_every{std::chrono::milliseconds{500}};
    QuorumMember::OnLatency on_latency;  // of each answer with verdicts
    // For active-active instances: one protector is asked before the others, so that two messages cannot split the quorum.
    bool ordered{false};
    HttpHeartbeats::OnCertificates on_certificates{};
};

class HttpQuorumClient final : public QuorumClient, public RecordSource {
public:
    // kInvalidArgument with a sentence for an impossible or unsafe quorum, or names or URLs that come twice. `clock`, `random`
    // and `http` (with the client's certificate) must outlive the client and the loop's next turn after it (see stop()).
    static Result<std::unique_ptr<HttpQuorumClient>> create(Executor executor, Clock& clock, Random& random,
                                                            net::HttpClient& http, HttpQuorumOptions options);

    Task<Decision> approve_attestation(ethereum::AttestationData data, Domain domain, std::vector<PublicKey> keys,
                                       SteadyTime deadline, Slot live_slot) override;
    Task<Decision> approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                 SteadyTime deadline) override;
    void note_keys(const std::vector<PublicKey>& keys, SteadyTime when) override;
    Task<Preview> preview(ethereum::AttestationData data, std::vector<PublicKey> keys, Slot live_slot,
                          SteadyTime deadline) override;
    Task<Result<Promise>> acquire(SteadyTime deadline) override;
    Task<Result<AdoptionPlan>> adoption(Epoch target, SteadyTime deadline) override;
    Task<Result<std::vector<PublicKey>>> used_since(Epoch first, SteadyTime deadline) override;
    Task<Result<std::vector<RecordedAttestations>>> recorded_attestations(RecordQuery query, SteadyTime deadline) override;
    Task<Result<std::vector<std::optional<BlockMark>>>> recorded_blocks(PublicKey key, SteadyTime deadline) override;
    // A quorum of the previous cluster may have approved it, and that shares only one member with each quorum of this one.
    [[nodiscard]] std::size_t spare_protectors() const override { return quorum() - 1; }
    Task<Result<void>> halt(HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) override;
    Task<HaltExchange> exchange_halts(std::shared_ptr<const HaltRecords> known, SteadyTime deadline) override;
    [[nodiscard]] PublicKey recorded_key(const PublicKey& key) const override { return key; }
    [[nodiscard]] bool is_halted(const PublicKey& key) const override { return halted_.contains(key); }
    Task<DisputeExchange> exchange_disputes(std::vector<Dispute> known, SteadyTime deadline) override;
    [[nodiscard]] std::string instance() const override { return options_.instance; }
    [[nodiscard]] HeartbeatChannel& heartbeats() override { return heartbeats_; }
    [[nodiscard]] std::uint64_t generation() const override { return generation_; }
    [[nodiscard]] std::optional<Tenure> fenced_by() const override;
    [[nodiscard]] std::vector<MemberStatus> members() const override;
    [[nodiscard]] std::size_t quorum() const override { return options_.cluster.quorum; }
    // The CA file's text, which verifies signed lifts. Without it, none counts.
    void set_authorities(std::string authorities) { authorities_ = std::move(authorities); }
    Task<void> refresh(SteadyTime deadline) override;
    Task<void> warm(SteadyTime deadline) override;

    // Ends what still goes on in the background and waits for it.
    Task<void> stop();

private:
    using Body = std::shared_ptr<const std::string>;
    struct Round;
    struct AcquireRun;

    HttpQuorumClient(Executor executor, Clock& clock, Random& random, net::HttpClient& http, HttpQuorumOptions options);

    HttpQuorumOptions options_;
    std::string authorities_;
    ClusterId cluster_id_;
    Clock& clock_;
    Random& random_;
    std::uint64_t generation_{0};
    std::uint64_t next_request_;
    std::unordered_map<PublicKey, SteadyTime> loaded_;
    std::vector<MemberPtr> members_;
    TaskGroup requests_;
    MemberGroup group_{clock_, members_, requests_, options_.cluster.quorum, options_.straggler_grace};
    HttpHeartbeats heartbeats_{group_, options_.heartbeat_every, [this] { return make_head(); }, options_.on_certificates};
    std::unordered_set<PublicKey> halted_;
    std::map<std::size_t, SteadyTime> dissent_until_;  // by member: see MemberStatus::dissents
    // The responses to the last request for a generation. Their records are current until we ask for an approval.
    std::shared_ptr<Gathering<AcquireAnswer>> promises_;

    [[nodiscard]] RequestHead make_head();
    [[nodiscard]] std::vector<std::string> names() const;
    [[nodiscard]] std::string keys_age(const std::vector<PublicKey>& keys);
    Task<Decision> ask(std::shared_ptr<Round> round, std::string path, Body body, SteadyTime deadline);
    Task<std::size_t> ask_in_order(std::shared_ptr<Round> round, std::string path, Body body, SteadyTime deadline);
    Task<void> wait(std::shared_ptr<Round> round, SteadyTime deadline);
    [[nodiscard]] Decision conclude(Round& round);
    Task<void> ask_one(MemberPtr member, std::size_t index, std::shared_ptr<Round> round, std::string path, Body body,
                       SteadyTime deadline);

    Task<void> read_tenures(std::shared_ptr<AcquireRun> run, SteadyTime deadline);
    Task<void> run_round(std::shared_ptr<AcquireRun> run, SteadyTime deadline);
    [[nodiscard]] Error acquire_failure(const AcquireRun& run) const;
    static Task<void> read_tenure(MemberPtr member, std::size_t index, std::shared_ptr<AcquireRun> run, SteadyTime deadline);
    static Task<void> ask_promise(MemberPtr member, std::size_t index, std::shared_ptr<AcquireRun> run, Body body,
                                  RequestHead head, SteadyTime deadline);
    // Of each member that sent the records of `target` with its promise.
    Task<std::vector<std::vector<RecordGroup>>> records_from_promises(Epoch target, SteadyTime deadline);

    static Task<Result<RecordsAnswer>> promised_records(MemberPtr member, Epoch target, Body acquire, RequestHead head,
                                                        SteadyTime deadline);

    static Task<Result<RecordsAnswer>> records_since(MemberPtr member, Epoch first, SteadyTime deadline);
};

}  // namespace holdfast::protection
