"""The published vectors of the coverage function."""

from __future__ import annotations

import json
import math
import unittest
from pathlib import Path

from lic_client._coverage import Claim, Covered, NotCovered, check_coverage
from lic_client._encoding import Message
from lic_client._entitlements import entitlements_of
from lic_client._tally import Tally, Use
from lic_client._terms import start_ms

VECTORS = Path(__file__).parents[3] / "packages/core/vectors/coverage.json"


def as_in_vectors(coverage: Covered | NotCovered) -> Message:
    if isinstance(coverage, NotCovered):
        return {"isCovered": False, "reason": coverage.reason}
    return {
        "isCovered": True,
        "licenseId": coverage.license_id,
        "licensee": coverage.licensee,
        "vendorData": coverage.vendor_data,
        "expiresAtMs": coverage.expires_at_ms,
        "validUntilMs": None if coverage.valid_until_ms == math.inf else coverage.valid_until_ms,
        "takes": coverage.takes,
        "isShared": coverage.use.share is not None,
    }


class Vectors(unittest.TestCase):
    def test_all_vectors(self) -> None:
        vectors = json.loads(VECTORS.read_text("utf-8"))
        self.assertTrue(vectors)
        for vector in vectors:
            with self.subTest(vector["name"]):
                self.play(vector)

    def play(self, vector: Message) -> None:
        held: dict[int, Use] = {}
        tally = Tally()
        for at, step in enumerate(vector["steps"]):
            if "release" in step:
                tally.count(held.pop(step["release"]), -1)
                continue
            licensed = entitlements_of(step.get("licenses", vector["licenses"]))
            claim = Claim(step["claim"]["kind"], step["claim"].get("request", {}), step["claim"]["answer"])
            coverage = check_coverage(licensed, claim, start_ms(vector["now"]), tally)
            values = as_in_vectors(coverage)
            self.assertEqual({name: values.get(name) for name in step["expect"]}, step["expect"], f"step {at}")
            if isinstance(coverage, Covered) and claim.kind != "renewal":
                held[at] = coverage.use
                tally.count(coverage.use)
