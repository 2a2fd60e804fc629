#include "instance/notify/receiver.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "shared/base/json_writer.hpp"
#include "shared/base/text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

// Discord accepts 2,000 characters, ntfy 4,096 bytes (more becomes a file), Telegram 4,096 characters, Slack more.
constexpr std::size_t kTextMax = 1800;
constexpr std::size_t kDiscordMax = 1990;

struct FormatName {
    std::string_view word;
    MessageFormat format;
    std::string_view host;  // of the hosted service, if there is one
};
constexpr std::array kFormats{FormatName{"json", MessageFormat::kJson, ""},
                              FormatName{"ntfy", MessageFormat::kNtfy, "ntfy.sh"},
                              FormatName{"telegram", MessageFormat::kTelegram, "api.telegram.org"},
                              FormatName{"discord", MessageFormat::kDiscord, "discord.com"},
                              FormatName{"discord", MessageFormat::kDiscord, "discordapp.com"},
                              FormatName{"discord", MessageFormat::kDiscord, "ptb.discord.com"},
                              FormatName{"discord", MessageFormat::kDiscord, "canary.discord.com"},
                              FormatName{"slack", MessageFormat::kSlack, "hooks.slack.com"},
                              FormatName{"slack", MessageFormat::kSlack, "hooks.slack-gov.com"}};

MessageFormat format_of(const std::string& url) {
    const std::string_view host = net::Url{url}.host_and_port();
    const auto* const found =
        std::ranges::find_if(kFormats, [&](const FormatName& one) { return !one.host.empty() && host == one.host; });
    return found == kFormats.end() ? MessageFormat::kJson : found->format;
}

std::string subject(const Sender& sender) { return "Holdfast " + sender.instance; }

// The emoji that ntfy shows for the tags of write_ntfy().
std::string_view emoji_of(Severity severity) {
    switch (severity) {
        case Severity::kInfo: return "✅";
        case Severity::kWarning: return "⚠️";
        case Severity::kCritical: return "🚨";
    }
    return "";
}

// Slack interprets <...> as a link or mention, and & as the start of an entity.
std::string for_slack(const std::string& text) {
    std::string safe;
    for (const char c : text) {
        if (c == '&') {
            safe += "&amp;";
        } else if (c == '<') {
            safe += "&lt;";
        } else if (c == '>') {
            safe += "&gt;";
        } else {
            safe += c;
        }
    }
    return safe;
}

bool continues_character(char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U; }

// Escapes characters that Discord interprets as markup, as in names_with_underscores. The escapes count towards the length.
std::string for_discord(const std::string& text) {
    std::string safe;
    for (const char c : text) {
        const bool marks = std::string_view{"\\*_~`|>#[<"}.contains(c);
        if (safe.size() + 2 > kDiscordMax && !continues_character(c)) return safe + "…";
        if (marks) safe += '\\';
        safe += c;
    }
    return safe;
}

struct Parameter {
    std::string name;
    std::string value;
};

// The decoded query parameters of "...?chat_id=5&x=y".
std::vector<Parameter> parameters_of(std::string_view url) {
    std::vector<Parameter> found;
    const std::size_t mark = url.find('?');
    std::string_view rest = mark == std::string_view::npos ? std::string_view{} : url.substr(mark + 1);
    rest = rest.substr(0, rest.find('#'));
    while (!rest.empty()) {
        const std::string_view one = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(rest.size(), one.size() + 1));
        const std::size_t equals = one.find('=');
        if (equals == std::string_view::npos) continue;
        const std::optional<std::string> value = net::query_decode(one.substr(equals + 1));
        if (value && !value->empty()) found.push_back({std::string{one.substr(0, equals)}, *value});
    }
    return found;
}

Result<void> check_format(const Receiver& receiver) {
    if (receiver.format != MessageFormat::kTelegram) return success();
    const std::vector<Parameter> parameters = parameters_of(receiver.url);
    if (std::ranges::any_of(parameters, [](const Parameter& one) { return one.name == "chat_id"; })) return success();
    return failure(ErrorCode::kInvalidArgument, receiver.shown +
                                                    " has no chat_id; for Telegram use "
                                                    "https://api.telegram.org/botTOKEN/sendMessage?chat_id=NUMBER");
}

std::string json_document(const Sender& sender, const Notification& notification, WallTime when) {
    std::string faults;
    for (const FaultId fault : notification.faults) faults += (faults.empty() ? "" : ",") + std::to_string(fault);
    JsonWriter json;
    json.object([&] {
        json.member("event", notification.event);
        json.member("severity", to_string(notification.severity));
        json.member("instance", sender.instance);
        json.member("role", sender.role);
        json.member("when", when);
        json.member("text", notification.whole_text());
        json.member("state", to_string(notification.state));
        json.member("code", notification.code);
        json.member("machine", notification.machine);
        json.member("subject", notification.subject);
        json.member("faults", faults);
    });
    return json.take_line();
}

// Without `wait`, Discord also reports success for a message that it has not saved.
std::string with_confirmation(const std::string& url) {
    const std::vector<Parameter> parameters = parameters_of(url);
    if (std::ranges::find(parameters, "wait", &Parameter::name) != parameters.end()) return url;
    return net::join_url(url, "?wait=true");
}

std::string for_telegram(const Receiver& receiver, const std::string& text) {
    JsonWriter json;
    json.object([&] {
        for (const Parameter& one : parameters_of(receiver.url)) {
            if (one.name != "text" && one.name != "parse_mode") json.member(one.name, one.value);
        }
        json.member("text", text);
    });
    return json.take_line();
}

void write_ntfy(const Sender& sender, const Notification& notification, net::HttpRequest& request) {
    const bool bad = notification.severity == Severity::kCritical;
    request.headers = {{"content-type", "text/plain; charset=utf-8"},
                       {"title", subject(sender)},
                       {"priority", bad                                           ? "urgent"
                                    : notification.severity == Severity::kWarning ? "high"
                                                                                  : "default"},
                       {"tags", bad                                           ? "rotating_light"
                                : notification.severity == Severity::kWarning ? "warning"
                                                                              : "white_check_mark"}};
    request.body = shortened(without_controls(notification.whole_text()), kTextMax);
}

}  // namespace

Result<Receiver> parse_receiver(std::string_view text) {
    Receiver receiver;
    const std::size_t blank = text.find(' ');
    const std::string_view word = blank == std::string_view::npos ? std::string_view{} : text.substr(0, blank);
    receiver.url = std::string{text.substr(blank == std::string_view::npos ? 0 : text.find_last_of(' ') + 1)};
    const auto* const named = std::ranges::find(kFormats, word, &FormatName::word);
    if (!word.empty() && named == kFormats.end()) {
        return failure(ErrorCode::kInvalidArgument,
                       "expected json, ntfy, telegram, discord or slack before the URL, such as `ntfy https://...`");
    }
    HOLDFAST_TRY(net::check_url(receiver.url));
    receiver.format = word.empty() ? format_of(receiver.url) : named->format;
    receiver.shown = net::redact(receiver.url);
    receiver.secrets = net::secrets_of(receiver.url);
    HOLDFAST_TRY(check_format(receiver));
    return receiver;
}

net::HttpRequest make_post(const Receiver& receiver, const Sender& sender, const Notification& notification, WallTime when) {
    net::HttpRequest request;
    request.method = "POST";
    request.url = receiver.url;
    request.headers = {{"content-type", "application/json"}};
    const std::string line = shortened(std::string{emoji_of(notification.severity)} + " " + subject(sender) + ": " +
                                           without_controls(notification.whole_text()),
                                       kTextMax);
    JsonWriter json;
    switch (receiver.format) {
        case MessageFormat::kJson: request.body = json_document(sender, notification, when); break;
        case MessageFormat::kNtfy: write_ntfy(sender, notification, request); break;
        case MessageFormat::kTelegram:
            request.url = receiver.url.substr(0, receiver.url.find('?'));
            request.body = for_telegram(receiver, line);
            break;
        case MessageFormat::kDiscord:
            request.url = with_confirmation(receiver.url);
            json.object([&] {
                json.member("content", for_discord(line));
                json.object("allowed_mentions", [&] { json.array("parse", [] {}); });
            });
            request.body = json.take_line();
            break;
        case MessageFormat::kSlack:
            json.object([&] { json.member("text", for_slack(line)); });
            request.body = json.take_line();
            break;
    }
    return request;
}

}  // namespace holdfast::instance
