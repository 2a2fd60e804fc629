#include "instance/keymanager/api.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <array>
#include <utility>

#include "instance/keymanager/access.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/builder_settings_json.hpp"

namespace holdfast::keymanager {

namespace {

using net::HttpResponse;
using net::make_error;
using signing::KeySettings;

constexpr std::string_view kKeystores = "/eth/v1/keystores";
constexpr std::string_view kRemoteKeys = "/eth/v1/remotekeys";
constexpr std::string_view kValidator = "/eth/v1/validator/";
constexpr std::string_view kFeeRecipient = "feerecipient";
constexpr std::string_view kGasLimit = "gas_limit";
constexpr std::string_view kGraffiti = "graffiti";
constexpr std::string_view kBuilderConfig = "builder_config";
constexpr std::string_view kExit = "voluntary_exit";
// In the order of kSettings, whose other entries have no route.
constexpr std::array kSettingRoutes{kFeeRecipient, kGasLimit, kGraffiti, kBuilderConfig};
constexpr const char* kSetByCluster =
    "one node cannot change the fee recipient or gas limit of a distributed validator: a threshold of operators runs "
    "`holdfast distributed fee-recipient sign`, then every operator runs `holdfast distributed fee-recipient combine`";
constexpr const char* kNotDelivered =
    "neither the other instance nor a quorum of protectors has the change yet, so a takeover could use the previous value";
constexpr const char* kShareIsElsewhere =
    "this instance does not hold the validator's share: use `holdfast distributed exit sign` and `holdfast distributed exit "
    "combine`";

template <class F>
HttpResponse data_response(F write) {
    JsonWriter text;
    text.object([&] { write(text); });
    return net::make_response(200, "application/json", text.take_line());
}

void write_statuses(JsonWriter& text, const std::vector<Status>& statuses) {
    text.array("data", [&] {
        for (const Status& status : statuses) {
            text.object([&] {
                text.member("status", status.outcome);
                if (!status.message.empty()) text.member("message", status.message);
            });
        }
    });
}

HttpResponse wrong_method(const net::ServerRequest& request, const char* allowed) {
    HttpResponse response = make_error(405, request.path + " accepts only " + allowed);
    response.headers.push_back({"allow", allowed});
    return response;
}

std::string api_caller(const net::ServerRequest& request) { return "a Keymanager API client at " + request.peer; }

HttpResponse done(int status) {
    HttpResponse response;
    response.status = status;
    return response;
}

// Strips the zero padding. Graffiti that is not UTF-8 is shown in hexadecimal.
std::string graffiti_text(const Root& graffiti) {
    std::string_view text{reinterpret_cast<const char*>(graffiti.data()), Root::kSize};
    while (text.ends_with('\0')) text.remove_suffix(1);
    return is_utf8(text) ? std::string{text} : to_hex(graffiti);
}

// A configuration that asks for bids applies even where the key's `builder` setting is off.
Result<signing::BuilderSettings> parse_builder_config(std::string_view body) {
    HOLDFAST_TRY(signing::BuilderSettings config, signing::parse_builder_settings(body));
    const bool wants_bids = config.boost_factor > 0U || (config.builders && !config.builders->empty());
    if (wants_bids && !config.enabled) config.enabled = true;
    return config;
}

HttpResponse builder_config_response(const duties::BidTerms& terms) {
    const signing::BuilderSettings resolved{
        .min_bid = terms.min_bid, .boost_factor = terms.boost_factor, .builders = terms.builders};
    return data_response([&](JsonWriter& text) { text.splice("data", signing::render_builder_settings(resolved)); });
}

// Returns `before` with the setting from `body` applied.
Result<KeySettings> with_setting(KeySettings before, std::string_view what, std::string_view body) {
    if (what == kBuilderConfig) {
        HOLDFAST_TRY(before.builder_config, parse_builder_config(body));
        return before;
    }
    HOLDFAST_TRY(const Json::Value object, parse_object(body));
    if (what == kFeeRecipient) {
        HOLDFAST_TRY(const std::string text, required_text(object, "ethaddress"));
        const Result<Address> address = signing::parse_fee_recipient(text);
        if (!address) return with_context("ethaddress", address.error());
        before.fee_recipient = address.value();
    } else if (what == kGasLimit) {
        HOLDFAST_TRY(const std::uint64_t limit, required_number(object, "gas_limit"));
        if (limit == 0) return failure(ErrorCode::kInvalidArgument, "gas_limit: expected a number above 0");
        before.gas_limit = limit;
    } else {
        HOLDFAST_TRY(const std::string text, required_text(object, "graffiti"));
        const Result<Root> graffiti = signing::parse_graffiti(text);
        if (!graffiti) return failure(graffiti.error().code, "graffiti: it " + graffiti.error().message);
        before.graffiti = graffiti.value();
    }
    return before;
}

// Clears one setting. False if it was not set.
bool clear_setting(KeySettings& choice, std::string_view what) {
    const auto reset = [](auto& field) {
        const bool there = field.has_value();
        field.reset();
        return there;
    };
    if (what == kFeeRecipient) return reset(choice.fee_recipient);
    if (what == kBuilderConfig) return reset(choice.builder_config);
    return what == kGasLimit ? reset(choice.gas_limit) : reset(choice.graffiti);
}

}  // namespace

template <class T>
Task<std::unique_ptr<Result<T>>> Api::parse(net::ServerRequest& request, Result<T> (*parser)(std::string_view)) {
    auto work = [body = std::move(request.message.body), parser]() mutable {
        auto parsed = std::make_unique<Result<T>>(parser(body));
        OPENSSL_cleanse(body.data(), body.size());
        return parsed;
    };
    co_return co_await workers_.run(std::move(work));
}

Task<net::Reply> Api::answer(net::ServerRequest request) {
    std::optional<HttpResponse> refused = co_await refuse(request);
    if (refused) co_return std::move(*refused);
    HttpResponse response;
    if (request.path == kKeystores) {
        response = co_await keystores(request);
    } else if (request.path == kRemoteKeys) {
        response = co_await remote_keys(request);
    } else if (request.path.starts_with(kValidator)) {
        response = co_await of_validator(request);
    } else {
        response = make_error(404,
                              "unknown route; use /eth/v1/keystores, /eth/v1/remotekeys, or /eth/v1/validator/PUBKEY/ with "
                              "feerecipient, gas_limit, graffiti, builder_config or voluntary_exit");
    }
    co_return response;
}

// The file is read for each request, so that a new token takes effect immediately.
Task<std::optional<HttpResponse>> Api::refuse(const net::ServerRequest& request) {
    if (token_file_.empty()) co_return refuse_web_page(request);
    auto read = [file = token_file_] { return read_token(file); };
    const Result<std::string> token = co_await manager_.dependencies().disk.reader().try_run(std::move(read));
    if (!token) co_return make_error(500, "cannot read the token: " + token.error().message);
    co_return reject_without_token(token.value(), request);
}

HttpResponse Api::list_keystores() const {
    return data_response([this](JsonWriter& text) {
        text.array("data", [&] {
            for (const PublicKey& key : sources_.keystores()) {
                if (!manager_.allows(key)) continue;
                const KeyRow* row = manager_.key_registry().find(key);
                text.object([&] {
                    text.member("validating_pubkey", key);
                    text.member("derivation_path", row == nullptr ? std::string{} : row->path);
                    text.member("readonly", row == nullptr);
                });
            }
        });
    });
}

HttpResponse Api::list_remote_keys() const {
    return data_response([this](JsonWriter& text) {
        text.array("data", [&] {
            for (const ListedRemoteKey& one : sources_.remote_keys()) {
                if (!manager_.allows(one.key)) continue;
                text.object([&] {
                    text.member("pubkey", one.key);
                    text.member("url", one.url);
                    text.member("readonly", manager_.key_registry().find(one.key) == nullptr);
                });
            }
        });
    });
}

Api::Response Api::keystores(net::ServerRequest& request) {
    if (request.message.method == "GET") co_return list_keystores();
    if (request.message.method == "DELETE") co_return co_await delete_keys(request, false);
    if (request.message.method != "POST") co_return wrong_method(request, "GET, POST, DELETE");
    const std::unique_ptr<Result<KeystoresRequest>> parsed = co_await parse(request, &parse_keystores);
    if (!*parsed) co_return make_error(400, parsed->error().message);
    std::vector<EncryptedKey> keys = std::move(parsed->value().keys);
    std::string history = std::move(parsed->value().history);
    Manager::ImportedSettings no_settings;
    std::string caller = api_caller(request);
    const std::vector<Status> statuses =
        co_await manager_.import_keystores(std::move(keys), std::move(history), std::move(no_settings), std::move(caller));
    co_return data_response([&statuses](JsonWriter& text) { write_statuses(text, statuses); });
}

Api::Response Api::remote_keys(net::ServerRequest& request) {
    if (request.message.method == "GET") co_return list_remote_keys();
    if (request.message.method == "DELETE") co_return co_await delete_keys(request, true);
    if (request.message.method != "POST") co_return wrong_method(request, "GET, POST, DELETE");
    const std::unique_ptr<Result<std::vector<RemoteKey>>> parsed = co_await parse(request, &parse_remote_keys);
    if (!*parsed) co_return make_error(400, parsed->error().message);
    std::vector<RemoteKey> keys = std::move(parsed->value());
    std::string caller = api_caller(request);
    const std::vector<Status> statuses = co_await manager_.import_remote(std::move(keys), std::move(caller));
    co_return data_response([&statuses](JsonWriter& text) { write_statuses(text, statuses); });
}

Api::Response Api::delete_keys(net::ServerRequest& request, bool remote) {
    const std::unique_ptr<Result<std::vector<std::string>>> parsed = co_await parse(request, &parse_pubkeys);
    if (!*parsed) co_return make_error(400, parsed->error().message);
    std::vector<std::string> keys = std::move(parsed->value());
    std::string caller = api_caller(request);
    const Deletion deletion = co_await manager_.remove(std::move(keys), remote, std::move(caller));
    co_return data_response([&deletion, remote](JsonWriter& text) {
        write_statuses(text, deletion.statuses);
        if (!remote) text.member("slashing_protection", deletion.history);
    });
}

Api::Response Api::of_validator(net::ServerRequest& request) {
    const std::string_view rest = std::string_view{request.path}.substr(kValidator.size());
    const std::size_t slash = std::min(rest.find('/'), rest.size());
    const std::string what{rest.substr(std::min(slash + 1, rest.size()))};
    const bool is_setting = std::ranges::find(kSettingRoutes, what) != kSettingRoutes.end();
    if (!is_setting && what != kExit)
        co_return make_error(
            404, "the routes of a validator are feerecipient, gas_limit, graffiti, builder_config and voluntary_exit");
    const Result<PublicKey> key = parse_hex<PublicKey>(rest.substr(0, slash));
    if (!key) co_return make_error(400, "invalid public key: expected 0x and 96 hexadecimal digits");
    std::optional<ShareAndValidator> in_cluster;
    if (sources_.find_share) in_cluster = sources_.find_share(key.value());
    const ShareAndValidator keys = in_cluster.value_or(ShareAndValidator{key.value(), key.value()});
    // A DV node also serves validators whose shares are in a third-party client.
    if (!(in_cluster ? manager_.allows(keys.share) : uses(keys.share))) {
        co_return make_error(404, "this instance does not have the key " + to_hex(key.value()));
    }
    const std::string& method = request.message.method;
    if (what == kExit) {
        if (method != "POST") co_return wrong_method(request, "POST");
        if (!uses(keys.share)) co_return make_error(404, kShareIsElsewhere);
        co_return co_await sign_exit(request, keys.share);
    }
    if (method == "GET") co_return show_setting(key.value(), keys.validator, what);
    if (method != "POST" && method != "DELETE") co_return wrong_method(request, "GET, POST, DELETE");
    if (in_cluster && (what == kFeeRecipient || what == kGasLimit)) co_return make_error(403, kSetByCluster);
    if (sources_.settings_are_fixed) {
        const Result<bool> fixed = co_await sources_.settings_are_fixed();
        if (!fixed) co_return make_error(503, fixed.error().message);
        if (fixed.value()) co_return make_error(503, "`holdfast setup grow` is in progress; finish it, and try again");
    }
    co_return co_await change_setting(request, keys.share, what);
}

HttpResponse Api::show_setting(const PublicKey& requested, const PublicKey& validator, std::string_view what) const {
    const duties::ProposerSettings& settings = sources_.settings();
    if (what == kBuilderConfig) return builder_config_response(settings.bid_terms(validator));
    const std::optional<Address> recipient = settings.fee_recipient(validator);
    if (what == kFeeRecipient && !recipient) {
        return make_error(
            404,
            "this key has no fee recipient and --fee-recipient is not set, so the beacon node chooses who receives "
            "its fees");
    }
    return data_response([&](JsonWriter& text) {
        text.object("data", [&] {
            text.member("pubkey", requested);
            if (what == kFeeRecipient) {
                text.member("ethaddress", *recipient);
            } else if (what == kGasLimit) {
                text.decimal("gas_limit", settings.gas_limit(validator, sources_.gas_limit_of_chain()));
            } else {
                text.member("graffiti", graffiti_text(settings.graffiti(validator).value_or(Root{})));
            }
        });
    });
}

// Some tools repeat each key's address at every start, which is no new input.
Result<void> Api::check_fee_recipient(const PublicKey& key, const Address& address) const {
    const auto unsafe = sources_.unsafe_address ? sources_.unsafe_address(address) : std::nullopt;
    if (!unsafe || !unsafe->loses_money || sources_.settings().fee_recipient(key) == address) return success();
    return failure(ErrorCode::kRefused, "ethaddress: " + unsafe->reason +
                                            ". Give an address that you control, or insist with the instance's option " +
                                            ethereum::kAllowUnsafeAddressOption);
}

Api::Response Api::change_setting(const net::ServerRequest& request, PublicKey key, std::string_view what) {
    KeySettings choice = manager_.key_registry().choice(key);
    const bool set = request.message.method == "POST";
    if (set) {
        Result<KeySettings> parsed = with_setting(choice, what, request.message.body);
        if (!parsed) co_return make_error(400, parsed.error().message);
        choice = std::move(parsed).value();
        if (what == kFeeRecipient && choice.fee_recipient) {
            const Result<void> checked = check_fee_recipient(key, *choice.fee_recipient);
            if (!checked) co_return make_error(400, checked.error().message);
        }
        if (what == kBuilderConfig && !manager_.key_registry().has_room_for(key, choice)) {
            co_return make_error(
                400, "the builder configurations of all keys would exceed 48 MiB; list common builders in --builder-urls");
        }
    } else if (!clear_setting(choice, what)) {
        KeySettings of_files = sources_.of_files(key);
        // Deleting an unset value is recorded too, because the other instance may have set it.
        if (clear_setting(of_files, what)) {
            co_return make_error(
                403, "this setting comes from --proposer-settings or the key folder, and cannot be deleted through the API");
        }
    }
    const Setting setting =
        kSettings.at(static_cast<std::size_t>(std::ranges::find(kSettingRoutes, what) - kSettingRoutes.begin()));
    std::string caller = api_caller(request);
    const Result<void> saved = co_await manager_.set_setting(key, setting, choice, std::move(caller));
    if (!saved && is_unavailable(saved.error().code)) co_return make_error(503, saved.error().message);
    if (!saved)
        co_return make_error(500,
                             "cannot save the setting, so it applies only until the next restart: " + saved.error().message);
    HttpResponse response = done(set ? 202 : 204);
    bool delivered = true;
    if (sources_.deliver) delivered = co_await sources_.deliver();
    if (delivered) co_return response;
    log_warn("The {} of {} has changed, but {}", to_string(setting), to_hex(key), kNotDelivered);
    response.headers.push_back({"holdfast-warning", kNotDelivered});
    co_return response;
}

Api::Response Api::sign_exit(const net::ServerRequest& request, PublicKey key) const {
    std::optional<Epoch> epoch;
    if (const std::optional<std::string> given = request.parameter("epoch")) {
        const Result<std::uint64_t> number = parse_decimal(*given);
        if (!number) co_return make_error(400, "epoch: expected a decimal number");
        epoch = Epoch{number.value()};
    }
    const Result<ethereum::SignedVoluntaryExit> exit = co_await sources_.sign_exit(key, epoch);
    if (!exit) {
        const ErrorCode code = exit.error().code;
        // Tools that request an exit for every key continue after a 404, but abort after a 400.
        co_return make_error(code == ErrorCode::kNotFound ? 404 : is_unavailable(code) ? 503 : 500, exit.error().message);
    }
    co_return data_response([&exit](JsonWriter& text) {
        text.object("data", [&] {
            text.object("message", [&] {
                text.member("epoch", exit.value().message.epoch);
                text.member("validator_index", exit.value().message.validator_index);
            });
            text.member("signature", exit.value().signature);
        });
    });
}

}  // namespace holdfast::keymanager
