"""Builds the package for pip (PEP 517, PEP 660).

pip downloads any other backend before it builds, and machines next to license servers often reach no registry.
"""

from __future__ import annotations

import base64
import hashlib
import io
import runpy
import sys
import tarfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent
VERSION = runpy.run_path(str(ROOT / "lic_client/_version.py"))["__version__"]
STEM = f"lic_client-{VERSION}"
METADATA = f"""\
Metadata-Version: 2.1
Name: lic-client
Version: {VERSION}
Summary: Floating-license client for lic license servers, with failover, trials and license keys
Keywords: lic,licensing,floating-license,license-client,license-key,trial
License: Apache-2.0
Classifier: Typing :: Typed
Requires-Python: >=3.9
Description-Content-Type: text/markdown

{(ROOT / "README.md").read_text("utf-8")}""".encode()
WHEEL = b"Wheel-Version: 1.0\nGenerator: lic\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
PACKAGE = ("lic_client/*.py", "lic_client/py.typed")


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _write_wheel(wheel_directory, _read(*PACKAGE))


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _write_wheel(wheel_directory, {"lic_client.pth": f"{ROOT}\n".encode()})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    files = {**_read(*PACKAGE, "pyproject.toml", "build_backend.py", "README.md"), **_notices(), "PKG-INFO": METADATA}
    path = Path(sdist_directory, f"{STEM}.tar.gz")
    with tarfile.open(path, "w:gz") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(f"{STEM}/{name}")
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return path.name


def _notices() -> dict[str, bytes]:
    # A source archive has its own copy of the repository's changelog.
    return {**_read("LICENSE"), **(_read("CHANGELOG.md") or _read("CHANGELOG.md", root=ROOT.parent.parent))}


def _read(*patterns: str, root: Path = ROOT) -> dict[str, bytes]:
    paths = sorted(path for pattern in patterns for path in root.glob(pattern))
    return {path.relative_to(root).as_posix(): path.read_bytes() for path in paths}


def _write_wheel(directory: str, package: dict[str, bytes]) -> str:
    about = {"METADATA": METADATA, "WHEEL": WHEEL, **_notices()}
    files = {**package, **{f"{STEM}.dist-info/{name}": content for name, content in about.items()}}
    record = f"{STEM}.dist-info/RECORD"
    rows = "".join(f"{name},sha256={_digest(content)},{len(content)}\n" for name, content in files.items())
    files[record] = f"{rows}{record},,\n".encode()
    path = Path(directory, f"{STEM}-py3-none-any.whl")
    with zipfile.ZipFile(path, "w") as archive:
        for name, content in files.items():
            # Entries have a fixed date, so the same sources give the same wheel.
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return path.name


def _digest(content: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")


if __name__ == "__main__":
    # Writes the files of a release into a directory, and prints their names.
    print(build_wheel(sys.argv[1]), build_sdist(sys.argv[1]), sep="\n")
