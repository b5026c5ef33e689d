"""The process in a hello, and the leader's question which processes have ended."""

from __future__ import annotations

import base64
import hashlib
import io
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import warnings
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from unittest import mock

from lic_client import Client
from lic_client._encoding import Message
from lic_client._own_process import own_process
from lic_client._processes import has_process_ended

from .fake_server import BOUND_S, VENDOR, license_file
from .test_fake_servers import FakeServerCase
from .test_scenarios import SCENARIOS, Player

on_linux = unittest.skipUnless(sys.platform == "linux", "needs /proc")
# Linux has no higher ids than 2**22.
UNUSED_ID = 2**31 - 1
WITHOUT_MAIN_THREAD = """
import ctypes, os, threading
threading.Thread(target=os.read, args=[0, 1]).start()
ctypes.CDLL(None).pthread_exit(None)
"""


def this_machine(host: str) -> str:
    boot_id = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    namespace = os.readlink("/proc/self/ns/pid")
    digest = hashlib.sha256(f"lic-machine-1\n{boot_id}\n{namespace}\n{host}".encode()).digest()
    return base64.urlsafe_b64encode(digest).decode().rstrip("=")


@on_linux
class Processes(unittest.TestCase):
    def start(self, *command: str) -> subprocess.Popen[bytes]:
        """The process runs until its input ends."""
        process = subprocess.Popen(command or ["cat"], stdin=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def test_a_killed_process_has_ended_as_a_zombie_and_once_it_is_reaped(self) -> None:
        process = self.start()
        self.assertFalse(has_process_ended(process.pid))
        process.kill()
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        self.assertTrue(has_process_ended(process.pid))
        process.wait()
        self.assertTrue(has_process_ended(process.pid))

    def test_a_stopped_process_has_not_ended(self) -> None:
        process = self.start()
        process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, process.pid, os.WSTOPPED)
        self.assertFalse(has_process_ended(process.pid))

    def test_a_process_whose_main_thread_has_exited_has_not_ended(self) -> None:
        process = self.start(sys.executable, "-S", "-c", WITHOUT_MAIN_THREAD)
        deadline = time.monotonic() + BOUND_S
        while "State:\tZ" not in Path(f"/proc/{process.pid}/status").read_text():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)
        self.assertFalse(has_process_ended(process.pid))

    def test_a_name_does_not_pass_for_a_state(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            program = Path(directory, "a) Z 1 1 1 1 (")
            program.symlink_to("/bin/sh")
            process = self.start(str(program), "-c", "read line")
            self.assertFalse(has_process_ended(process.pid))
            process.kill()
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
            self.assertTrue(has_process_ended(process.pid))

    def test_a_hidden_process_of_another_user_has_not_ended(self) -> None:
        with mock.patch("os.kill", side_effect=PermissionError):
            self.assertFalse(has_process_ended(UNUSED_ID))

    def test_the_own_id_and_ids_out_of_range_are_never_passed_to_kill(self) -> None:
        with mock.patch("os.kill", side_effect=ProcessLookupError) as kill:
            self.assertEqual(list(filter(has_process_ended, [os.getpid(), 0, -1, -5, 2**31, 2**64])), [])
        kill.assert_not_called()


@on_linux
class Hellos(FakeServerCase):
    def test_each_hello_has_the_process_with_the_present_name_of_the_machine(self) -> None:
        server = self.serve(license_file())
        self.client(server, host="claimed").seat("compare")
        process = {"machine": this_machine(socket.gethostname()), "id": os.getpid()}
        self.assertEqual(server.next("hello")["process"], process)
        with mock.patch("socket.gethostname", lambda: "büro"):
            server.disconnect()
            self.assertEqual(server.next("hello")["process"]["machine"], this_machine("büro"))

    def test_a_forked_child_holds_no_seat_of_its_parent_and_names_itself(self) -> None:
        server = self.serve(license_file(count=2))
        seat = self.client(server).seat("compare")
        parent = server.next("hello")["process"]
        # From 3.12 on, Python warns of a fork in any process that has threads.
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)
            if (child := os.fork()) == 0:
                try:
                    Client(server.address, VENDOR.public, timeout=BOUND_S, tls_only=False).seat("compare")
                    os._exit(0 if seat.ended == "forked" else 1)
                finally:
                    os._exit(2)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertEqual(server.next("hello")["process"], {**parent, "id": child})

    def test_no_process_is_named_in_doubt(self) -> None:
        links = {"/proc/self": str(os.getpid()), "/proc/self/ns/pid": "pid:[1]"}
        doubts: dict[str, Any] = {
            "another namespace's /proc": mock.patch("os.readlink", {**links, "/proc/self": "0"}.get),
            "no namespace": mock.patch("os.readlink", {**links, "/proc/self/ns/pid": ""}.get),
            "no /proc": mock.patch("os.readlink", side_effect=FileNotFoundError),
            "an empty boot id": mock.patch("builtins.open", return_value=io.BytesIO(b"\n")),
            "a hidden boot id": mock.patch("builtins.open", side_effect=PermissionError),
            "another system": mock.patch("sys.platform", "freebsd14"),
        }
        for name, doubt in doubts.items():
            with self.subTest(name), doubt:
                self.assertIsNone(own_process())


@on_linux
class Questions(unittest.TestCase):
    def check_out(self, process: Message | None) -> Player:
        """The leader does not answer the checkout."""
        file = json.loads((SCENARIOS / "sessions.json").read_text("utf-8"))
        cleanups = ExitStack()
        self.addCleanup(cleanups.close)
        player = Player(file["setup"], file["values"], cleanups, process)
        player.do_listen(1, "accept")
        player.do_answer(1, "hello", file["values"]["leader1"])
        player.call_checkout("a", feature="compare")
        player.do_expect({"t": "checkout", "link": 1}, 100)
        return player

    def test_the_answer_names_those_of_the_first_32_processes_that_have_ended(self) -> None:
        player = self.check_out(own_process())
        ids = [os.getpid(), -1, 2**31, *[os.getppid()] * 28, UNUSED_ID, UNUSED_ID - 1]
        for number, asked, ended in ((7, ids, [UNUSED_ID]), (8, [], [])):
            player.do_send(1, {"t": "checkProcesses", "number": number, "ids": asked})
            player.do_expect({"t": "processesEnded", "link": 1, "number": number, "ids": ended}, 0)

    def test_a_question_is_no_answer_to_the_pending_request(self) -> None:
        player = self.check_out(own_process())
        player.do_listen(1, "ignore")
        for number in range(1, 10):
            player.do_wait(1000, [{"t": "result"}])
            player.do_send(1, {"t": "checkProcesses", "number": number, "ids": []})
        player.do_expect({"t": "result", "code": "NO_SERVER"}, 1200)

    def test_a_client_that_has_named_no_process_ignores_the_question(self) -> None:
        player = self.check_out(None)
        player.do_send(1, {"t": "checkProcesses", "number": 1, "ids": [UNUSED_ID]})
        player.do_wait(0, [{"t": "processesEnded"}, {"t": "hangUp"}])

    def test_a_malformed_question_ends_the_connection(self) -> None:
        player = self.check_out(own_process())
        player.do_send(1, {"t": "checkProcesses", "number": 1, "ids": ["1"]})
        player.do_expect({"t": "hangUp", "link": 1}, 0)
