"""Attestations and blocks as one type, over the independent encoding of the protector's API in api/octets.py."""
from dataclasses import dataclass

from api import octets

APPROVED, REPEATED, HALTED, FENCED = "approved", "repeated", 9, 12
ATTESTER_DOMAIN = b"\x01" + bytes(31)


@dataclass(frozen=True)
class Vote:
    """What may be signed once: an attestation (source, target), or a block (source 0, target: the slot)."""
    source: int
    target: int
    root: bytes

    def __str__(self):
        return f"{self.source}->{self.target} {self.root.hex()[:16]}"


def request(head, path, keys, votes, data=None):
    """With `data`, all keys sign that attestation."""
    if path == "/v1/blocks":
        return octets.blocks(octets.Head(*head), keys, [octets.Block(vote.target, vote.root) for vote in votes])
    if data:
        return octets.attestations_with_data(octets.Head(*head), data, ATTESTER_DOMAIN, keys)
    return octets.attestations_with_votes(octets.Head(*head), keys, votes)


def answer(body):
    """The head and the verdicts, with records as Vote."""
    head, verdicts = octets.read_answer(body)
    return head, [one._replace(record=Vote(*(0, *one.record)[-3:])) if one.record else one for one in verdicts]
