// What is known of a remote signer at one moment, for people and metrics.
#pragma once

#include <cstddef>
#include <string>

namespace holdfast::signing {

struct RemoteSignerState {
    std::string name;  // its URL without what may be a secret
    bool reachable{false};
    bool well{false};     // it signs: see RemoteSigner::usable()
    std::size_t keys{0};  // that it lists
    std::string version;  // empty: it doesn't say
    std::string detail;   // why it isn't well, or why signatures fail; empty: all is well
};

}  // namespace holdfast::signing
