"""HTTP, TLS and the proxy on the way to the vendor's service."""

from __future__ import annotations

import base64
import itertools
import json
import os
import re
import select
import shutil
import socket
import ssl
import subprocess
from contextlib import closing
from functools import partial
from typing import Any
from unittest import mock

from lic_client import InvalidArgument, Unavailable, host_id
from lic_client._proxy import choose_proxy, parse_proxy
from lic_client._vendor_service import ANSWER_BYTES_MAX, parse_url

from .desktop import DesktopCase
from .fake_service import FakeService, hanging, record, sending
from .test_hosted import SIGN_IN
from .test_local_vectors import cases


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
            self.client(activation=url, timeout=0.1, **options).activate("KEY")
        self.assertEqual(raised.exception.code, "ACTIVATION_UNAVAILABLE")
        return raised.exception.message

    def test_only_a_trusted_certificate_of_the_host_gets_the_key(self) -> None:
        certificate = self.serve_tls()
        self.assertRegex(self.failure("https://vendor.test"), f"self.signed certificate.*{SIGN_IN}")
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

    def site_proxy(self) -> FakeService:
        """Returns a proxy that has the name proxy.test, and that HTTPS_PROXY names."""
        proxy = self.cleanups.enter_context(closing(FakeService()))
        ports = {b"proxy.test": proxy.port, b"vendor.test": self.service.port}
        self.lookups.side_effect = lambda host, *_, **__: [(socket.AF_INET, 0, 0, "", ("127.0.0.1", ports[host]))]
        os.environ.update(SSL_CERT_FILE=self.serve_tls(), HTTPS_PROXY="http://ann:secret@proxy.test:3128")
        return proxy

    def test_the_variables_choose_the_proxy(self) -> None:
        for case in cases("proxies"):
            with self.subTest(case), mock.patch.dict(os.environ, case["environment"]):
                proxy, _, advice = choose_proxy(parse_url(case["url"])[0], None)
                via = None
                if proxy is not None:
                    credentials = proxy._authorization.split()[-1] if proxy._authorization else None
                    via = {"host": proxy._address.host, "port": proxy._address.port, "credentials": credentials}
                self.assertEqual(via, case["via"])
                self.assertEqual(re.findall(r"(\w+) is ignored", advice), [] if via else case["ignored"])

    def test_a_request_without_a_proxy_and_an_answer_says_what_could_help(self) -> None:
        certificate, advice = self.serve_tls(), "If this network requires a proxy, set HTTPS_PROXY."
        self.assertTrue(self.failure("https://vendor.test").endswith(f". {advice}"))
        self.assertNotIn("proxy", self.failure("https://localhost"))
        with mock.patch.dict(os.environ, no_proxy=".test"):
            self.assertNotIn("proxy", self.failure("https://vendor.test"))
        with mock.patch.dict(os.environ, https_proxy="https://ann:hidden@proxy.test"):
            message = self.failure("https://vendor.test")
        self.assertTrue(message.endswith(". https_proxy is ignored: only http:// proxies are supported."), message)
        self.assertNotIn("hidden", message)
        os.environ["SSL_CERT_FILE"], self.service.answer = certificate, sending(b"", 503)
        self.assertNotIn("proxy", self.failure("https://vendor.test"))

    def test_an_odd_password_reaches_the_proxy_and_no_error_log_or_file(self) -> None:
        proxy = self.site_proxy()
        proxy.answer, self.service.answer = sending(b"", 407), sending(b"", 503)
        self.write("home/acme/licenses/activated-L1.k1.json", record().decode())
        for password in ("r@ven22", "100%ven22", "no#ven22", "a/b?:ven22", "ä ven22"):
            os.environ.update(HTTPS_PROXY=f"http://WERK\\ivo:{password}@proxy.test:1", LIC_LOG=str(self.root / "log"))
            with self.client(activation="https://vendor.test") as client, self.assertRaises(Unavailable) as raised:
                client.refresh()
            head = proxy.heads.get_nowait()
            self.assertIn(base64.b64encode(f"WERK\\ivo:{password}".encode()).decode(), head)
            self.assertIn("User-Agent: lic-client", head)
            [attempt] = self.root.glob("**/*.attempt")
            for text in (str(raised.exception), attempt.read_text(), (self.root / "log").read_text()):
                self.assertIn("status 407", text)
                self.assertNotIn("ven22", text)

    def test_the_proxy_of_the_variable_is_tried_first_unless_the_program_is_setuid(self) -> None:
        proxy = self.site_proxy()
        proxy.proxy_status, proxy.tls = 200, self.service.tls
        self.client(activation="https://vendor.test").activate("KEY")
        self.assertEqual((proxy.heads.qsize(), self.service.heads.qsize()), (2, 0))
        with mock.patch("os.getuid", return_value=os.geteuid() + 1):
            self.client(activation="https://vendor.test").activate("KEY")
        self.assertEqual((proxy.heads.qsize(), self.service.heads.qsize()), (2, 1))

    def test_only_the_proxy_of_the_variable_has_a_fallback(self) -> None:
        (proxy := self.site_proxy()).answer = hanging
        with mock.patch("lic_client._vendor_service.SITE_PROXY_S_MAX", 0.05):
            self.client(activation="https://vendor.test").activate("KEY")
        proxy.answer, self.service.answer = sending(b"", 403), sending(b"", 503)
        message = self.failure("https://vendor.test")
        self.assertRegex(message, "through the proxy of HTTPS_PROXY, .* 403.*; directly, it answered with status 503")
        self.assertNotIn("secret", message)
        message = self.failure("https://vendor.test", activation_proxy="proxy.test:1", proxy="vendor.test:2")
        self.assertRegex(message, "can't be used: the proxy http://proxy.test:1: [^;]* 403[^;]*$")
        self.assertRaisesRegex(InvalidArgument, "activation_proxy", self.client, activation_proxy="socks5://proxy.test")

    def test_every_address_of_the_service_and_of_a_proxy_is_tried(self) -> None:
        enter = self.cleanups.enter_context
        refusing = enter(socket.socket())
        refusing.bind(("127.0.0.1", 0))
        # A listener whose queue is full drops packets.
        dropping = enter(socket.create_server(("127.0.0.1", 0), backlog=0))
        enter(socket.socket()).connect(dropping.getsockname())
        self.lookups.return_value[:0] = [(socket.AF_INET, 0, 0, "", one.getsockname()) for one in (dropping, refusing)]
        os.environ["SSL_CERT_FILE"] = self.serve_tls()
        for self.service.proxy_status, proxy in ((None, None), (200, "proxy.test:1")):
            client = self.client(activation="https://vendor.test", proxy=proxy)
            self.assertEqual(client.activate("KEY").license_id, "L1")

    def test_the_lines_of_a_proxy_may_end_in_either_way(self) -> None:
        for ends in itertools.product((b"\r\n", b"\n"), repeat=3):
            near, far = socket.socketpair()
            with near, far:
                far.sendall(b"HTTP/1.1 200 OK%bVia: proxy%b%bserver" % ends)
                far.shutdown(socket.SHUT_WR)
                tunnel = parse_proxy("proxy.test").connect(parse_url("https://vendor.test")[0], lambda _: near)
                self.assertEqual(tunnel.recv(100), b"server")

    def test_a_redirect_names_its_target_without_secrets(self) -> None:
        targets = {"https://ann:pw@new.test/a\x1b?key=KEY": "https://new.test/a", "/b#KEY": f"{self.service.url}/b"}
        for location, target in targets.items():
            self.service.answer = lambda one: one.sendall(f"HTTP/1.1 308 OK\r\nLocation: {location}\r\n\r\n".encode())
            self.assertEqual(self.failure(self.service.url).partition("it redirects to ")[2], f"{target}. {SIGN_IN}")

    def test_a_refresh_reports_the_host_id_if_there_is_one(self) -> None:
        def body() -> Any:
            return json.loads(self.service.heads.get_nowait().partition("\n\n")[2])

        (client := self.client(activation=self.service.url)).activate("KEY")
        cards_vary = body()["cardsVary"]
        client.refresh()
        self.assertEqual(((sent := body())["hostId"], sent["cardsVary"]), (host_id(), cards_vary))
        with mock.patch("lic_client._activations.host_facts", return_value={}):
            client.refresh()
        self.assertEqual(body().keys(), {"token", "vendorKeys"})

    def test_a_dripping_answer_ends_at_the_deadline(self) -> None:
        for beginning in (b"HTTP/1.1 200 OK\r\nName: ", b"HTTP/1.1 200 OK\r\n\r\n"):
            self.service.answer = partial(dripping, beginning)
            with self.subTest(beginning), mock.patch("lic_client._vendor_service.REQUEST_S_MAX", 0.2):
                self.assertIn("did not answer within 0.2 s", self.failure(self.service.url))

    def test_an_answer_may_reach_its_limit(self) -> None:
        self.service.answer = sending(record().ljust(ANSWER_BYTES_MAX + 1))
        self.assertIn(f"exceeds {ANSWER_BYTES_MAX} bytes", self.failure(self.service.url))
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
