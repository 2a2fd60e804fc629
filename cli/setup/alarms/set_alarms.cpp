#include "cli/setup/alarms/set_alarms.hpp"

#include <utility>

#include "cli/command.hpp"
#include "cli/screen.hpp"
#include "cli/setup/alarms/alarm_dialog.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/release.hpp"

namespace holdfast::cli {

namespace {

std::string render_alarm_request(const AlarmRequest& request) {
    JsonWriter json;
    json.object([&] {
        json.object("alarms", [&] {
            for (const auto& [name, value] : request.values) keymanager::write_alarm_value(json, name, value);
            for (const std::string& name : request.unset) json.member(name, std::optional<bool>{});
        });
    });
    return json.take_line();
}

// Empty if the change has arrived everywhere.
std::string describe_missing_instance(const LocalInstance& instance, const Json::Value& response) {
    if (instance.unconfirmed(response).empty()) return {};
    return "the other instance has not confirmed the change. It gets it when both are running and in contact; until then, it "
           "uses its previous alarms. See `holdfast status` on its machine";
}

}  // namespace

void print_alarms(const Json::Value& response) {
    const Json::Value& alarms = part(response, "alarms");
    if (!alarms.isObject()) return;
    TextTable table{{"ALARM", "VALUE", "ORIGIN"}};
    for (const char* name : keymanager::kAlarmOptions)
        table.add({name, text_in(part(alarms, name), "value"), text_in(part(alarms, name), "origin")});
    Screen screen;
    screen.table(table);
    print_text(screen.text(false));
}

int set_alarms(const std::string& program, AlarmRequest request, const LocalInstance& instance) {
    const Prompter prompter{request.ask};
    if (request.ask && !prompter.possible())
        return complain(program, {"alarms: there is no terminal for prompts; use --notify-file and --ping-url-file"});
    const Result<Json::Value> before = instance.call("GET", "/v1/settings");
    if (!before) return fail(program, before.error().message + "; nothing was changed");
    if (!before.value().isMember("alarms")) return fail(program, describe_unsupported_release("the running " + instance.part));
    if (request.ask) {
        Result<keymanager::AlarmValues> answers = ask_for_alarms(prompter, instance.part);
        if (!answers) return fail(program, answers.error().message);
        request.values.merge(answers.value());
    } else if (!test_alarms(request.values, instance.part) && !request.force) {
        return fail(program, "nothing was changed, because a test failed; --force stores the URL anyway");
    }
    if (request.values.empty() && request.unset.empty()) {
        print_alarms(before.value());
        print_result(false);
        return kExitDone;
    }
    const Result<Json::Value> response = instance.call("POST", "/v1/settings", render_alarm_request(request));
    if (!response) return fail(program, response.error().message);
    print_alarms(response.value());
    const std::string missing = describe_missing_instance(instance, response.value());
    print_line("Stored at " + (missing.empty() ? LocalInstance::confirmed(response.value()) : "this instance") + ".");
    if (!missing.empty()) report_error(program, "warning: " + missing);
    print_result(bool_in(response.value(), "changed"));
    return missing.empty() ? kExitDone : kExitPartly;
}

}  // namespace holdfast::cli
