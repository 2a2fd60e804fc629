// Goal: a peer that sends many or expensive frames does not delay the frames of others.
#include "distributed/p2p/inbox.hpp"

#include <gtest/gtest.h>

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;

struct InboxTest : testing::Test {
    Inbox inbox;
    SteadyTime now{};

    // Queues one request with `frames` frames, each one character of `text`.
    bool put(const std::string& from, const std::string& text, std::size_t frames) {
        const auto bytes = std::make_shared<const std::string>(text);
        std::vector<Packet> packets(frames);
        for (std::size_t i = 0; i < frames; ++i) packets[i].frame = std::string_view{*bytes}.substr(i, 1);
        return inbox.put(from, bytes, std::move(packets));
    }
    // Takes the next frame and charges `time` for processing it.
    std::string read(Duration time) {
        const auto item = inbox.take();
        if (!item) return "";
        now += time;
        inbox.spent(item->from, time, now);
        return item->from + " " + std::string{item->packet.frame};
    }
};

TEST_F(InboxTest, FramesOfOneSender_StayInOrder) {
    EXPECT_TRUE(put("anna", "abc", 3));
    EXPECT_TRUE(put("anna", "d", 1));
    EXPECT_TRUE(put("anna", "", 0));
    for (const char* frame : {"anna a", "anna b", "anna c", "anna d", ""}) EXPECT_EQ(read(1ms), frame);
}

TEST_F(InboxTest, FloodingSender_DelaysOnlyItself) {
    const std::string flood(1000, 'x');
    EXPECT_TRUE(put("flood", flood, flood.size()));
    for (int i = 0; i < 50; ++i) EXPECT_EQ(read(10ms), "flood x");
    // The other senders go first, although they arrive later and their frames cost as much.
    EXPECT_TRUE(put("anna", "ab", 2));
    EXPECT_TRUE(put("ben", "c", 1));
    for (const char* frame : {"anna a", "ben c", "anna b", "flood x"}) EXPECT_EQ(read(10ms), frame);
}

TEST_F(InboxTest, FrozenClock_SendersTakeTurns) {
    EXPECT_TRUE(put("anna", "abc", 3));
    EXPECT_TRUE(put("ben", "def", 3));
    for (const char* frame : {"anna a", "ben d", "anna b", "ben e", "anna c", "ben f"}) EXPECT_EQ(read(0ms), frame);
}

TEST_F(InboxTest, FullQueue_RejectsOnlyThatSender) {
    const std::string half(Inbox::kBytesMax / 2, 'x');
    EXPECT_TRUE(put("flood", half, 1));
    EXPECT_TRUE(put("flood", half, 1));
    EXPECT_FALSE(put("flood", "y", 1));
    EXPECT_TRUE(put("anna", "a", 1));
    EXPECT_EQ(read(1ms), "anna a");
    EXPECT_EQ(read(1ms), "flood x");
    EXPECT_TRUE(put("flood", "y", 1));
}

}  // namespace
}  // namespace holdfast::distributed
