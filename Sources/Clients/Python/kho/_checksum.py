"""CRC-32C, which the standard library lacks."""

from __future__ import annotations

import struct
from typing import Final

#: The polynomial of CRC-32C, reflected.
_POLYNOMIAL: Final = 0x82F63B78
_LANE: Final = 1024
_UNIT: Final = 4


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
    if len(data) > _LANE:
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
    """A register and 209 units of 4 bytes that have the checksum of all of the data.

    The polynomial divides x^209 + x^144 + x^54 + x^39 + x^14 + 1, also if x stands for a whole unit. So a unit can be
    dropped if it is added to those 65, 155, 170, 195 and 209 units later. That is done for 65 units at a time.
    """
    step, kept = 65 * _UNIT, 209 * _UNIT
    # Zeros before the data change nothing once the register is 0.
    head = (int.from_bytes(data[:4], "little") ^ register).to_bytes(4, "little")
    data = b"".join((bytes((kept - len(data)) % step), head, data[4:]))
    bits, first = 8 * _UNIT, (1 << 8 * step) - 1
    carry = 0
    for start in range(0, len(data) - kept, step):
        units = int.from_bytes(data[start : start + step], "little") ^ carry & first
        spread = (((units << 14 * bits ^ units) << 25 * bits ^ units) << 15 * bits ^ units) << 90 * bits ^ units
        carry = carry >> 8 * step ^ spread
    return 0, (int.from_bytes(data[-kept:], "little") ^ carry).to_bytes(kept, "little")
