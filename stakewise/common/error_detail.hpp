// Summarises a relayer's error response for the log.
#pragma once

#include <string>
#include <string_view>

namespace holdfast::stakewise {

// The reason in {"detail": TEXT}, or "FIELD: REASON; ..." for {"detail": [{"loc", "msg", "input"}]}. Everything else is
// omitted, because "input" and bodies in other formats may repeat the request, including its partial signatures.
[[nodiscard]] std::string describe_error_detail(std::string_view body);

}  // namespace holdfast::stakewise
