// Parts of the documents that both have in common.
#pragma once

#include "healthcheck/document.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::healthcheck {

[[nodiscard]] WallTime read_time(JsonReader& reader);

// Members of an object that text has begun.
void append_members(JsonWriter& text, const HealthDocument& document);

void write_summary(JsonWriter& out, const HealthSummary& summary);
[[nodiscard]] HealthSummary read_summary(JsonReader& reader);

void write_performance(JsonWriter& out, const Performance& performance);
[[nodiscard]] Performance read_performance(JsonReader& reader);

}  // namespace holdfast::healthcheck
