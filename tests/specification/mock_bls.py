"""The insecure signature scheme of virtual time (tests/world/bls/insecure_blst.cpp), for the specification.

A point is its discrete logarithm. The specification still computes every signing root and chooses every key.
"""
import functools
import hashlib
from collections.abc import Iterable

from eth_consensus_specs.utils import bls

ORDER = 0x73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001
GENERATOR = 0x082efa98ec4e6c892409382229bf31d013198a2e03707344243f6a8885a308d3
TAG = b"BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_"
COMPRESSED, INFINITY, SIGN = 0x80, 0x40, 0x20
KEY_BYTES, SIGNATURE_BYTES = 48, 96
WORD = 2**64


def compress(point: int, size: int) -> bytes:
    point %= ORDER
    if not point:
        return bytes([COMPRESSED | INFINITY]) + bytes(size - 1)
    magnitude = min(point, ORDER - point)
    encoded, checksum = bytearray(), size
    while len(encoded) < size - 32:
        for index in range(4):
            product = (checksum ^ (magnitude // WORD**index % WORD)) * 0x9e3779b97f4a7c15 % WORD
            checksum = (product << 29 | product >> 35) % WORD
        encoded += checksum.to_bytes(8, "little")
    encoded[0] = encoded[0] & 0x0f | COMPRESSED | (SIGN if magnitude != point else 0)
    return bytes(encoded) + magnitude.to_bytes(32, "big")


@functools.lru_cache(maxsize=1024)
def uncompress(encoded: bytes) -> int:
    magnitude = int.from_bytes(encoded[-32:], "big")
    point = -magnitude if encoded[0] & SIGN else magnitude
    assert compress(point, len(encoded)) == encoded, "not a point"
    return point


def total(points: Iterable[bytes]) -> int:
    return sum(uncompress(bytes(point)) for point in points)


def hash_to_point(message: bytes) -> int:
    return int.from_bytes(hashlib.sha256(TAG + bytes(message)).digest(), "little")


def verify(keys: Iterable[bytes], message: bytes, signature: bytes) -> bool:
    key = total(keys) % ORDER
    return key != 0 and (key * hash_to_point(message) - GENERATOR * total([signature])) % ORDER == 0


def install() -> None:
    """Replaces the specification's BLS functions, for the whole process."""
    unless_disabled = bls.only_with_bls(alt_return=True)
    bls.Verify = unless_disabled(lambda key, message, signature: verify([key], message, signature))
    bls.FastAggregateVerify = unless_disabled(verify)
    bls.Aggregate = lambda signatures: compress(total(signatures), SIGNATURE_BYTES)
    bls.AggregatePKs = lambda keys: compress(total(keys), KEY_BYTES)
    bls.Sign = lambda secret, message: compress(secret * hash_to_point(message), SIGNATURE_BYTES)
    bls.SkToPk = lambda secret: compress(secret * GENERATOR, KEY_BYTES)
