#include "instance/earnings/earnings.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>

#include "instance/earnings/report.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr std::uint64_t kDayOfMainnet = 225;  // epochs
constexpr std::size_t kWaitingMax = 16;
// It changes as slowly as the stake of the whole chain, and some nodes have to work for it.
constexpr Duration kValueHolds = std::chrono::hours{1};
constexpr Duration kAnswerTime = std::chrono::seconds{20};
constexpr double kGweiOfEth = 1e9;
constexpr double kUsualEth = 32;
constexpr std::size_t kLast = WorkerPool::kUrgencies - 1;  // whatever is signed goes before

std::uint64_t epochs_in(Duration time, const ethereum::ChainSpec& spec) {
    const Duration epoch = spec.slot_duration() * static_cast<std::int64_t>(spec.slots_per_epoch());
    return std::clamp<std::uint64_t>(static_cast<std::uint64_t>(time / epoch), 1, Earnings::kEpochsMax);
}

}  // namespace

Earnings::Earnings(Parts parts, std::string path, Duration keep)
    : parts_{std::move(parts)},
      file_{std::move(path), parts_.nodes.genesis().validators_root, epochs_in(keep, parts_.nodes.spec())} {}

WallTime Earnings::start_of(Epoch epoch) const {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const auto slots = static_cast<std::int64_t>(spec.first_slot(epoch).value);
    return parts_.nodes.genesis().time + spec.slot_duration() * slots;
}

void Earnings::on_votes(const validator::EpochParticipation& votes) {
    if (votes.slots == 0 || votes.ours.due == 0) return;
    if (waiting_.size() == kWaitingMax) waiting_.pop_front();
    waiting_.push_back({votes.epoch, votes.ours, votes.all});
    more_.notify_all();
}

Task<void> Earnings::run() {
    for (;;) {
        while (waiting_.empty()) co_await more_.wait();
        EpochRecord record = waiting_.front();
        waiting_.pop_front();
        co_await ask_for_value(record.epoch);
        if (value_) {
            const std::uint64_t balance = parts_.stake().balance.value;
            const double eth = balance == 0 ? kUsualEth : static_cast<double>(balance) / kGweiOfEth;
            const double gwei = eth * (value_->source + value_->target + value_->head);
            record.value = static_cast<std::uint64_t>(std::llround(gwei * 1000));
        }
        auto write = [file = file_, record] { return std::optional<Result<void>>{file.add(record)}; };
        const std::optional<Result<void>> written = co_await parts_.workers.run(std::move(write), kLast);
        if (*written) {
            if (no_file_.well()) log_info("earnings are recorded again");
        } else if (no_file_.wrong(written->error().message, parts_.clock.steady())) {
            log_warn("what the validators earned can't be recorded: {}", written->error().message);
        }
    }
}

Task<void> Earnings::ask_for_value(Epoch epoch) {
    const SteadyTime now = parts_.clock.steady();
    if (asked_ && now - *asked_ < kValueHolds) co_return;
    const Stake stake = parts_.stake();
    if (!stake.validator) co_return;
    asked_ = now;
    // A node may replay blocks for this, so the next one is asked only after a rejection, never because the first is slow.
    const SteadyTime deadline = now + kAnswerTime;
    Result<beacon::AttestationValue> value = failure(ErrorCode::kUnavailable, "no beacon node is usable");
    for (std::size_t node = 0; node < parts_.nodes.size() && !value && parts_.clock.steady() < deadline; ++node) {
        if (parts_.nodes.fit(node))
            value = co_await parts_.nodes.node(node).attestation_value(epoch, *stake.validator, deadline);
    }
    if (value) {
        value_ = value.value();
        if (no_value_.well()) log_info("beacon nodes say again what votes are worth");
    } else if (no_value_.wrong(value.error().message, parts_.clock.steady())) {
        log_warn("what votes are worth is not known, so earnings have no amounts: {}", value.error().message);
    }
}

Task<net::HttpResponse> Earnings::answer(net::ServerRequest request) {
    const Result<std::uint64_t> epochs = parse_decimal(request.parameter("epochs").value_or(std::to_string(kDayOfMainnet)));
    if (!epochs || epochs.value() == 0 || epochs.value() > kEpochsMax) {
        co_return net::make_error(400, "epochs: expected a number from 1 to " + std::to_string(kEpochsMax));
    }
    const std::string form{request.parameter("form").value_or("text")};
    if (form != "text" && form != "csv" && form != "svg" && form != "page") {
        co_return net::make_error(400, "form: there are text, csv, page and svg");
    }
    const Result<std::uint64_t> width = parse_decimal(request.parameter("width").value_or(std::to_string(kPictureWidth)));
    if (!width || width.value() < kPictureWidthMin || width.value() > kPictureWidthMax) {
        co_return net::make_error(400, "width: expected a number from " + std::to_string(kPictureWidthMin) + " to " +
                                           std::to_string(kPictureWidthMax));
    }
    const EpochStart start = [this](Epoch epoch) { return start_of(epoch); };
    using Records = Result<std::vector<EpochRecord>>;
    auto read = [file = file_, count = epochs.value()] { return std::make_unique<Records>(file.last(count)); };
    const std::unique_ptr<Records> records = co_await parts_.workers.run(std::move(read), kLast);
    if (!*records) co_return net::make_error(500, records->error().message);
    const std::vector<EpochRecord>& all = records->value();
    if (form == "csv") co_return net::make_response(200, "text/csv; charset=utf-8", report_csv(all, start));
    if (form == "svg") co_return net::make_response(200, "image/svg+xml", report_picture(all, start, width.value()));
    if (form == "page") co_return page::still_page(report_page(all, start));
    co_return net::make_response(200, "text/plain; charset=utf-8", report_text(all, start));
}

}  // namespace holdfast::instance
