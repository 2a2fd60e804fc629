// Goal: each service gets its documented format, and untrusted text is never interpreted as markup.
#include "instance/notify/receiver.hpp"

#include <gmock/gmock.h>
#include <json/json.h>

#include <sstream>

namespace holdfast::instance {
namespace {

using testing::HasSubstr;
using testing::Not;

const Sender kSender{"secondary", "secondary"};
const WallTime kWhen{std::chrono::seconds{1'800'000'000}};

Receiver receiver(const std::string& text) {
    const Result<Receiver> read = parse_receiver(text);
    EXPECT_TRUE(read) << read.error().message;
    return read ? read.value() : Receiver{};
}

net::HttpRequest post(const std::string& to, std::string text, Severity severity = Severity::kWarning) {
    return make_post(receiver(to), kSender, {"takeover", severity, std::move(text)}, kWhen);
}

Json::Value body(const net::HttpRequest& request) {
    Json::Value document;
    std::istringstream{request.body} >> document;
    EXPECT_EQ(net::find_header(request.headers, "content-type"), "application/json");
    return document;
}

TEST(ReceiverTest, TheFormatFollowsTheHost_UnlessItIsNamed) {
    EXPECT_EQ(receiver("https://example.org/hook").format, MessageFormat::kJson);
    EXPECT_EQ(receiver("https://ntfy.sh/my-topic").format, MessageFormat::kNtfy);
    EXPECT_EQ(receiver("ntfy http://10.0.0.9:8080/my-topic").format, MessageFormat::kNtfy);
    EXPECT_EQ(receiver("slack https://chat.example.org/hooks/x").format, MessageFormat::kSlack);
    EXPECT_EQ(receiver("https://discord.com/api/webhooks/1/secret-token").format, MessageFormat::kDiscord);
    EXPECT_EQ(receiver("https://canary.discord.com/api/webhooks/1/secret-token").format, MessageFormat::kDiscord);
    EXPECT_EQ(receiver("https://hooks.slack.com/services/T/B/secret").format, MessageFormat::kSlack);
    EXPECT_EQ(receiver("https://not-hooks.slack.com.example.org/").format, MessageFormat::kJson);
}

TEST(ReceiverTest, AnInvalidReceiverIsReportedWithoutItsSecrets) {
    for (const char* wrong : {"mail https://example.org/top-secret", "ftp://example.org/top-secret", "ntfy example.org",
                              "https://api.telegram.org/bot1:top-secret/sendMessage"}) {
        const Result<Receiver> read = parse_receiver(wrong);
        ASSERT_FALSE(read) << wrong;
        EXPECT_THAT(read.error().message, Not(HasSubstr("top-secret")));
    }
}

TEST(ReceiverTest, JsonFormat) {
    const net::HttpRequest request = post("https://example.org/hook?key=1", "on duty now: \"why\"");
    EXPECT_EQ(request.method, "POST");
    EXPECT_EQ(request.url, "https://example.org/hook?key=1");
    const Json::Value document = body(request);
    EXPECT_EQ(document["event"], "takeover");
    EXPECT_EQ(document["severity"], "warning");
    EXPECT_EQ(document["instance"], "secondary");
    EXPECT_EQ(document["role"], "secondary");
    EXPECT_EQ(document["when"], "2027-01-15T08:00:00.000Z");
    EXPECT_EQ(document["text"], "on duty now: \"why\"");
}

TEST(ReceiverTest, Ntfy_GetsTextAndHeaders) {
    const net::HttpRequest request = post("https://ntfy.sh/my-topic", "a <b> & c", Severity::kCritical);
    EXPECT_EQ(request.body, "a <b> & c");
    EXPECT_EQ(net::find_header(request.headers, "title"), "Holdfast secondary");
    EXPECT_EQ(net::find_header(request.headers, "priority"), "urgent");
}

TEST(ReceiverTest, Telegram_GetsTheChatInTheBody) {
    const net::HttpRequest request =
        post("https://api.telegram.org/bot1:x/sendMessage?chat_id=-100%31&disable_notification=true&text=no", "a_b");
    EXPECT_EQ(request.url, "https://api.telegram.org/bot1:x/sendMessage");
    const Json::Value document = body(request);
    EXPECT_EQ(document["chat_id"], "-1001");
    EXPECT_EQ(document["disable_notification"], "true");
    EXPECT_EQ(document["text"], "⚠️ Holdfast secondary: a_b");
    EXPECT_FALSE(document.isMember("parse_mode"));
}

TEST(ReceiverTest, Discord_DisablesMentionsAndEscapesMarkup) {
    const Json::Value document = body(post("https://discord.com/api/webhooks/1/x", "@everyone no_agreement_here"));
    EXPECT_EQ(document["content"], "⚠️ Holdfast secondary: @everyone no\\_agreement\\_here");
    ASSERT_TRUE(document["allowed_mentions"]["parse"].isArray());
    EXPECT_TRUE(document["allowed_mentions"]["parse"].empty());
}

TEST(ReceiverTest, Discord_IsAskedToConfirmTheMessage) {
    const std::string url = "https://discord.com/api/webhooks/1/x";
    EXPECT_EQ(post(url, "text").url, url + "?wait=true");
    EXPECT_EQ(post(url + "?thread_id=5", "text").url, url + "?wait=true&thread_id=5");
    EXPECT_EQ(post(url + "?wait=false", "text").url, url + "?wait=false");
}

TEST(ReceiverTest, Discord_EscapesCountTowardsTheLength) {
    for (const char* piece : {"_", "a_", "\u00FC_"}) {
        std::string text;
        while (text.size() < 1700) text += piece;
        const std::string content = body(post("https://discord.com/api/webhooks/1/x", text))["content"].asString();
        EXPECT_LE(content.size(), 2000U);
        EXPECT_THAT(content, testing::AnyOf(testing::EndsWith("_…"), testing::EndsWith("a…"), testing::EndsWith("\u00FC…")));
    }
}

TEST(ReceiverTest, Slack_EscapesMentions) {
    const Json::Value document = body(post("https://hooks.slack.com/services/T/B/x", "<!channel> & more"));
    EXPECT_EQ(document["text"], "⚠️ Holdfast secondary: &lt;!channel&gt; &amp; more");
}

TEST(ReceiverTest, AnEmojiShowsTheSeverity) {
    for (const char* to : {"https://api.telegram.org/bot1:x/sendMessage?chat_id=1", "https://hooks.slack.com/services/T/B/x"}) {
        EXPECT_THAT(body(post(to, "x", Severity::kCritical))["text"].asString(), testing::StartsWith("🚨 "));
        EXPECT_THAT(body(post(to, "x", Severity::kInfo))["text"].asString(), testing::StartsWith("✅ "));
    }
}

TEST(ReceiverTest, LongTextsAreCutBetweenCharacters) {
    std::string text;
    for (int i = 0; i < 2000; ++i) text += "ü";
    const net::HttpRequest request = post("https://ntfy.sh/my-topic", text);
    EXPECT_LT(request.body.size(), 1810U);
    EXPECT_THAT(request.body, testing::EndsWith("ü…"));
}

}  // namespace
}  // namespace holdfast::instance
