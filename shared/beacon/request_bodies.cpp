#include "shared/beacon/request_bodies.hpp"

#include "shared/beacon/ssz_json.hpp"

namespace holdfast::beacon {

std::shared_ptr<const std::string> RequestBodies::encode(const ethereum::schema::Object& object, bool json) const {
    Encoding& encoding = json ? json_ : ssz_;
    const std::lock_guard lock{encoding.mutex};
    std::shared_ptr<const std::string> body = encoding.body.lock();
    if (body) return body;
    body = std::make_shared<const std::string>(
        json ? json_text(*object.type, object.bytes)
             : std::string{reinterpret_cast<const char*>(object.bytes.data()), object.bytes.size()});
    encoding.body = body;
    return body;
}

}  // namespace holdfast::beacon
