"""The Beacon API's encodings of the specification's objects."""
from typing import Any

from eth_consensus_specs.debug import decode, encode

from .forks import Value


def to_json(value: Any) -> Any:
    """Numbers become strings, and bytes hexadecimal."""
    if isinstance(value, dict):
        return {name: to_json(item) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [to_json(item) for item in value]
    if isinstance(value, (bool, str)):
        return value
    if isinstance(value, bytes):
        return "0x" + bytes(value).hex()
    if isinstance(value, int):
        return str(int(value))
    return to_json(encode.encode(value))


def from_json(value: Any, kind: type) -> Value:
    return decode.decode(_with_numbers(value), kind)


def _with_numbers(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _with_numbers(item) for name, item in value.items()}
    if isinstance(value, list):
        return [_with_numbers(item) for item in value]
    if isinstance(value, bool):
        return value
    if not isinstance(value, str):
        raise TypeError(f"the Beacon API requires a string in place of {value}")
    return int(value) if value.isdigit() else value


def from_hex(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))


def join(*parts: bytes) -> bytes:
    """An SSZ container whose fields all have a variable size."""
    offsets, offset = b"", 4 * len(parts)
    for part in parts:
        offsets += offset.to_bytes(4, "little")
        offset += len(part)
    return offsets + b"".join(parts)


def split(data: bytes, count: int) -> list[bytes]:
    """The inverse of join()."""
    offsets = [int.from_bytes(data[4 * index:4 * index + 4], "little") for index in range(count)] + [len(data)]
    return [data[offsets[index]:offsets[index + 1]] for index in range(count)]
