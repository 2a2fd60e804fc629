// The network side of a membership change: asks the protectors of the previous cluster whether they have agreed to the change
// or left that cluster, and fetches their records. protection/membership_change.hpp decides whom to ask and how many are
// enough. Also fetches the records that replace a restart bound.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protector/membership.hpp"
#include "protector/store.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::protector {

class MembershipSync {
public:
    // All of these must outlive the object.
    struct Dependencies {
        Clock& clock;
        net::HttpClient& http;
        Membership& membership;
        Store& store;
    };
    explicit MembershipSync(Dependencies dependencies) : dependencies_{dependencies} {}

    // Spawns tasks that run until the group is cancelled.
    void start(TaskGroup& group) {
        group.spawn("membership change", run());
        group.spawn("late confirmation", confirm_late());
    }

private:
    Dependencies dependencies_;
    std::map<std::string, std::string> last_errors_;  // the last error per protector, so that each is logged once

    Task<void> run();
    Task<void> confirm_late();
    Task<void> replace_restart_bound(std::vector<std::string> peers);
    Task<void> fetch_records(protection::ClusterMember member);
    Task<Result<protection::MemberRecords>> fetch_records_in(const protection::ClusterMember& member,
                                                             protection::ClusterId cluster);
};

}  // namespace holdfast::protector
