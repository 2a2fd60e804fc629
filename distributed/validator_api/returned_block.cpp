#include "distributed/validator_api/returned_block.hpp"

#include <utility>
#include <vector>

#include "distributed/validator_api/json_body.hpp"
#include "shared/base/json_tree.hpp"

namespace holdfast::validator_api {

using ethereum::schema::Object;
using ethereum::schema::Part;

namespace {

bool sends_ssz(const net::ServerRequest& request) {
    const auto type = net::find_header(request.message.headers, "content-type");
    return type && type->contains("octet-stream");
}

std::vector<std::uint8_t> body_of(const net::ServerRequest& request) {
    return {request.message.body.begin(), request.message.body.end()};
}

Result<ReturnedBlock> read_ssz(const net::ServerRequest& request, const ethereum::TypeTable& types) {
    const auto version = net::find_header(request.message.headers, "eth-consensus-version");
    const auto fork = types.fork_called(version.value_or(""));
    if (!fork) return failure(ErrorCode::kMalformed, "the Eth-Consensus-Version header does not name a known fork");
    const ethereum::BlockTypes& known = types.of(*fork);
    ethereum::schema::TypePtr type = known.signed_block_contents ? known.signed_block_contents : known.signed_block;
    if (request.path.ends_with("/blinded_blocks")) type = known.signed_blinded_block;
    if (!type) return failure(ErrorCode::kMalformed, "this fork has no blinded blocks");
    HOLDFAST_TRY(const Object object, Object::make(type, body_of(request)));
    Part block{object.type.get(), object.bytes};
    if (has_field(*block.type, "signed_block")) block = object.find({"signed_block"});
    return ReturnedBlock{Slot{find(*block.type, block.bytes, {"message", "slot"}).as_uint()},
                         find(*block.type, block.bytes, {"signature"}).as_bytes<Signature>()};
}

}  // namespace

Result<ReturnedBlock> read_returned_block(const net::ServerRequest& request, const ethereum::TypeTable& types) {
    if (sends_ssz(request)) return read_ssz(request, types);
    const Result<Json::Value> body = parse_json_body(request);
    if (!body || !body.value().isObject()) return failure(ErrorCode::kMalformed, "expected a signed block");
    const Json::Value& inside = part(body.value(), "signed_block");
    const Json::Value& block = inside.isNull() ? body.value() : inside;
    HOLDFAST_TRY(const Signature signature, parse_hex<Signature>(text_in(block, "signature")));
    return ReturnedBlock{Slot{number_in(part(block, "message"), "slot")}, signature};
}

Result<ReturnedEnvelope> read_returned_envelope(const net::ServerRequest& request, const ethereum::TypeTable& types) {
    constexpr const char* kInContents = "signed_execution_payload_envelope";
    if (!sends_ssz(request)) {
        const Result<Json::Value> body = parse_json_body(request);
        if (!body || !body.value().isObject()) return failure(ErrorCode::kMalformed, "expected a signed payload envelope");
        const Json::Value& inside = part(body.value(), kInContents);
        const Json::Value& envelope = inside.isNull() ? body.value() : inside;
        HOLDFAST_TRY(const Root block, parse_hex<Root>(text_in(part(envelope, "message"), "beacon_block_root")));
        HOLDFAST_TRY(const Signature signature, parse_hex<Signature>(text_in(envelope, "signature")));
        return ReturnedEnvelope{block, signature};
    }
    const ethereum::BlockTypes& known = types.of(ethereum::ForkName::kGloas);
    Result<Object> object = Object::make(known.signed_envelope_contents, body_of(request));
    if (!object) object = Object::make(known.signed_execution_payload_envelope, body_of(request));
    if (!object) return object.error();
    Part envelope{object.value().type.get(), object.value().bytes};
    if (has_field(*envelope.type, kInContents)) envelope = object.value().find({kInContents});
    return ReturnedEnvelope{find(*envelope.type, envelope.bytes, {"message", "beacon_block_root"}).as_bytes<Root>(),
                            find(*envelope.type, envelope.bytes, {"signature"}).as_bytes<Signature>()};
}

}  // namespace holdfast::validator_api
