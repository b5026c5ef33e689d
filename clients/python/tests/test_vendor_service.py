"""HTTP, TLS and the proxy on the way to the vendor's service."""

from __future__ import annotations

import os
import select
import shutil
import socket
import ssl
import subprocess
from contextlib import closing
from functools import partial
from typing import Any
from unittest import mock

from lic_client import InvalidArgument, Unavailable
from lic_client._vendor_service import ANSWER_BYTES_MAX, parse_url

from .desktop import DesktopCase
from .fake_service import FakeService, record, sending


def dripping(beginning: bytes, client: socket.socket) -> None:
    client.sendall(beginning)
    while not select.select([client], [], [], 0.01)[0]:
        client.sendall(b"x")


class Requests(DesktopCase):
    def setUp(self) -> None:
        super().setUp()
        self.service = self.cleanups.enter_context(closing(FakeService()))
        # Every name and port leads to the service.
        found = [(socket.AF_INET, 0, 0, "", ("127.0.0.1", self.service.port))]
        self.lookups = self.cleanups.enter_context(mock.patch("socket.getaddrinfo", return_value=found))

    def serve_tls(self) -> str:
        """Returns the file of the certificate, which is for vendor.test."""
        if shutil.which("openssl") is None:
            self.skipTest("needs openssl")
        command = "openssl req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=vendor -addext".split()
        subprocess.run([*command, "subjectAltName=DNS:vendor.test"], cwd=self.root, check=True, capture_output=True)
        self.service.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.service.tls.load_cert_chain(self.root / "cert", self.root / "key")
        return str(self.root / "cert")

    def failure(self, url: str, **options: Any) -> str:
        with self.assertRaises(Unavailable) as raised:
            self.client(activation=url, **options).activate("KEY")
        self.assertEqual(raised.exception.code, "ACTIVATION_UNAVAILABLE")
        return raised.exception.message

    def test_only_a_trusted_certificate_of_the_host_gets_the_key(self) -> None:
        certificate = self.serve_tls()
        self.assertRegex(self.failure("https://vendor.test"), "self.signed certificate")
        os.environ["SSL_CERT_FILE"] = certificate
        self.assertIn("Hostname mismatch", self.failure("https://other.test"))
        self.assertTrue(self.service.heads.empty())
        self.assertEqual(self.client(activation="https://vendor.test/clés//").activate("KEY").license_id, "L1")
        self.assertIn("POST /cl%C3%A9s/v1/activate HTTP/1.1\r\nHost: vendor.test\n", self.service.heads.get_nowait())

    def test_only_the_proxy_gets_its_password_and_resolves_the_name(self) -> None:
        os.environ["SSL_CERT_FILE"], self.service.proxy_status = self.serve_tls(), 200
        proxy = "http://ann:p%40ss@proxy.test:3128"
        self.client(activation="https://vendor.test", proxy=proxy).activate("KEY")
        self.assertRegex(self.service.heads.get_nowait(), "(?s)^CONNECT vendor.test:443 .*Basic YW5uOnBAc3M=")
        self.assertNotIn("Basic", self.service.heads.get_nowait())
        self.assertEqual([call.args for call in self.lookups.call_args_list], [(b"proxy.test", 3128)])
        self.service.proxy_status = 407
        self.assertRegex(self.failure("https://vendor.test", proxy=proxy), "http://proxy.test:3128: .* 407")

    def test_a_dripping_answer_ends_at_the_deadline(self) -> None:
        for beginning in (b"HTTP/1.1 200 OK\r\nName: ", b"HTTP/1.1 200 OK\r\n\r\n"):
            self.service.answer = partial(dripping, beginning)
            with self.subTest(beginning), mock.patch("lic_client._vendor_service.REQUEST_S_MAX", 0.2):
                self.assertIn("did not answer within 0.2 s", self.failure(self.service.url))

    def test_an_answer_may_reach_its_limit(self) -> None:
        self.service.answer = sending(record().ljust(ANSWER_BYTES_MAX + 1))
        self.assertIn("more than", self.failure(self.service.url))
        self.service.answer = sending(record().ljust(ANSWER_BYTES_MAX))
        self.client(activation=self.service.url).activate("KEY")
        self.assertEqual(len(self.client(activation=self.service.url).activations()), 1)

    def test_a_broken_answer_is_not_quoted(self) -> None:
        for answer in (b"KEY\r\n", b"", b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nKEY\r\n"):
            self.service.answer = lambda client: client.sendall(answer)
            self.assertNotIn("KEY", self.failure(self.service.url))

    def test_plain_http_is_only_for_loopback(self) -> None:
        for host in ("LOCALHOST", "127.255.0.1:1", "[::1]:65535"):
            self.assertEqual(parse_url(f"http://{host}/a/")[1], "/a")
        for host in ("127.0.0.1.test", "127.0.0.256", "localhost.test", "localhost:0", "localhost@a.test", "[::2]"):
            self.assertRaises(InvalidArgument, parse_url, f"http://{host}")
