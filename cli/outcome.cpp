#include "cli/outcome.hpp"

#include <algorithm>

#include "cli/command.hpp"
#include "cli/text_table.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

std::size_t count_done(const std::vector<MemberOutcome>& outcomes) {
    return static_cast<std::size_t>(std::ranges::count_if(outcomes, &MemberOutcome::done));
}

}  // namespace

int exit_code(const std::vector<MemberOutcome>& outcomes, std::size_t enough) {
    const std::size_t done = count_done(outcomes);
    if (done == outcomes.size()) return kExitDone;
    return done >= enough ? kExitPartly : kExitFailed;
}

std::string render_table(const std::vector<MemberOutcome>& outcomes) {
    TextTable table{{"PROTECTOR", "DONE", ""}};
    for (const MemberOutcome& outcome : outcomes) table.add({outcome.member, outcome.done ? "yes" : "NO", outcome.sentence});
    return table.text();
}

std::string render_json(const std::vector<MemberOutcome>& outcomes, const MoreJson& more) {
    JsonWriter json;
    json.object([&] {
        json.member("complete", count_done(outcomes) == outcomes.size());
        json.list("members", outcomes, [&](const MemberOutcome& outcome) {
            json.object([&] {
                json.member("member", outcome.member);
                json.member("done", outcome.done);
                json.member("detail", outcome.sentence);
            });
        });
        if (more) more(json);
    });
    return json.take_line();
}

std::vector<MemberOutcome> keys_outcomes(const protection::Replies<std::uint64_t>& replies, const std::string& words,
                                         const std::string& singular) {
    std::vector<MemberOutcome> outcomes;
    for (const auto& reply : replies) {
        outcomes.push_back({reply.member, reply.ok,
                            reply.ok ? count_text(reply.value, singular.empty() ? words : singular, words) : reply.problem});
    }
    return outcomes;
}

int tell(const std::vector<MemberOutcome>& outcomes, std::size_t quorum, bool json, const std::string& meaning,
         const MoreJson& more) {
    const int code = exit_code(outcomes, quorum);
    if (json) {
        print_json(render_json(outcomes, more));
        return code;
    }
    std::string text = render_table(outcomes);
    if (code == kExitPartly)
        text +=
            "\nThe command did not succeed on all protectors. " + meaning + " Run this again when the others are available.\n";
    if (code == kExitFailed)
        text +=
            "\nThe command succeeded on fewer than a quorum of protectors: do not rely on it. Run this again when the others "
            "are available.\n";
    print_text(text);
    return code;
}

}  // namespace holdfast::cli
