#include "shared/beacon/messages/request_bodies.hpp"

#include <utility>

namespace holdfast::beacon {

Result<std::shared_ptr<const RequestBody>> RequestBodies::encode(const ethereum::schema::Object& object, const BlobData& blobs,
                                                                 bool json) const {
    Encoding& encoding = json ? json_ : ssz_;
    const std::lock_guard lock{encoding.mutex};
    std::shared_ptr<const RequestBody> body = encoding.body.lock();
    if (body) return body;
    HOLDFAST_TRY(RequestBody encoded, encode_with_blobs(object, blobs, json));
    body = std::make_shared<const RequestBody>(std::move(encoded));
    encoding.body = body;
    return body;
}

}  // namespace holdfast::beacon
