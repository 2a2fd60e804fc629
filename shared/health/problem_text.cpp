#include "shared/health/problem_text.hpp"

namespace holdfast::health {

// One pass, so that a field's own text is never taken for a placeholder.
std::string fill_in(std::string_view text, const ProblemFields& fields) {
    std::string filled;
    for (std::size_t open = text.find('{'); open != std::string_view::npos; open = text.find('{')) {
        const std::string_view name = text.substr(open + 1, text.find('}') - open - 1);
        filled += text.substr(0, open);
        text.remove_prefix(open + name.size() + 2);
        if (name != "machine") {
            filled += name == "subject" ? fields.subject : fields.value;
        } else if (!fields.machine.empty() && fields.machine != fields.subject) {
            filled += fields.machine;
        } else if (filled.ends_with(" on ")) {
            filled.resize(filled.size() - std::string_view{" on "}.size());
        } else {
            filled += "the machine";
        }
    }
    return filled.append(text);
}

}  // namespace holdfast::health
