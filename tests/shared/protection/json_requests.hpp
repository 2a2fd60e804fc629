// JSON requests with one message per key. Protectors accept them, but instances send the binary form.
#pragma once

#include <span>
#include <string>

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {

template <class Mark>
std::string render_messages(const RequestHead& head, std::span<const PublicKey> keys, std::span<const Mark> marks) {
    return render_message(head, 500 + keys.size() * 270, [&](JsonWriter& out) {
        out.array("messages", [&] {
            for (std::size_t i = 0; i < keys.size(); ++i) {
                out.object([&] {
                    out.member("pubkey", keys[i]);
                    write_mark(out, marks[i]);
                });
            }
        });
    });
}

inline std::string render_attestation_request(const RequestHead& head, std::span<const PublicKey> keys,
                                              std::span<const AttestationMark> marks) {
    return render_messages(head, keys, marks);
}

inline std::string render_block_request(const RequestHead& head, std::span<const PublicKey> keys,
                                        std::span<const BlockMark> marks) {
    return render_messages(head, keys, marks);
}

}  // namespace holdfast::protection
