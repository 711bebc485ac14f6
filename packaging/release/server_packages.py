"""The wheel and the npm package that carry the node. Both hold a tree that bundle.py has made self-contained."""

import base64
import hashlib
import json
import platform
import shutil
import stat
import time
import zipfile
from pathlib import Path

from common import COMPRESSION_LEVEL, HERE, commit_time, file_mode, version, write_tarball

PROGRAMS = ("holdfastd", "holdfast")
SUMMARY = "The Holdfast node and command-line tool, for tests and local development"
NPM_ARCHITECTURES = {"x86_64": "x64", "aarch64": "arm64"}


def write_wheel(output: Path, tree: Path, glibc: str) -> None:
    name = f"holdfast_server-{version()}"
    tag = f"py3-none-manylinux_{glibc.replace('.', '_')}_{platform.machine()}"
    scripts = "".join(f"{program} = holdfast_server:_{program}\n" for program in PROGRAMS)
    texts = {
        "holdfast_server/__init__.py": (HERE / "python/__init__.py").read_text(),
        "holdfast_server/py.typed": "",
        f"{name}.dist-info/METADATA": (
            f"Metadata-Version: 2.1\nName: holdfast-server\nVersion: {version()}\nSummary: {SUMMARY}\n"
            "Requires-Python: >=3.15\n"
        ),
        f"{name}.dist-info/WHEEL": f"Wheel-Version: 1.0\nGenerator: holdfast\nRoot-Is-Purelib: false\nTag: {tag}\n",
        f"{name}.dist-info/entry_points.txt": f"[console_scripts]\n{scripts}",
    }
    records = []
    with zipfile.ZipFile(output / f"{name}-{tag}.whl", "w") as wheel:

        def add(path: str, content: bytes, mode: int = 0o644) -> None:
            member = zipfile.ZipInfo(path, time.gmtime(commit_time())[:6])
            member.external_attr = (stat.S_IFREG | mode) << 16
            wheel.writestr(member, content, zipfile.ZIP_DEFLATED, COMPRESSION_LEVEL)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
            records.append(f"{path},sha256={digest},{len(content)}\n")

        for file in sorted(tree.rglob("*")):
            if file.is_file():
                add(f"holdfast_server/{file.relative_to(tree)}", file.read_bytes(), file_mode(file))
        for path, text in texts.items():
            add(path, text.encode())
        record = f"{name}.dist-info/RECORD"
        add(record, "".join([*records, f"{record},,\n"]).encode())


def write_npm_package(output: Path, tree: Path) -> None:
    """Adds the package's own files to `tree`."""
    architecture = NPM_ARCHITECTURES.get(platform.machine(), platform.machine())
    manifest = {
        "name": "@holdfast/server",
        "version": version(),
        "description": SUMMARY,
        "private": True,
        "main": "index.cjs",
        "bin": {program: f"bin/{program}" for program in PROGRAMS},
        "engines": {"node": ">=26"},
        "os": ["linux"],
        "cpu": [architecture],
        "libc": ["glibc"],
    }
    (tree / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
    shutil.copy(HERE / "npm/index.cjs", tree)
    write_tarball(output / f"holdfast-server-{version()}-linux-{architecture}.tgz", tree, "package")
