#include "shared/net/certificate_watch.hpp"

#include <utility>

#include "shared/base/file_stamps.hpp"
#include "shared/base/log.hpp"
#include "shared/net/certificates.hpp"
#include "shared/net/client_tls.hpp"

namespace holdfast::net {

namespace {

using Days = std::chrono::duration<std::int64_t, std::ratio<86'400>>;

constexpr Duration kWarnBefore = Days{30};
constexpr Duration kWarnPause = Days{1};
constexpr Duration kFileCheckInterval = std::chrono::minutes{1};

constexpr const char* kExpiryHelp = "Expiry time of the certificate, in Unix seconds";

double unix_seconds(WallTime time) { return std::chrono::duration<double>(time.time_since_epoch()).count(); }

}  // namespace

CertificateWatch::CertificateWatch(std::optional<TlsFiles> files, Metrics& metrics, const std::string& prefix, Reload reload)
    : files_{std::move(files)}, reload_{std::move(reload)} {
    if (!files_) return;
    certificate_.gauge = metrics.gauge(prefix + "_certificate_expiry_seconds", kExpiryHelp);
    ca_.gauge = metrics.gauge(prefix + "_ca_expiry_seconds", kExpiryHelp);
    in_use_ = stamps_of(*files_);
}

Task<void> CertificateWatch::run(Clock& clock) {
    read(clock.now());
    while (files_) {
        co_await sleep_for(clock, kFileCheckInterval);
        changed() ? renew(clock.now()) : warn_of_expiry(clock.now());
    }
}

void CertificateWatch::renew(WallTime now) {
    if (!files_) return;
    forget_file_stamps();
    const std::string read_now = stamps_of(*files_);
    const Result<void> reloaded = reload_();
    if (reloaded) {
        in_use_ = read_now;
        problem_.clear();
        log_info("Reloaded the TLS certificates; new connections will use them");
    } else {
        problem_ = reloaded.error().message;
        log_error("Cannot reload the TLS certificates; keeping the previous ones: {}", problem_);
    }
    // After a failure, the files are not the certificates in use.
    reloaded ? read(now) : warn_of_expiry(now);
}

void CertificateWatch::read(WallTime now) {
    if (!files_) return;
    take(certificate_, certificate_expiry(files_->certificate_file));
    take(ca_, ca_expiry(files_->ca_file));
    warn_of_expiry(now);
}

void CertificateWatch::warn_of_expiry(WallTime now) {
    if (warned_ && now - *warned_ < kWarnPause) return;
    const bool certificate_warned = warn(certificate_, now);
    if (warn(ca_, now) || certificate_warned) warned_ = now;
}

bool CertificateWatch::changed() const { return files_ && stamps_of(*files_) != in_use_; }

void CertificateWatch::take(Watched& watched, const Result<WallTime>& expires) {
    if (!expires) {
        log_error("{}", expires.error().message);
        return;
    }
    watched.expires = expires.value();
    watched.gauge->set(unix_seconds(expires.value()));
}

bool CertificateWatch::warn(const Watched& watched, WallTime now) const {
    if (!watched.expires || *watched.expires - now > kWarnBefore) return false;
    const auto days = std::chrono::duration_cast<Days>(*watched.expires - now).count();
    if (*watched.expires <= now) {
        log_error("The {} has expired; peers will reject connections until it is renewed", watched.what);
    } else {
        log_warn("The {} expires in {} days; renew it (changed files are reloaded automatically)", watched.what, days);
    }
    return true;
}

}  // namespace holdfast::net
