#include "instance/notify/record.hpp"

#include "healthcheck/document_forms.hpp"
#include "healthcheck/problems/problem_json.hpp"
#include "shared/base/json_fields.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kAlertIdLengthMax = 40;
constexpr std::size_t kAlertIdsMax = 64;

// Ids end up in HTTP headers and in notifications.
std::string read_alert_id(JsonReader& reader) {
    std::string id{reader.string()};
    if (id.empty() || id.size() > kAlertIdLengthMax ||
        id.find_first_not_of("abcdefghijklmnopqrstuvwxyz_/") != std::string::npos)
        reader.fail("expected the name of an event or check");
    return id;
}
constexpr json::List kAlertIdsJson{json::Format<std::string>{read_alert_id}, kAlertIdsMax, "too many alerts"};

void warning_fields(json::Fields& fields, Warning& warning) {
    fields.required("fault", warning.fault);
    fields.omit_empty("version", warning.version);
    fields.required("problem", warning.problem, healthcheck::kProblemJson);
    fields.omit_empty("critical", warning.critical);
    fields.required("event", warning.event, json::Format<std::string>{read_alert_id});
}
constexpr json::Object kWarningJson{warning_fields, {"a warning", json::Strictness::kExtensible, true}};

void notification_record_fields(json::Fields& fields, NotificationRecord& record) {
    fields.required("open", record.open, kAlertIdsJson);
    fields.omit_empty("warnings", record.warnings, json::List{kWarningJson, kAlertIdsMax, "too many warnings"});
    fields.omit_empty("resolved", record.resolved, json::List{json::Plain{}, kAlertIdsMax, "too many faults"});
    fields.omit_empty("failing_since", record.failing_since, json::Format<WallTime>{healthcheck::read_time});
    fields.omit_empty("summaries", record.summaries);
    fields.omit_empty("activations", record.activations);
    fields.omit_empty("exits", record.exits);
    fields.omit_empty("proposals_from", record.proposals_from);
    fields.omit_empty("lost_proposals", record.lost_proposals, json::List{json::Plain{}, kAlertIdsMax, "too many slots"});
    fields.omit_empty("delivered", record.delivered);
    fields.omit_empty("awaits_response", record.awaits_response);
}
constexpr json::Object kNotificationRecordJson{notification_record_fields,
                                               {"the record of notifications", json::Strictness::kExtensible, true}};

}  // namespace

std::string render(const NotificationRecord& record) { return kNotificationRecordJson.render(record); }

Result<NotificationRecord> parse_notification_record(std::string_view json) { return kNotificationRecordJson.parse(json); }

}  // namespace holdfast::instance
