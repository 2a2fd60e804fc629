// GET /validators as HTML: a search form, filters and one page of the table. It needs no script.
#include <algorithm>
#include <string>
#include <string_view>

#include "healthcheck/page/stake_section.hpp"
#include "instance/validators/life_stage.hpp"
#include "instance/validators/views.hpp"
#include "shared/base/time_text.hpp"
#include "shared/net/url.hpp"
#include "shared/page/components.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

using healthcheck::StatusGroup;
using page::Html;

std::string list_href(const ListQuery& query, std::size_t page_number) {
    std::string href = "validators";
    const auto add = [&href](std::string_view name, std::string_view value) {
        href.append(!href.contains('?') ? "?" : "&").append(name).append("=").append(value);
    };
    if (!query.search.empty()) add("q", net::query_encode(query.search));
    if (query.group) add("status", to_string(*query.group));
    if (query.not_signing) add("status", "not_signing");
    if (query.per_page != ListQuery::kPerPage) add("per_page", std::to_string(query.per_page));
    if (page_number > 1) add("page", std::to_string(page_number));
    return href;
}

void write_search_form(Html& html, const ListQuery& query) {
    html.element("form", {{"class", "search"}, {"role", "search"}, {"action", "validators"}, {"method", "get"}}, [&] {
        html.element("label", {{"for", "q"}}, "Index, public key or address");
        html.empty_element("input", {{"id", "q"},
                                     {"name", "q"},
                                     {"type", "search"},
                                     {"value", query.search},
                                     {"autocapitalize", "off"},
                                     {"spellcheck", "false"}});
        if (query.per_page != ListQuery::kPerPage) {
            html.empty_element("input", {{"type", "hidden"}, {"name", "per_page"}, {"value", std::to_string(query.per_page)}});
        }
        html.element("button", {{"type", "submit"}}, "Search");
    });
}

// The counts are those of all validators, so a filter starts without the search.
void write_status_filters(Html& html, const ListQuery& query, const healthcheck::StakeSummary& stake, std::size_t not_signing) {
    const auto present = [&stake](StatusGroup group) { return count_validators(stake, group) > 0; };
    const bool filtered = query.group || query.not_signing || !query.search.empty();
    if (std::ranges::count_if(healthcheck::kStatusGroups, present) < 2 && not_signing == 0 && !filtered) return;
    const auto link = [&](ListQuery target, std::string_view label, std::size_t count) {
        target.per_page = query.per_page;
        const bool current = target.group == query.group && target.not_signing == query.not_signing && query.search.empty();
        html.element("a", {{"href", list_href(target, 1)}, {current ? "aria-current" : "", "true"}},
                     std::string{label} + " " + page::grouped_text(count));
    };
    html.element("nav", {{"class", "filters"}, {"aria-label", "Filter by status"}}, [&] {
        link({}, "all", count_validators(stake));
        for (const StatusGroup group : healthcheck::kStatusGroups) {
            if (present(group)) link({.group = group}, healthcheck::group_label(group), count_validators(stake, group));
        }
        if (not_signing > 0) link({.not_signing = true}, "not signing", not_signing);
    });
}

void write_outage(Html& html, const Outage& outage) {
    html.element("p", {{"class", outage.is_critical() ? "warning bad" : "warning"}}, [&] {
        html.element("b", {}, outage.headline + ". ");
        page::write_with_code(html, outage_text(outage));
    });
}

void write_short_address(Html& html, const Address& address) {
    html.element("code", {{"title", to_hex(address)}}, to_short_hex(address));
}

void write_status_cell(Html& html, const ValidatorRow& row, const LifeStage& life, const ViewContext& context) {
    StatusGroup style = healthcheck::group_of_status(row.status());
    if (style == StatusGroup::kExited && life.stage != Stage::kDone) style = StatusGroup::kActive;
    if (life.stage == Stage::kQueued) style = StatusGroup::kPending;
    if (life.stage == Stage::kIncompleteDeposit) style = StatusGroup::kUnknown;
    html.element("td", {{"class", "state"}}, [&] {
        const bool stopped = is_not_signing(row, context);
        html.element("span", {{"class", "badge is-" + std::string{stopped ? "stopped" : to_string(style)}}},
                     stage_label(row, life.stage));
        if (!life.note.empty()) html.element("small", {}, life.note);
        if (const std::string label = suspension_label(row, context); !label.empty())
            html.element("small", {{"class", !stopped && is_unhindered(row.suspension, context) ? "faint" : "attention"}},
                         label);
    });
}

void write_withdrawal_cell(Html& html, const ValidatorRow& row) {
    html.element("td", {{"data-name", "Withdrawal"}}, [&] {
        const std::string type = credentials_type(row);
        if (type.empty()) return;
        if (const std::optional<Address> address = row.chain->withdrawal_address()) {
            write_short_address(html, *address);
        } else {
            html.element("span", {{"class", "attention"}}, "Not set");
        }
        html.element("small", {}, type == "0x02" ? "0x02, compounding" : "type " + type);
    });
}

void write_fee_cells(Html& html, const ValidatorRow& row) {
    html.element("td", {{"data-name", "Fee recipient"}, {"class", "fees"}}, [&] {
        if (row.fee_recipient) return write_short_address(html, *row.fee_recipient);
        html.element("span", {{"class", row.builder ? "attention" : "faint"}}, row.builder ? "Not set" : "Set by middleware");
    });
    html.element("td", {{"data-name", "Builder"}}, !row.builder ? "" : *row.builder ? "On" : "Off");
}

void write_next_duties(Html& html, const ValidatorRow& row, const LifeStage& life, const ViewContext& context) {
    const std::optional<NextDuty> next = next_duty_of(row, context.slot());
    if (!next) {
        if (life.activation)
            return html.element("span", {}, "Activation " + context.relative(context.start_of(*life.activation)));
        if (is_standby_wait(row.suspension, context)) return html.element("span", {{"class", "faint"}}, "Not known here");
        const bool expected = row.chain && row.chain->attests() && row.suspension == Suspension::kNone;
        return html.element("span", {{"class", "faint"}}, expected ? "Not known yet" : "None");
    }
    const auto when = [&context](Slot slot) { return context.relative(context.start_of(slot)); };
    if (next->kind == "sync_committee")
        return html.element("span", {}, row.sync_committee ? "Sync committee" : "Sync committee " + when(next->slot));
    const bool proposes = next->kind == "proposal";
    html.element(proposes ? "b" : "span", {}, (proposes ? "Proposal " : "Attestation ") + when(next->slot));
    const std::optional<Slot> proposal = next_slot_of(row.proposals, context.slot());
    if (proposal && !proposes) html.element("small", {}, [&] { html.element("b", {}, "Proposal " + when(*proposal)); });
    if (row.sync_committee) return html.element("small", {}, "sync committee");
    if (row.next_sync_committee) html.element("small", {}, "sync committee " + when(*row.next_sync_committee));
}

void write_validator_row(Html& html, const ValidatorRow& row, const ViewContext& context) {
    html.element("tr", {}, [&] {
        html.element("th", {{"scope", "row"}}, [&] {
            const std::string id = row.index() ? to_string(*row.index()) : to_hex(row.key);
            html.element("a", {{"href", "validators/" + id}}, [&] {
                if (row.index()) return html.text(id);
                html.element("code", {}, to_short_hex(row.key));
            });
            if (row.index())
                html.element("small", {{"class", "less"}}, [&] { html.element("code", {}, to_short_hex(row.key)); });
        });
        const LifeStage life = life_stage_of(row, context);
        write_status_cell(html, row, life, context);
        html.element("td", {{"class", "amount"}},
                     row.has_balance() ? context.stake.currency.text(static_cast<std::int64_t>(row.chain->balance.value)) : "");
        write_withdrawal_cell(html, row);
        write_fee_cells(html, row);
        html.element("td", {{"data-name", "Next duty"}}, [&] { write_next_duties(html, row, life, context); });
    });
}

void write_validator_table(Html& html, const ListResult& result, const ViewContext& context) {
    html.element("table", {{"class", "rows validators"}, {"aria-labelledby", "shown"}}, [&] {
        html.element("thead", {}, [&] {
            html.element("tr", {}, [&] {
                for (const std::string_view name :
                     {"Index", "Status", "Balance", "Withdrawal address", "Fee recipient", "Builder", "Next duty"}) {
                    html.element("th", {{"scope", "col"}, {name == "Balance" ? "class" : "", "amount"}}, name);
                }
            });
        });
        html.element("tbody", {}, [&] {
            for (const ValidatorRow* row : result.rows) write_validator_row(html, *row, context);
        });
    });
}

void write_pager(Html& html, const ListQuery& query, const ListResult& result) {
    if (result.pages == 1 && query.page == 1) return;
    const auto link = [&](std::string_view name, std::size_t number, bool wanted) {
        if (wanted) html.element("a", {{"href", list_href(query, number)}}, name);
    };
    html.element("nav", {{"class", "pager"}, {"aria-label", "Pages"}}, [&] {
        link("First", 1, query.page > 2);
        link("Previous", std::min(query.page - 1, result.pages), query.page > 1);
        html.element("span", {}, "Page " + page::grouped_text(query.page) + " of " + page::grouped_text(result.pages));
        link("Next", query.page + 1, query.page < result.pages);
        link("Last", result.pages, query.page + 1 < result.pages);
    });
}

std::string range_text(const ListQuery& query, const ListResult& result) {
    const bool filtered = query.group || query.not_signing || !query.terms.empty();
    if (result.matches == 0)
        return filtered ? "No validator matches." : "This instance has no keys. Import some to start validating.";
    if (result.rows.empty()) return "The list has no page " + page::grouped_text(query.page) + ".";
    std::string all = page::grouped_text(result.matches) + (filtered ? " matching" : "") +
                      (result.matches == 1 ? " validator" : " validators");
    if (result.pages == 1) return all;
    const std::size_t before = (query.page - 1) * query.per_page;
    return page::grouped_text(before + 1) + " to " + page::grouped_text(before + result.rows.size()) + " of " + all;
}

}  // namespace

void write_page_header(Html& html, const ViewContext& context, std::string_view root) {
    page::write_top(html, context.instance, "holdfast-" + context.role,
                    "slot " + to_string(context.slot()) + ", epoch " + to_string(context.epoch()) + ", " +
                        clock_text(context.now, context.now) + " UTC");
    page::write_navigation(html, page::Section::kValidators, context.has_earnings, root);
}

page::Content validator_list_page(const ListQuery& query, const Result<ListResult>& result, const ViewContext& context) {
    const std::size_t not_signing = result ? result.value().not_signing : 0;
    Html html;
    write_page_header(html, context, "");
    html.element("main", {}, [&] {
        html.element("h1", {{"class", "unseen"}}, "Validators");
        if (context.outage) write_outage(html, *context.outage);
        healthcheck::write_staleness(html, context.stake, context.now);
        healthcheck::write_stake(html, context.stake,
                                 {context.now, context.epoch_duration(), not_signing, context.has_earnings});
        write_search_form(html, query);
        write_status_filters(html, query, context.stake, not_signing);
        if (!result) return html.element("p", {{"class", "warning"}}, "Invalid request: " + result.error().message + ".");
        html.element("p", {{"id", "shown"}, {"class", "shown"}}, range_text(query, result.value()));
        if (!result.value().rows.empty()) write_validator_table(html, result.value(), context);
        write_pager(html, query, result.value());
    });
    html.element("footer", {}, [&] {
        html.text("Reload the page to update it. Also available as ");
        const std::string href = list_href(query, query.page);
        html.element("a", {{"href", href + (!href.contains('?') ? "?" : "&") + "form=json"}}, "JSON");
        html.text(" and from the command holdfast validators.");
    });
    page::PageStatus status = page::PageStatus::kGood;
    if (context.stake.stale || context.outage || not_signing > 0) status = page::PageStatus::kNotice;
    if (context.outage && context.outage->is_critical()) status = page::PageStatus::kBad;
    return {"Validators: " + context.instance, status, html.take()};
}

}  // namespace holdfast::instance
