"""License directories, settings and the trial (docs/reference/local-licenses.md)."""

from __future__ import annotations

import asyncio
import errno
import json
import os
import pickle
import socket
import threading
import time
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest import mock

from lic_client import AsyncClient, InvalidArgument, LicenseError, servers_from
from lic_client._encoding import Message
from lic_client._lease import Instant
from lic_client._triad import OUTAGE_S

from .desktop import START_S, DesktopCase, full_disk, local
from .fake_server import OTHER, FakeServer, borrow_token, license_file

TRIAL = local(id="TRIAL", days=30, count=9)
CONF = "home/acme/license-servers.conf"


class Installing(DesktopCase):
    def test_a_purchase_replaces_the_trial_of_a_running_client_until_it_is_removed(self) -> None:
        client = self.client(servers_from("acme", fallback=[]), vendor=None, trial=TRIAL)
        of_trial = client.seat("compare")
        mail = f"Dear Ann,\r\n{local(id='Köln/1')}\r\nBest regards".encode("utf-16")
        path = asyncio.run(AsyncClient(self.client()).install(mail))
        self.assertEqual(path, str(self.root / "home/acme/licenses/installed-K%C3%B6ln%2F1.lic"))
        bought = client.seat("compare")
        self.assertEqual([one.source for one in client.features()], [("file", path)])
        self.fails("NO_SEATS", client)
        self.fails("NO_SEATS", self.client(servers_from("acme")))
        os.remove(path)
        self.assertEqual((client.seat("compare").license_id, of_trial.holds, bought.holds), ("TRIAL", True, True))

    def test_nothing_is_saved_unless_every_license_is_good(self) -> None:
        client = self.client()
        for code, text in (
            ("LICENSE_INVALID", local()[:-1]),
            ("LICENSE_SIGNATURE", local(signer=OTHER)),
            ("LICENSE_SIGNATURE", local(vendor="globex")),
            ("LICENSE_UNREADABLE", " " * 1_250_000),
            ("EXPIRED", local(expiresAt="2021-01-01")),
        ):
            self.assertRaisesRegex(LicenseError, code, client.install, local(id="GOOD") + text)
        self.assertRaisesRegex(InvalidArgument, '"text"', client.install, Path("a.lic"))
        self.assertRaisesRegex(InvalidArgument, '"vendor"', self.client(trial=TRIAL, vendor=None).install, local())
        without_option = self.client(trial=TRIAL, local_licenses=False)
        self.assertRaisesRegex(LicenseError, "LOCAL_LICENSES_DISABLED", without_option.install, local())
        with full_disk():
            self.assertRaisesRegex(LicenseError, "home.*machine.*STORE_FAILED", client.install, local())
        self.assertRegex(self.fails("SERVERS_NOT_CONFIGURED", client), "ACME_LICENSE_SERVERS.*home/acme/licenses")

    def test_an_older_edition_does_not_replace_a_renewal(self) -> None:
        client = self.client()
        for year in (2021, 2023, 2022):
            client.install(local(issued_at=f"{year}-01-01T00:00:00Z", vendorData=str(year)))
        self.assertEqual(client.seat("compare").vendor_data, "2023")

    def test_a_license_outlasts_an_outage_of_its_disk(self) -> None:
        self.write("machine/acme/licenses/a.lic", local())
        client = self.client()
        with mock.patch("os.path.getsize", side_effect=OSError(errno.ESTALE, "Stale file handle")):
            self.assertTrue(client.seat("compare").holds)


class Paths(DesktopCase):
    def test_a_path_keeps_its_commas_and_hash_signs(self) -> None:
        path = str(self.write("Example, Inc/C# tools/a.lic", local(count=9)))
        os.environ["ACME_LICENSE_SERVERS"] = f'/missing; "{path}" # bought in May'
        for servers in ([""], [path], list(servers_from("acme"))):
            self.assertEqual(self.client(servers).seat("compare").source.path, path)

    def test_a_settings_file_names_files_beside_it_and_in_the_home(self) -> None:
        path = str(self.write("home/acme/seat.lic", local(count=9)))
        for entry in ("seat.lic", "./seat.lic", "~/acme/seat.lic"):
            self.write(CONF, entry)
            self.assertEqual(self.client().seat("compare").source.path, path)

    def test_a_malformed_setting_stops_only_a_client_that_has_nothing_before_it(self) -> None:
        os.environ["LIC_SERVERS"] = "127.0.0.1:99999"
        self.assertIn("LIC_SERVERS", self.fails("ADDRESS_INVALID", self.client(trial=TRIAL)))
        os.environ["ACME_LICENSE_SERVERS"] = "127.0.0.1:99999"
        self.assertRaisesRegex(InvalidArgument, "ACME_LICENSE_SERVERS", self.client)
        self.write("home/acme/licenses/a.lic", local())
        self.assertTrue(self.client().seat("compare").holds)


class Servers(DesktopCase):
    def clock(self) -> Instant:
        passed_s = time.monotonic() + self.now.monotonic
        return Instant(passed_s, START_S + passed_s)

    def server(self, **terms: Any) -> FakeServer:
        file = license_file({"name": "render", "metered": "once"}, **terms)
        return self.cleanups.enter_context(closing(FakeServer(file)))

    def test_a_server_of_another_vendor_hides_no_setting_and_is_then_left_alone(self) -> None:
        foreign, own = self.server(vendor="globex", signer=OTHER), self.server(count=9)
        os.environ["LIC_SERVERS"] = foreign.address
        self.write(CONF, own.address)
        client = self.client(pickle.loads(pickle.dumps(servers_from("acme"))), vendor=None)
        self.assertEqual([client.consume("render").count, client.seat("compare").count], [1, 1])
        self.assertEqual(len(foreign.connections), 1)
        foreign.files, self.now = (license_file(id="NEW"),), Instant(OUTAGE_S, 0)
        self.assertEqual(client.seat("compare").license_id, "NEW")
        client.close()
        for server in (foreign, own):
            server.next("goodbye")

    def test_a_return_asks_servers_that_have_just_failed_last(self) -> None:
        foreign, own = self.server(vendor="globex", signer=OTHER), self.server()
        os.environ.update(ACME_LICENSE_SERVERS=foreign.address, LIC_SERVERS=own.address)
        client = self.client(host="desk")
        client.consume("render")
        self.now = Instant(OUTAGE_S / 2, START_S)
        token = borrow_token("b" * 22, START_S, {"countMax": 1})
        client.return_borrow(self.write("compare.borrow", json.dumps({"token": token, "markMs": 0})))
        self.assertEqual((own.next("return")["borrow"], len(foreign.connections)), ("b" * 22, 1))

    def test_only_another_vendor_lets_the_trial_start_which_then_outlasts_an_outage(self) -> None:
        port = self.cleanups.enter_context(socket.socket())
        port.bind(("127.0.0.1", 0))
        os.environ["LIC_SERVERS"] = f"127.0.0.1:{port.getsockname()[1]}"
        offline = self.client(trial=TRIAL, timeout=0.1)
        self.assertIn("come from LIC_SERVERS", self.fails("NO_SERVER", offline))
        os.environ["LIC_SERVERS"] = self.server(signer=OTHER).address
        self.fails("SERVER_NOT_TRUSTED", self.client(trial=TRIAL))
        os.environ["LIC_SERVERS"] = self.server(vendor="globex", signer=OTHER).address
        for client in (self.client(trial=TRIAL), offline):
            self.assertEqual(client.seat("compare").license_id, "TRIAL")
        self.write(CONF, os.environ["LIC_SERVERS"])
        self.fails("SERVER_NOT_TRUSTED", self.client(trial=TRIAL))

    def test_fallback_servers_come_after_another_vendor_unless_the_program_has_changed_the_list(self) -> None:
        os.environ["LIC_SERVERS"] = self.server(vendor="globex", signer=OTHER).address
        servers = servers_from("acme", fallback=[self.server(id="FALLBACK").address])
        self.assertEqual(self.client(servers, trial=TRIAL).seat("compare").license_id, "FALLBACK")
        servers[0] = self.server(id="OWN").address
        self.assertEqual(self.client(servers).seat("compare").license_id, "OWN")

    def test_units_that_a_server_may_have_counted_are_not_asked_of_the_next(self) -> None:
        first, second = self.server(), self.server()
        os.environ.update(ACME_LICENSE_SERVERS=first.address, LIC_SERVERS=second.address)
        first.handlers["consume"] = lambda _: {"t": "error", "code": "INTERNAL", "message": "", "retryable": False}
        self.assertRaisesRegex(LicenseError, "INTERNAL", self.client().consume, "render")
        self.assertEqual(second.connections, [])

    def test_a_session_that_is_given_up_leaves_its_connection_and_late_notices_behind(self) -> None:
        server = self.server()
        client = self.client([server.address], timeout=3600)

        def stay_silent_for_a_lease(_: Message) -> Message:
            server.handlers.clear()
            self.now = Instant(61, 0)
            return {"t": "unknown", "id": 0}

        server.handlers["checkout"] = stay_silent_for_a_lease
        server.in_welcome = {"settings": {"repeatAfterMs": 3_600_000, "leaseMs": 60_000}}
        self.assertEqual((client.seat("compare").holds, len(server.connections)), (True, 2))

    def test_a_license_directory_that_hangs_does_not_hide_the_servers(self) -> None:
        client, may_answer = self.client([self.server().address]), threading.Event()
        self.cleanups.callback(may_answer.set)
        with mock.patch("lic_client._route.SCAN_WAIT_S", 0), mock.patch("os.listdir", lambda _: may_answer.wait()):
            self.assertTrue(client.seat("compare").holds)
