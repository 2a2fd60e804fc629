// One protector as its client sees it: sends a request until there is a usable answer, checks who answered what, and remembers
// how it went. Its state is shared with requests that go on in the background after the slot's decision.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/tagged_exchange.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/heartbeats/heartbeat_channel.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/reports/preview.hpp"
#include "shared/protection/stops/signed_lift.hpp"

namespace holdfast::protection {

// One protector's response to an exchange of halts.
struct MemberHalts {
    std::vector<HaltRecord> records{};
    std::vector<PublicKey> flagged{};
    std::vector<SignedLift> signed_lifts{};
};

// What fails fast (connection refused, 5xx) is asked again with the same bytes until the deadline, after a pause that grows. An
// answer counts if it comes from the node that the cluster file names and belongs to the request; kMalformed or kRefused
// otherwise, and that is not asked again.
class QuorumMember {
public:
    using OnLatency = std::function<void(const std::string& member, Duration)>;

    // `http` and `clock` must outlive every task. `on_latency` is told of each answer with verdicts.
    QuorumMember(const ClusterMember& member, ClusterId cluster, Root genesis_validators_root, net::HttpClient& http,
                 Clock& clock, OnLatency on_latency);

    // Posts `body` in octet-stream form (shared with the other members' requests) to `path`; `count` verdicts are expected.
    Task<Result<VerdictAnswer>> verdicts(std::string path, std::shared_ptr<const std::string> body, std::uint64_t request_id,
                                         std::size_t count, SteadyTime deadline);
    // Once. A failure does not count against the protector.
    Task<void> preview(std::string query, std::shared_ptr<const std::string> body, std::size_t count,
                       std::shared_ptr<MemberPreview> result, SteadyTime deadline);
    Task<Result<AcquireAnswer>> acquire(std::shared_ptr<const std::string> body, std::uint64_t request_id, SteadyTime deadline);
    // With `from_slot` it may leave out attestations of earlier slots, and imported records.
    Task<Result<RecordsAnswer>> records(Epoch target, SteadyTime deadline, std::optional<Slot> from_slot = std::nullopt,
                                        bool with_earlier = false);
    // Once. Nothing if it has no block of that key.
    Task<Result<std::optional<BlockMark>>> latest_block(PublicKey key, SteadyTime deadline);
    Task<Result<MemberHalts>> exchange_halts(RequestHead head, std::shared_ptr<const HaltRecords> known, SteadyTime deadline);
    Task<Result<KeysAnswer>> halt(std::string target, std::shared_ptr<const std::string> body, SteadyTime deadline);
    // Once; answered with all disputes that the protector knows.
    Task<Result<std::vector<Dispute>>> disputes(std::shared_ptr<const std::string> body, SteadyTime deadline);
    // As HeartbeatChannel::exchange_split_state(). A failure does not count against the protector.
    Task<Result<std::string>> split_state(RequestHead head, std::string state, SteadyTime deadline);
    // Once, without repetition: the next heartbeat comes soon.
    Task<Result<HeartbeatAnswer>> beat(RequestHead head, Beat beat, Positions others, SteadyTime deadline);
    Task<Result<HeartbeatAnswer>> heard(SteadyTime deadline);
    // Once. kRefused if it protects another chain or belongs to another cluster.
    Task<Result<StatusAnswer>> ask_status(SteadyTime deadline);

    [[nodiscard]] const MemberStatus& status() const { return status_; }
    // As it last said: it refuses what is at or below.
    [[nodiscard]] const Floor& floor() const { return floor_; }
    // It was away, or did not vote: what it last said of itself may be over, and its status should be asked for.
    [[nodiscard]] bool came_back() const { return came_back_; }
    // When a request for approval last timed out, if the one before it did too and heartbeats were answered meanwhile.
    [[nodiscard]] std::optional<SteadyTime> unresponsive_at() const {
        return timeouts_ >= 2 ? std::optional{last_timeout_} : std::nullopt;
    }
    // Why the last request failed; empty if it did not, or none has ended yet.
    [[nodiscard]] const std::string& last_failure() const { return last_failure_; }

private:
    struct Question {
        std::string method{"GET"};
        std::string path;
        std::shared_ptr<const std::string> body;  // null: none
        std::string_view form{kJsonType};         // of body and answer
        bool again{true};
        bool patient{false};  // as HttpRequest has it
        Positions others{};
    };
    enum class Release : std::uint8_t { kNotAsked, kUnconfirmed, kSupported };

    net::HttpClient& http_;
    Clock& clock_;
    ClusterId cluster_;
    Root genesis_validators_root_;
    OnLatency on_latency_;
    net::TaggedClient beats_;
    std::uint64_t beat_id_{0};
    Position seen_;
    MemberStatus status_;
    Floor floor_;
    Release release_{Release::kNotAsked};
    std::string last_failure_;
    std::size_t timeouts_{0};  // consecutive, of requests for approval
    SteadyTime last_timeout_;
    bool came_back_{false};
    bool idles_{false};  // the last answer said that it doesn't vote

    [[nodiscard]] net::HttpRequest make_request(const Question& question) const;
    Task<Result<std::string>> send(Question question, SteadyTime deadline);
    Task<Result<std::string>> send_once(const Question& question, SteadyTime deadline);
    Result<std::string> take_body(Result<net::HttpResponse> response, SteadyTime sent, bool patient);
    Task<Result<void>> require_release(SteadyTime deadline);
    Result<void> note_release(const StatusAnswer& answer);
    void note_idling(const net::HttpResponse& response);
    Result<void> check_node(const std::string& node);
    Result<void> take_head(const AnswerHead& head, std::uint64_t request_id);
    Result<VerdictAnswer> take_verdicts(const Result<std::string>& text, std::uint64_t request_id, std::size_t count_wanted);
    Result<StatusAnswer> take_status(const Result<std::string>& text);
    Result<void> check_status(const StatusAnswer& answer);
    void note_position(Position position);
    void note_tenure(const Tenure& tenure);
    void count(const VerdictAnswer& answer);
    void failed(const Error& error);
    template <class T>
    Result<T> note(Result<T> outcome);
    template <class T>
    Result<T> with_head(Result<T> answer, std::uint64_t request_id);
};

}  // namespace holdfast::protection
