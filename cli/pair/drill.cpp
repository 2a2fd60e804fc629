// holdfast drill
#include <algorithm>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/pair/status_parts.hpp"
#include "cli/screen.hpp"
#include "healthcheck/endpoint.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kProgram = "holdfast drill";
// Nothing comes before a slot is over; the longest slot of a chain that we know has 12 s.
constexpr Duration kSilenceMax = std::chrono::seconds{60};
constexpr std::size_t kHeadShown = 12;

struct Sums {
    std::uint64_t slots{0};
    std::uint64_t same{0};
    std::uint64_t skipped{0};
    bool done{false};
    std::string problem;
};

bool is_skipped(const Json::Value& line) { return bool_in(line, "same") && !part(line, "ours").isObject(); }

const char* result_column(const Json::Value& line) {
    if (is_skipped(line)) return "  skipped    ";
    return bool_in(line, "same") ? "  same       " : "  DIFFERENT  ";
}

std::string side(const Json::Value& vote) {
    if (!vote.isObject()) return "-";
    const std::string head = text_in(vote, "head");
    std::string text = head.empty() ? "no attestation" : head.substr(0, kHeadShown);
    const Json::Value& decided = part(vote, "decided_ms");
    if (decided.isNumeric()) text += " at " + ms_text(decided.asDouble());
    return text + ", " + text_in(vote, "due") + (text_in(vote, "due") == "1" ? " duty" : " duties");
}

void show_slot(const Json::Value& line, std::uint64_t number, std::uint64_t of) {
    const bool same = bool_in(line, "same");
    const std::string note = text_in(line, "note");
    const Json::Value& ours = part(line, "ours");
    const Json::Value& primary = part(line, "primary");
    Screen screen;
    std::string text = std::to_string(number) + "/" + std::to_string(std::max(number, of)) + "  slot " + text_in(line, "slot") +
                       result_column(line) + "here " + side(ours) + "; primary " + side(primary);
    if (primary.isObject()) text += ", " + text_in(primary, "attested") + " attested";
    if (!note.empty()) text += "; " + note;
    screen.line(std::move(text), same ? Tone::kPlain : Tone::kBad);
    print_styled(screen.text(find_terminal().colours));
}

// False when there is nothing more to read.
bool take(std::string_view text, std::uint64_t of, bool json, Sums& sums) {
    if (text.empty()) return true;
    const Result<Json::Value> line = parse_object(text);
    if (!line) {
        sums.problem = "cannot parse a line of the response: " + line.error().message;
        return false;
    }
    if (json) {
        print_json(std::string{text} + "\n");
    }
    sums.done = bool_in(line.value(), "done");
    if (sums.done) return false;
    ++sums.slots;
    if (is_skipped(line.value())) {
        ++sums.skipped;
    } else if (bool_in(line.value(), "same")) {
        ++sums.same;
    }
    if (!json) show_slot(line.value(), sums.slots, of);
    return true;
}

int conclude(const Sums& sums, const Result<void>& ended, std::uint64_t slots, bool json) {
    if (!sums.problem.empty()) return fail(kProgram, sums.problem);
    if (!ended) return fail(kProgram, ended.error().message);
    if (!sums.done) {
        return fail(kProgram, "the instance ended the drill after " + std::to_string(sums.slots) + " of " +
                                  std::to_string(slots) + " slots");
    }
    const std::uint64_t counted = sums.slots - sums.skipped;
    if (counted == 0) return fail(kProgram, "nothing was compared, because no slot had a duty; repeat with --slots 64");
    if (!json) {
        print_format("%llu of %llu slots match the primary\n", static_cast<unsigned long long>(sums.same),
                     static_cast<unsigned long long>(counted));
    }
    return sums.same == counted ? kExitDone : kExitFailed;
}

}  // namespace

int run_drill(const Words& words) {
    InstanceOptions options;
    std::uint64_t slots = 32;
    bool json = false;
    OptionSet set{kProgram, "rehearse duties on the secondary without signing, and compare the results with the primary's",
                  "Example:\n  holdfast drill --slots 64\n"
                  "\nExit codes: 0 all slots match, 1 a slot differs or the drill failed, 2 usage error.\n"};
    options.declare(set);
    set.number({.name = "slots", .help = "number of slots to run the drill for"}, slots, {1, healthcheck::kDrillSlotsMax});
    set.toggle({.name = "json", .help = "print one line of JSON per slot", .in_file = false}, json);
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, kProgram, words, options, addresses)) return *code;
    InstanceClient client{addresses.front()};
    Sums sums;
    const Result<void> ended = client.lines("/v1/drill?slots=" + std::to_string(slots), kSilenceMax,
                                            [&](std::string_view line) { return take(line, slots, json, sums); });
    return conclude(sums, ended, slots, json);
}

}  // namespace holdfast::cli
