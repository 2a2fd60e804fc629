// Goal: consensus rejects only what is slashable for every due share. Method: the pure class.
#include "distributed/partial_signatures/known_records.hpp"

#include <gtest/gtest.h>

namespace holdfast::distributed {
namespace {

TEST(KnownRecords, RejectOnlyWhatIsSlashableForEveryShare) {
    const auto mark = [](std::uint64_t source, std::uint64_t target, std::uint8_t root) {
        return protection::AttestationMark{Epoch{source}, Epoch{target}, Root{{root}}};
    };
    const std::vector keys{PublicKey{{1}}, PublicKey{{2}}};
    KnownRecords known;
    known.note(keys[0], mark(3, 6, 1));
    known.note(keys[1], mark(3, 6, 0));
    EXPECT_FALSE(known.is_slashable_for_all(keys, mark(2, 7, 2))) << "a bound is no record";
    known.note(keys[1], mark(3, 6, 1));
    for (const auto& next : {mark(2, 7, 2), mark(4, 5, 2), mark(3, 6, 2)}) EXPECT_TRUE(known.is_slashable_for_all(keys, next));
    for (const auto& next : {mark(3, 7, 2), mark(3, 5, 2), mark(3, 6, 1)}) EXPECT_FALSE(known.is_slashable_for_all(keys, next));
    EXPECT_FALSE(known.is_slashable_for_all({}, mark(2, 7, 2)));
    known.note(keys[0], protection::BlockMark{Slot{9}, Root{{1}}});
    EXPECT_TRUE(known.is_slashable(keys[0], {Slot{9}, Root{{2}}}));
    EXPECT_FALSE(known.is_slashable(keys[0], {Slot{9}, Root{{1}}}));
}

}  // namespace
}  // namespace holdfast::distributed
