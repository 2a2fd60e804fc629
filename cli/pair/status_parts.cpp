#include "cli/pair/status_parts.hpp"

#include <vector>

#include "cli/pair/status_text.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

namespace {

constexpr Json::ArrayIndex kSlotsShown = 8;
constexpr Json::ArrayIndex kChangesShown = 5;

std::size_t count_in(const Json::Value& value, const char* name) {
    const Json::Value& number = part(value, name);
    return number.isUInt64() ? number.asUInt64() : 0;
}

std::string ms_in(const Json::Value& value, const char* name) {
    const Json::Value& number = part(value, name);
    return number.isNumeric() ? ms_text(number.asDouble()) : "-";
}

// A time of the status as a clock shows it.
std::string clock_in(const Json::Value& value, const char* name, WallTime now) {
    const auto when = parse_time(text_in(value, name));
    return when ? clock_text(when.value(), now) : "-";
}

std::string tenure_of(const Json::Value& member) {
    const std::string holder = text_in(member, "holder");
    return text_in(member, "generation") + (holder.empty() ? "" : " " + holder);
}

void show_protectors(Screen& screen, const Json::Value& status) {
    const Json::Value& protectors = part(status, "protectors");
    TextTable table{{"PROTECTOR", "AVAILABLE", "STATE", "GENERATION", "LATENCY", "REFUSED", "DETAIL"}};
    std::vector<Tone> tones;
    std::size_t voting = 0;
    for (const Json::Value& member : items(part(protectors, "members"))) {
        if (!member.isObject()) continue;
        const bool yes = bool_in(member, "votes");
        voting += yes ? 1 : 0;
        const bool reachable = bool_in(member, "reachable");
        const std::string machine = text_in(member, "machine");
        table.add({text_in(member, "name") + (machine.empty() ? "" : " on " + machine), yes ? "yes" : "NO",
                   reachable ? text_in(member, "state") : "UNREACHABLE", tenure_of(member), ms_in(member, "latency_ms"),
                   text_in(member, "refused"), text_in(member, "detail")});
        tones.push_back(yes ? Tone::kPlain : Tone::kBad);
    }
    if (tones.empty()) return;
    screen.table(table, tones);
    const std::string quorum = text_in(protectors, "quorum");
    const bool enough = voting >= count_in(protectors, "quorum");
    screen.line(std::to_string(voting) + " of " + std::to_string(tones.size()) + " available, " + quorum + " needed",
                enough ? Tone::kPlain : Tone::kBad);
    screen.gap();
}

void show_nodes(Screen& screen, const Json::Value& status) {
    const Json::Value& nodes = part(status, "beacon_nodes");
    TextTable table{{"BEACON NODE", "SYNCED", "HEAD", "SCORE", "VERSION", "DETAIL"}};
    std::vector<Tone> tones;
    std::size_t fit = 0;
    for (const Json::Value& node : items(part(nodes, "nodes"))) {
        const bool is_fit = bool_in(node, "fit");
        fit += is_fit ? 1 : 0;
        table.add({text_in(node, "url"), is_fit ? "yes" : "NO: " + text_in(node, "fitness"), text_in(node, "head_slot"),
                   text_in(node, "score"), text_in(node, "version"), text_in(node, "detail")});
        tones.push_back(is_fit ? Tone::kPlain : Tone::kBad);
    }
    if (tones.empty()) return;
    screen.table(table, tones);
    const bool enough = fit >= count_in(nodes, "threshold");
    screen.line(
        std::to_string(fit) + " of " + std::to_string(tones.size()) + " synced, " + text_in(nodes, "threshold") + " needed",
        enough ? Tone::kPlain : Tone::kBad);
    screen.gap();
}

void show_signers(Screen& screen, const Json::Value& status) {
    TextTable table{{"REMOTE SIGNER", "HEALTHY", "KEYS", "VERSION", "DETAIL"}};
    std::vector<Tone> tones;
    for (const Json::Value& signer : items(part(status, "remote_signers"))) {
        const bool well = bool_in(signer, "well");
        table.add({text_in(signer, "url"),
                   well                           ? "yes"
                   : bool_in(signer, "reachable") ? "NO"
                                                  : "NO: unreachable",
                   std::to_string(count_in(signer, "keys")), text_in(signer, "version"), text_in(signer, "detail")});
        tones.push_back(well ? Tone::kPlain : Tone::kBad);
    }
    if (tones.empty()) return;
    screen.table(table, tones);
    screen.gap();
}

// What became of a slot here. What is adopted of another instance comes as a report of its own.
struct Row {
    const Json::Value* report{nullptr};
    bool adopted{false};
};

// Newest first, a slot once.
std::vector<Row> rows_of(const Json::Value& recent) {
    std::vector<Row> rows;
    for (const Json::Value& report : items(recent)) {
        if (!report.isObject()) continue;
        const bool adopted = bool_in(report, "adopted");
        const bool goes_on = !rows.empty() && text_in(*rows.back().report, "slot") == text_in(report, "slot");
        if (!goes_on && rows.size() == kSlotsShown) break;
        if (!goes_on) rows.push_back({&report, false});
        if (bool_in(*rows.back().report, "adopted")) rows.back().report = &report;
        rows.back().adopted = rows.back().adopted || adopted;
    }
    return rows;
}

std::string note_of(const Json::Value& report, bool adopted) {
    std::string note;
    const auto add = [&](const std::string& text) { note += (note.empty() ? "" : "; ") + text; };
    if (bool_in(report, "only_decided")) add("decided, off duty");
    if (adopted) add("adopted");
    if (bool_in(report, "caught_up")) add("caught up");
    if (const std::string waiting = text_in(report, "waiting"); !waiting.empty() && waiting != "0") {
        add(waiting + " signed, but not yet accepted by a beacon node");
    }
    if (const Json::Value& gave_up = part(report, "gave_up"); gave_up.isObject()) add(text_in(gave_up, "detail"));
    const Json::Value& details = part(report, "missed_details");
    for (const std::string& reason : details.isObject() ? details.getMemberNames() : std::vector<std::string>{}) {
        add("missed " + text_in(part(report, "missed"), reason.c_str()) + ": " + text_of(details[reason]));
        if (reason == "already_recorded")
            add("already_recorded: another block was approved for this slot; check that it is in the chain");
    }
    return note;
}

void show_halted(Screen& screen, const Json::Value& not_signing) {
    std::size_t named = 0;
    for (const Json::Value& validator : items(part(not_signing, "first_halted"))) {
        ++named;
        screen.line("! " + text_in(validator, "pubkey") + ": " + code_text(text_in(validator, "suspended")), Tone::kBad);
    }
    const std::size_t halted = count_in(not_signing, "halted");
    if (halted > named)
        screen.line("! and " + std::to_string(halted - named) + " more; `holdfast validators` lists them", Tone::kBad);
}

void show_duties(Screen& screen, const Json::Value& status, const Json::Value& not_signing) {
    const Json::Value& validators = part(status, "validators");
    const std::size_t held_back = count_in(validators, "held_back");
    std::string title = std::to_string(count_in(validators, "active") + held_back) + " of " +
                        count_text(count_in(validators, "known"), "validator is", "validators are") + " active";
    // A standby's waits are its own, and so is whatever it blocks while the other instance signs for all validators.
    const bool other_signs = !bool_in(status, "on_duty") && bool_in(part(status, "verdict"), "signing");
    const bool standby = other_signs || (!bool_in(status, "on_duty") && bool_in(part(status, "other"), "on_duty"));
    // `held_back` omits keys that are halted only at the protectors.
    if (const std::size_t halted = count_in(not_signing, "halted"); halted > 0) {
        const std::size_t suspended = count_in(not_signing, "count");
        title += " on the chain, " + std::to_string(halted) + (other_signs ? " of them blocked here" : " of them blocked");
        const char* waiting = standby ? " that this standby cannot take over yet" : " not signing yet";
        if (suspended > halted) title += " and " + std::to_string(suspended - halted) + waiting;
    } else if (held_back > 0 && standby) {
        title += ", and this standby cannot take over " + std::to_string(held_back) + " of them yet";
    } else if (held_back > 0) {
        title += ", " + std::to_string(held_back) + " of them not signing";
    }
    const Json::Value& epoch = part(status, "last_epoch");
    const bool missed = epoch.isObject() && text_in(epoch, "missed") != "0";
    if (epoch.isObject()) {
        title += "; epoch " + text_in(epoch, "epoch") + ": " + text_in(epoch, "attested") + " of " + text_in(epoch, "due") +
                 " attested here";
    }
    screen.line(title, missed ? Tone::kBad : Tone::kPlain);
    TextTable table{{"SLOT", "DUE", "ATTESTED", "DECIDED", "APPROVED", "POSTED", ""}};
    std::vector<Tone> tones;
    for (const Row& row : rows_of(part(status, "recent"))) {
        const Json::Value& report = *row.report;
        const bool passive = bool_in(report, "only_decided");
        table.add({text_in(report, "slot"), text_in(report, "due"), passive ? "-" : text_in(report, "attested"),
                   ms_in(report, "decided_ms"), ms_in(report, "approved_ms"), ms_in(report, "posted_ms"),
                   note_of(report, row.adopted)});
        const bool complete = passive || text_in(report, "attested") == text_in(report, "due");
        tones.push_back(complete ? Tone::kPlain : Tone::kBad);
    }
    if (!tones.empty()) screen.table(table, tones);
    screen.gap();
}

// Blocks, committees and the like, newest first.
void show_other_duties(Screen& screen, const Json::Value& status) {
    TextTable table{{"SLOT", "DUTY", "DUE", "DONE", "DECIDED", "POSTED", ""}};
    std::vector<Tone> tones;
    for (const Json::Value& report : items(part(status, "other_duties"))) {
        if (!report.isObject()) continue;
        if (tones.size() == kSlotsShown) break;
        const bool passive = bool_in(report, "only_decided");
        std::string note = text_in(report, "what");
        const std::string more = note_of(report, false);
        if (!note.empty() && !more.empty()) note += "; ";
        table.add({text_in(report, "slot"), text_in(report, "duty"), text_in(report, "due"),
                   passive ? "-" : text_in(report, "done"), ms_in(report, "decided_ms"), ms_in(report, "posted_ms"),
                   note + more});
        const bool complete = passive || text_in(report, "done") == text_in(report, "due");
        tones.push_back(complete ? Tone::kPlain : Tone::kBad);
    }
    if (tones.empty()) return;
    screen.table(table, tones);
    screen.gap();
}

void show_outlook(Screen& screen, const Json::Value& status, WallTime now, bool verbose) {
    const Json::Value& restart = part(status, "restart");
    if (restart.isObject()) {
        const bool safe = bool_in(restart, "safe_now");
        screen.line("restart: " + text_in(restart, "sentence"), safe ? Tone::kGood : Tone::kBad);
    }
    if (!text_in(status, "failback_at").empty()) {
        screen.line("failback to the primary at " + clock_in(status, "failback_at", now));
    }
    Json::ArrayIndex shown = 0;
    for (const Json::Value& change : items(part(status, "changes"))) {
        if (!verbose || shown++ == kChangesShown) break;
        screen.line(clock_in(change, "when", now) + "  " + code_text(text_in(change, "from")) + " -> " +
                        code_text(text_in(change, "to")) + ": " + text_in(change, "why"),
                    Tone::kFaint);
    }
    screen.gap();
}

}  // namespace

void show_parts(Screen& screen, const Json::Value& status, const Json::Value& not_signing, WallTime now, bool verbose) {
    show_halted(screen, not_signing);
    if (verbose) {
        show_protectors(screen, status);
        show_nodes(screen, status);
        show_signers(screen, status);
        show_duties(screen, status, not_signing);
        show_other_duties(screen, status);
    }
    show_outlook(screen, status, now, verbose);
}

}  // namespace holdfast::cli
