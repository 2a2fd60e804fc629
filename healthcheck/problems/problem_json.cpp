#include "healthcheck/problems/problem_json.hpp"

#include "healthcheck/document_forms.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr json::Format<health::ProblemCode> kCodeJson{
    [](JsonReader& reader) { return health::parse_problem_code(reader.string()); },
    [](JsonWriter& out, const health::ProblemCode& code) { out.value(row_of(code).name); }};

void problem_fields(json::Fields& fields, Problem& problem) {
    fields.required("code", problem.code, kCodeJson);
    fields.omit_empty("detail", problem.detail);
    fields.omit_empty("subject", problem.subject);
    fields.omit_empty("value", problem.value);
    fields.omit_empty("machine", problem.machine);
    fields.omit_empty("since", problem.since, json::Format<WallTime>{read_time});
    fields.omit_empty("id", problem.id);
    fields.omit_empty("action", problem.action);
    fields.omit_empty("revision", problem.revision);
    fields.omit_empty("failing", problem.failing);
    fields.omit_empty("planned", problem.planned);
    fields.omit_empty("urgent", problem.urgent);
    fields.omit_empty("rebooting", problem.rebooting);
    fields.omit_empty("expected", problem.expected);
    fields.omit_empty("lasted", problem.lasted);
    fields.omit_empty("consequence", problem.consequence);
}
constexpr json::Object kProblemObject{problem_fields, {"a problem", json::Strictness::kExtensible, true}};

}  // namespace

void write_problem(JsonWriter& out, const Problem& problem) { kProblemObject.write(out, problem); }

Problem read_problem(JsonReader& reader) {
    Problem problem;
    kProblemObject.read(reader, problem);
    return problem;
}

}  // namespace holdfast::healthcheck
