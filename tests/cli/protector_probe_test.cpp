// Goal: a certificate error comes with the command that fixes it.
#include "cli/protector_probe.hpp"

#include <gtest/gtest.h>
#include <sstream>

#include "instance/process/check_report.hpp"
#include "shared/net/failures.hpp"
#include "shared/net/server_tls.hpp"

namespace holdfast::cli {
namespace {

// Release 46d078f parses a newer protector's `certificate_problem`.
TEST(MembersSeen, TlsFileError_QuotesThePathFirst) {
    net::TlsFiles files;
    files.certificate_file = "/nonexistent/p1.pem";
    const auto context = net::make_tls_context(files);
    ASSERT_FALSE(context);
    const std::string& message = context.error().message;
    EXPECT_EQ(message.find('\''), message.find("'/nonexistent/p1.pem'"));
}

TEST(MembersSeen, CertificateProblem_IsOnlyAFailedHandshake) {
    net::HttpRequest request;
    request.url = "https://alerts.example:7701/v1/status";
    const auto failed = [&request](const char* why) {
        const Error error = net::request_failure(request, ErrorCode::kUnavailable, why);
        return protection::MemberResult{.member = "p1", .problem = error.message, .connection_problem = without_context(error)};
    };
    EXPECT_TRUE(
        is_about_certificates(failed("OpenSSL SSL_read: error:0A000415:SSL routines::sslv3 alert certificate expired")));
    EXPECT_FALSE(is_about_certificates(failed("no connection: connection refused")));
    EXPECT_FALSE(is_about_certificates({.member = "p1", .problem = "starting: p2 has no certificate", .status = 503}));
}

TEST(CheckLines, AreThoseThatRelease46d078fParses) {
    using enum instance::CheckReport::Grade;
    std::ostringstream out;
    instance::CheckReport report{out, false};
    for (const auto grade : {kOk, kWarning, kNodeWarning, kFailed}) report.add(grade, "x");
    EXPECT_EQ(out.str(), "ok      x\nwarning x\nWARNING x\nFAILED  x\n");
}

}  // namespace
}  // namespace holdfast::cli
