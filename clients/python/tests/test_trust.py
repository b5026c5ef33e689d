from __future__ import annotations

import json
import unittest

from lic_client import NotTrusted
from lic_client._encoding import Message
from lic_client._trust import Trust

from .fixtures import CONVERSATIONS

VECTORS: list[Message] = json.loads((CONVERSATIONS / "welcomes.json").read_text("utf-8"))
VALID = next(vector for vector in VECTORS if vector["isTrusted"])


def is_trusted(vector: Message, certificate: str | None = None) -> bool:
    try:
        Trust(vector["vendorKey"]).check(vector["welcome"], vector["nonce"], certificate)
    except NotTrusted:
        return False
    return True


class Welcomes(unittest.TestCase):
    def test_recorded_welcomes(self) -> None:
        for vector in VECTORS:
            with self.subTest(vector["name"]):
                self.assertEqual(is_trusted(vector), vector["isTrusted"])

    def test_a_certificate_must_be_signed(self) -> None:
        self.assertFalse(is_trusted(VALID, "0" * 64))

    def test_one_of_several_vendor_keys_is_enough(self) -> None:
        self.assertTrue(is_trusted({**VALID, "vendorKey": [VALID["welcome"]["server"]["key"], VALID["vendorKey"]]}))

    def test_white_space_that_mail_programs_insert_is_ignored(self) -> None:
        for vector in (one for one in VECTORS if one["isTrusted"]):
            license = "\ufeff" + vector["welcome"]["license"].replace("\n ", "\r\n\u00a0")
            self.assertTrue(is_trusted({**vector, "welcome": {**vector["welcome"], "license": license}}))

    def test_malformed_welcomes(self) -> None:
        for field in ("server", "license", "licenseHash", "signature"):
            for value in (None, [1], "{}", "[" * 5000):
                self.assertFalse(is_trusted({**VALID, "welcome": {**VALID["welcome"], field: value}}))
