// The encodings of one signed block or envelope, shared by the concurrent requests to all beacon nodes. Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "shared/beacon/messages/blob_data.hpp"

namespace holdfast::beacon {

class RequestBodies {
public:
    RequestBodies() = default;
    // A copy starts empty, because the object next to it may then be changed.
    RequestBodies(const RequestBodies& /*other*/) noexcept {}
    RequestBodies& operator=(const RequestBodies& other) {
        if (this != &other) {
            ssz_.body.reset();
            json_.body.reset();
        }
        return *this;
    }
    ~RequestBodies() = default;

    // Encodes `object` unless a request still holds that encoding. Blocks while another thread encodes it. Every call must pass
    // the same object and blobs.
    [[nodiscard]] Result<std::shared_ptr<const RequestBody>> encode(const ethereum::schema::Object& object,
                                                                    const BlobData& blobs, bool json) const;

private:
    struct Encoding {
        std::mutex mutex;
        std::weak_ptr<const RequestBody> body;  // the last request frees it, on a worker thread
    };
    mutable Encoding ssz_;
    mutable Encoding json_;
};

}  // namespace holdfast::beacon
