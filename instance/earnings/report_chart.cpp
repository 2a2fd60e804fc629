// Two lines with the attestation rewards as a share of the maximum, ours and the network's, and bars with our missed rewards.
// Epochs without data are shaded, and interrupt the lines. The text keeps its size at any width.
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "instance/earnings/report.hpp"
#include "instance/earnings/report_figures.hpp"

namespace holdfast::instance {

namespace {

constexpr double kHeight = 380;
constexpr double kLeft = 60;
constexpr double kTop = 56;
constexpr double kBottom = 250;
constexpr double kBarsTop = 285;
constexpr double kBarsBottom = 350;
constexpr double kRoomForDates = 500;
constexpr std::uint64_t kPointsMax = 400;

// One epoch, or several of a long period.
struct Point {
    Epoch first;
    Epoch last;
    Effectiveness percent{};
    double missed{0};  // Gwei
    bool gap{false};
};

std::vector<Point> points_of(const Period& period) {
    const std::uint64_t each = (period.epochs() + kPointsMax - 1) / kPointsMax;
    std::vector<Point> points;
    const EpochRecord* record = period.records.data();
    const EpochRecord* const end = record + period.records.size();
    for (Epoch first = period.first; first <= period.last; first = first + each) {
        Point point{first, std::min(first + (each - 1), period.last)};
        const EpochRecord* const begin = record;
        std::uint64_t known = 0;
        for (; record != end && record->epoch <= point.last; ++record) {
            point.missed += missed_gwei(*record).value_or(0);
            if (record->attestations || record->ours.due > 0) ++known;
        }
        point.percent = effectiveness(begin, record);
        point.gap = known <= point.last.value - point.first.value;
        points.push_back(point);
    }
    return points;
}

class Drawing {
public:
    Drawing(const std::vector<Point>& points, double right, page::Currency currency)
        : points_{points},
          currency_{std::move(currency)},
          right_{right},
          column_{(right - kLeft) / static_cast<double>(points.size())} {
        for (const Point& point : points) {
            lowest_ = std::min({lowest_, point.percent.ours.value_or(100), point.percent.average.value_or(100)});
            most_ = std::max(most_, point.missed);
        }
        // A round number below the lowest; 100 is at the top.
        lowest_ = lowest_ >= 99 ? std::floor(lowest_ * 2) / 2 : std::floor(lowest_ / 5) * 5;
        lowest_ = std::min(lowest_, 99.0);
    }

    // The left edge of a point's column.
    [[nodiscard]] double x(std::size_t i) const { return kLeft + column_ * static_cast<double>(i); }
    [[nodiscard]] double y(double percent) const {
        return kBottom - (kBottom - kTop) * (std::max(percent, lowest_) - lowest_) / (100 - lowest_);
    }
    // Each run of points with a value is a line from the left edge of its first column to the right edge of its last.
    [[nodiscard]] std::string lines(std::optional<double> Effectiveness::*member, const char* style) const {
        std::string text;
        std::string run;
        for (std::size_t i = 0; i < points_.size(); ++i) {
            const std::optional<double>& value = points_[i].percent.*member;
            if (!value) continue;
            if (run.empty()) run = fmt::format("{:.1f},{:.1f} ", x(i), y(*value));
            run += fmt::format("{:.1f},{:.1f} ", x(i) + column_ / 2, y(*value));
            if (i + 1 < points_.size() && points_[i + 1].percent.*member) continue;
            text += fmt::format("<polyline class=\"{}\" points=\"{}{:.1f},{:.1f}\"/>\n", style, run, x(i + 1), y(*value));
            run.clear();
        }
        return text;
    }
    [[nodiscard]] std::string grid() const {
        std::string text;
        for (int i = 0; i <= 4; ++i) {
            const double percent = lowest_ + (100 - lowest_) * i / 4;
            text += fmt::format(
                "<path class=\"grid\" d=\"M{} {:.1f}H{}\"/><text x=\"{}\" y=\"{:.1f}\" text-anchor=\"end\">{:.4g} %</text>\n",
                kLeft, y(percent), right_, kLeft - 6, y(percent) + 4, percent);
        }
        return text;
    }
    // Each with a tooltip.
    [[nodiscard]] std::string bars() const {
        std::string text;
        const double width = std::max(1.0, 0.8 * column_);
        for (std::size_t i = 0; i < points_.size(); ++i) {
            const Point& point = points_[i];
            const double height = most_ > 0 ? (kBarsBottom - kBarsTop) * point.missed / most_ : 0;
            text += fmt::format(
                "<g><title>{}</title><rect class=\"{}\" x=\"{:.1f}\" y=\"{}\" width=\"{:.1f}\" height=\"{}\"/>"
                "<rect class=\"missed\" x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\"/></g>\n",
                tooltip(point), point.gap ? "gap" : "all", x(i), kTop, column_, kBarsBottom - kTop,
                x(i) + (column_ - width) / 2, kBarsBottom - height, width, height);
        }
        return text;
    }
    [[nodiscard]] double most() const { return most_; }

private:
    const std::vector<Point>& points_;
    page::Currency currency_;
    double right_;
    double column_;
    double lowest_{100};
    double most_{0};

    [[nodiscard]] std::string tooltip(const Point& point) const {
        std::string text = epochs_text(point.first, point.last) + ": ";
        if (!point.percent.ours) return text + (point.gap ? "no data" : "no active validators");
        text += fmt::format("{:.2f} %", *point.percent.ours);
        if (point.percent.average) text += fmt::format(", average {:.2f} %", *point.percent.average);
        if (point.missed > 0) text += "; " + currency_.text(std::llround(point.missed), kAmountDecimals) + " missed";
        return point.gap ? text + "; some epochs have no data" : text;
    }
};

constexpr const char* kStyle =
    "svg{background:#fff}text{font:12px sans-serif;fill:#333}.grid{stroke:#ddd}"
    "polyline{fill:none;stroke-width:2;pointer-events:none}.ours{stroke:#0a6}.average{stroke:#777;stroke-dasharray:5 4}"
    ".missed{fill:#c40}.all{fill:transparent}.gap{fill:#888;fill-opacity:.25}"
    "@media(prefers-color-scheme:dark){svg{background:#1c2024}text{fill:#e4e6e8}.grid{stroke:#31373d}.ours{stroke:#62c4b5}"
    ".average{stroke:#a0a8b0}.missed{fill:#ff9a8f}}";

}  // namespace

std::string report_chart(const Report& report, std::uint64_t width) {
    const auto wide = static_cast<double>(std::max(width, kChartWidthMin));
    const double right = wide - 20;
    std::string text = fmt::format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {0} {1}\" width=\"{0}\" height=\"{1}\" role=\"img\">\n"
        "<title>Attestation rewards</title>\n<style>{2}</style>\n",
        wide, kHeight, kStyle);
    if (!report.period) return text + fmt::format("<text x=\"60\" y=\"60\">{}</text>\n</svg>\n", kNoEpochYet);
    const std::vector<Point> points = points_of(*report.period);
    const Drawing drawing{points, right, report.currency};
    text +=
        "<text x=\"10\" y=\"18\">Attestation rewards, share of the maximum</text>\n"
        "<polyline class=\"ours\" points=\"10,35 34,35\"/><text x=\"40\" y=\"39\">yours</text>\n"
        "<polyline class=\"average\" points=\"90,35 114,35\"/><text x=\"120\" y=\"39\">average</text>\n";
    if (std::ranges::any_of(points, &Point::gap)) {
        text += "<rect class=\"gap\" x=\"184\" y=\"28\" width=\"24\" height=\"14\"/><text x=\"214\" y=\"39\">no data</text>\n";
    }
    text += drawing.grid() + drawing.bars();
    text += drawing.lines(&Effectiveness::average, "average") + drawing.lines(&Effectiveness::ours, "ours");
    const std::string scale = drawing.most() > 0
                                  ? ": up to " + report.currency.text(std::llround(drawing.most()), kAmountDecimals)
                                  : ": none recorded";
    text += fmt::format("<text x=\"10\" y=\"{}\">Missed rewards{}</text>\n<path class=\"grid\" d=\"M{} {}H{}\"/>\n",
                        kBarsTop - 10, scale, kLeft, kBarsBottom, right);
    const auto label = [&](Epoch epoch) {
        const std::string name = epochs_text(epoch, epoch);
        return wide < kRoomForDates ? name : name + ", " + minute_text(report.calendar.start_of(epoch)) + " UTC";
    };
    text += fmt::format("<text x=\"{}\" y=\"{}\">{}</text><text x=\"{}\" y=\"{}\" text-anchor=\"end\">{}</text>\n", kLeft,
                        kHeight - 10, label(report.period->first), right, kHeight - 10, label(report.period->last));
    return text + "</svg>\n";
}

}  // namespace holdfast::instance
