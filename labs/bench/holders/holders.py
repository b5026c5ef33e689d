"""As src/peak-load/fleet-process.ts, with Python clients. src/peak-load/messages.ts describes the messages."""

from __future__ import annotations

import json
import os
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from lic_client import Client, LicenseError, Seat

POLL_S = 0.2
AGAIN_AFTER_S = 1

# Node's channel to a child process carries one JSON text on each line.
channel = socket.socket(fileno=int(os.environ["NODE_CHANNEL_FD"]))
channel.setblocking(True)
sending = threading.Lock()


def send(**event: object) -> None:
    with sending:
        channel.sendall(f"{json.dumps(event)}\n".encode())


def is_confirmed_since(seat: Seat, since_s: float) -> bool:
    """The public API does not show a reconnect, so this reads the time of the session's last confirmation."""
    holding: Any = seat._holding
    return bool(holding.lease._confirmed_at > since_s)


class Holders:
    def __init__(self, task: dict[str, Any]) -> None:
        self._task = task
        self._seats: dict[Seat, Client] = {}
        self._restart_counts()
        sys.addaudithook(self._count_dial)
        threading.Thread(target=self._connect, daemon=True).start()

    def watch(self) -> None:
        self._restart_counts()
        self._away = list(self._seats)
        threading.Thread(target=self._await_return, daemon=True).start()

    def tally(self) -> dict[str, float]:
        return {
            "clients": self._task["clients"],
            "missing": len(self._away),
            "lost": len(self._lost),
            "errors": self._errors,
            "dials": self._dials,
            "longestMs": 1000 * (self._polled_s - self._since_s),
        }

    def _restart_counts(self) -> None:
        self._away: list[Seat] = []
        self._lost: set[Seat] = set()
        self._errors = self._dials = 0
        self._since_s = self._polled_s = time.monotonic()

    def _count_dial(self, event: str, _: object) -> None:
        if event == "socket.connect":
            self._dials += 1

    def _connect(self) -> None:
        first = self._task["first"]
        with ThreadPoolExecutor(self._task["atOnce"]) as pool:
            self._seats = dict(pool.map(self._take_seat, range(first, first + self._task["clients"])))
        send(event="all", have=True, atMs=1000 * time.monotonic())

    def _take_seat(self, number: int) -> tuple[Seat, Client]:
        client = Client(self._task["servers"], self._task["vendorKey"], f"user-{number}", "bench", tls_only=False)
        while True:
            try:
                # A seat's first change is always a loss or its end.
                return client.seat(self._task["feature"], on_change=lambda seat: self._lost.add(seat)), client
            except LicenseError:
                self._errors += 1
                time.sleep(AGAIN_AFTER_S)

    def _await_return(self) -> None:
        while self._away:
            time.sleep(POLL_S)
            self._away = [seat for seat in self._away if not is_confirmed_since(seat, self._since_s)]
            self._polled_s = time.monotonic()
        send(event="all", have=True, atMs=1000 * self._polled_s)


commands = map(json.loads, channel.makefile())
holders = Holders(next(commands)["task"])
send(event="watching")
for command in commands:
    if command["command"] == "watch":
        holders.watch()
        send(event="watching")
    else:
        send(event="tally", tally=holders.tally())
# The parent process has exited. Thousands of goodbyes would only take time.
os._exit(0)
