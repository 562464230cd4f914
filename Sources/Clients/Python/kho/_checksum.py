"""CRC-32C, which the standard library lacks."""

from __future__ import annotations

import functools
import struct
from typing import Final

#: The polynomial of CRC-32C, reflected.
_POLYNOMIAL: Final = 0x82F63B78
_LANE: Final = 1024


def _masks() -> list[int]:
    """For each bit of the register, highest first: the bits of a block that flip it, as a big-endian number."""
    register, lowest = _POLYNOMIAL, []
    for _ in range(8 * _LANE + 32):
        lowest.append("01"[register & 1])
        register = register >> 1 ^ (_POLYNOMIAL if register & 1 else 0)
    first = mask = int("".join(reversed(lowest)), 2)
    # A byte enters with its lowest bit.
    mirror, masks = bytes(int(f"{byte:08b}"[::-1], 2) for byte in range(256)), []
    for bit in range(32):
        masks.append(int.from_bytes(mask.to_bytes(_LANE + 4, "little")[:_LANE].translate(mirror), "little"))
        mask = mask >> 1 ^ (first if _POLYNOMIAL >> bit & 1 else 0)
    return masks[::-1]


_MASKS: Final = _masks()
_COUNTS: Final = struct.Struct("<32H")
#: Turns a count's lowest byte into the binary digit of its parity.
_PARITY: Final = b"01" * 128


def crc32c(data: bytes, checksum: int = 0) -> int:
    """CRC-32C of data, going on from the checksum of what stands before it.

    A CRC is linear, so each of its bits is the parity of some bits of the data. That takes 32 operations on a whole
    block, where a table takes one for each byte.
    """
    register = checksum ^ 0xFFFFFFFF
    if len(data) >= 4 * _LANE:
        register, data = _folded(data, register)
    for start in range(0, len(data), _LANE):
        block = data[start : start + _LANE]
        size = 8 * len(block)
        bits = int.from_bytes(block) ^ int.from_bytes(register.to_bytes(4, "little")) << size >> 32
        # No loop of the interpreter, which would take as long again.
        counts = _COUNTS.pack(*map(int.bit_count, map(bits.__and__, _MASKS)))
        register = int(counts[::2].translate(_PARITY), 2) ^ register >> size
    return register ^ 0xFFFFFFFF


def _folded(data: bytes, register: int) -> tuple[int, bytes]:
    """A register and `_LANE` bytes that have the checksum of all of the data.

    A CRC is linear. So each 32-bit word of a block can be replaced by one that does the same `_LANE` bytes later, and
    added to the word there. The map is a table for each pair of bytes, in and out; `translate` and whole numbers of
    `_LANE` bytes do it for all words of a block at once. Bytes are kept by their place in the word: first, second,
    third, fourth.
    """
    quarter = _LANE // 4
    head = len(data) % _LANE
    register = crc32c(data[:head], register ^ 0xFFFFFFFF) ^ 0xFFFFFFFF
    first = (int.from_bytes(data[head : head + 4], "little") ^ register).to_bytes(4, "little") + data[
        head + 4 : head + _LANE
    ]
    block = first[0::4] + first[1::4] + first[2::4] + first[3::4]
    maps = _fold_maps()
    for start in range(head + _LANE, len(data), _LANE):
        then = data[start : start + _LANE]
        total = int.from_bytes(then[0::4] + then[1::4] + then[2::4] + then[3::4], "little")
        for place, (a, b, c, d) in enumerate(maps):
            part = block[place * quarter : (place + 1) * quarter]
            total ^= int.from_bytes(
                part.translate(a) + part.translate(b) + part.translate(c) + part.translate(d), "little"
            )
        block = total.to_bytes(_LANE, "little")
    last = bytearray(_LANE)
    for place in range(4):
        last[place::4] = block[place * quarter : (place + 1) * quarter]
    return 0, bytes(last)


@functools.cache
def _fold_maps() -> list[tuple[bytes, ...]]:
    """For each byte of a word that is moved on by `_LANE` bytes: what it adds to each byte of the word there."""
    zeros = bytes(_LANE)
    basis = [crc32c(zeros, 1 << bit ^ 0xFFFFFFFF) ^ 0xFFFFFFFF for bit in range(32)]
    maps = []
    for place in range(4):
        moved = [0]
        for bit in range(8):
            moved += [value ^ basis[8 * place + bit] for value in moved]
        maps.append(tuple(bytes(value >> 8 * out & 255 for value in moved) for out in range(4)))
    return maps
