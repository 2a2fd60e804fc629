// Goal: renewed files are loaded, and an upcoming expiry is reported in metrics and once a day in the log.
#include "shared/net/certificate_watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "shared/base/real_clock.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "tests/shared/net/test_certificates.hpp"

namespace holdfast::net {
namespace {

using std::chrono::hours;
using testing::HasSubstr;
using testing::Not;

constexpr Duration kDay = hours{24};

struct CertificateWatchTest : testing::Test {
    CertificateFolder folder;
    Identity ca = Identity::make_ca("ca");
    Metrics metrics;
    boost::asio::io_context io;
    WallTime now = RealClock{io.get_executor()}.now();
    int reloads{0};
    Result<void> reloaded{success()};

    void issue(Duration ends_in) const {
        LeafOptions options;
        options.ends_in = ends_in;
        folder.write("p1", Identity::make_leaf("p1", ca, options));
    }
    CertificateWatch watch(Duration ends_in) {
        folder.write("ca.pem", ca.certificate());
        issue(ends_in);
        return {folder.files("ca", "p1"), metrics, "test", [this] {
                    ++reloads;
                    return reloaded;
                }};
    }
    // The log output of read(), captured from standard error.
    static std::string read(CertificateWatch& certificates, WallTime when) {
        testing::internal::CaptureStderr();
        certificates.read(when);
        return testing::internal::GetCapturedStderr();
    }
};

TEST_F(CertificateWatchTest, WithoutTls_Nothing) {
    CertificateWatch none{std::nullopt, metrics, "test", {}};
    EXPECT_EQ(read(none, now), "");
    EXPECT_FALSE(none.changed());
    none.renew(now);
    EXPECT_FALSE(none.certificate_expires());
    EXPECT_THAT(metrics.render(), Not(HasSubstr("expiry")));
}

TEST_F(CertificateWatchTest, Expiries_OfCertificateAndCa) {
    CertificateWatch certificates = watch(90 * kDay);
    read(certificates, now);
    ASSERT_TRUE(certificates.certificate_expires());
    ASSERT_TRUE(certificates.ca_expires());
    EXPECT_LT(*certificates.certificate_expires() - now, 91 * kDay);
    EXPECT_GT(*certificates.certificate_expires() - now, 89 * kDay);
    EXPECT_THAT(metrics.render(), HasSubstr("test_ca_expiry_seconds"));
}

TEST_F(CertificateWatchTest, UpcomingExpiry_IsLoggedOnceADay) {
    CertificateWatch certificates = watch(10 * kDay);
    EXPECT_THAT(read(certificates, now), HasSubstr("The certificate expires in"));
    EXPECT_EQ(read(certificates, now + hours{23}), "");
    EXPECT_THAT(read(certificates, now + hours{25}), HasSubstr("The certificate expires in 8 days"));
    EXPECT_THAT(read(certificates, now + 11 * kDay), HasSubstr("has expired"));
}

TEST_F(CertificateWatchTest, RenewedFiles_AreLoadedUnlessInvalid) {
    CertificateWatch certificates = watch(90 * kDay);
    VirtualTime time{io, now};
    VirtualClock clock{time};
    TaskGroup group{io.get_executor()};
    group.spawn("watch", certificates.run(clock));
    time.advance(hours{1});
    EXPECT_EQ(reloads, 0);
    issue(180 * kDay);
    EXPECT_TRUE(certificates.changed());
    reloaded = failure(ErrorCode::kInvalidArgument, "the key of another certificate");
    time.advance(std::chrono::minutes{2});
    EXPECT_TRUE(certificates.changed()) << "the reload is retried";
    EXPECT_EQ(reloads, 2);
    EXPECT_LT(*certificates.certificate_expires() - now, 91 * kDay) << "the previous certificate is still in use";
    reloaded = success();
    time.advance(std::chrono::minutes{2});
    EXPECT_FALSE(certificates.changed());
    EXPECT_EQ(reloads, 3);
    EXPECT_GT(*certificates.certificate_expires() - now, 179 * kDay);
    group.cancel();
    time.advance(std::chrono::seconds{1});
}

}  // namespace
}  // namespace holdfast::net
