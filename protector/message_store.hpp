// The sealed messages that instances have left for each other, one per sender. They are in a file beside the database, and
// affect no approval. I/O thread only.
#pragma once

#include <string>
#include <vector>

#include "shared/base/state_files.hpp"
#include "shared/protection/admin/sealed_messages.hpp"

namespace holdfast::protector {

class MessageStore {
public:
    // Reads the file, and blocks on the disk. A damaged one is ignored, because the senders repeat their messages. Without a
    // directory, no message is confirmed.
    void load(const StateDirectory& directory);

    // Applies the request, and returns the messages for its sender. Its own is among them only if it is on disk.
    Task<std::vector<protection::SealedMessage>> exchange(protection::SealedExchange request, SteadyTime deadline);

private:
    StateFile file_;
    std::vector<protection::SealedMessage> messages_;  // the oldest first
};

}  // namespace holdfast::protector
