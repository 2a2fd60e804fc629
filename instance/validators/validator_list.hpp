// An instance's validators as the list, the detail page and `holdfast validators` show them, and the search in them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/stake.hpp"
#include "shared/base/result.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/validator/reports/last_duty.hpp"

namespace holdfast::instance {

// Why an enabled key signs nothing.
enum class Suspension : std::uint8_t {
    kNone,
    kDoppelgangerCheck,
    kDoppelgangerFound,
    kSlashing,
    kHalted,
    kKeyMissing,
    kHistoryMissing
};

struct ValidatorRow {
    PublicKey key;
    std::optional<PublicKey> share{};          // this node's share of a distributed validator
    std::optional<beacon::Validator> chain{};  // nothing if the chain does not know the key, or the key is disabled
    duties::KeyLocation location{duties::KeyLocation::kUnknown};
    bool disabled{false};
    Suspension suspension{Suspension::kNone};
    std::optional<Address> fee_recipient{};
    std::optional<bool> builder{};  // nothing behind a DV middleware, until Gloas is scheduled
    // The known duties of the current and the next epoch.
    std::vector<Slot> attestations{};
    std::vector<Slot> proposals{};
    bool sync_committee{false};
    std::optional<Slot> next_sync_committee{};       // its first message there, if it is in the next committee
    std::optional<validator::LastDuty> last_duty{};  // once it has an exit epoch
    std::optional<ValidatorIndex> disabled_index{};  // of a disabled key, once it was looked up

    [[nodiscard]] std::optional<ValidatorIndex> index() const { return chain ? chain->index : disabled_index; }
    // As in the Beacon API, or "unknown" or "disabled".
    [[nodiscard]] std::string_view status() const;
    // False while the validator is known only from the previous run, which stores no balances.
    [[nodiscard]] bool has_balance() const { return chain && (chain->withdrawal_credentials || chain->balance.value > 0); }
};

// The earliest of `slots` that is not before `now`.
[[nodiscard]] std::optional<Slot> next_slot_of(const std::vector<Slot>& slots, Slot now);

// Matches a validator index, or the start of a public key, key share, withdrawal address or fee recipient.
class SearchTerm {
public:
    // A decimal index, or hexadecimal digits with or without "0x", or an abbreviation such as "0x1234..cdef".
    [[nodiscard]] static Result<SearchTerm> parse(std::string_view text);
    [[nodiscard]] bool matches(const ValidatorRow& row) const;

private:
    std::optional<ValidatorIndex> index_;
    bool hex_{false};
    std::vector<std::uint8_t> first_;  // one hexadecimal digit each
    std::vector<std::uint8_t> last_;

    [[nodiscard]] bool matches_bytes(const std::uint8_t* bytes, std::size_t size) const;
};

struct ListQuery {
    static constexpr std::size_t kTermsMax = 20;
    static constexpr std::size_t kPerPage = 25;
    static constexpr std::size_t kPerPageMax = 250;

    std::string search{};             // as entered
    std::vector<SearchTerm> terms{};  // any of them must match
    std::optional<healthcheck::StatusGroup> group{};
    bool not_signing{false};  // instead of a group
    std::size_t page{1};
    std::size_t per_page{kPerPage};

    // Takes terms separated by commas or white space. Fails with kInvalidArgument, and keeps the text for display.
    Result<void> set_search(std::string text);
};

struct ListResult {
    std::vector<const ValidatorRow*> rows;  // of the requested page; they point into the list
    std::size_t matches{0};
    std::size_t pages{1};
    // The following cover the whole list, whatever the query.
    static constexpr std::size_t kHaltedRowsMax = 5;
    std::size_t not_signing{0};
    std::size_t suspended{0};
    std::size_t halted{0};  // suspended for any reason but the doppelganger wait
    std::vector<const ValidatorRow*> first_halted{};
};

class ValidatorList {
public:
    // `rows` must be in ascending order of their keys.
    explicit ValidatorList(std::vector<ValidatorRow> rows);

    [[nodiscard]] std::size_t size() const { return rows_.size(); }
    [[nodiscard]] const std::vector<ValidatorRow>& rows() const { return rows_; }
    // In ascending order of index; keys without an index come last. A page beyond the last one is empty.
    [[nodiscard]] ListResult select(const ListQuery& query,
                                    const std::function<bool(const ValidatorRow&)>& is_not_signing) const;
    // By index, public key or key share. kInvalidArgument if `id` is none of these, kNotFound if it is not ours.
    [[nodiscard]] Result<const ValidatorRow*> find(std::string_view id) const;

private:
    std::vector<ValidatorRow> rows_;
    std::vector<std::uint32_t> order_;  // positions in rows_
};

}  // namespace holdfast::instance
