#include "cli/protection/history.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <new>
#include <set>
#include <system_error>

#include "shared/base/json_reader.hpp"
#include "shared/base/output.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kHistoryLimit = std::chrono::minutes{5};
constexpr std::size_t kFutureNamedMax = 20;

// Skips byte-order marks, white space and the zero bytes of UTF-16.
bool may_begin_json_object(std::string_view start) {
    using namespace std::string_view_literals;
    const std::size_t first = start.find_first_not_of("\xEF\xBB\xBF\xFF\xFE \t\r\n\0"sv);
    return first == std::string_view::npos ? start.find_first_not_of('\0') != std::string_view::npos : start[first] == '{';
}

// The file may be a pipe. If it is not JSON, only its beginning is read, which is enough for the parser to reject it.
Result<std::string> read_history_text(const std::string& file) {
    std::ifstream stream{file, std::ios::binary};
    std::string content;
    // A string that grows would take up to twice the file's size.
    std::error_code unknown_size;
    const std::uintmax_t size = std::filesystem::file_size(file, unknown_size);
    if (!unknown_size && size <= kJsonBytesMax) content.reserve(size + kJsonPaddingBytes);
    std::string piece(std::size_t{64} << 10U, '\0');
    while (stream && content.size() <= kJsonBytesMax) {
        stream.read(piece.data(), static_cast<std::streamsize>(piece.size()));
        const bool first = content.empty();
        content.append(piece, 0, static_cast<std::size_t>(stream.gcount()));
        if (first && !may_begin_json_object(content)) break;
    }
    if (!stream.is_open() || stream.bad()) {
        return failure(ErrorCode::kIo, "cannot read " + file + ": " + std::generic_category().message(errno));
    }
    if (content.size() > kJsonBytesMax)
        return failure(ErrorCode::kInvalidArgument, file + " is larger than 4 GiB; export fewer validators at a time");
    Result<std::string> text = text_in(std::move(content));
    if (!text) return with_context(file, text.error());
    return text;
}

std::string about(Duration duration) {
    constexpr std::int64_t kHour = 3600;
    constexpr std::int64_t kDay = 24 * kHour;
    constexpr std::int64_t kYear = 365 * kDay;
    const std::int64_t seconds = duration / std::chrono::seconds{1};
    const auto count = [seconds](std::int64_t unit, const std::string& name) {
        const std::int64_t number = (seconds + unit / 2) / unit;
        return "about " + std::to_string(number) + " " + name + (number == 1 ? "" : "s");
    };
    if (seconds >= 2 * kYear) return count(kYear, "year");
    if (seconds >= 2 * kDay) return count(kDay, "day");
    return seconds >= 2 * kHour ? count(kHour, "hour") : count(60, "minute");
}

std::string describe(Duration blocked_for) {
    return blocked_for == Duration::max() ? "indefinitely" : "for " + about(blocked_for);
}

std::string describe_record(const protection::FutureRecord& record) {
    const std::string until = std::to_string(record.until);
    return to_hex(record.key) +
           (record.block ? " has a block for slot " + until + ": it would not propose "
                         : " has an attestation for epoch " + until + ": it would not attest ") +
           describe(record.blocked_for);
}

std::vector<MemberOutcome> send_interchange(const Connection& connection, std::string text, bool complete) {
    const protection::CallOptions options{
        .timeout = kHistoryLimit, .retry_for = connection.wait, .progress = make_progress_bar("contacting protectors")};
    return keys_outcomes(
        ask_all(connection.cluster, connection.tls, protection::import_call(std::move(text), complete), options),
        "validators changed", "validator changed");
}

}  // namespace

Result<History> read_history(const std::string& file, const protection::ChainIdentity& chain) try {
    HOLDFAST_TRY(const std::string text, read_history_text(file));
    const Progress bar = make_progress_bar("reading " + file);
    auto entries = protection::parse_interchange(text, chain.genesis_validators_root, bar);
    if (!entries) return with_context(file, entries.error());
    if (bar) bar(text.size(), text.size());
    History history{std::move(entries.value()), {}};
    history.text = protection::render_interchange(history.entries, chain.genesis_validators_root);
    if (history.text.size() <= protection::kInterchangeBytesMax) return history;
    return failure(ErrorCode::kInvalidArgument, file + " has too many validators for one import; split it");
} catch (const std::bad_alloc&) {
    return failure(ErrorCode::kInvalidArgument, file + " does not fit into memory; export fewer validators at a time");
}

protection::ImportFindings check_import(const Connection& connection, const std::vector<PublicKey>& keys,
                                        const History& history) {
    const protection::Cluster& cluster = connection.cluster;
    std::set<PublicKey> halted;
    if (!cluster.members.empty()) {
        const protection::CallOptions options{.timeout = std::chrono::seconds{3}, .quorum_suffices = true};
        halted = protection::blocked_keys(cluster, ask_all(cluster, connection.tls, protection::halts_call(), options));
        warn_of_lockout(connection);
    }
    return protection::check_import(keys, history.entries, halted, cluster.chain, wall_now());
}

Problems describe_future(const protection::ImportFindings& findings) {
    const std::size_t count = findings.future.size();
    if (count == 0) return {};
    Problems messages;
    for (std::size_t i = 0; i < count && i < kFutureNamedMax; ++i) messages.push_back(describe_record(findings.future[i]));
    if (count > kFutureNamedMax) {
        messages.push_back("and " + std::to_string(count - kFutureNamedMax) + " more such validators");
    }
    messages.push_back("the current epoch is " + to_string(findings.now.epoch) +
                       " by this machine's clock; if that is correct, the file comes from a client whose clock was wrong");
    return messages;
}

Problems report_findings(const protection::ImportFindings& findings, bool allow_future) {
    Problems messages = describe_future(findings);
    if (findings.far_future() && !allow_future) {
        messages.emplace_back(kFutureAdvice);
        return messages;
    }
    if (!findings.halted.empty()) {
        messages.push_back("the protectors have halted " + std::to_string(findings.halted.size()) +
                           " of these keys, including " + to_hex(findings.halted.front()) +
                           ". Once no other client signs with it, run `holdfast protection lift " +
                           to_hex(findings.halted.front()) + "` to let it sign here" +
                           (findings.halted.size() > 1 ? "; `holdfast protection halts` lists the others" : ""));
    }
    for (const std::string& message : messages) print_error_format("warning: %s\n", message.c_str());
    return {};
}

Result<void> check_covers(const protection::ImportFindings& findings, const std::string& file) {
    const std::vector<PublicKey>& lacking = findings.uncovered;
    if (lacking.empty()) return success();
    return failure(ErrorCode::kInvalidArgument, file + " has no records for " + std::to_string(lacking.size()) +
                                                    " of these keys, including " + to_hex(lacking.front()) +
                                                    "; export it again from the client that signed with them. "
                                                    "Give --new-validators only if they have never signed");
}

void warn_of_lockout(const Connection& connection) {
    const protection::CallOptions options{.timeout = std::chrono::seconds{3}, .quorum_suffices = true};
    for (const auto& reply :
         ask_all(connection.cluster, connection.tls, protection::status_call(connection.cluster), options)) {
        if (!reply.value.lagging_source) continue;
        print_error_format(
            "warning: the chain has justified nothing since epoch %s. Keys that are not signing here now will be locked "
            "out of attesting until it justifies again, or until you run `holdfast protection complete`. That command "
            "does not help a key whose imported record has a later source epoch, even if it is signing here now\n",
            to_string(*reply.value.lagging_source).c_str());
        return;
    }
}

std::vector<MemberOutcome> send_history(const Connection& connection, const History& history) {
    return send_interchange(connection, history.text, false);
}

std::vector<MemberOutcome> send_records(const Connection& connection, const protection::RecordList& records, bool complete) {
    return send_interchange(
        connection, protection::render_interchange(records, connection.cluster.chain.genesis_validators_root), complete);
}

}  // namespace holdfast::cli
