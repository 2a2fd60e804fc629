#include "shared/net/curl_loop.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/system/error_code.hpp>

#include "shared/base/assert.hpp"

namespace holdfast::net {
namespace asio = boost::asio;

// One socket of curl's. The descriptor only watches: curl opened the socket and will close it.
struct CurlLoop::Watch {
    Watch(const Executor& executor, curl_socket_t socket) : fd{socket}, descriptor{executor} {}
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;
    ~Watch() { leave(); }

    void leave() {
        removed = true;
        if (descriptor.is_open()) descriptor.release();
    }
    // Per way: does curl want to know, and is a wait under way?
    bool& wanted(Way way) { return way == Way::kRead ? want_read : want_write; }
    bool& waiting(Way way) { return way == Way::kRead ? wait_read : wait_write; }

    curl_socket_t fd;
    asio::posix::stream_descriptor descriptor;
    bool removed{false};
    bool want_read{false};
    bool want_write{false};
    bool wait_read{false};
    bool wait_write{false};
};

namespace {

// How long the responses to patient requests are left unread. Nearby servers have responded by then.
constexpr Duration kPatience = std::chrono::milliseconds{3};
constexpr Duration kTlsRecentFor = std::chrono::seconds{5};

void init_curl_once() {
    static const CURLcode result = curl_global_init(CURL_GLOBAL_DEFAULT);
    HOLDFAST_ASSERT(result == CURLE_OK);
}

}  // namespace

CurlLoop::CurlLoop(Executor executor, Clock& clock, const HttpClientOptions& options)
    : executor_{std::move(executor)},
      clock_{clock},
      multi_{(init_curl_once(), curl_multi_init())},
      tls_{options.tls},
      handles_{options},
      names_{executor_, clock_,
             [this] {
                 for (CurlJob* job : jobs_) job->changed.notify_all();
             }},
      connections_max_{options.connections_per_host_max} {
    HOLDFAST_ASSERT(multi_ != nullptr);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &CurlLoop::on_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &CurlLoop::on_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
    // Left alone, curl closes idle connections depending on the number of running transfers. That is for CurlHandles to do.
    constexpr long kIdleConnectionsMax = 512;
    curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kIdleConnectionsMax);
}

CurlLoop::~CurlLoop() { close(); }

std::shared_ptr<const TlsPemData> CurlLoop::tls_texts() {
    if (!tls_looked_at_) {
        tls_texts_ = tls_.texts();
        tls_looked_at_ = true;
        tls_recent_until_ = clock_.steady() + kTlsRecentFor;
        asio::post(executor_, [weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->tls_looked_at_ = false;
        });
    }
    return tls_texts_;
}

std::shared_ptr<const TlsPemData> CurlLoop::recent_tls_texts() {
    return clock_.steady() < tls_recent_until_ ? tls_texts_ : tls_texts();
}

void CurlLoop::enqueue(CurlJob& job, std::string_view origin) {
    auto found = queues_.find(origin);
    if (found == queues_.end()) found = queues_.emplace(origin, OriginQueue{}).first;
    OriginQueue& queue = found->second;
    jobs_.insert(&job);
    job.queue = &queue;
    job.admitted = queue.admitted < connections_max_;
    if (job.admitted) {
        ++queue.admitted;
    } else {
        job.position = queue.waiting.insert(queue.waiting.end(), &job);
    }
}

void CurlLoop::dequeue(CurlJob& job) {
    OriginQueue* queue = std::exchange(job.queue, nullptr);
    if (queue == nullptr) return;
    if (queue->warming == &job) queue->warming = nullptr;
    if (!job.admitted) {
        queue->waiting.erase(job.position);
    } else if (queue->waiting.empty()) {
        --queue->admitted;
    } else {
        CurlJob& next = *queue->waiting.front();
        queue->waiting.pop_front();
        next.admitted = true;
        next.changed.notify_all();
    }
}

bool CurlLoop::start(CurlJob& job) {
    curl_easy_setopt(job.easy, CURLOPT_PRIVATE, &job);
    starting_ = true;
    const CURLMcode added = curl_multi_add_handle(multi_, job.easy);
    starting_ = false;
    if (added != CURLM_OK) return false;
    job.added = true;
    jobs_.insert(&job);
    // Without this the request would leave one turn of the loop later.
    act(CURL_SOCKET_TIMEOUT, 0);
    return true;
}

void CurlLoop::remove(CurlJob& job) {
    if (closed()) return;
    if (job.alarm != 0) clock_.cancel(job.alarm);
    job.alarm = 0;
    if (job.added) curl_multi_remove_handle(multi_, job.easy);
    job.added = false;
    dequeue(job);
    jobs_.erase(&job);
}

void CurlLoop::set_alarm(CurlJob& job, SteadyTime when) {
    if (job.alarm != 0) clock_.cancel(job.alarm);
    job.alarm_rang = false;
    job.alarm = clock_.call_at(when, [&job] {
        job.alarm = 0;
        job.alarm_rang = true;
        job.changed.notify_all();
    });
    jobs_.insert(&job);
}

void CurlLoop::let_finish(CurlJob& job, Duration allowed, std::shared_ptr<void> owner) {
    if (job.alarm != 0) clock_.cancel(job.alarm);
    left_.emplace(&job, std::move(owner));
    job.alarm = clock_.call_at(clock_.steady() + allowed, [weak = weak_from_this(), &job] {
        job.alarm = 0;
        const auto self = weak.lock();
        if (self) self->left_.extract(&job);
    });
}

void CurlLoop::close() {
    if (closed()) return;
    // Their ends find the loop closed.
    const auto left = std::move(left_);
    left_.clear();
    const auto jobs = std::move(jobs_);
    jobs_.clear();
    for (CurlJob* job : jobs) {
        remove(*job);
        job->client_closed = true;
        job->changed.notify_all();
    }
    handles_.close_all();
    names_.close();
    curl_multi_cleanup(multi_);
    multi_ = nullptr;
    watches_.clear();
    deferred_.clear();
    if (deferred_timer_ != 0) clock_.cancel(std::exchange(deferred_timer_, 0));
    if (timer_ != 0) clock_.cancel(timer_);
    timer_ = 0;
}

int CurlLoop::on_socket(CURL* easy, curl_socket_t fd, int what, void* self, void* known) {
    auto& loop = *static_cast<CurlLoop*>(self);
    if (what == CURL_POLL_REMOVE) {
        loop.forget(fd);
    } else {
        CurlJob* job = nullptr;
        curl_easy_getinfo(easy, CURLINFO_PRIVATE, &job);
        loop.watch(fd, what, known != nullptr, job != nullptr && job->patient && job->sends > 0);
    }
    return 0;
}

int CurlLoop::on_timer(CURLM* /*multi*/, long ms, void* self) {
    auto& loop = *static_cast<CurlLoop*>(self);
    // "At once", for a new call: start() does so without a timer.
    if (loop.starting_ && ms == 0) return 0;
    if (loop.timer_ != 0) loop.clock_.cancel(loop.timer_);
    loop.timer_ = 0;
    if (ms < 0) return 0;
    loop.timer_ = loop.clock_.call_at(loop.clock_.steady() + std::chrono::milliseconds{ms}, [&loop] {
        loop.timer_ = 0;
        loop.act(CURL_SOCKET_TIMEOUT, 0);
    });
    return 0;
}

void CurlLoop::watch(curl_socket_t fd, int what, bool known, bool patient) {
    // A number that curl calls new may be one of ours that was closed meanwhile: what we watch under it is gone.
    if (!known) forget(fd);
    auto& watch = watches_[fd];
    if (!watch) {
        watch = std::make_shared<Watch>(executor_, fd);
        curl_multi_assign(multi_, fd, this);
    }
    watch->want_read = (what & CURL_POLL_IN) != 0;
    watch->want_write = (what & CURL_POLL_OUT) != 0;
    const auto held = watch;
    if (patient && !known && what == CURL_POLL_IN) return defer(held);
    attach(held);
}

void CurlLoop::defer(std::shared_ptr<Watch> watch) {
    deferred_.push_back(std::move(watch));
    if (deferred_timer_ == 0) deferred_timer_ = clock_.call_at(clock_.steady() + kPatience, [this] { read_deferred(); });
}

void CurlLoop::read_deferred() {
    deferred_timer_ = 0;
    for (const auto& watch : std::exchange(deferred_, {})) {
        if (!watch->removed) act(watch->fd, CURL_CSELECT_IN);
        if (!watch->removed) attach(watch);
    }
}

void CurlLoop::attach(const std::shared_ptr<Watch>& watch) {
    if (!watch->descriptor.is_open()) {
        boost::system::error_code error;
        watch->descriptor.assign(watch->fd, error);
        HOLDFAST_ASSERT(!error);
    }
    arm(watch, Way::kRead);
    arm(watch, Way::kWrite);
}

void CurlLoop::forget(curl_socket_t fd) {
    const auto found = watches_.find(fd);
    if (found == watches_.end()) return;
    found->second->leave();
    watches_.erase(found);
}

void CurlLoop::arm(const std::shared_ptr<Watch>& watch, Way way) {
    if (!watch->wanted(way) || watch->waiting(way)) return;
    watch->waiting(way) = true;
    const auto kind = way == Way::kRead ? asio::posix::descriptor_base::wait_read : asio::posix::descriptor_base::wait_write;
    watch->descriptor.async_wait(kind, [weak = weak_from_this(), watch, way](boost::system::error_code error) {
        watch->waiting(way) = false;
        const auto self = weak.lock();
        if (!self || self->closed() || !watch->descriptor.is_open()) return;
        if (!watch->wanted(way)) return;
        const int ready = way == Way::kRead ? CURL_CSELECT_IN : CURL_CSELECT_OUT;
        self->act(watch->fd, error ? CURL_CSELECT_ERR : ready);
        if (watch->descriptor.is_open()) self->arm(watch, way);
    });
}

void CurlLoop::act(curl_socket_t fd, int flags) {
    int running = 0;
    curl_multi_socket_action(multi_, fd, flags, &running);
    collect_done();
}

void CurlLoop::collect_done() {
    const auto self = shared_from_this();
    int left = 0;
    while (const CURLMsg* message = curl_multi_info_read(multi_, &left)) {
        if (message->msg != CURLMSG_DONE) continue;
        CurlJob* job = nullptr;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &job);
        job->result = message->data.result;
        job->done = true;
        curl_easy_getinfo(job->easy, CURLINFO_ACTIVESOCKET, &job->socket);
        curl_multi_remove_handle(multi_, job->easy);
        job->added = false;
        job->changed.notify_all();
        left_.extract(job);
    }
}

}  // namespace holdfast::net
