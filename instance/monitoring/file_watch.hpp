// Looks now and then for the problems that only this machine's files show. Not thread-safe.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "healthcheck/problems/machine_facts.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/file_thread.hpp"

namespace holdfast::instance {

class FileWatch {
public:
    // All references must outlive the object.
    FileWatch(Clock& clock, FileThread& reader, const Settings& settings)
        : clock_{clock}, reader_{reader}, settings_{settings}, accepted_fee_recipient_{settings.fee_recipient} {}

    // Runs until it is cancelled. `is_paid` says whether any key has that fee recipient, and `fee_recipients` returns a digest
    // of those in use.
    Task<void> run(std::function<bool(const Address&)> is_paid, std::function<std::string()> fee_recipients);
    void describe(healthcheck::MachineFacts& facts) const;

private:
    struct Seen {
        healthcheck::MachineFacts::Growth growth{};
        std::vector<std::string> readable_secrets{};
        std::string fee_recipient{};  // in the configuration file
        bool awaits_replacement{false};
        std::set<std::string> finished_replacements{};  // their certificates, which are slow to verify
    };

    Clock& clock_;
    FileThread& reader_;
    const Settings& settings_;
    Seen seen_;
    std::string accepted_fee_recipient_;  // the file's value when it last needed no restart
    std::string unloaded_edit_;

    [[nodiscard]] std::string configuration_file() const;
};

}  // namespace holdfast::instance
