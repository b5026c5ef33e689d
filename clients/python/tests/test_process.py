"""What the client costs the program that embeds it."""

from __future__ import annotations

import subprocess
import sys
import unittest
from contextlib import closing
from pathlib import Path

from .fake_server import BOUND_S, VENDOR, FakeServer, license_file

PROGRAM = """
import signal, socket, sys, lic_client
reader, writer = socket.socketpair()
writer.setblocking(False)
signal.set_wakeup_fd(writer.fileno())
client = lic_client.Client(sys.argv[1], sys.argv[2], timeout=float(sys.argv[3]), tls_only=False)
with client, client.seat("compare"):
    assert signal.set_wakeup_fd(-1) == writer.fileno()
print(*sys.modules)
"""
SLOW_MODULES = {"asyncio", "dataclasses", "datetime", "decimal", "logging", "multiprocessing", "pathlib", "random"}


class Process(unittest.TestCase):
    def test_a_seat_loads_no_slow_module_and_leaves_signals_alone(self) -> None:
        with closing(FakeServer(license_file())) as server:
            command = [sys.executable, "-S", "-c", PROGRAM, server.address, VENDOR.public, str(BOUND_S)]
            loaded = subprocess.check_output(command, cwd=Path(__file__).parents[1], text=True).split()
        self.assertEqual(SLOW_MODULES & set(loaded), set())
