# SPDX-License-Identifier: BSD-2-Clause
"""Writes zips byte by byte, also those that no tool would write."""
import struct
import zlib
from collections.abc import Iterable
from dataclasses import dataclass

DOS, UNIX = 0, 3
STORED, DEFLATED = 0, 8
ENCRYPTED, DESCRIPTOR = 1, 8
DATE = (2020 - 1980) << 9 | 2 << 5 | 3  # 2020-02-03
FIRST_DATE = 1 << 5 | 1  # 1980-01-01


@dataclass
class Item:
    """An entry. The fields that may be None replace what its content would give."""
    name: str | bytes
    data: bytes = b''
    method: int = DEFLATED
    flags: int = 0
    system: int = UNIX
    mode: int = 0o100644
    comment: bytes = b''
    date: int = DATE
    extra: bytes = b''  # of the central directory
    size: int | None = None
    crc: int | None = None
    packed: bytes | None = None
    local_name: bytes | None = None
    offset: int | None = None  # with it, the entry has no bytes of its own


def deflate(data: bytes) -> bytes:
    packer = zlib.compressobj(1, wbits=-15)
    return packer.compress(data) + packer.flush()


def ntfs_time(ms: int) -> bytes:
    """The extra field that jsl-client and 7-Zip write."""
    ticks = (ms + 11_644_473_600_000) * 10_000
    return struct.pack('<HHIHHQQQ', 10, 32, 0, 1, 24, ticks, ticks, ticks)


def unix_time(seconds: int) -> bytes:
    """The extra field that Info-ZIP writes."""
    return struct.pack('<2sHBi', b'UT', 5, 1, seconds)


def zeros(name: str, megabytes: int) -> Item:
    """So many zeros, without the time to compress them all."""
    packer = zlib.compressobj(wbits=-15)
    block = bytes(1 << 20)
    piece = packer.compress(block) + packer.flush(zlib.Z_FULL_FLUSH)
    crc = 0
    for _ in range(megabytes):
        crc = zlib.crc32(block, crc)
    return Item(name, size=megabytes << 20, crc=crc, packed=piece * megabytes + packer.flush())


def records(item: Item, offset: int, zip64: bool) -> tuple[bytes, bytes]:
    """The local header with the content, and the entry of the central directory."""
    name = item.name.encode() if isinstance(item.name, str) else item.name
    local_name = item.local_name or name
    packed = item.packed or (deflate(item.data) if item.method == DEFLATED else item.data)
    crc = zlib.crc32(item.data) if item.crc is None else item.crc
    size = len(item.data) if item.size is None else item.size
    place = offset if item.offset is None else item.offset
    common = struct.pack('<HHHHH', 20, item.flags, item.method, 0, item.date)
    sizes = struct.pack('<III', crc, len(packed), min(size, 0xffffffff))
    late = item.flags & DESCRIPTOR
    local = (b'PK\3\4' + common + (bytes(12) if late else sizes) +
             struct.pack('<HH', len(local_name), 0) + local_name + packed +
             (b'PK\7\10' + sizes if late else b''))
    extra = item.extra
    if zip64:
        extra += struct.pack('<HHQQQ', 1, 24, size, len(packed), place)
        sizes, place = struct.pack('<III', crc, 0xffffffff, 0xffffffff), 0xffffffff
    central = (b'PK\1\2' + bytes([20, item.system]) + common + sizes +
               struct.pack('<HHHHHII', len(name), len(extra), len(item.comment), 0, 0,
                           item.mode << 16, place) + name + extra + item.comment)
    return local if item.offset is None else b'', central


def pack(items: Iterable[Item], zip64: bool = False, comment: bytes = b'') -> bytes:
    body, directory, n = bytearray(), bytearray(), 0
    for item in items:
        local, central = records(item, len(body), zip64)
        body += local
        directory += central
        n += 1
    numbers = struct.pack('<HHII', n & 0xffff, n & 0xffff, len(directory), len(body))
    end = b''
    if zip64:
        end = (b'PK\6\6' + struct.pack('<QHHIIQQQQ', 44, 45, 45, 0, 0, n, n, len(directory),
                                       len(body)) +
               b'PK\6\7' + struct.pack('<IQI', 0, len(body) + len(directory), 1))
        numbers = b'\xff' * 12
    return (bytes(body + directory) + end + b'PK\5\6' + bytes(4) + numbers +
            struct.pack('<H', len(comment)) + comment)
