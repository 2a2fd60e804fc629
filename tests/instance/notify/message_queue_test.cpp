// Goal: a receiver that was out of reach gets what still matters, and one summary of the rest.
#include "instance/notify/message_queue.hpp"

#include <gmock/gmock.h>

namespace holdfast::instance {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using State = Notification::State;

class MessageQueueTest : public testing::Test {
protected:
    void push(State state, FaultId fault, const std::string& title, std::uint64_t version = 0) {
        now += seconds{30};
        queue.push({{.event = "check",
                     .text = title,
                     .effect = "Working.",
                     .state = state,
                     .code = title,
                     .faults = {fault},
                     .version = version,
                     .title = title,
                     .since = WallTime{now}},
                    WallTime{now},
                    SteadyTime{now}});
    }
    std::vector<std::string> drain(const std::set<FaultId>& in_doubt = {}) {
        std::vector<std::string> texts;
        while (const auto next = queue.take(in_doubt, SteadyTime{now + seconds{10}}))
            texts.push_back(next->notification.whole_text());
        return texts;
    }

    MessageQueue queue;
    seconds now{};
};

TEST_F(MessageQueueTest, EndedProblemsBecomeOneSummary_AndOpenOnesStay) {
    push(State::kOpen, 1, "Witness");
    push(State::kOpen, 2, "Nodes");
    push(State::kOpen, 2, "Both nodes", 1);
    push(State::kOpen, 3, "Disk");
    push(State::kResolved, 1, "back");
    push(State::kResolved, 2, "back");
    EXPECT_THAT(
        drain(),
        ElementsAre(
            "Working. Disk",
            "Working. These problems have ended, and lasted from about 00:00:30 to 00:03:00 UTC: Witness. Both nodes."));
}

TEST_F(MessageQueueTest, ADeliveredWarningGetsItsOwnAllClear) {
    push(State::kOpen, 1, "Node");
    EXPECT_THAT(drain(), ElementsAre("Working. Node"));
    push(State::kOpen, 1, "Both nodes", 1);
    push(State::kResolved, 1, "back");
    EXPECT_THAT(drain(), ElementsAre("Working. back"));
}

TEST_F(MessageQueueTest, AWarningThatFailsAfterItsAllClearIsQueuedJoinsTheSummary) {
    push(State::kOpen, 1, "Node");
    const std::optional<QueuedMessage> sending = queue.take({}, {});
    push(State::kResolved, 1, "back");
    queue.put_back(sending.value_or(QueuedMessage{}));
    EXPECT_THAT(drain(), ElementsAre(testing::HasSubstr("This problem has ended")));
}

TEST_F(MessageQueueTest, AWarningThatMayHaveEndedWaits_AndSoDoesTheSummary) {
    push(State::kOpen, 1, "Witness");
    push(State::kOpen, 2, "Nodes");
    push(State::kResolved, 1, "back");
    EXPECT_THAT(drain({2}), testing::IsEmpty());
    queue.withdraw(2);
    EXPECT_THAT(drain(), testing::SizeIs(1));
}

}  // namespace
}  // namespace holdfast::instance
