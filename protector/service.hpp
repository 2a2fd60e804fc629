// The protector's HTTP API (docs/reference/protector-api.md): who may call what is in access.hpp, what the calls do is here.
// I/O thread only; what is heavy (large JSON) is read and written on worker threads, so that nobody else's verdict waits for
// it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "protector/access.hpp"
#include "protector/membership.hpp"
#include "protector/message_store.hpp"
#include "protector/recovery/twins.hpp"
#include "protector/refusals.hpp"
#include "protector/stops/dispute_store.hpp"
#include "protector/stops/halt_store.hpp"
#include "protector/stops/split_state_store.hpp"
#include "protector/store.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/certificate_watch.hpp"
#include "shared/net/http_server.hpp"
#include "shared/net/tagged_exchange.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/reports/shutdown_notices.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::protector {

class Service {
public:
    // All must outlive the service.
    struct Parts {
        Store& store;
        Membership& membership;
        const Clock& clock;
        WorkerPool& workers;
        Metrics& metrics;
        Refusals& refusals;
        const net::CertificateWatch& certificates;
        bool tls{false};                                       // else every role is granted to everybody
        std::function<void(const std::string&)> on_peer_call;  // another member has asked us; may be empty
        StoredDisputes disputes{};
        StoredHalts halts{};
        std::function<std::string()> certificates_tag{[] { return std::string{}; }};
        MessageStore messages{};
        SplitStateStore split_states{};
    };
    explicit Service(Parts parts);

    // The handler of the HTTP server.
    Task<net::Reply> answer(net::ServerRequest request);
    // Of a plain listener: only /metrics and /healthz.
    Task<net::Reply> answer_metrics(net::ServerRequest request);
    // What GET /v1/status says.
    [[nodiscard]] protection::StatusAnswer status() const { return status(parts_.membership.cluster_id()); }
    // The instances that send heartbeats.
    [[nodiscard]] std::vector<protection::Heard> heard() const { return heartbeats_.heard(parts_.clock.steady()); }
    // The connection of this peer is over.
    void on_closed(const std::string& peer) {
        heartbeats_.on_closed(peer);
        clients_.on_closed(peer);
    }

private:
    // One request, and who makes it.
    struct Question {
        const Route& route;
        Client client;
        net::ServerRequest request;
        protection::ClusterId cluster{};  // of this member's clusters the one that is asked
        bool uses_tags{false};
        net::Headers untagged{};            // headers of the response that are sent even if its body is unchanged
        [[nodiscard]] bool octets() const;  // is the body in that form?
        [[nodiscard]] std::string& body() { return request.message.body; }
        // Who asks: the certificate's name, or without TLS what the head says.
        [[nodiscard]] const std::string& asker(const protection::RequestHead& head) const;
    };
    using Answer = Task<net::HttpResponse>;
    using Refused = std::optional<net::HttpResponse>;

    Parts parts_;
    SteadyTime started_;
    protection::Heartbeats heartbeats_;
    protection::ShutdownNotices shutdowns_;
    ConnectedClients clients_;
    Twins twins_;
    net::TaggedServer tags_;                      // of heartbeats and peers
    std::pair<std::string, SteadyTime> refusal_;  // StatusAnswer::refusal, and when it expires
    DisputeStore disputes_{std::move(parts_.disputes), parts_.workers};
    HaltStore halts_{std::move(parts_.halts), parts_.store, parts_.membership, parts_.workers};

    [[nodiscard]] protection::StatusAnswer status(const protection::ClusterId& cluster) const;
    Answer perform(Question& question);
    // service_verdicts.cpp
    [[nodiscard]] Asker make_asker(const Question& question, const protection::RequestHead& head) const;
    Answer attestations(Question& question);
    Answer preview(Question& question);
    Answer blocks(Question& question);
    template <class Mark>
    Answer render_verdicts(Question& question, protection::RequestHead head, std::vector<PublicKey> keys,
                           std::vector<Mark> marks, Applied applied);
    template <class Mark>
    void log_refusals(const Question& question, const std::vector<PublicKey>& keys, const std::vector<Mark>& marks,
                      const Applied& applied);
    Answer disputes(Question& question);
    std::optional<Applied> refuse_disputed(const Question& question, const protection::AttestationRequest& request);
    // service_cluster.cpp
    Answer acquire(Question& question);
    Answer beat(Question& question);
    Answer heartbeats(Question& question);
    Answer shutdowns(Question& question);
    Answer sealed_messages(Question& question);
    Answer split_states(Question& question);
    Answer peers(Question& question);
    Answer answer_status(Question& question);
    Answer health(Question& question);
    Answer metrics(Question& question);
    // service_records.cpp
    Answer halt(Question& question);
    Answer lift(Question& question);
    Answer exchange_halts(Question& question);
    Answer halts(Question& question);
    [[nodiscard]] ImportCommand make_import(std::vector<protection::MemberRecords::Entry> entries) const;
    Answer enrol(Question& question);
    Answer records_of_epoch(Question& question);
    Answer record_of_key(Question& question);
    Answer all_records(Question& question);
    Task<Refused> refuse_records(const Question& question, const std::string& asker);
    Answer export_interchange(Question& question);
    Answer import_interchange(Question& question);
    Task<Refused> refuse_history(const Question& question, const std::vector<protection::MemberRecords::Entry>& history);
    Answer check(Question& question);
    Answer resume(Question& question);
    Answer complete(Question& question);

    // What is wrong with the request before its body is looked at, or with the body's head; nothing if nothing is.
    Refused refuse(Question& question);
    Refused refuse(Question& question, const protection::RequestHead& head);
    // Unless it is a cluster of this protector.
    Refused refuse_cluster(Question& question, const protection::ClusterId& cluster);
    // Unless this protector votes there, or the call is answered at any time.
    Refused refuse_silent(const Question& question, const protection::ClusterId& cluster);
    net::HttpResponse refusal(const Question& question, int status, Refusal reason, const std::string& sentence);
    void note_seen(const Question& question);

    [[nodiscard]] protection::AnswerHead answer_head(std::uint64_t request_id = 0) const;
    // Reads the body; large JSON on a worker thread.
    template <class T>
    Task<Result<T>> parse(Question& question, Result<T> (*parser)(std::string_view));
};

inline constexpr std::size_t kInlineBytesMax = 64U << 10U;  // JSON of this size takes less than a millisecond

template <class T>
Task<Result<T>> Service::parse(Question& question, Result<T> (*parser)(std::string_view)) {
    if (question.octets() || question.body().size() <= kInlineBytesMax) co_return parser(question.body());
    // A result that can be default-constructed, as the pool wants it.
    auto work = [body = std::move(question.body()), parser] { return std::optional<Result<T>>{parser(body)}; };
    auto parsed = co_await parts_.workers.run(std::move(work));
    co_return std::move(*parsed);
}

[[nodiscard]] net::HttpResponse json_response(std::string body);

}  // namespace holdfast::protector
