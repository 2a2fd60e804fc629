#include "instance/validators/validator_pages.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "instance/validators/life_stage.hpp"
#include "instance/validators/views.hpp"
#include "shared/base/counted.hpp"

namespace holdfast::instance {

namespace {

constexpr std::string_view kDetailPrefix = "/validators/";
constexpr Duration kStepGap = std::chrono::milliseconds{1};
// A larger list is reused for longer, which bounds the share of time spent on building it.
constexpr Duration kListLifeMin = std::chrono::seconds{1};
constexpr Duration kListLifePerRow = std::chrono::microseconds{1000};
constexpr Duration kDisabledLookupInterval = std::chrono::minutes{1};

Result<void> read_count(const net::ServerRequest& request, const std::string& name, std::size_t max, std::size_t& into) {
    const std::string text = request.parameter(name).value_or("");
    if (text.empty()) return success();
    const Result<std::uint64_t> number = parse_decimal(text);
    if (!number || number.value() == 0 || number.value() > max) {
        return failure(ErrorCode::kInvalidArgument, name + " must be a number from 1 to " + std::to_string(max));
    }
    into = number.value();
    return success();
}

Result<void> read_list_query(const net::ServerRequest& request, ListQuery& query) {
    constexpr std::size_t kPageMax = 1'000'000;
    const std::optional<std::string> search = request.parameter("q");
    if (!search && (request.query.starts_with("q=") || request.query.contains("&q="))) {
        return failure(ErrorCode::kInvalidArgument, "q has an invalid percent escape");
    }
    HOLDFAST_TRY(query.set_search(search.value_or("")));
    HOLDFAST_TRY(read_count(request, "page", kPageMax, query.page));
    HOLDFAST_TRY(read_count(request, "per_page", ListQuery::kPerPageMax, query.per_page));
    const std::string status = request.parameter("status").value_or("");
    std::string known;
    for (const healthcheck::StatusGroup group : healthcheck::kStatusGroups) {
        if (status == to_string(group)) query.group = group;
        known.append(known.empty() ? "" : ", ").append(to_string(group));
    }
    query.not_signing = status == "not_signing";
    if (status.empty() || query.group || query.not_signing) return success();
    return failure(ErrorCode::kInvalidArgument, "status must be one of " + known + ", not_signing");
}

ListResult select_rows(const ValidatorList& list, const ListQuery& query, const ViewContext& context) {
    return list.select(query, [&context](const ValidatorRow& row) { return is_not_signing(row, context); });
}

// The pages' links are relative, so a path with a final slash is redirected instead of being served.
std::optional<net::HttpResponse> redirect_final_slash(const net::ServerRequest& request, std::string_view id) {
    if (!request.path.ends_with('/')) return std::nullopt;
    if (!id.empty()) id.remove_suffix(1);
    const bool is_list = request.path == kDetailPrefix;
    if (!is_list && !parse_decimal(id) && !parse_hex<PublicKey>(id)) return std::nullopt;
    const std::string location =
        "../" + std::string{is_list ? "validators" : id} + (request.query.empty() ? "" : "?") + request.query;
    net::HttpResponse redirect = net::make_response(301, "text/plain", "see " + location + "\n");
    redirect.headers.push_back({"location", location});
    return redirect;
}

net::HttpResponse page_with_status(int status, const page::Content& content) {
    net::HttpResponse response = page::static_page(content);
    response.status = status;
    return response;
}

}  // namespace

ValidatorPages::ValidatorPages(Clock& clock, Sources sources) : clock_{clock}, sources_{std::move(sources)} {}

// A request that has to yield queues again, so waiting requests never run in a burst.
Task<void> ValidatorPages::wait_for_turn() {
    const SteadyTime yield_until = clock_.steady() + kYieldMax;
    for (;;) {
        const SteadyTime turn = std::max(clock_.steady(), next_turn_);
        next_turn_ = turn + kTurn;
        if (turn > clock_.steady()) co_await sleep_until(clock_, turn);
        if (building_ == 0 && (clock_.steady() >= yield_until || !sources_.urgent())) co_return;
    }
}

Task<void> ValidatorPages::pause(SteadyTime yield_until) {
    co_await sleep_for(clock_, kStepGap);
    while (sources_.urgent() && clock_.steady() < yield_until) co_await sleep_for(clock_, kTurn);
}

Task<void> ValidatorPages::update_list(Epoch epoch) {
    if (list_ && clock_.steady() < list_expires_) co_return;
    const Counted building{building_};
    list_.reset();
    Pause between_steps = [this, until = clock_.steady() + kYieldMax] { return pause(until); };
    std::vector<ValidatorRow> rows = co_await sources_.build(epoch, std::move(between_steps));
    for (ValidatorRow& row : rows) {
        const auto found = row.disabled ? disabled_indices_.find(row.key) : disabled_indices_.end();
        if (found != disabled_indices_.end()) row.disabled_index = found->second;
    }
    list_ = std::make_unique<const ValidatorList>(std::move(rows));
    list_expires_ = clock_.steady() + kListLifeMin + static_cast<std::int64_t>(list_->size()) * kListLifePerRow;
}

Task<bool> ValidatorPages::look_up_disabled() {
    if (clock_.steady() < next_lookup_) co_return false;
    std::vector<PublicKey> keys;
    for (const ValidatorRow& row : list_->rows()) {
        if (row.disabled && !disabled_indices_.contains(row.key)) keys.push_back(row.key);
    }
    if (keys.empty()) co_return false;
    next_lookup_ = clock_.steady() + kDisabledLookupInterval;
    const std::vector<beacon::Validator> found = co_await sources_.look_up(keys);
    for (const beacon::Validator& one : found) {
        if (std::ranges::binary_search(keys, one.key)) disabled_indices_.emplace(one.key, one.index);
    }
    if (!found.empty()) list_expires_ = SteadyTime{};
    co_return true;
}

Task<std::optional<ViewContext>> ValidatorPages::prepare() {
    co_await wait_for_turn();
    std::optional<ViewContext> context = sources_.context();
    if (context) {
        co_await update_list(context->epoch());
        context = sources_.context();
    }
    co_return context;
}

// A queue is read only if a requested row depends on it. It is then searched for all rows, so that other pages can reuse it.
QueueRequest ValidatorPages::queues_for(const net::ServerRequest& request, const std::string& id,
                                        const ViewContext& context) const {
    std::vector<const ValidatorRow*> shown;
    if (id.empty()) {
        if (ListQuery query; read_list_query(request, query)) shown = select_rows(*list_, query, context).rows;
    } else if (const Result<const ValidatorRow*> found = list_->find(id)) {
        shown.push_back(found.value());
    }
    const bool deposits = std::ranges::any_of(shown, [&](const auto* row) { return needs_deposit_queue(*row, context); });
    const bool consolidations =
        std::ranges::any_of(shown, [&](const auto* row) { return needs_consolidation_queue(*row, context); });
    QueueRequest needed;
    if (!deposits && !consolidations) return needed;
    for (const ValidatorRow& row : list_->rows()) {
        if (deposits && needs_deposit_queue(row, context))
            needed.deposits.emplace_hint(needed.deposits.end(), row.key, row.chain ? row.chain->balance : Gwei{});
        if (consolidations && needs_consolidation_queue(row, context))
            needed.consolidations.emplace_hint(needed.consolidations.end(), row.key, row.chain->index);
    }
    return needed;
}

Task<net::HttpResponse> ValidatorPages::answer(net::ServerRequest request) {
    std::string id = request.path.substr(std::min(request.path.size(), kDetailPrefix.size()));
    std::string form = request.parameter("form").value_or("page");
    if (std::optional<net::HttpResponse> redirect = redirect_final_slash(request, id)) co_return std::move(*redirect);
    if (form != "page" && form != "json" && (form != "text" || id.empty())) {
        co_return net::make_error(400, id.empty() ? "form must be page or json" : "form must be page, json or text");
    }
    const std::string queues = request.parameter("queues").value_or("read");
    if (queues != "read" && queues != "skip") co_return net::make_error(400, "queues must be read or skip");
    // Abandoned requests keep their turns, so the endpoint's limit on waiting requests does not bound the queue.
    if (next_turn_ > clock_.steady() + kQueueMax)
        co_return net::make_error(503, "too many requests are waiting: try again later");
    std::optional<ViewContext> context = co_await prepare();
    if (context && queues == "read") {
        const bool waited = co_await look_up_disabled();
        if (waited) context = co_await prepare();
    }
    QueueRequest needed;
    if (context && queues == "read") needed = queues_for(request, id, *context);
    if (!needed.deposits.empty() || !needed.consolidations.empty()) {
        QueueFacts facts = co_await sources_.queues(std::move(needed));
        context = co_await prepare();
        if (context) context->queues = std::move(facts);
    }
    if (!context)
        co_return net::make_error(503, "starting: no beacon node has reported the validators yet; see holdfast status");
    if (id.empty()) co_return answer_list(request, form == "json", *context);
    net::HttpResponse response = co_await answer_detail(std::move(id), std::move(form), std::move(*context));
    co_return response;
}

net::HttpResponse ValidatorPages::answer_list(const net::ServerRequest& request, bool json, const ViewContext& context) const {
    ListQuery query;
    const Result<void> valid = read_list_query(request, query);
    if (!valid && json) return net::make_error(400, valid.error().message);
    if (!valid) return page_with_status(400, validator_list_page(query, valid.error(), context));
    const ListResult result = select_rows(*list_, query, context);
    if (json) return net::make_response(200, "application/json", validator_list_json(query, result, context));
    return page::static_page(validator_list_page(query, result, context));
}

Task<net::HttpResponse> ValidatorPages::answer_detail(std::string id, std::string form, ViewContext context) {
    const Result<const ValidatorRow*> found = list_->find(id);
    if (!found) {
        const int status = found.error().code == ErrorCode::kNotFound ? 404 : 400;
        if (form == "page") co_return page_with_status(status, missing_validator_page(found.error(), context));
        co_return net::make_error(status, found.error().message);
    }
    ValidatorDetail detail{*found.value(), sources_.settings(found.value()->key)};
    IncomeSource* const income = sources_.income();
    const std::optional<ValidatorIndex> index = detail.row.index();
    if (index) detail.recent = sources_.outcomes(*index);
    std::erase_if(detail.recent, [now = context.slot()](const duties::DutyOutcome& outcome) { return outcome.slot > now; });
    if (!index) {
        detail.history_problem = "There is no history without a validator index.";
    } else if (income == nullptr) {
        detail.history_problem = "History is not recorded. Set --earnings-days and --data-dir on this instance to record it.";
    } else {
        Result<ValidatorIncome> history = co_await income->of_validator(*index);
        if (history) {
            detail.history = std::move(history).value();
        } else {
            detail.history_problem = "The history cannot be read: " + history.error().message;
        }
        co_await wait_for_turn();
    }
    if (form == "json") co_return net::make_response(200, "application/json", validator_json(detail, context));
    if (form == "text") co_return net::make_response(200, "text/plain; charset=utf-8", validator_text(detail, context));
    co_return page::static_page(validator_page(detail, context));
}

}  // namespace holdfast::instance
