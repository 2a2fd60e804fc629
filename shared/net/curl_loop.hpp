// libcurl's multi handle on an Asio loop: watches its sockets, sets its timer, and tells a transfer when it has ended.
// Only for the sources of this folder that include curl. No code of a user ever runs inside a callback of curl.
#pragma once

#include <curl/curl.h>

#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/time.hpp"
#include "shared/net/curl_handles.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/name_cache.hpp"

namespace holdfast::net {

struct CurlJob;

// The requests to one origin. Streams are not counted: they never end, and would use up the connection limit.
struct OriginQueue {
    std::size_t admitted{0};
    std::list<CurlJob*> waiting;
    const CurlJob* warming{nullptr};  // an abandoned request that is left to finish opening its connection
};

// What of a transfer the loop knows. Lives in the frame of the task that waits for it.
struct CurlJob {
    CURL* easy{nullptr};
    OriginQueue* queue{nullptr};             // set by enqueue()
    std::list<CurlJob*>::iterator position;  // in queue->waiting, until admitted
    bool admitted{false};
    bool patient{false};                    // as in HttpRequest
    int sends{0};                           // how often curl began to send the request
    curl_socket_t socket{CURL_SOCKET_BAD};  // once done: the connection that stays open
    bool added{false};
    bool done{false};
    bool client_closed{false};  // the client object went away while this ran
    CURLcode result{CURLE_OK};
    Clock::AlarmId alarm{0};
    bool alarm_rang{false};
    Notifier changed;  // something of the above, or data came
};

class CurlLoop : public std::enable_shared_from_this<CurlLoop> {
public:
    CurlLoop(Executor executor, Clock& clock, const HttpClientOptions& options);
    CurlLoop(const CurlLoop&) = delete;
    CurlLoop& operator=(const CurlLoop&) = delete;
    ~CurlLoop();

    // Sets job.admitted, now or when it is the job's turn under the connection limit of its origin.
    void enqueue(CurlJob& job, std::string_view origin);
    // Starts the transfer; its easy handle must be set. False when curl refuses it.
    bool start(CurlJob& job);
    // Ends it, wherever it stands. Nothing of it is used afterwards.
    void remove(CurlJob& job);
    // Sets the job's one alarm, instead of the one before.
    void set_alarm(CurlJob& job, SteadyTime when);

    // Lets an abandoned request run for at most `allowed`, so that its connection stays open for the next one. `owner` keeps
    // the job alive until then.
    void let_finish(CurlJob& job, Duration allowed, std::shared_ptr<void> owner);

    // Ends all transfers with client_closed and all connections. The clock is not used any more.
    void close();
    [[nodiscard]] bool closed() const { return multi_ == nullptr; }
    [[nodiscard]] Clock& clock() { return clock_; }
    // As of ClientTls, now. Requests that leave in one turn of the loop look at the files once.
    [[nodiscard]] std::shared_ptr<const TlsPemData> tls_texts();
    // The same, but possibly a few seconds old.
    [[nodiscard]] std::shared_ptr<const TlsPemData> recent_tls_texts();
    [[nodiscard]] CurlHandles& handles() { return handles_; }
    // Its changes wake every job that has an alarm.
    [[nodiscard]] NameCache& names() { return names_; }

private:
    struct Watch;
    enum class Way { kRead, kWrite };

    Executor executor_;
    Clock& clock_;
    CURLM* multi_;
    ClientTls tls_;
    std::shared_ptr<const TlsPemData> tls_texts_;
    bool tls_looked_at_{false};
    SteadyTime tls_recent_until_{SteadyTime::min()};
    CurlHandles handles_;
    NameCache names_;
    std::size_t connections_max_;  // per origin
    std::map<std::string, OriginQueue, std::less<>> queues_;
    std::vector<std::shared_ptr<Watch>> deferred_;  // sockets of patient requests, read together
    Clock::AlarmId deferred_timer_{0};
    Clock::AlarmId timer_{0};
    bool starting_{false};  // a call is being added
    std::unordered_map<curl_socket_t, std::shared_ptr<Watch>> watches_;
    std::unordered_set<CurlJob*> jobs_;
    std::unordered_map<CurlJob*, std::shared_ptr<void>> left_;  // of let_finish()

    static int on_socket(CURL* easy, curl_socket_t fd, int what, void* self, void* known);
    static int on_timer(CURLM* multi, long ms, void* self);
    void dequeue(CurlJob& job);
    void watch(curl_socket_t fd, int what, bool known, bool patient);
    void defer(std::shared_ptr<Watch> watch);
    void read_deferred();
    void attach(const std::shared_ptr<Watch>& watch);
    void forget(curl_socket_t fd);
    void arm(const std::shared_ptr<Watch>& watch, Way way);
    void act(curl_socket_t fd, int flags);
    void collect_done();
};

}  // namespace holdfast::net
