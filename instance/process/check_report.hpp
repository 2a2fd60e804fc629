// The output of `--check`: text for people, or with `--json` one object per line and result, which `holdfast check` reads.
#pragma once

#include <array>
#include <ostream>
#include <string_view>
#include <type_traits>

#include "shared/base/json_writer.hpp"
#include "shared/base/text.hpp"
#include "shared/health/checks.hpp"

namespace holdfast::instance {

class CheckReport {
public:
    enum class Grade : std::uint8_t { kOk, kWarning, kNodeWarning, kFailed };

    CheckReport(std::ostream& out, bool json) : out_{out}, json_{json} {}

    // For details that are no result.
    template <class T>
    CheckReport& operator<<(const T& text) {
        if (json_) return *this;
        if constexpr (std::is_convertible_v<T, std::string_view>) {
            out_ << without_controls(abridged(text));
        } else {
            out_ << text;
        }
        return *this;
    }

    // `check`: the health check that says the same of a running instance.
    void add(Grade grade, std::string_view text, std::optional<health::Check> check = {}) {
        constexpr std::array kTags{"ok      ", "warning ", "WARNING ", "FAILED  "};
        constexpr std::array<std::string_view, 4> kResults{"ok", "warning", "warning", "failed"};
        *this << kTags.at(static_cast<std::size_t>(grade)) << text << "\n";
        add_object([&](JsonWriter& json) {
            json.member("result", kResults.at(static_cast<std::size_t>(grade)));
            json.member("text", text);
            if (check) json.member("check", health::row_of(*check).name);
        });
    }
    void pass(std::string_view text) { add(Grade::kOk, text); }
    void warn(std::string_view text) { add(Grade::kWarning, text); }
    void fail(std::string_view text) { add(Grade::kFailed, text); }

    // As in /healthz.
    void add_digests(std::string_view keys, std::string_view fee_recipients) {
        *this << "digests of keys and fee recipients: " << keys << " " << fee_recipients << "\n";
        add_object([&](JsonWriter& json) {
            json.member("keys", keys);
            json.member("fee_recipients", fee_recipients);
        });
    }

private:
    std::ostream& out_;
    bool json_;

    template <class Write>
    void add_object(Write write) {
        JsonWriter json;
        json.object([&] { write(json); });
        out_ << (json_ ? json_without_controls(json.take_line()) : "") << std::flush;
    }
};

}  // namespace holdfast::instance
