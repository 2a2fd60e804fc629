#include <algorithm>
#include <string>
#include <vector>

#include "healthcheck/page/sections.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"
#include "shared/net/url.hpp"
#include "shared/page/components.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Html;
using page::write_head;
using page::write_mark;

void write_node(Html& html, const beacon::NodeState& node, Slot best) {
    const bool good = node.fitness == beacon::Fitness::kFit;
    const std::uint64_t behind = node.head_slot < best ? best - node.head_slot : 0;
    html.element("tr", {{"class", good ? "" : "bad"}}, [&] {
        html.element("th", {{"scope", "row"}}, net::redact(node.url));
        html.element("td", {}, [&] { write_mark(html, good, good ? "in use" : beacon::to_string(node.fitness)); });
        html.element("td", {{"class", "number"}, {"data-name", "head"}},
                     to_string(node.head_slot) + (behind == 0 ? "" : " (-" + std::to_string(behind) + ")"));
        html.element("td", {}, [&] {
            const beacon::ConsensusClient make = beacon::identify_client(node.version);
            if (make != beacon::ConsensusClient::kUnknown) html.element("b", {}, beacon::to_string(make));
        });
        html.element("td", {{"class", "wide"}}, good || node.detail.empty() ? node.version : node.detail);
    });
}

}  // namespace

void write_nodes(Html& html, const StatusDocument& status) {
    if (status.beacon_nodes.empty()) return;
    Slot best;
    for (const beacon::NodeState& node : status.beacon_nodes) best = std::max(best, node.head_slot);
    html.element("section", {{"aria-labelledby", "nodes"}}, [&] {
        html.element("h2", {{"id", "nodes"}}, "Beacon nodes");
        html.element("table", {{"class", "rows nodes"}}, [&] {
            write_head(html, {"Address", "State", "Head", "Client", "Detail"});
            html.element("tbody", {}, [&] {
                for (const beacon::NodeState& node : status.beacon_nodes) write_node(html, node, best);
            });
        });
    });
}

void write_remote_signers(Html& html, const StatusDocument& status) {
    if (status.remote_signers.empty()) return;
    html.element("section", {{"aria-labelledby", "signers"}}, [&] {
        html.element("h2", {{"id", "signers"}}, "Remote signers");
        html.element("table", {{"class", "rows"}}, [&] {
            write_head(html, {"Address", "State", "Keys", "Detail"});
            html.element("tbody", {}, [&] {
                for (const signing::RemoteSignerState& signer : status.remote_signers) {
                    html.element("tr", {{"class", signer.well ? "" : "bad"}}, [&] {
                        html.element("th", {{"scope", "row"}}, signer.name);
                        const char* word = signer.well ? "healthy" : signer.reachable ? "unhealthy" : "unreachable";
                        html.element("td", {}, [&] { write_mark(html, signer.well, word); });
                        html.element("td", {{"class", "number"}}, page::count_text(signer.keys, "key"));
                        html.element("td", {{"class", "wide"}}, signer.detail.empty() ? signer.version : signer.detail);
                    });
                }
            });
        });
    });
}

}  // namespace holdfast::healthcheck
