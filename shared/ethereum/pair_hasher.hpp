// SHA-256 of many independent pairs of chunks, side by side in the lanes of the processor's vector registers. The Merkle tree
// of a block has over 10,000 such pairs. Debian has no multi-buffer SHA-256 library. Only for public data: nothing is wiped.
#pragma once

#include <array>
#include <cstddef>

#include "shared/base/types.hpp"

namespace holdfast::ethereum {

// The number of pairs that this processor hashes at once: 16 with AVX-512, 8 with AVX2, and otherwise 1.
[[nodiscard]] std::size_t hash_lanes();

class PairHasher {
public:
    struct Pair {
        const Root* left;
        const Root* right;
        Root* out;
    };
    static constexpr std::size_t kLanesMax = 16;

    // `lanes` is 1, 8 or 16, and at most hash_lanes().
    explicit PairHasher(std::size_t lanes = hash_lanes()) : lanes_{lanes} {}

    // Sets `out` to hash_pair(left, right), at the latest in flush(). `out` may be an input of this or of an earlier pair, but
    // of a later one only after flush().
    void add(const Root& left, const Root& right, Root& out) {
        pairs_[count_++] = {&left, &right, &out};
        if (count_ == lanes_) flush();
    }
    void flush();

private:
    std::size_t lanes_;
    std::array<Pair, kLanesMax> pairs_{};
    std::size_t count_{0};
};

}  // namespace holdfast::ethereum
