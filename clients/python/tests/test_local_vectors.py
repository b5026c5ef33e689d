"""The vectors for license files that all clients share (packages/core/vectors/README.md)."""

from __future__ import annotations

import base64
import json
import re
import unittest
from functools import partial
from pathlib import Path
from typing import Callable
from unittest import mock

from lic_client import InvalidArgument, LicenseError
from lic_client._addresses import is_path, parse_addresses, parse_setting
from lic_client._encoding import Message, given
from lic_client._entitlements import entitlements_of
from lic_client._host_ids import host_id_of, is_host
from lic_client._license_texts import LicenseChecks, Usable
from lic_client._local_decision import decide
from lic_client._local_store import parse_store
from lic_client._local_time import read_clock, stored_times
from lic_client._trust import Trust

VECTORS = Path(__file__).parents[3] / "packages/core/vectors"


def cases(name: str) -> list[Message]:
    return list(json.loads((VECTORS / f"{name}.json").read_text("utf-8")))


class Vectors(unittest.TestCase):
    def check(self, all_cases: list[Message], result_of: Callable[[Message], Message]) -> None:
        self.assertTrue(all_cases)
        for case in all_cases:
            try:
                result = result_of(case)
            except LicenseError as error:
                result = {"code": "ADDRESS_INVALID" if isinstance(error, InvalidArgument) else error.code}
            self.assertEqual(result, case["expect"], case)

    def test_settings(self) -> None:
        def split(case: Message) -> Message:
            entries = parse_setting(case["text"])
            return {"addresses": list(map(str, parse_addresses(entries))), "paths": list(filter(is_path, entries))}

        # The vectors have the paths as they are written.
        with mock.patch("lic_client._addresses._located", lambda path, _: path):
            self.check(cases("settings"), split)

    def test_license_texts(self) -> None:
        def verdict(one: Usable | LicenseError) -> Message:
            if isinstance(one, Usable):
                return {"id": one.file["id"], "licensee": one.file["licensee"]}
            line = re.search(r"broken in line (\d+)", one.message)
            return given(code=one.code, line=line and int(line[1]))

        for case in cases("license-texts"):
            with self.subTest(case["name"]):
                checks = LicenseChecks(Trust(case["vendorKey"]), tls_only=True, accepts_local=True)
                self.assertEqual(list(map(verdict, checks.of(base64.b64decode(case["base64"]), ""))), case["expect"])

    def test_host_ids(self) -> None:
        for case in cases("host-ids"):
            self.assertEqual(host_id_of(case["facts"]), case["hostId"])
            self.assertEqual({one: is_host(one, case["facts"]) for one in case["isHost"]}, case["isHost"])

    def test_stores(self) -> None:
        def parse(case: Message) -> Message:
            records = parse_store(case["text"].encode(), "acme T-1", "store")
            return given(shared=records.get("shared:acme T-1"), ledger=records.get("acme T-1"))

        self.check(cases("local-stores"), parse)

    def test_time(self) -> None:
        def read(case: Message) -> Message:
            file = {"id": "T-1", "issuedAt": "2026-01-01", **case}
            own, shared, ledger = (case.get(name, {}) for name in ("own", "shared", "ledger"))
            time = read_clock(file, case["wallMs"], stored_times(file, own, {}), stored_times(file, shared, ledger))
            return {**dict(zip(("atMs", "firstUseMs", "isSetBack"), time)), "record": time.record.fields}

        self.check(cases("local-time"), read)

    def test_decisions(self) -> None:
        def checkout(case: Message, holders: list[Message], step: Message) -> Message:
            holders.append({**step, "seats": []})
            licensed, seats = entitlements_of([{"id": "T-1", **case}], case["firstUseMs"]), []
            for one in decide(licensed, holders, case["atMs"], step["requests"]):
                holders[-1]["seats"].append(one.stored)
                expiry_ms = one.source.pool.last_part.expires_at_ms
                seat = given(
                    version=one.source.version,
                    count=one.seats,
                    pool=one.stored,
                    inGrace=case["atMs"] >= expiry_ms,
                    vendorData=one.source.pool.terms.get("vendorData"),
                    expiresAtMs=expiry_ms if expiry_ms < float("inf") else None,
                )
                seats.append(seat)
            return {"seats": seats}

        for case in cases("local-decisions"):
            self.check(case["steps"], partial(checkout, case, []))
