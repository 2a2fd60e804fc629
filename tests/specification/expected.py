"""What a run must show, and its report."""
import collections
import dataclasses

# Each kind of message, and the signature domains that its validation must depend on.
DOMAINS = {
    "block": ("DOMAIN_BEACON_PROPOSER", "DOMAIN_RANDAO"),
    "builder's block": ("DOMAIN_BEACON_PROPOSER",),
    "random block": ("DOMAIN_BEACON_PROPOSER",),
    "attestation": ("DOMAIN_BEACON_ATTESTER",),
    "aggregate": ("DOMAIN_SELECTION_PROOF", "DOMAIN_AGGREGATE_AND_PROOF"),
    "sync message": ("DOMAIN_SYNC_COMMITTEE",),
    "contribution": ("DOMAIN_SYNC_COMMITTEE_SELECTION_PROOF", "DOMAIN_CONTRIBUTION_AND_PROOF"),
    "registration": ("DOMAIN_APPLICATION_BUILDER",),
    "envelope": ("DOMAIN_BEACON_BUILDER",),
    "random envelope": ("DOMAIN_BEACON_BUILDER",),
    "attestation for a full block": ("DOMAIN_BEACON_ATTESTER",),
    "payload attestation": ("DOMAIN_PTC_ATTESTER",),
    "payload attestation, absent": ("DOMAIN_PTC_ATTESTER",),
    "preferences": ("DOMAIN_PROPOSER_PREFERENCES",),
    "builder authorization": ("DOMAIN_REQUEST_AUTH",),
    "exit": ("DOMAIN_VOLUNTARY_EXIT",),
}
_BOTH_FORKS = ("block", "builder's block", "random block", "attestation", "aggregate", "sync message", "contribution")
_GLOAS = (*_BOTH_FORKS, "envelope", "random envelope", "attestation for a full block", "payload attestation",
          "payload attestation, absent", "preferences", "builder authorization")
# By sender and fork.
KINDS = {"primary, fulu": (*_BOTH_FORKS, "registration"), "primary, gloas": _GLOAS, "secondary, gloas": _GLOAS,
         "command, gloas": ("exit",)}


@dataclasses.dataclass
class Report:
    version: str = ""  # of the specification
    slots: int = 0
    accepted: dict[str, dict[str, int]] = dataclasses.field(default_factory=dict)  # by sender and fork, then by kind
    # These two count by a sentence with the sender, fork, kind and reason.
    ignored: dict[str, int] = dataclasses.field(default_factory=collections.Counter)
    rejected: dict[str, int] = dataclasses.field(default_factory=collections.Counter)
    # By "fork, kind, domain": whether an accepted message was rejected when that domain was changed.
    controls: dict[str, bool] = dataclasses.field(default_factory=dict)

    def missing(self, *senders: str) -> list[str]:
        """The kinds that were never accepted from these keys of KINDS, by default from all."""
        return [f"{sender}, {kind}" for sender in senders or KINDS for kind in KINDS[sender]
                if kind not in self.accepted.get(sender, {})]

    def unverified_domains(self) -> list[str]:
        required = {f"{sender.split(', ')[1]}, {kind}, {domain}" for sender, kinds in KINDS.items() for kind in kinds
                    for domain in DOMAINS[kind]}
        return sorted(control for control in required if not self.controls.get(control))

    def faults(self) -> list[str]:
        return [*(f"rejected {count} times: {what}" for what, count in self.rejected.items()),
                *(f"never accepted: {what}" for what in self.missing()),
                *(f"no rejection with a changed domain: {what}" for what in self.unverified_domains())]

    def wrong_signatures(self) -> int:
        return sum(count for what, count in self.rejected.items() if "invalid" in what and "signature" in what)
