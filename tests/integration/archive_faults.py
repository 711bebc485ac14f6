"""Wrong clocks and damaged bytes for the tests of archives."""

import ctypes
import pathlib
import struct

import harness

CLOCK_OFFSET = harness.BUILD / "tests" / "lib" / "libclock_offset.so"
DISK_FAULTS = harness.BUILD / "tests" / "lib" / "libdisk_faults.so"
TRAILER_BYTES = 20
MASK = 2**64 - 1


class Clock:
    """The wall clock of a process that is started with `env` (any program) or `node_env` (holdfastd-next)."""

    def __init__(self) -> None:
        self.path = harness.WORK.new("clock") / "offset"
        self.node_env = {"HOLDFAST_TEST_CLOCK_FILE": str(self.path), "HOLDFAST_TEST_SAME_VERSION": "1"}
        self.env = self.node_env | {"LD_PRELOAD": str(CLOCK_OFFSET), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        self.set(0)

    def set(self, ahead_seconds: float) -> None:
        fresh = self.path.with_suffix(".new")
        fresh.write_text(str(int(ahead_seconds * 1000)))
        fresh.rename(self.path)


def unreadable(path: pathlib.Path) -> dict[str, str]:
    """The environment of a process for which the file lies on a bad sector."""
    return disk_fault(f"read {path.name} EIO")


def disk_fault(rule: str) -> dict[str, str]:
    """The environment of a process with this rule of tests/lib/disk_faults.c."""
    control = harness.WORK.new("faults") / "control"
    control.write_text(f"{rule}\n")
    return {"LD_PRELOAD": str(DISK_FAULTS), "DISK_FAULTS": str(control), "ASAN_OPTIONS": "verify_asan_link_order=0"}


def flipped(data: bytes, offset: int) -> bytes:
    return data[:offset] + bytes([data[offset] ^ 1]) + data[offset + 1 :]


def flip(path: pathlib.Path, offset: int) -> None:
    """Changes one bit in place, so that hard links and open descriptors see it too."""
    with path.open("r+b") as file:
        file.seek(offset)
        byte = file.read(1)
        file.seek(offset)
        file.write(flipped(byte, 0))


class _Hash(ctypes.Structure):
    _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))


def _xxh3(data: bytes, seed: int = 0) -> _Hash:
    function = ctypes.CDLL("libxxhash.so.0").XXH3_128bits_withSeed
    function.restype = _Hash
    return function(data, ctypes.c_size_t(len(data)), ctypes.c_uint64(seed))


def _crc32c(data: bytes) -> bytes:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return struct.pack("<I", crc ^ 0xFFFFFFFF)


def _store(archive: pathlib.Path, name: str, content: bytes) -> None:
    first = _xxh3(name.encode())
    second = _xxh3(content, first.low)
    trailer = b"HFA1" + struct.pack("<QQ", second.low ^ first.high, second.high + first.low & MASK)
    (archive / name).write_bytes(content + trailer)


def damage_before_archiving(
    archive: pathlib.Path, base: pathlib.Path, chunk: pathlib.Path, offset: int, in_transit: bool = False
) -> None:
    """Rewrites a base backup as if the node had sent a changed byte in a file of one chunk, and an archiver had stored
    it unverified. All of the archive's own checksums are valid afterwards. If the byte changed in transit, the
    node's description still has the checksum of the sound file."""
    sound = chunk.read_bytes()[:-TRAILER_BYTES]
    damaged = flipped(sound, offset)
    before, after = _xxh3(sound), _xxh3(damaged)
    _store(archive, f"chunks/{after.high:016x}{after.low:016x}", damaged)
    manifest = bytearray(base.read_bytes()[:-TRAILER_BYTES])
    assert bytes(before) in manifest, "the base backup does not use that chunk"
    manifest = manifest.replace(bytes(before), bytes(after)).replace(_crc32c(sound), _crc32c(damaged))
    # The description follows its length. It ends with its list of files, that list's checksum, and its own.
    end = 4 + struct.unpack_from("<I", manifest)[0]
    if in_transit:
        manifest[:end] = base.read_bytes()[:end]
    manifest[end - 8 : end - 4] = _crc32c(manifest[48 : end - 8])
    manifest[end - 4 : end] = _crc32c(manifest[4 : end - 4])
    _store(archive, str(base.relative_to(archive)), bytes(manifest))
