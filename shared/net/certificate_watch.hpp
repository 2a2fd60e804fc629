// Watches a program's TLS files and reloads them when they change or on request. Reports the expiry of the certificate and the
// CA in the status, in metrics and in advance warnings. It reads the disk, so keep it off the request path.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "shared/base/metrics.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http.hpp"

namespace holdfast::net {

class CertificateWatch {
public:
    // Makes the server read the files again; a failure changes nothing. Clients read them for each new connection.
    using Reload = std::function<Result<void>()>;

    // Without `files` (no TLS), the watch does nothing. `prefix` starts the metric names. `metrics` must outlive the object.
    CertificateWatch(std::optional<TlsFiles> files, Metrics& metrics, const std::string& prefix, Reload reload);

    // Runs until cancelled: reads the expiry dates, and reloads the files when they change.
    Task<void> run(Clock& clock);
    // Reloads the files now.
    void renew(WallTime now);

    // Reads the expiry dates. An expiry within 30 days of `now` is logged once a day.
    void read(WallTime now);
    // Whether the files on disk differ from those in use.
    [[nodiscard]] bool changed() const;

    // Why the last reload failed, in which case the old files are still in use. Empty otherwise.
    [[nodiscard]] const std::string& problem() const { return problem_; }
    [[nodiscard]] std::optional<WallTime> certificate_expires() const { return certificate_.expires; }
    [[nodiscard]] std::optional<WallTime> ca_expires() const { return ca_.expires; }

private:
    struct Watched {
        std::string what;
        std::optional<Gauge> gauge;
        std::optional<WallTime> expires;
    };

    std::optional<TlsFiles> files_;
    Reload reload_;
    Watched certificate_{"certificate", {}, {}};
    Watched ca_{"CA", {}, {}};
    std::optional<WallTime> warned_;
    std::string in_use_;  // the files' stamps
    std::string problem_;

    void take(Watched& watched, const Result<WallTime>& expires);
    [[nodiscard]] bool warn(const Watched& watched, WallTime now) const;
    void warn_of_expiry(WallTime now);
};

}  // namespace holdfast::net
