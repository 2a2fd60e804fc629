#include "instance/keymanager/pending_changes.hpp"

#include <algorithm>
#include <utility>

#include "instance/keymanager/pending_message.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::keymanager {

namespace {

constexpr Duration kPendingTimeout = std::chrono::seconds{5};
// While a message waits, or the other instance is out of contact.
constexpr Duration kPendingPollInterval = std::chrono::seconds{4};
// Until a quorum has been read, because duty waits for that.
constexpr Duration kFirstReadRetry = std::chrono::milliseconds{500};
constexpr Duration kFirstReadGrace = std::chrono::seconds{2};
constexpr Duration kPendingIdleWait = std::chrono::hours{1};

}  // namespace

PendingChanges::PendingChanges(Manager& manager, const KeySync& key_sync, net::HttpClient& http,
                               const protection::Cluster& cluster)
    : manager_{manager}, key_sync_{key_sync}, http_{http}, clock_{manager.dependencies().clock}, quorum_{cluster.quorum} {
    for (const protection::ClusterMember& member : cluster.members) protectors_.push_back({member});
}

void PendingChanges::start(TaskGroup& tasks) {
    tasks.spawn("unconfirmed changes", keep_message_current());
    for (Protector& protector : protectors_) tasks.spawn("sealed messages", serve(protector));
}

bool PendingChanges::is_paired() const {
    return key_sync_.pairing_key() && manager_.has_partner() && !manager_.key_registry().pairing().keys.empty();
}

bool PendingChanges::awaits_pairing() const {
    const KeyRegistry& registry = manager_.key_registry();
    // A rebuilt instance has another pairing key, and cannot open what is sealed for its predecessor.
    if (!key_sync_.refusal().empty() && !manager_.is_in_contact()) return true;
    return registry.partners().empty() && !registry.pairing().keys.empty();
}

bool PendingChanges::has_quorum_read() const {
    return std::cmp_greater_equal(std::ranges::count_if(protectors_, &Protector::was_read), quorum_);
}

Task<void> PendingChanges::wait_for_first_read() {
    while (is_paired() && !has_quorum_read()) co_await changed_.wait();
    const SteadyTime deadline = clock_.steady() + kFirstReadGrace;
    bool in_time = is_paired();
    while (in_time && !std::ranges::all_of(protectors_, &Protector::was_asked))
        in_time = co_await changed_.wait_until(clock_, deadline);
}

bool PendingChanges::is_at_protectors(std::uint64_t change) const {
    const auto holds = [change](const Protector& one) { return one.held_upto > 0 && one.held_upto >= change; };
    return !awaits_pairing() && std::cmp_greater_equal(std::ranges::count_if(protectors_, holds), quorum_);
}

Task<bool> PendingChanges::deliver() {
    const std::uint64_t change = manager_.key_registry().changes();
    const SteadyTime deadline = clock_.steady() + manager_.dependencies().confirmation_timeout;
    const auto was_sent = [this, change](const Protector& one) { return !outgoing_ || one.sent_upto >= change; };
    for (bool in_time = true;;) {
        if (!manager_.has_partner()) co_return !awaits_pairing();
        if (manager_.is_confirmed(change) || is_at_protectors(change)) co_return true;
        const bool has_failed = built_upto_ >= change && std::ranges::all_of(protectors_, was_sent);
        if (!in_time || (has_failed && !manager_.expects_partner())) co_return false;
        in_time = co_await changed_.wait_until(clock_, deadline);
    }
}

std::string PendingChanges::missing_changes() const {
    const KeyRegistry& registry = manager_.key_registry();
    if (!is_paired() || registry.pairing().keys.begin()->second != numbered_by_ || manager_.is_in_contact()) return {};
    if (announced_upto_ > std::max(received_upto_, registry.progress().seen)) {
        return "the other instance has changed settings that could not wait at the protectors, because they are too large or "
               "name builders";
    }
    // Each instance keeps a source of its own, and polls can no longer compare the two.
    for (const char* option : kSharedOptions) {
        const SourceRow* ours = registry.find_source(option, manager_.dependencies().instance);
        const SourceRow* theirs = registry.find_source(option, registry.pairing().keys.begin()->first);
        if (!announced_sources_.contains(option) || ours == nullptr || theirs == nullptr) continue;
        const bool is_followed = registry.received_source(option) == nullptr && theirs->state == SourceRow::State::kFollowed;
        if (is_followed && theirs->stamp > ours->stamp && theirs->digest != ours->digest)
            return std::string{"the other instance's "} + option + " has changed, but this instance follows its own";
    }
    return {};
}

std::string PendingChanges::unreadable_message() const {
    const auto found = std::ranges::find_if(protectors_, [](const Protector& one) { return !one.problem.empty(); });
    return found == protectors_.end() ? std::string{} : found->problem;
}

// A message stays until all of it is confirmed: its older rows do no harm.
bool PendingChanges::is_outdated() const {
    const KeyRegistry& registry = manager_.key_registry();
    const SyncProgress& progress = registry.progress();
    return registry.changes() != built_upto_ || progress.reads_protectors != built_for_.reads_protectors ||
           progress.confirmed < built_for_.confirmed || (outgoing_ && progress.confirmed >= outgoing_->upto);
}

Task<void> PendingChanges::keep_message_current() {
    for (;;) {
        while (is_outdated()) {
            co_await build_message();
            changed_.notify_all();
        }
        changed_.notify_all();
        co_await manager_.wait_for_news(clock_.steady() + kPendingIdleWait);
    }
}

Task<void> PendingChanges::build_message() {
    const KeyRegistry& registry = manager_.key_registry();
    built_for_ = registry.progress();
    const std::uint64_t upto = registry.changes();
    KeyRegistry::ChangeSet unconfirmed;
    if (is_paired() && built_for_.reads_protectors)
        unconfirmed = registry.since(built_for_.confirmed, registry.pairing().keys.begin()->first, SIZE_MAX);
    if (unconfirmed.choices.empty() && unconfirmed.sources.empty()) {
        outgoing_.reset();
        built_upto_ = upto;
        co_return;
    }
    const ManagerDependencies& deps = manager_.dependencies();
    const bool has_imports =
        std::ranges::any_of(unconfirmed.keys, [](const auto& one) { return one.second.state == KeyState::kUsed; });
    Outgoing outgoing{{deps.instance, deps.run + '-' + std::to_string(upto), key_sync_.pairing_key()->public_key(),
                       registry.pairing().keys.begin()->second},
                      upto};
    auto seal = [key = key_sync_.pairing_key(), changes = std::move(unconfirmed), outgoing, has_imports]() mutable {
        const PendingText text = render_pending(changes);
        Result<std::string> sealed = key->encrypt(outgoing.message.to, text.json, SealPurpose::kPendingChanges);
        if (!sealed) return std::optional<Outgoing>{};
        outgoing.message.sealed = std::make_shared<const std::string>(std::move(sealed).value());
        outgoing.covers_all = text.complete && !has_imports;
        return std::optional{std::move(outgoing)};
    };
    outgoing_ = co_await deps.workers.run(std::move(seal));
    built_upto_ = upto;
}

// A restored instance may not know what its message holds, so only the other instance's confirmation ends it.
bool PendingChanges::may_withdraw(const Protector& protector) const {
    return !protector.holds.empty() && !outgoing_ && manager_.is_in_contact() &&
           manager_.is_confirmed(manager_.key_registry().changes());
}

Task<void> PendingChanges::serve(Protector& protector) {
    for (;;) {
        while (!is_paired()) co_await changed_.wait();
        const bool is_new = outgoing_ && outgoing_->upto > protector.sent_upto;
        const bool is_needed = !protector.was_read || outgoing_ || !manager_.is_in_contact() || may_withdraw(protector) ||
                               !protector.problem.empty();
        const bool is_due = clock_.steady() >= protector.next_poll;
        if (is_new || (is_due && is_needed)) {
            co_await exchange(protector);
            changed_.notify_all();
        } else if (!is_due) {
            co_await changed_.wait_until(clock_, protector.next_poll);
            continue;
        }
        const Duration pause = has_quorum_read() ? kPendingPollInterval : kFirstReadRetry;
        protector.next_poll = next_aligned_tick(clock_.steady(), pause);
    }
}

Task<void> PendingChanges::exchange(Protector& protector) {
    const std::optional<Outgoing> outgoing = outgoing_;
    protection::SealedExchange body{.from = manager_.dependencies().instance, .withdraw = may_withdraw(protector)};
    if (!protector.read_id.empty()) body.known.push_back(protector.read_id);
    if (outgoing && outgoing->message.id != protector.holds) body.message = outgoing->message;
    net::HttpRequest request;
    request.method = "POST";
    request.url = protector.member.url + std::string{protection::kSealedMessagesPath};
    request.headers.push_back({"content-type", std::string{protection::kJsonType}});
    request.body = render_sealed_exchange(body);
    const Result<net::HttpResponse> response = co_await http_.send(std::move(request), clock_.steady() + kPendingTimeout);
    Result<std::vector<protection::SealedMessage>> messages = failure(ErrorCode::kUnavailable, "no response");
    if (response && response.value().ok()) messages = protection::parse_sealed_messages(response.value().body);
    // A release without the route holds no message.
    if (response && response.value().status == 404) messages = std::vector<protection::SealedMessage>{};
    if (messages) {
        const auto& listed = messages.value();
        const auto own = std::ranges::find(listed, body.from, &protection::SealedMessage::from);
        protector.holds = own == listed.end() ? std::string{} : own->id;
        const bool holds_all = outgoing && outgoing->covers_all && protector.holds == outgoing->message.id;
        protector.held_upto = holds_all ? outgoing->upto : 0;
        const auto [partner, partner_key] = *manager_.key_registry().pairing().keys.begin();
        const auto theirs = std::ranges::find(listed, partner, &protection::SealedMessage::from);
        if (theirs == listed.end() || theirs->pairing_key != partner_key ||
            theirs->to != key_sync_.pairing_key()->public_key()) {
            protector.problem.clear();
            protector.read_id.clear();
        } else if (theirs->sealed) {
            protection::SealedMessage message = *theirs;
            co_await merge(protector, std::move(message));
        }
        protector.was_read = true;
    }
    protector.was_asked = true;
    if (outgoing) protector.sent_upto = outgoing->upto;
}

Task<void> PendingChanges::merge(Protector& protector, protection::SealedMessage message) {
    const SourceRow* row = manager_.key_registry().find_source(kProposerSettingsSource, message.from);
    auto work = [key = key_sync_.pairing_key(), message, known = row == nullptr ? std::nullopt : std::optional{*row}] {
        const Result<std::string> text = key->decrypt(message.pairing_key, *message.sealed, SealPurpose::kPendingChanges);
        return std::optional{text ? parse_pending(text.value(), known) : Result<PendingMessage>{text.error()}};
    };
    const std::optional<Result<PendingMessage>> opened = co_await manager_.dependencies().workers.run(std::move(work));
    if (!opened) co_return;
    if (!*opened) {
        const std::string problem = "the protector " + protector.member.name + " holds a message from " + message.from +
                                    " that does not open: " + opened->error().message +
                                    ". Check who has access to its machine, remove its sealed-messages.json, and restart it";
        if (std::exchange(protector.problem, problem) != problem) log_warn("Key sync: {}", problem);
        // The id is not authenticated, so an intact message may have the same one.
        protector.read_id.clear();
        co_return;
    }
    protector.problem.clear();
    protector.read_id = message.id;
    const PendingMessage& pending = opened->value();
    if (std::exchange(numbered_by_, message.pairing_key) != message.pairing_key) received_upto_ = announced_upto_ = 0;
    std::uint64_t& upto = pending.complete ? received_upto_ : announced_upto_;
    upto = std::max(upto, pending.changes.upto);
    for (const SourceRow& source : pending.changes.sources) announced_sources_.insert(source.option);
    manager_.merge_pending(message.from, pending.changes);
}

}  // namespace holdfast::keymanager
