"""One client while the license of real servers changes. apps/server/e2e/python-reloads.long.test.ts starts them."""

from __future__ import annotations

import json
import os
import subprocess
import unittest
from pathlib import Path

from lic_client import Client, Denied, NotTrusted, Seat

TRIAD = json.loads(os.environ["LIC_TRIAD"])
DIRECTORY = Path(TRIAD["dir"])
BOUND_S = 40
COMPARE = {"name": "compare", "version": "12.0", "reclaim": "disconnect"}


def lic(*args: str | Path) -> None:
    subprocess.run([*TRIAD["lic"], *args], stdout=subprocess.PIPE, check=True)


def sign(id: str, key: str, **feature: object) -> Path:
    first = json.loads((DIRECTORY / "license.json").read_text("utf-8"))
    terms, file = DIRECTORY / f"{id}.json", DIRECTORY / f"{id}.lic"
    same = {name: first[name] for name in ("vendor", "licensee", "servers")}
    terms.write_text(json.dumps({**same, "features": [{**COMPARE, **feature}]}), "utf-8")
    lic("sign", terms, "--id", id, "-k", TRIAD[key], "-o", file)
    return file


def reload(*files: Path) -> None:
    lic("reload", *files, "--dir", DIRECTORY)


class Reloads(unittest.TestCase):
    def client(self) -> Client:
        client = Client(TRIAD["servers"], TRIAD["vendorKeys"], timeout=BOUND_S, tls_only=True)
        self.addCleanup(client.close)
        return client

    def test_rightful_grants_are_accepted_and_no_others(self) -> None:
        client = self.client()
        changed: list[Seat] = []
        held = [client.seat("compare", on_change=changed.append)]

        bigger = sign("bigger", "oldKey", count=5, expiresAt="2098-12-31")
        reload(bigger)
        held.append(client.seat("compare", count=3, on_change=changed.append))
        self.assertEqual(held[-1].license_id, "bigger")

        reload(bigger, sign("add-on", "oldKey", name="merge", count=1))
        with client.seat("merge") as seat:
            self.assertEqual(seat.license_id, "add-on")

        reload(sign("smaller", "oldKey", count=2, expiresAt="2098-12-31"))
        self.assertRaisesRegex(Denied, "NO_SEATS", client.seat, "compare")

        renewed = sign("renewed", "newKey" if TRIAD["hasSeveralKeys"] else "oldKey", count=5, expiresAt="2099-12-31")
        reload(renewed)
        with client.seat("compare") as seat:
            self.assertEqual(str(seat.expires_at), "2100-01-01 00:00:00+00:00")

        if TRIAD["hasSeveralKeys"]:
            reload(sign("own", "customerKey", count=500))
            self.assertRaises(NotTrusted, client.seat, "compare", count=400)
            reload(renewed)

        # The servers still count the four held seats, and no others.
        self.assertEqual(self.client().seat("compare", count=5, count_min=1).count, 1)
        self.assertEqual(([seat.state for seat in held], changed), (["holding", "holding"], []))
