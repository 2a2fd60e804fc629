#include "shared/net/curl_transfer.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <system_error>

#include "shared/base/assert.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/text.hpp"
#include "shared/base/types.hpp"
#include "shared/net/failures.hpp"
#include "shared/net/openssl.hpp"
#include "shared/net/peer_certificates.hpp"
#include "shared/net/url.hpp"

namespace holdfast::net {

namespace {

// Everything that curl takes as a header of one response; more is an attack.
constexpr std::size_t kHeaderBytesMax = 1U << 20U;
// How long an abandoned request waits for its response to save the connection: enough for a distant server.
constexpr Duration kLinger = std::chrono::seconds{1};
// CURLE_TOO_LARGE, since libcurl 8.6. Older versions report an oversized header line as CURLE_OUT_OF_MEMORY.
constexpr int kCurlTooLarge = 100;
// A body with a tail has megabytes, and curl sends one buffer per turn of the loop.
constexpr long kTailBufferBytes = 256L << 10U;
constexpr long kDefaultUploadBufferBytes = 64L << 10U;
constexpr std::size_t kHugePageBytes = 2U << 20U;

std::string_view trim(std::string_view text) {
    constexpr std::string_view kBlank = " \t\r\n";
    const auto begin = text.find_first_not_of(kBlank);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(kBlank) - begin + 1);
}

}  // namespace

CurlTransfer::CurlTransfer(std::shared_ptr<CurlLoop> loop, const HttpClientOptions& options, HttpRequest request)
    : loop_{std::move(loop)}, options_{options}, request_{std::move(request)} {}

CurlTransfer::~CurlTransfer() {
    if (resume_timer_ != 0) loop_->clock().cancel(resume_timer_);
    if (prefault_timer_ != 0) loop_->clock().cancel(prefault_timer_);
    loop_->remove(job_);
    // The connection was dead, and those that were idle for longer probably are too.
    if (job_.sends > 1) loop_->handles().close_idle(handle_->origin, started_);
    if (job_.admitted && job_.done && job_.result == CURLE_OK && !loop_->closed()) {
        if (!request_.tail.parts.empty()) curl_easy_setopt(job_.easy, CURLOPT_UPLOAD_BUFFERSIZE, kDefaultUploadBufferBytes);
        handle_->socket = job_.socket;
        handle_->resends += job_.sends - 1;
        loop_->handles().give_back(std::move(handle_), loop_->clock().steady());
    }
    handle_.reset();
    curl_slist_free_all(header_list_);
    curl_slist_free_all(address_list_);
}

bool CurlTransfer::reuses_connection() const { return job_.sends > 0 && sockets_opened_ == 0; }

void CurlTransfer::leave(std::shared_ptr<CurlTransfer> transfer) {
    CurlJob& job = transfer->job_;
    CurlLoop& loop = *transfer->loop_;
    if (!job.added || job.done || loop.closed()) return;
    // Whatever killed this connection, such as a restarted router, has probably killed the idle ones too. Each of them would
    // cost another timeout.
    const bool silent = job.alarm_rang && transfer->header_bytes_ == 0;
    if (silent && transfer->reuses_connection()) loop.handles().close_idle(transfer->handle_->origin, transfer->started_);
    if (transfer->request_.method != "GET") return;
    // Otherwise a distant server is never reached by requests whose deadline is shorter than the handshakes.
    if (!transfer->reuses_connection() && job.queue->warming == nullptr) {
        job.queue->warming = &job;
        const Duration connecting = job.sends > 0 ? Duration{} : connect_limit(transfer->request_.url, transfer->options_);
        loop.let_finish(job, connecting + kLinger, std::move(transfer));
    } else if (!job.alarm_rang) {
        loop.let_finish(job, kLinger, std::move(transfer));
    }
}

Result<void> CurlTransfer::prepare() {
    HOLDFAST_TRY(check_url(request_.url));
    return set_headers();
}

void CurlTransfer::take_connection() {
    CurlHandles& handles = loop_->handles();
    // A periodic request need not check the files each time, unless it opens a connection.
    const bool keeps_connection = request_.patient && handles.has_idle(request_.url);
    std::shared_ptr<const TlsPemData> tls = keeps_connection ? loop_->recent_tls_texts() : loop_->tls_texts();
    handle_ = job_.admitted ? handles.take(request_.url, std::move(tls)) : handles.make(request_.url, std::move(tls));
    host_name_ = name_to_resolve(request_.url, options_);
    needs_address_ = !host_name_.empty() && !handle_->connected();
    if (needs_address_) loop_->names().refresh(host_name_);
}

// Also for an open connection, which curl may have to replace. The entry overrides the previous one in curl's DNS cache.
Result<void> CurlTransfer::set_addresses() {
    if (host_name_.empty()) return success();
    const Result<std::string> addresses = loop_->names().addresses(host_name_);
    if (!addresses && needs_address_) return error(addresses.error().code, addresses.error().message);
    if (!addresses || addresses.value().empty()) return success();
    const std::string entry = host_name_ + ":" + std::to_string(port_of(request_.url)) + ":" + addresses.value();
    address_list_ = curl_slist_append(nullptr, entry.c_str());
    HOLDFAST_ASSERT(address_list_ != nullptr);
    curl_easy_setopt(handle_->easy.get(), CURLOPT_RESOLVE, address_list_);
    return success();
}

Result<void> CurlTransfer::start() {
    HOLDFAST_TRY(set_addresses());
    started_ = loop_->clock().steady();
    job_.patient = request_.patient;
    CURL* easy = job_.easy = handle_->easy.get();
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, header_list_);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, &CurlTransfer::on_new_socket);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, this);
    curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, &CurlTransfer::on_send);
    curl_easy_setopt(easy, CURLOPT_PREREQDATA, this);
    curl_easy_setopt(easy, CURLOPT_URL, request_.url.c_str());
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error_text_);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, &CurlTransfer::on_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, this);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &CurlTransfer::on_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, this);
    set_method();
    if (!loop_->start(job_)) return error(ErrorCode::kUnavailable, "the request could not be started");
    if (request_.expected_bytes > 0) {
        reserve_body(std::min(request_.expected_bytes, options_.response_bytes_max));
        prefault_body(0);
    }
    return success();
}

void CurlTransfer::set_method() {
    CURL* easy = job_.easy;
    const std::string& method = request_.method;
    if (method == "HEAD") {
        curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
        return;
    }
    const std::string& body = request_.content();
    const std::size_t size = request_.content_size();
    if (method == "GET" && size == 0) return;
    if (size > 0 || method == "POST") {
        curl_easy_setopt(easy, CURLOPT_POST, 1L);
        // Without POSTFIELDS, curl calls the read function.
        curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request_.tail.parts.empty() ? body.data() : nullptr);
        curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(size));
        curl_easy_setopt(easy, CURLOPT_READFUNCTION, &CurlTransfer::on_read);
        curl_easy_setopt(easy, CURLOPT_READDATA, this);
        curl_easy_setopt(easy, CURLOPT_SEEKFUNCTION, &CurlTransfer::on_seek);
        curl_easy_setopt(easy, CURLOPT_SEEKDATA, this);
        if (!request_.tail.parts.empty()) curl_easy_setopt(easy, CURLOPT_UPLOAD_BUFFERSIZE, kTailBufferBytes);
    }
    if (method != "POST") curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, method.c_str());
}

void CurlTransfer::add_header(const std::string& line) {
    curl_slist* longer = curl_slist_append(header_list_, line.c_str());
    HOLDFAST_ASSERT(longer != nullptr);
    header_list_ = longer;
}

Result<void> CurlTransfer::set_headers() {
    constexpr std::string_view kMethodSigns = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (request_.method.empty() || request_.method.find_first_not_of(kMethodSigns) != std::string::npos) {
        return failure(ErrorCode::kInvalidArgument, "the request method must consist of upper-case letters");
    }
    for (const Header& header : request_.headers) {
        if (header.name.empty() || has_line_end(header.name) || has_line_end(header.value) ||
            header.name.find(':') != std::string::npos) {
            return error(ErrorCode::kInvalidArgument, "a header name or value contains an invalid character");
        }
        // Curl's way to say "this header, with nothing in it" is a semicolon.
        add_header(header.value.empty() ? header.name + ";" : header.name + ": " + header.value);
    }
    // What curl would add by itself: a form's type, and a pause before large bodies (its releases differ in what is large).
    constexpr std::size_t kSmall = 1024;
    const std::size_t size = request_.content_size();
    const bool posts = size > 0 || request_.method == "POST";
    if (posts && !find_header(request_.headers, "content-type")) add_header("Content-Type:");
    if (size >= kSmall) add_header("Expect:");
    return success();
}

std::size_t CurlTransfer::on_read(char* data, std::size_t size, std::size_t count, void* self) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    std::size_t skip = transfer.sent_;
    std::size_t copied = 0;
    const auto copy = [&](std::string_view part) {
        const std::size_t from = std::min(skip, part.size());
        skip -= from;
        copied += part.copy(data + copied, size * count - copied, from);
    };
    copy(transfer.request_.content());
    std::ranges::for_each(transfer.request_.tail.parts, copy);
    transfer.sent_ += copied;
    return copied;
}

// Curl sends the body again if a pooled connection turns out to be dead.
int CurlTransfer::on_seek(void* self, curl_off_t offset, int origin) {
    if (origin != SEEK_SET) return CURL_SEEKFUNC_CANTSEEK;
    static_cast<CurlTransfer*>(self)->sent_ = static_cast<std::size_t>(offset);
    return CURL_SEEKFUNC_OK;
}

int CurlTransfer::on_new_socket(void* self, curl_socket_t socket, curlsocktype /*purpose*/) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    // Curl keeps only the error of the last address that it tried.
    if (transfer.sockets_opened_++ > 0 && transfer.last_errno() == ECONNREFUSED) transfer.refusal_ = ECONNREFUSED;
    ::fcntl(socket, F_SETFD, FD_CLOEXEC);
    detect_dead_peer(socket, connect_limit(transfer.request_.url, transfer.options_));
    return CURL_SOCKOPT_OK;
}

int CurlTransfer::on_send(void* self, char* /*remote_address*/, char* /*local_address*/, int /*remote_port*/,
                          int /*local_port*/) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    ++transfer.job_.sends;
    transfer.observe_certificate();
    return transfer.is_replaced() ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

void CurlTransfer::observe_certificate() {
    if (!options_.peer_certificates) return;
    const curl_tlssessioninfo* session = nullptr;
    curl_easy_getinfo(job_.easy, CURLINFO_TLS_SSL_PTR, &session);
    if (session == nullptr || session->backend != CURLSSLBACKEND_OPENSSL || session->internals == nullptr) return;
    if (X509* certificate = SSL_get0_peer_certificate(static_cast<const SSL*>(session->internals)))
        certificate_ = &options_.peer_certificates->observe(certificate);
}

bool CurlTransfer::is_replaced() const {
    return certificate_ != nullptr && options_.peer_certificates->is_replaced(*certificate_);
}

std::size_t CurlTransfer::on_header(char* data, std::size_t size, std::size_t count, void* self) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    const std::size_t bytes = size * count;
    transfer.header_bytes_ += bytes;
    if (transfer.header_bytes_ > kHeaderBytesMax) {
        transfer.too_large_ = TooLarge::kHeader;
        return 0;
    }
    transfer.take_header({data, bytes});
    return bytes;
}

// Else a long body would be copied again and again as it grows.
void CurlTransfer::make_room() {
    const auto said = find_header(headers_, "content-length");
    if (!said || request_.method == "HEAD") return;
    const Result<std::uint64_t> length = parse_decimal(*said);
    if (length && length.value() > 0)
        reserve_body(std::min<std::size_t>(length.value(), options_.response_bytes_max) + kJsonPaddingBytes);
}

// Faulting in megabytes as 4 KiB pages takes longer than receiving them.
void CurlTransfer::reserve_body(std::size_t bytes) {
    body_.reserve(bytes);
    void* begin = body_.data();
    std::size_t space = body_.capacity();
    if (std::align(kHugePageBytes, kHugePageBytes, begin, space) != nullptr)
        ::madvise(begin, space - space % kHugePageBytes, MADV_HUGEPAGE);
}

// One slice in each turn of the loop, until the response begins. Linux before 5.14 rejects the advice, which only costs time.
void CurlTransfer::prefault_body(std::size_t from) {
    prefault_timer_ = loop_->clock().call_at(loop_->clock().steady(), [this, from] {
        prefault_timer_ = 0;
        if (header_bytes_ > 0 || job_.done) return;
        const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
        void* begin = body_.data() + from;
        std::size_t space = body_.capacity() - from;
        if (std::align(page, page, begin, space) == nullptr) return;
        ::madvise(begin, std::min(space, kSliceBytes), MADV_POPULATE_WRITE);
        if (space > kSliceBytes) prefault_body(from + kSliceBytes);
    });
}

void CurlTransfer::take_header(std::string_view line) {
    // A status line begins the response anew: what came before was of a 1xx answer.
    if (line.starts_with("HTTP/")) {
        headers_.clear();
        return;
    }
    const auto colon = line.find(':');
    if (colon == std::string_view::npos) {
        if (!trim(line).empty()) return;
        make_room();
        job_.changed.notify_all();
        return;
    }
    headers_.push_back(Header{lower(trim(line.substr(0, colon))), std::string{trim(line.substr(colon + 1))}});
}

std::size_t CurlTransfer::on_body(char* data, std::size_t size, std::size_t count, void* self) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    const std::size_t bytes = size * count;
    if (transfer.is_replaced()) return 0;
    if (transfer.body_.size() + bytes > transfer.options_.response_bytes_max) {
        transfer.too_large_ = TooLarge::kBody;
        return 0;
    }
    if (transfer.body_.size() >= transfer.pause_at_) {
        transfer.resume_in_next_turn();
        return CURL_WRITEFUNC_PAUSE;  // curl delivers these bytes again
    }
    // A large body without Content-Length grows only once more: each doubling would copy megabytes on the loop. Reserved pages
    // that stay untouched cost no memory.
    constexpr std::size_t kLargeBytes = 1U << 20U;
    if (transfer.body_.size() + bytes > std::max(transfer.body_.capacity(), kLargeBytes))
        transfer.reserve_body(transfer.options_.response_bytes_max);
    transfer.body_.append(data, bytes);
    transfer.job_.changed.notify_all();
    return bytes;
}

void CurlTransfer::resume_in_next_turn() {
    if (resume_timer_ != 0) return;
    resume_timer_ = loop_->clock().call_at(loop_->clock().steady(), [this] {
        resume_timer_ = 0;
        pause_at_ = body_.size() + kSliceBytes;
        if (job_.added) curl_easy_pause(job_.easy, CURLPAUSE_CONT);
    });
}

int CurlTransfer::status() const {
    long status = 0;
    curl_easy_getinfo(job_.easy, CURLINFO_RESPONSE_CODE, &status);
    return static_cast<int>(status);
}

Error CurlTransfer::error(ErrorCode code, std::string_view why) const { return request_failure(request_, code, why); }

int CurlTransfer::last_errno() const {
    long number = 0;
    curl_easy_getinfo(job_.easy, CURLINFO_OS_ERRNO, &number);
    return static_cast<int>(number);
}

// Of the system, if no connection came about; else 0.
int CurlTransfer::refusal_number() const {
    if (job_.result != CURLE_COULDNT_CONNECT) return 0;
    const int number = last_errno();
    // An address that this machine cannot use, typically IPv6, does not hide the refusal at another one.
    const bool unusable = number == ENETUNREACH || number == EADDRNOTAVAIL || number == EAFNOSUPPORT;
    return unusable && refusal_ != 0 ? refusal_ : number;
}

std::string CurlTransfer::why_not_connected() const {
    if (const int number = refusal_number(); number != 0) return no_connection(number);
    if (job_.result == CURLE_OPERATION_TIMEDOUT) {
        return no_connection_within(connect_limit(request_.url, options_));
    }
    return error_text_[0] != '\0' ? error_text_ : curl_easy_strerror(job_.result);
}

Result<void> CurlTransfer::outcome() const {
    if (is_replaced()) return error(ErrorCode::kUnavailable, replaced_message(*certificate_));
    if (too_large_ == TooLarge::kBody) {
        return error(ErrorCode::kMalformed, larger_than(options_.response_bytes_max));
    }
    const bool long_line =
        job_.sends > 0 && (job_.result == CURLE_OUT_OF_MEMORY || static_cast<int>(job_.result) == kCurlTooLarge);
    if (too_large_ == TooLarge::kHeader || long_line) return error(ErrorCode::kMalformed, "the response header is too large");
    switch (job_.result) {
        case CURLE_OK: return success();
        case CURLE_URL_MALFORMAT:
        case CURLE_UNSUPPORTED_PROTOCOL:
            // Curl says the latter of an answer without a status line, too.
            return error(
                status() == 0 && job_.result == CURLE_URL_MALFORMAT ? ErrorCode::kInvalidArgument : ErrorCode::kMalformed,
                why_not_connected());
        case CURLE_WEIRD_SERVER_REPLY:
        case CURLE_BAD_CONTENT_ENCODING: return error(ErrorCode::kMalformed, why_not_connected());
        default: return error(no_connection_code(refusal_number()), why_not_connected());
    }
}

Result<HttpResponse> CurlTransfer::take_response() {
    HOLDFAST_TRY(outcome());
    HttpResponse response;
    response.status = status();
    response.headers = std::move(headers_);
    response.body = std::move(body_);
    return response;
}

}  // namespace holdfast::net
