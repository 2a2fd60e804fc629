#include "cli/setup/links/link_survey.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "cli/request_loop.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/one_machine.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/link_probe.hpp"
#include "shared/protection/admin/own_files.hpp"

namespace holdfast::cli {

namespace {

using protection::LinkProbe;

Result<std::vector<LinkProbe>> parse_links(std::string_view body) {
    HOLDFAST_TRY(const Json::Value list, parse_json(body));
    if (!list.isArray()) return failure(ErrorCode::kMalformed, "expected a list of links");
    std::vector<LinkProbe> links;
    for (const Json::Value& item : list) {
        LinkProbe& link = links.emplace_back();
        HOLDFAST_TRY(link.member, required_text(item, "member"));
        HOLDFAST_TRY(link.url, required_text(item, "url"));
        HOLDFAST_TRY(net::check_url(link.url));
        HOLDFAST_TRY(link.problem, required_text(item, "problem"));
        std::erase_if(link.problem, [](char c) { return c < ' ' || c > '~'; });
        link.refused = bool_in(item, "refused");
    }
    return links;
}

// Empty if setup puts no instance beside that protector.
std::string instance_beside(const std::string& member) {
    if (member == member_name(0)) return kFirstInstance;
    return member == member_name(1) ? kSecondInstance : "";
}

class LinkSurvey {
public:
    LinkSurvey(EventLoop& loop, const Layout& layout, const ProtectorClusterView& view, const SurveyOptions& options)
        : loop_{loop},
          view_{view},
          cluster_{view.cluster()},
          options_{options},
          own_{value_in(layout.file_of("protector"), "node-id")},
          tls_{protection::own_files(layout.cluster_file().string(), options.control_port == 0 ? own_ : instance_beside(own_),
                                     {})} {}

    std::vector<LinkFault> run() {
        if (!cluster_.tls() || cluster_.members.size() == 1 || cluster_.member(own_) == nullptr) return {};
        for (const ProtectorProbe& probe : view_.query()) {
            if (probe.responds()) running_.insert(probe.member);
            const std::string problem = probe.responds() ? "" : probe.reason;
            results_.push_back({own_, {probe.member, cluster_.member(probe.member)->url, problem}});
        }
        const bool control_works = test_control_ports();
        for (const std::string& member : running_) {
            if (member == own_) continue;
            const protection::ClusterMember& source = *cluster_.member(member);
            const bool asks_installer = options_.before_growth && control_works && member == member_name(1);
            ask(member,
                (asks_installer ? protection::url_with_port(source, options_.control_port) : source.url) +
                    protection::kLinksPath,
                false);
        }
        for (const Tested& tested : results_) {
            if (!tested.is_control && tested.link.problem.empty() && has_our_address(tested.link))
                running_.insert(tested.link.member);
        }
        for (const Tested& tested : results_) classify(tested);
        return faults_;
    }

private:
    struct Tested {
        std::string source;
        LinkProbe link;
        bool is_control{false};
    };

    EventLoop& loop_;
    const ProtectorClusterView& view_;
    const protection::Cluster& cluster_;
    SurveyOptions options_;
    std::string own_;
    net::TlsFiles tls_;
    std::set<std::string> running_;
    std::vector<Tested> results_;
    std::vector<LinkFault> faults_;

    [[nodiscard]] bool has_our_address(const LinkProbe& link) const { return link.url == cluster_.member(link.member)->url; }

    // "the witness (10.0.1.3)"
    [[nodiscard]] std::string machine_text(const std::string& member, const std::string& url = {}) const {
        const std::string name = find_machine(cluster_, member).value().name();
        return (name == member ? name : "the " + name) + " (" + net::host_of(url.empty() ? cluster_.member(member)->url : url) +
               ")";
    }

    // Returns whether this machine reaches the other one's.
    bool test_control_ports() {
        const protection::ClusterMember* other = cluster_.member(member_name(own_ == member_name(0) ? 1 : 0));
        if (options_.control_port == 0 || other == nullptr || !running_.contains(other->name)) return false;
        const LinkProbe wanted{other->name, protection::url_with_port(*other, options_.control_port)};
        const LinkProbe link = run_task(loop_, protection::probe_links(loop_.clock(), tls_, {wanted})).front();
        results_.push_back({own_, link, true});
        ask(other->name,
            other->url + protection::kLinksPath + "?member=" + own_ + "&port=" + std::to_string(options_.control_port), true);
        return link.problem.empty();
    }

    Result<std::vector<LinkProbe>> fetch(const std::string& url) {
        const auto http = net::make_http_client(loop_.executor(), loop_.clock(), {.tls = tls_});
        net::HttpRequest request;
        request.url = url;
        const SteadyTime deadline = loop_.clock().steady() + 2 * protection::kLinkProbeTimeout;
        HOLDFAST_TRY(const net::HttpResponse response, run_task(loop_, http->send(std::move(request), deadline)));
        if (response.ok()) return parse_links(response.body);
        return failure(ErrorCode::kUnavailable, "status " + std::to_string(response.status));
    }

    void ask(const std::string& source, const std::string& url, bool is_control) {
        const Result<std::vector<LinkProbe>> links = fetch(url);
        if (!links) {
            const std::string text = machine_text(source) + " does not test its links: " + without_context(links.error());
            if (std::ranges::count(faults_, text, &LinkFault::text) == 0)
                faults_.push_back({LinkFault::Kind::kUntested, source, text});
            return;
        }
        for (const LinkProbe& link : links.value()) {
            // Only an instance connects to the protector of its own machine.
            const bool is_used = link.member != source || !instance_beside(source).empty();
            if (is_used && cluster_.member(link.member) != nullptr) results_.push_back({source, link, is_control});
        }
    }

    void classify(const Tested& tested) {
        using Kind = LinkFault::Kind;
        const LinkProbe& link = tested.link;
        if (link.problem.empty()) return;
        Kind kind = tested.is_control && link.refused ? Kind::kNoInstance : Kind::kBlocked;
        std::string reason = link.problem;
        if (!running_.contains(link.member)) {
            if (tested.source != own_) return;
            kind = Kind::kAbsent;
        } else if (!tested.is_control && !has_our_address(link)) {
            kind = Kind::kOtherAddress;
            reason = "the address is now " + cluster_.member(link.member)->url;
        }
        faults_.push_back({kind, link.member,
                           machine_text(tested.source) + " cannot connect to " + machine_text(link.member, link.url) +
                               " on port " + std::to_string(net::port_of(link.url)) + ": " + reason});
    }
};

}  // namespace

std::uint64_t control_port_of(const Layout& layout) {
    const std::string instance = instance_beside(value_in(layout.file_of("protector"), "node-id"));
    const std::string listen = value_in(layout.file_of(instance), "control-listen");
    std::error_code error;
    const bool has_key = std::filesystem::exists(layout.settings() / (instance + ".key"), error);
    return listen.empty() || !has_key ? 0 : net::port_of("https://" + listen);
}

std::vector<LinkFault> survey_links(EventLoop& loop, const Layout& layout, const ProtectorClusterView& view,
                                    const SurveyOptions& options) {
    return LinkSurvey{loop, layout, view, options}.run();
}

}  // namespace holdfast::cli
