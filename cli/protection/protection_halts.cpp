// `holdfast protection halts`.
#include <algorithm>
#include <map>
#include <utility>

#include "cli/protection/halts.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/text_table.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/random.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/stops/halts.hpp"

namespace holdfast::cli {

namespace {

// The protectors that responded and have not halted this validator.
std::string missing_at(const HaltedAt& at, const std::vector<MemberOutcome>& outcomes) {
    std::string names;
    for (const MemberOutcome& outcome : outcomes) {
        if (outcome.done && !at.members.contains(outcome.member)) names += (names.empty() ? "" : ", ") + outcome.member;
    }
    return names;
}

std::vector<std::string_view> reasons_of(const Halts& halts, const PublicKey& key) {
    std::vector<std::string_view> names;
    for (const protection::HaltRecord* halt : halts.records.covering(key)) {
        const std::string_view name = protection::halt_reason_name(halt->reason);
        if (names.empty() || names.back() != name) names.push_back(name);
    }
    if (!halts.records.listed().contains(key))
        names.push_back(protection::halt_reason_name(protection::HaltReason::kUnspecified));
    return names;
}

// Includes a halt of the installation that lists no key.
std::vector<protection::HaltRecord> all_halts(const Halts& halts) {
    std::vector<PublicKey> keys;
    keys.reserve(halts.validators.size());
    for (const auto& [key, at] : halts.validators) keys.push_back(key);
    std::vector<protection::HaltRecord> all = halts_of(halts, keys);
    for (const protection::HaltRecord* halt : halts.records.active()) {
        if (std::ranges::count(all, halt->id, &protection::HaltRecord::id) == 0) all.push_back(*halt);
    }
    return all;
}

std::string list_of(const Halts& halts) {
    const std::vector<protection::HaltRecord> all = all_halts(halts);
    if (all.empty()) return "No validator is halted.\n";
    TextTable table{{"HALTED", ""}};
    for (const auto& [key, at] : halts.validators) {
        const std::string missing = missing_at(at, halts.outcomes);
        std::string note = missing.empty() ? "" : "not halted at " + missing + ": run halt or lift again";
        if (!at.known) note += (note.empty() ? "" : "; ") + std::string{"unknown to all protectors: check the key"};
        std::string reasons;
        for (const std::string_view name : reasons_of(halts, key)) reasons.append(reasons.empty() ? "" : ",").append(name);
        table.add({to_hex(key), note.append(note.empty() ? "" : "; ").append("reason: ").append(reasons)});
    }
    return table.text() + "\n" + explain_halts(all);
}

// Unlike in a merge, a key counts as halted while any protector's copy says so: a lift that missed one must be repeated.
void add_copy(protection::HaltRecord& into, const protection::HaltRecord& copy) {
    into.keys.insert(copy.keys.begin(), copy.keys.end());
    into.lifted.insert(copy.lifted.begin(), copy.lifted.end());
    std::erase_if(into.lifted, [&into](const auto& lift) { return into.keys.contains(lift.first); });
    if (!copy.ended) into.ended.reset();
}

void write_halts(JsonWriter& json, const Halts& halts) {
    json.list("halts", halts.validators, [&](const auto& validator) {
        const HaltedAt& at = validator.second;
        json.object([&] {
            json.member("pubkey", validator.first);
            json.member("known", at.known);
            json.list("members", at.members, [&](const std::string& member) { json.value(member); });
            json.list("reasons", reasons_of(halts, validator.first), [&](std::string_view name) { json.value(name); });
        });
    });
    write_reasons(json, "records", all_halts(halts));
}

}  // namespace

Halts query_halts(const Connection& connection, const protection::CallOptions& options) {
    Halts halts;
    std::map<protection::HaltId, protection::HaltRecord> records;
    for (const auto& reply : ask_all(connection.cluster, connection.tls, protection::halt_records_call(), options)) {
        for (const protection::HaltRecord& halt : reply.value.records)
            add_copy(records.try_emplace(halt.id, halt).first->second, halt);
        for (const protection::Halt& halt : reply.value.halts) {
            HaltedAt& at = halts.validators[halt.key];
            at.members.insert(reply.member);
            at.known = at.known || halt.known;
        }
        halts.outcomes.push_back(
            {reply.member, reply.ok, reply.ok ? std::to_string(reply.value.halts.size()) + " halted" : reply.problem});
    }
    std::vector<protection::HaltRecord> combined;
    combined.reserve(records.size());
    for (auto& [id, halt] : records) combined.push_back(std::move(halt));
    halts.records.merge(combined);
    return halts;
}

protection::HaltId new_halt_id(protection::HaltReason reason) {
    SystemRandom random;
    return protection::make_halt_id(reason, std::to_string(random.next()));
}

std::vector<MemberOutcome> send_halt(const Connection& connection, protection::HaltReason reason, std::vector<PublicKey> keys,
                                     const std::string& done, std::optional<protection::HaltId> id) {
    if (!id) id = new_halt_id(reason);
    const protection::KeysRequest request{connection.head(), std::move(keys)};
    return keys_outcomes(ask_all(connection.cluster, connection.tls, protection::halt_call(request, reason, *id),
                                 {.retry_for = connection.wait}),
                         done);
}

std::vector<protection::HaltRecord> halts_of(const Halts& halts, const std::vector<PublicKey>& keys) {
    using protection::HaltRecord;
    const HaltRecord flag_only{protection::kOlderHaltsId};
    std::map<std::pair<protection::HaltReason, protection::HaltId>, HaltRecord> found;
    for (const PublicKey& key : keys) {
        std::vector<const HaltRecord*> covering = halts.records.covering(key);
        // A halt of the installation that merely covers the key has not set its flag.
        if (halts.validators.contains(key) && !halts.records.listed().contains(key)) covering.push_back(&flag_only);
        for (const HaltRecord* halt : covering) {
            const HaltRecord empty{halt->id, halt->reason, halt->time, halt->evidence, {}, halt->installation};
            found.try_emplace({halt->reason, halt->id}, empty).first->second.keys.insert(key);
        }
    }
    std::vector<HaltRecord> sorted;
    sorted.reserve(found.size());
    for (auto& [order, halt] : found) sorted.push_back(std::move(halt));
    return sorted;
}

std::string explain_halts(const std::vector<protection::HaltRecord>& halts) {
    std::string text;
    for (const protection::HaltRecord& halt : halts) {
        text.append(protection::halt_reason_name(halt.reason)).append(" (").append(count_text(halt.keys.size(), "key"));
        text.append(halt.installation ? ", whole installation): " : "): ").append(describe(halt));
        text.append("\n  -> ").append(protection::halt_remedy(halt.reason)).append("\n");
    }
    return text;
}

void write_reasons(JsonWriter& json, std::string_view name, const std::vector<protection::HaltRecord>& halts) {
    json.list(name, halts, [&json](const protection::HaltRecord& halt) {
        json.object([&] {
            json.decimal("id", halt.id);
            json.member("reason", protection::halt_reason_name(halt.reason));
            json.member("time", halt.time == WallTime{} ? std::nullopt : std::optional{halt.time});
            json.member("evidence", halt.evidence);
            json.member("installation", halt.installation);
            json.list("pubkeys", halt.keys, [&json](const PublicKey& key) { json.value(key); });
            json.member("remedy", protection::halt_remedy(halt.reason));
        });
    });
}

int run_protection_halts(const Words& words) {
    constexpr const char* kProgram = "holdfast protection halts";
    Connection connection;
    OptionSet set{
        kProgram, "list the halted validators, with the reason for each halt and how to end it",
        "Example:\n  holdfast protection halts\n"
        "\nExit codes: 0 all protectors agree, 3 they differ or only a quorum responded, 1 no quorum, 2 usage error.\n"};
    connection.declare(set);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    const Halts halts = query_halts(connection, {.retry_for = connection.wait});
    bool same = true;
    for (const auto& [key, at] : halts.validators) same = same && missing_at(at, halts.outcomes).empty();
    int code = exit_code(halts.outcomes, connection.cluster.quorum);
    if (code == kExitDone && !same) code = kExitPartly;
    if (connection.json) {
        print_json(render_json(halts.outcomes, [&](JsonWriter& json) { write_halts(json, halts); }));
        return code;
    }
    std::string text = list_of(halts);
    for (const MemberOutcome& outcome : halts.outcomes) {
        if (!outcome.done) text += "! " + outcome.member + ": " + outcome.sentence + "\n";
    }
    print_text(text);
    return code;
}

}  // namespace holdfast::cli
