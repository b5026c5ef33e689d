"""Seeded properties of the parsers for what comes from the customer's machine and network."""

from __future__ import annotations

import base64
import json
import re
import socket
import unittest
from contextlib import suppress
from hashlib import sha256
from itertools import islice
from random import Random
from typing import Iterator
from urllib.parse import quote

from lic_client import Denied, InvalidArgument, LicenseError
from lic_client._addresses import Address, is_path, parse_address, parse_addresses, parse_setting
from lic_client._entitlements import entitlements_of
from lic_client._license_texts import FILE_LICENSES_MAX, LicenseChecks, Usable
from lic_client._local_decision import decide
from lic_client._local_store import format_store, parse_store
from lic_client._local_time import read_clock, stored_times
from lic_client._proxy import ANSWER_BYTES_MAX, parse_proxy
from lic_client._trust import Trust

from .fake_server import VENDOR, license_file

RUNS = 1000
SIGNS = [*'#,;:@/\\."[]% \t\r\n\0äß٣\udc80', "", "..", "://", "%0d%0a", "0", "65536", "a" * 300]
VALUES = [*'null true [] {} "" "x" "1.x" "11" "\\ud800" 0 -1 2 0.5 1e15 1e999 NaN -Infinity'.split(), str(2**53 - 1)]
SERVER, OK = Address("tls", "lic1", 7411), b"HTTP/1.1 200 OK\r\nVia: a\r\n\r\n"
NOW_MS = 1_800_000_000_000
LICENSE = {
    "id": "T-1",
    "issuedAt": "2026-01-01",
    "features": [{"name": "compare", "version": "12.0", "count": 3, "days": 30}],
}
HOLDER = {"user": "ann", "host": "a", "seenMs": 1, "seats": [{"feature": "compare", "version": "12.0", "count": 1}]}
TIMES = {"firstUseMs": NOW_MS, "markMs": NOW_MS, "usedMs": 1, "endedMs": 1, "jumpMs": 1}
RECORDS = {"other": 1, "acme T-1": TIMES, "shared:acme T-1": {**TIMES, "floorMs": 1, "holders": {"a": HOLDER}}}


def mutations(text: str, places: str, replacements: list[str]) -> Iterator[str]:
    """The text with one to three matches of `places` replaced."""
    seeded = Random(1)
    for _ in range(RUNS):
        pieces = re.split(f"(?s)({places})", text)
        for _ in range(seeded.randint(1, 3)):
            pieces[seeded.randrange(1, len(pieces), 2)] = seeded.choice(replacements)
        yield "".join(pieces)


def tunnel(url: str, answer: bytes) -> tuple[Address, bytes, bytes]:
    """What was dialed, the request, and the bytes that are left for TLS."""
    near, far = socket.socketpair()
    dialed = []

    def dial(address: Address) -> socket.socket:
        dialed.append(address)
        return near

    with near, far:
        far.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4 * ANSWER_BYTES_MAX)
        far.sendall(answer)
        far.shutdown(socket.SHUT_WR)
        parse_proxy(url).connect(SERVER, dial)
        return dialed[0], far.recv(65_536), near.recv(65_536)


class Settings(unittest.TestCase):
    def test_any_text_gives_paths_as_written_and_addresses_that_can_be_written_again(self) -> None:
        for text in mutations('"/opt/my licenses"; 7411@a:2@b tls://[::1]:1 # c\nC:\\a.lic', ".", SIGNS):
            for path in filter(is_path, parse_setting(text)):
                self.assertIn(path, text)
                self.assertNotRegex(path, "[\r\n]" if f'"{path}"' in text or '"' in path else "[#,;\r\n]")
            addresses = []
            with suppress(InvalidArgument):
                addresses = parse_addresses(parse_setting(text))
            self.assertEqual([parse_address(str(one)) for one in addresses], addresses)


class LicenseTexts(unittest.TestCase):
    checks = LicenseChecks(Trust(VENDOR.public), tls_only=True, accepts_local=True)

    def test_a_changed_mail_gives_the_signed_license_or_a_refusal(self) -> None:
        file, outcomes = license_file(servers=(), vendorData='}"{'), set()
        mail = f"Dear {{name}},\n{json.dumps(file, indent=4)}\nBest regards"
        for text in islice(mutations(mail, ".", [*SIGNS, "{", "}", "\xa0"]), RUNS // 4):
            for one in self.checks.of(text, "mail"):
                outcomes.add(one.file == file if isinstance(one, Usable) else one.code)
        self.assertEqual(outcomes, {True, "LICENSE_INVALID", "LICENSE_SIGNATURE"})

    def test_each_license_in_a_file_may_have_its_own_encoding(self) -> None:
        file = license_file(servers=(), vendorData="„Ángel Weiß“")
        text, greeting = json.dumps(file, ensure_ascii=False), "\nGrüße\n".encode("cp1252")
        for content, count in (
            (text.encode() + greeting + text.encode("cp1252"), 2),
            (greeting + text.replace("{", "{\xa0").encode(), 1),
        ):
            self.assertEqual([getattr(one, "file", one) for one in self.checks.of(content, "mail")], [file] * count)

    def test_too_many_licenses_are_one_error(self) -> None:
        counts = [len(self.checks.of('{"a":1}' * (FILE_LICENSES_MAX + more), "file")) for more in (0, 1)]
        self.assertEqual(counts, [FILE_LICENSES_MAX, 1])


class Stores(unittest.TestCase):
    def test_every_truncation_and_changed_byte_is_refused(self) -> None:
        content = format_store(RECORDS)
        for at in range(1, len(content)):
            for damaged in (content[:at], content[:at] + bytes([content[at] ^ 1]) + content[at + 1 :]):
                self.assertRaisesRegex(LicenseError, "LICENSE_STORE_INVALID", parse_store, damaged, "acme T-1", "")

    def test_what_is_accepted_can_be_counted_and_is_written_back_as_json(self) -> None:
        accepted = 0
        for body in mutations(json.dumps(RECORDS), r'(?<=: )(?:\d+|"[^"]*")', VALUES):
            content = f"lic-license-store 1 {sha256(body.encode()).hexdigest()}\n{body}".encode()
            try:
                records = parse_store(content, "acme T-1", "")
            except LicenseError as error:
                self.assertEqual(error.code, "LICENSE_STORE_INVALID")
                continue
            accepted += 1
            self.assertEqual(json.loads(format_store(records).partition(b"\n")[2], parse_constant=self.fail), records)
            shared = records["shared:acme T-1"]
            time = read_clock(LICENSE, NOW_MS, None, stored_times(LICENSE, shared, records["acme T-1"]))
            parse_store(format_store({"shared:acme T-1": {**shared, **time.record.fields}}), "acme T-1", "")
            licensed = entitlements_of([LICENSE], time.first_use_ms)
            with suppress(Denied):
                request = {"feature": "compare", "count": 5, "countMin": 1}
                [one] = decide(licensed, [*shared["holders"].values()], time.at_ms, [request])
                self.assertIn(one.seats, (1, 2, 3), body)
        self.assertGreater(accepted, RUNS / 20)


class Proxies(unittest.TestCase):
    def test_any_credentials_arrive_unchanged(self) -> None:
        seeded = Random(1)
        for length in range(100):
            password = seeded.randbytes(length)
            _, request, _ = tunnel(f"http://ann:{quote(password, safe='')}@proxy", OK)
            self.assertIn(b" Basic " + base64.b64encode(b"ann:" + password) + b"\r\n", request)

    def test_a_url_is_refused_without_its_password_or_names_a_host(self) -> None:
        for url in mutations("http://ann:secret@proxy.example.com:3128/", ".", SIGNS):
            try:
                dialed, request, _ = tunnel(url, OK)
            except InvalidArgument as error:
                self.assertNotIn("secret", str(error))
                continue
            self.assertNotRegex(dialed.host, r"^$|[^\w.-]|\.\.|\w{64}")
            self.assertRegex(
                request,
                rb"\ACONNECT \S+ \S+\r\nHost: \S+\r\nUser-Agent: \S+\r\n(Proxy-Authorization: Basic \S+\r\n)?\r\n\Z",
            )

    def test_only_a_whole_answer_of_success_opens_the_tunnel(self) -> None:
        for answer in mutations(OK.decode(), ".", SIGNS):
            with suppress(OSError):
                _, _, left = tunnel("http://proxy", answer.encode(errors="surrogateescape") + b"TLS")
                self.assertRegex(answer, r"(?sa)\AHTTP/1\.\d 2\d\d(?!\d).*\n\r?\n")
                self.assertTrue(left.endswith(b"TLS"))
        endless = OK.replace(b"Via", b"a" * ANSWER_BYTES_MAX)
        self.assertRaisesRegex(OSError, "does not respond like", tunnel, "http://proxy", endless)
