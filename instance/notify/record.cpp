#include "instance/notify/record.hpp"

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

void notification_record_fields(json::Fields& fields, NotificationRecord& record) {
    fields.required("open", record.open, kAlertIdsJson);
    fields.omit_empty("other_open", record.other_open, kAlertIdsJson);
    fields.omit_empty("activations", record.activations);
    fields.omit_empty("exits", record.exits);
    fields.omit_empty("current", record.current, kAlertIdsJson);
    fields.omit_empty("delivered", record.delivered);
}
constexpr json::Object kNotificationRecordJson{notification_record_fields,
                                               {"the record of notifications", json::Strictness::kExtensible, true}};

}  // namespace

std::string render(const NotificationRecord& record) { return kNotificationRecordJson.render(record); }

Result<NotificationRecord> parse_notification_record(std::string_view json) { return kNotificationRecordJson.parse(json); }

}  // namespace holdfast::instance
