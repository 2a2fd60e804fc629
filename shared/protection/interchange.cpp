#include "shared/protection/interchange.hpp"

#include <unordered_map>
#include <utility>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::protection {

namespace {

constexpr std::string_view kFormatVersion = "5";

// What the file says of itself, and what it says of validators, in whatever order.
class Reader {
public:
    Reader(JsonText text, const Progress& progress)
        : json_{text, JsonReader::Form::kLenient}, size_{text.view.size()}, progress_{progress} {}

    Result<std::vector<MemberRecords::Entry>> read(const Root& genesis_validators_root) {
        json_.object([this](std::string_view name) {
            if (name == "metadata") {
                read_metadata();
            } else if (name == "data") {
                has_data_ = true;
                array([this] {
                    read_validator();
                    tell();
                });
            } else {
                json_.skip();
            }
        });
        json_.end();
        if (!json_.failed() && !version_) json_.fail("metadata.interchange_format_version is missing");
        if (!json_.failed() && !root_) json_.fail("metadata.genesis_validators_root is missing");
        if (!json_.failed() && !has_data_) json_.fail("data is missing");
        HOLDFAST_TRY(json_.result());
        HOLDFAST_TRY(check_metadata(genesis_validators_root));
        return std::move(entries_);
    }

private:
    static constexpr std::size_t kSteps = 100;

    JsonReader json_;
    std::size_t size_;
    const Progress& progress_;
    std::size_t told_{0};
    std::optional<std::string> version_;
    std::optional<Root> root_;
    bool has_data_{false};
    std::vector<MemberRecords::Entry> entries_;
    std::unordered_map<PublicKey, std::size_t> places_;

    // Some programs write null for what they don't know, and for an empty list.
    template <class F>
    void array(F on_item) {
        if (!json_.null()) json_.array(on_item);
    }
    Root signing_root() { return json_.null() ? Root{} : json_.bytes<Root>(); }
    // Keeping only one of two values could hide a signed message. Repeated lists are merged instead.
    template <class T>
    void set_once(std::optional<T>& field, T value) {
        if (field) json_.fail("duplicate field");
        field = std::move(value);
    }

    void tell() {
        if (!progress_ || json_.at() < told_ + size_ / kSteps) return;
        told_ = json_.at();
        progress_(told_, size_);
    }

    void read_metadata() {
        json_.object([this](std::string_view name) {
            if (name == "interchange_format_version") {
                set_once(version_, json_.string());
            } else if (name == "genesis_validators_root") {
                set_once(root_, json_.bytes<Root>());
            } else {
                json_.skip();
            }
        });
    }

    Result<void> check_metadata(const Root& genesis_validators_root) const {
        if (*version_ != kFormatVersion) {
            return failure(ErrorCode::kRefused, "the file has interchange format version '" + *version_ +
                                                    "', but this program supports only version " + std::string{kFormatVersion});
        }
        if (*root_ == genesis_validators_root) return success();
        return failure(ErrorCode::kRefused, ErrorCause::kOtherChain,
                       "the file is for another chain: its genesis_validators_root is " + to_hex(*root_) + ", not " +
                           to_hex(genesis_validators_root));
    }

    // One validator may come several times, and its pubkey after its messages.
    void read_validator() {
        std::optional<PublicKey> key;
        ValidatorRecord record;
        record.enrolled = true;
        json_.object([&](std::string_view name) {
            if (name == "pubkey") {
                set_once(key, json_.bytes<PublicKey>());
            } else if (name == "signed_blocks") {
                array([&] { read_block(record); });
            } else if (name == "signed_attestations") {
                array([&] { read_attestation(record); });
            } else {
                json_.skip();
            }
        });
        if (json_.failed()) return;
        if (!key) return json_.fail("a validator without pubkey");
        const auto [place, is_new] = places_.try_emplace(*key, entries_.size());
        if (is_new) {
            entries_.push_back({*key, std::move(record)});
        } else {
            merge_upwards(entries_[place->second].record, record);
        }
    }

    void read_block(ValidatorRecord& into) {
        std::optional<Slot> slot;
        std::optional<Root> root;
        json_.object([&](std::string_view name) {
            if (name == "slot") {
                set_once(slot, Slot{json_.decimal()});
            } else if (name == "signing_root") {
                set_once(root, signing_root());
            } else {
                json_.skip();
            }
        });
        if (json_.failed()) return;
        if (!slot) return json_.fail("a signed block without slot");
        merge_upwards(into, {{}, nullptr, BlockMark{*slot, root.value_or(Root{})}, false, false});
    }

    void read_attestation(ValidatorRecord& into) {
        std::optional<Epoch> source;
        std::optional<Epoch> target;
        std::optional<Root> root;
        json_.object([&](std::string_view name) {
            if (name == "source_epoch") {
                set_once(source, Epoch{json_.decimal()});
            } else if (name == "target_epoch") {
                set_once(target, Epoch{json_.decimal()});
            } else if (name == "signing_root") {
                set_once(root, signing_root());
            } else {
                json_.skip();
            }
        });
        if (json_.failed()) return;
        if (!source || !target) return json_.fail("a signed attestation without source_epoch or target_epoch");
        merge_upwards(into, {AttestationMark{*source, *target, root.value_or(Root{})}, nullptr, {}, false, false});
    }
};

void write_root(JsonWriter& json, const Root& root) {
    if (!root.is_zero()) json.member("signing_root", root);
}

void write_entry(JsonWriter& json, const MemberRecords::Entry& entry) {
    json.member("pubkey", entry.key);
    json.array("signed_blocks", [&] {
        if (!entry.record.block) return;
        json.object([&] {
            json.member("slot", entry.record.block->slot);
            write_root(json, entry.record.block->signing_root);
        });
    });
    json.array("signed_attestations", [&] {
        if (!entry.record.attestation) return;
        json.object([&] {
            json.member("source_epoch", entry.record.attestation->source);
            json.member("target_epoch", entry.record.attestation->target);
            write_root(json, entry.record.attestation->signing_root);
        });
    });
}

}  // namespace

Result<std::vector<MemberRecords::Entry>> parse_interchange(JsonText json, const Root& genesis_validators_root,
                                                            const Progress& progress) {
    return Reader{json, progress}.read(genesis_validators_root);
}

std::string render_interchange(std::span<const MemberRecords::Entry> entries, const Root& genesis_validators_root) {
    constexpr std::size_t kEntryBytes = 420;
    JsonWriter json;
    json.reserve(200 + entries.size() * kEntryBytes);
    json.object([&] {
        json.object("metadata", [&] {
            json.member("interchange_format_version", kFormatVersion);
            json.member("genesis_validators_root", genesis_validators_root);
        });
        json.list("data", entries, [&](const MemberRecords::Entry& entry) { json.object([&] { write_entry(json, entry); }); });
    });
    return json.take();
}

}  // namespace holdfast::protection
