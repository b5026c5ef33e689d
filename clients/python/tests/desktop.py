"""A machine in a temporary directory, on a clock that the test moves."""

from __future__ import annotations

import errno
import json
import os
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path
from typing import Any, ContextManager, Sequence
from unittest import mock

from lic_client import Client, LicenseError
from lic_client._lease import Instant
from lic_client._user import Bases

from .fake_server import BOUND_S, VENDOR, license_file

START_S, DAY_S = 1_800_000_000, 86_400


def local(**terms: Any) -> str:
    return json.dumps(license_file(servers=(), **terms))


def full_disk() -> ContextManager[object]:
    return mock.patch("os.fsync", side_effect=OSError(errno.ENOSPC, "No space left on device"))


class DesktopCase(unittest.TestCase):
    """The user's directories are in `home`, and the machine's in `machine`."""

    def setUp(self) -> None:
        self.cleanups = ExitStack()
        self.addCleanup(self.cleanups.close)
        enter = self.cleanups.enter_context
        self.root = Path(enter(tempfile.TemporaryDirectory())).resolve()
        self.now = Instant(0, START_S)
        bases = Bases(str(self.root / "home"), str(self.root / "machine"))
        enter(mock.patch.dict(os.environ, HOME=bases.of_user, ACME_LICENSE_SERVERS="", LIC_SERVERS=""))
        for variable in [one for one in os.environ if one.lower().endswith("_proxy")]:
            del os.environ[variable]
        enter(mock.patch("lic_client._settings.config_bases", lambda: bases))
        enter(mock.patch("lic_client._store_chain.state_bases", lambda: bases))
        enter(mock.patch("lic_client._store_chain.registered_state_base", lambda: str(self.root / "root")))
        enter(mock.patch.multiple("lic_client._runner", RELEASE_WAIT_S=BOUND_S, STOP_WAIT_S=BOUND_S))

    def write(self, path: str, text: str) -> Path:
        (file := self.root / path).parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, "utf-8")
        return file

    def clock(self) -> Instant:
        return self.now

    def client(self, servers: Sequence[str] = (), ahead_s: float = 0, **options: Any) -> Client:
        def clock() -> Instant:
            return (now := self.clock())._replace(wall=now.wall + ahead_s)

        options = {"vendor": "acme", "local_licenses": True, "timeout": BOUND_S, "tls_only": False, **options}
        with mock.patch("lic_client._client.system_clock", clock), mock.patch("lic_client._runner.system_clock", clock):
            return self.cleanups.enter_context(Client(servers, VENDOR.public, **options))

    def fails(self, code: str, client: Client, feature: str = "compare") -> str:
        """Returns the message."""
        with self.assertRaises(LicenseError) as raised:
            client.seat(feature)
        self.assertEqual(raised.exception.code, code, raised.exception)
        return raised.exception.message
