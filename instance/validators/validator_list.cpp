#include "instance/validators/validator_list.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace holdfast::instance {

namespace {

// Without "0x", fewer decimal digits than these are only an index: "12" would otherwise match every 256th key.
constexpr std::size_t kAmbiguousDigitsMin = 9;

bool append_hex_digits(std::string_view text, std::vector<std::uint8_t>& digits) {
    constexpr std::string_view kLower = "0123456789abcdef";
    constexpr std::string_view kUpper = "0123456789ABCDEF";
    for (const char c : text) {
        const std::size_t value = std::min(kLower.find(c), kUpper.find(c));
        if (value == std::string_view::npos) return false;
        digits.push_back(static_cast<std::uint8_t>(value));
    }
    return true;
}

std::uint8_t hex_digit_at(const std::uint8_t* bytes, std::size_t position) {
    return static_cast<std::uint8_t>(position % 2 == 0 ? bytes[position / 2] >> 4U : bytes[position / 2] & 0x0fU);
}

}  // namespace

std::string_view ValidatorRow::status() const {
    if (disabled) return "disabled";
    return chain ? std::string_view{chain->status} : std::string_view{"unknown"};
}

std::optional<Slot> next_slot_of(const std::vector<Slot>& slots, Slot now) {
    std::optional<Slot> next;
    for (const Slot slot : slots) {
        if (slot >= now && (!next || slot < *next)) next = slot;
    }
    return next;
}

Result<SearchTerm> SearchTerm::parse(std::string_view text) {
    SearchTerm term;
    const Result<std::uint64_t> number = parse_decimal(text);
    if (number) term.index_ = ValidatorIndex{number.value()};
    if (number && text.size() < kAmbiguousDigitsMin) return term;
    if (text.starts_with("0x") || text.starts_with("0X")) text.remove_prefix(2);
    std::string_view last;
    for (const std::string_view gap : {"...", "..", "\xE2\x80\xA6"}) {
        const std::size_t at = text.find(gap);
        if (at == std::string_view::npos) continue;
        last = text.substr(at + gap.size());
        text = text.substr(0, at);
        break;
    }
    term.hex_ = append_hex_digits(text, term.first_) && append_hex_digits(last, term.last_);
    if (term.hex_) return term;
    return failure(ErrorCode::kInvalidArgument,
                   "search for a validator index, or for the start of a public key or address in hexadecimal");
}

bool SearchTerm::matches_bytes(const std::uint8_t* bytes, std::size_t size) const {
    const std::size_t digits = 2 * size;
    if (first_.size() + last_.size() > digits) return false;
    for (std::size_t i = 0; i < first_.size(); ++i) {
        if (hex_digit_at(bytes, i) != first_[i]) return false;
    }
    for (std::size_t i = 0; i < last_.size(); ++i) {
        if (hex_digit_at(bytes, digits - last_.size() + i) != last_[i]) return false;
    }
    return true;
}

bool SearchTerm::matches(const ValidatorRow& row) const {
    if (index_ && row.index() == index_) return true;
    if (!hex_) return false;
    const auto match = [this](const auto& bytes) { return bytes && matches_bytes(bytes->data(), bytes->size()); };
    return match(&row.key) || match(row.share) || match(row.fee_recipient) ||
           (row.chain && (match(row.chain->withdrawal_address()) ||
                          (first_.size() > 2 * Address::kSize && match(row.chain->withdrawal_credentials))));
}

Result<void> ListQuery::set_search(std::string text) {
    constexpr std::string_view kSeparators = ", \t\r\n";
    search = std::move(text);
    terms.clear();
    const std::string_view all = search;
    for (std::size_t from = all.find_first_not_of(kSeparators); from != std::string_view::npos;) {
        if (terms.size() == kTermsMax) {
            return failure(ErrorCode::kInvalidArgument, "search for at most " + std::to_string(kTermsMax) + " terms at once");
        }
        const std::size_t to = all.find_first_of(kSeparators, from);
        HOLDFAST_TRY(SearchTerm term, SearchTerm::parse(all.substr(from, to - from)));
        terms.push_back(std::move(term));
        from = all.find_first_not_of(kSeparators, to);
    }
    return success();
}

ValidatorList::ValidatorList(std::vector<ValidatorRow> rows) : rows_{std::move(rows)} {
    std::vector<std::pair<std::uint64_t, std::uint32_t>> sorted;
    sorted.reserve(rows_.size());
    for (const ValidatorRow& row : rows_) {
        sorted.emplace_back(row.index().value_or(ValidatorIndex{std::numeric_limits<std::uint64_t>::max()}).value,
                            static_cast<std::uint32_t>(sorted.size()));
    }
    std::sort(sorted.begin(), sorted.end());
    order_.reserve(sorted.size());
    for (const auto& entry : sorted) order_.push_back(entry.second);
}

ListResult ValidatorList::select(const ListQuery& query, const std::function<bool(const ValidatorRow&)>& is_not_signing) const {
    ListResult result;
    for (const std::uint32_t position : order_) {
        const ValidatorRow& row = rows_[position];
        if (row.suspension != Suspension::kNone) {
            ++result.suspended;
            if (row.suspension != Suspension::kDoppelgangerCheck && ++result.halted <= ListResult::kHaltedRowsMax)
                result.first_halted.push_back(&row);
        }
        if (is_not_signing(row)) {
            ++result.not_signing;
        } else if (query.not_signing) {
            continue;
        }
        if (query.group && healthcheck::group_of_status(row.status()) != *query.group) continue;
        const auto matches = [&row](const SearchTerm& term) { return term.matches(row); };
        if (!query.terms.empty() && std::ranges::none_of(query.terms, matches)) continue;
        if (result.matches++ / query.per_page + 1 == query.page) result.rows.push_back(&row);
    }
    result.pages = std::max<std::size_t>(1, (result.matches + query.per_page - 1) / query.per_page);
    return result;
}

Result<const ValidatorRow*> ValidatorList::find(std::string_view id) const {
    if (const Result<PublicKey> key = parse_hex<PublicKey>(id)) {
        const auto found = std::ranges::find_if(
            rows_, [&key](const ValidatorRow& row) { return row.key == key.value() || row.share == key.value(); });
        if (found != rows_.end()) return &*found;
        return failure(ErrorCode::kNotFound, "this instance has no validator with the key " + to_short_hex(key.value()));
    }
    const Result<std::uint64_t> index = parse_decimal(id);
    if (!index) return failure(ErrorCode::kInvalidArgument, "expected a validator index or a complete public key");
    const auto found =
        std::ranges::find_if(rows_, [&index](const ValidatorRow& row) { return row.index() == ValidatorIndex{index.value()}; });
    if (found != rows_.end()) return &*found;
    return failure(ErrorCode::kNotFound, "this instance has no validator with the index " + std::to_string(index.value()));
}

}  // namespace holdfast::instance
