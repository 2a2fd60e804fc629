// Goal: administrative calls count each member once, retry what may succeed later, and wait no longer than they need to.
#include "shared/protection/admin/admin_client.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/protection/reports/disk_header.hpp"
#include "tests/shared/protection/protection_fixtures.hpp"

namespace holdfast::protection {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::HasSubstr;

struct MockMember {
    std::string node;
    Duration delay{milliseconds{1}};
    std::size_t unavailable_for{0};  // requests
    bool down{false};
    std::vector<Halt> halts{};
    std::size_t requests{0};
    std::string version{"holdfast-protector 0.5.0+cd8e1f7"};
    Duration store_delay{};  // of requests other than the status
    std::string disk{};
};

class MockMembers final : public net::HttpClient {
public:
    explicit MockMembers(Clock& clock) : clock_{clock} {}

    std::map<std::string, MockMember> at;  // by URL

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        const std::size_t slash = request.url.find('/');
        MockMember& member = at.at(request.url.substr(0, slash));
        ++member.requests;
        if (member.down) co_return failure(ErrorCode::kNobodyThere, "connection refused");
        const Duration left = deadline - clock_.steady();
        const std::string path = request.url.substr(slash);
        const Duration delay = member.delay + (path == "/v1/status" ? Duration{} : member.store_delay);
        co_await sleep_for(clock_, std::min(delay, left));
        if (delay > left) co_return failure(ErrorCode::kTimeout, "timeout");
        net::HttpResponse response = respond(member, path);
        if (!member.disk.empty()) response.headers.push_back({std::string{kDiskHeader}, member.disk});
        co_return response;
    }
    Task<Result<void>> stream(net::HttpRequest /*request*/, Duration /*silence_max*/,
                              std::function<bool(std::string_view)> /*on_data*/) override {
        co_return failure(ErrorCode::kInternal, "not used");
    }

private:
    Clock& clock_;

    static net::HttpResponse respond(const MockMember& member, const std::string& path) {
        const auto json = [](std::string body) { return net::make_response(200, std::string{kJsonType}, std::move(body)); };
        if (member.requests <= member.unavailable_for) return net::make_error(503, "starting");
        if (path == "/v1/records?halted=true") return json(render(HaltsResponse{member.node, member.halts}));
        if (path == "/v1/records?pubkey=" + to_hex(key(1))) return json(render_record(member.node, key(1), {}));
        if (path != "/v1/status") return net::make_error(404, "not found");
        StatusAnswer status;
        status.node = member.node;
        status.version = member.version;
        status.state = "voting";
        return json(render(status));
    }
};

template <class Value>
Task<void> keep_replies(Task<Value> task, Value& into) {
    into = co_await std::move(task);
}

struct AdminClientTest : testing::Test {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    MockMembers members{clock};
    Cluster cluster;
    AdminClient client{clock, members, cluster};

    AdminClientTest() {
        cluster.quorum = 3;
        for (const std::string name : {"p1", "p2", "p3", "p4"}) {
            cluster.members.push_back({name, name});
            members.at[name].node = name;
        }
    }

    // The call must end within `limit` of virtual time.
    template <class Value>
    Replies<Value> run(AdminCall<Value> call, CallOptions options, Duration limit) {
        Replies<Value> replies;
        TaskGroup group{io.get_executor()};
        group.spawn("test", keep_replies(client.send(std::move(call), std::move(options)), replies));
        time.advance(limit);
        EXPECT_EQ(group.size(), 0U) << "the call has not ended";
        group.cancel();
        time.advance(milliseconds{1});
        return replies;
    }
};

TEST_F(AdminClientTest, AMemberWithAHungDisk_IsAwaitedOnlyIfTheQuorumNeedsIt) {
    const CallOptions options{.timeout = seconds{300}};
    members.at["p1"].store_delay = seconds{60};
    EXPECT_EQ(count_ok(run(records_call({key(1)}), options, seconds{61})), 4U) << "a long transfer is no fault";
    members.at["p1"].disk = "slow";
    const auto replies = run(records_call({key(1)}), options, seconds{6});
    EXPECT_EQ(list_problems(replies), "p1: its disk is slow");
    members.at["p2"].down = true;
    EXPECT_EQ(count_ok(run(records_call({key(1)}), options, seconds{61})), 3U);
}

TEST_F(AdminClientTest, ProtectorAtTwoAddressesCountsOnce_EvenWithoutRecords) {
    members.at["p2"].node = "p1";
    const auto replies = run(records_call({key(2)}), {}, seconds{1});
    EXPECT_EQ(count_ok(replies), 3U);
    EXPECT_TRUE(replies.at(1).invalid());
    EXPECT_THAT(require_ok(replies, 4, "responded").error().message,
                HasSubstr("fewer than 4 of 4 protectors responded: p2: this address belongs to protector 'p1'"));
}

TEST_F(AdminClientTest, StatusOfAnotherClusterDoesNotCount_ButItsRecordsDo) {
    EXPECT_THAT(run(status_call(cluster), {}, seconds{1}).at(0).problem, HasSubstr("another cluster"));
    const auto replies = run(records_call({key(2), key(1)}), {}, seconds{1});
    ASSERT_EQ(replies.at(0).value.size(), 1U);
    EXPECT_EQ(replies[0].value[0].key, key(1));
}

TEST_F(AdminClientTest, RetriesUnavailableMembers_ButNotRejections) {
    members.at["p1"].unavailable_for = 2;
    members.at["p2"].down = true;
    EXPECT_EQ(list_problems(run(halts_call(), {.retry_for = seconds{15}}, seconds{15})), "p2: connection refused");
    const auto replies = run(resume_call({}), {.retry_for = seconds{15}, .members = {"p3"}}, milliseconds{10});
    ASSERT_EQ(replies.size(), 1U);
    EXPECT_EQ(replies[0].status, 404);
    EXPECT_EQ(members.at["p4"].requests, 2U) << "its release, and its halts";
}

TEST_F(AdminClientTest, QuorumSuffices_StoppedMemberIsNotRetried) {
    members.at["p4"].down = true;
    const auto replies = run(halts_call(), {.retry_for = seconds{15}, .quorum_suffices = true}, milliseconds{10});
    EXPECT_EQ(list_problems(replies), "p4: connection refused");
}

TEST_F(AdminClientTest, QuorumSuffices_SlowMemberCountsAndHungMemberIsDropped) {
    run(halts_call(), {}, seconds{1});  // the first call also asks for the release
    members.at["p4"].delay = seconds{1};
    EXPECT_EQ(count_ok(run(halts_call(), {.quorum_suffices = true}, seconds{3})), 4U);
    members.at["p4"].delay = seconds{60};
    EXPECT_EQ(list_problems(run(halts_call(), {.quorum_suffices = true}, seconds{3})), "p4: no response in time");
}

TEST_F(AdminClientTest, QuorumSuffices_RetriesUntilThereIsOne) {
    members.at["p3"].unavailable_for = 5;
    members.at["p4"].down = true;
    EXPECT_EQ(count_ok(run(halts_call(), {.retry_for = seconds{15}, .quorum_suffices = true}, seconds{8})), 3U);
}

TEST_F(AdminClientTest, ProtectorBefore050_GetsNoRequestAndNoRetry) {
    members.at["p2"].version = "holdfast-protector 0.4.0+8e54cab";
    EXPECT_EQ(list_problems(run(halts_call(), {.retry_for = seconds{15}}, seconds{1})),
              "p2: protector p2 runs Holdfast 0.4.0+8e54cab, which this release refuses: upgrade it to 0.5.0 first");
    EXPECT_EQ(members.at["p2"].requests, 1U);
}

TEST_F(AdminClientTest, KeyIsBlockedWhenNoQuorumIsLeft) {
    members.at["p1"].halts = {{key(1), true}, {key(2), true}};
    members.at["p2"].halts = {{key(2), true}};
    EXPECT_THAT(blocked_keys(cluster, run(halts_call(), {}, seconds{1})), testing::ElementsAre(key(2)));
}

}  // namespace
}  // namespace holdfast::protection
