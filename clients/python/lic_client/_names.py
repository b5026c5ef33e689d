"""Finds the IP addresses of hosts, and remembers them for the time when the resolver is slow or down (RFC 8767)."""

from __future__ import annotations

import socket
import threading
import time
from contextlib import closing, suppress
from typing import Any, Callable, Iterable, List, Tuple

from ._addresses import Address
from ._fork_guard import ForkGuard
from ._link import LOOKUP_S_MAX
from ._threads import start_thread

# How long a lookup is waited for if the name has a previous answer.
WAIT_S = 0.2
ADVICE = "check this machine's name servers"

# Address families, each with an argument for `connect`.
Targets = List[Tuple[int, Any]]


class _Lookup:
    def __init__(self) -> None:
        self.began_at = time.monotonic()
        self.done = threading.Event()
        self.failure: str | None = None


class Names:
    """Any thread may use it. Dials to one address share a lookup, since a lookup can't be cancelled."""

    def __init__(self, guard: ForkGuard) -> None:
        self._guard = guard
        self._lock = threading.Lock()
        self._running: dict[Address, _Lookup] = {}
        self._answers: dict[Address, Targets] = {}

    def targets_of(self, address: Address, on_waiting: Callable[[], object], left_s: float = LOOKUP_S_MAX) -> Targets:
        """Blocks, and calls `on_waiting` first if that may take long. Raises an OSError that names the resolver."""
        if _is_numeric(address.host):
            return self._resolve(address)
        lookup = self._look_up(address)
        if address in self._answers:
            lookup.done.wait(max(0, lookup.began_at + WAIT_S - time.monotonic()))
        else:
            on_waiting()
            lookup.done.wait(left_s := min(left_s, LOOKUP_S_MAX))
        if targets := self._answers.get(address):
            return targets
        raise OSError(0, lookup.failure or f"the DNS resolver did not answer within {left_s:.0f} s; {ADVICE}")

    def prefetch(self, addresses: Iterable[Address]) -> None:
        """Looks up, in the background, the names that a failover may need. Never raises."""
        unknown = [one for one in addresses if one not in self._answers and not _is_numeric(one.host)]
        if unknown:
            with suppress(OSError):
                start_thread("lic-prefetch", lambda: self._look_up_all(unknown))

    def _look_up_all(self, addresses: list[Address]) -> None:
        # Programs often fork right after a checkout, and the child must not inherit a lock of the resolver.
        with suppress(OSError, MemoryError), closing(ForkGuard()) as guard:
            for address in addresses:
                with guard.lock:
                    lookup = self._look_up(address)
                    lookup.done.wait(WAIT_S)
                lookup.done.wait(LOOKUP_S_MAX)

    def _look_up(self, address: Address) -> _Lookup:
        with self._lock:
            if (lookup := self._running.get(address)) is None:
                lookup = started = _Lookup()
                start_thread("lic-lookup", lambda: self._ask(address, started))
                self._running[address] = lookup
            return lookup

    def _ask(self, address: Address, lookup: _Lookup) -> None:
        try:
            self._answers[address] = self._resolve(address)
        except Exception as error:
            if isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
                # This is an answer, not a failure: the name no longer exists.
                self._answers.pop(address, None)
                lookup.failure = "the name does not resolve: no such host"
            else:
                lookup.failure = f"the DNS resolver failed to look up the name ({error}); {ADVICE}"
        finally:
            with self._lock:
                del self._running[address]
            lookup.done.set()

    def _resolve(self, address: Address) -> Targets:
        with self._guard.lock:
            # The first use imports the codec.
            host = address.host.encode("idna")
        return [(one[0], one[4]) for one in socket.getaddrinfo(host, address.port, type=socket.SOCK_STREAM)]


def _is_numeric(host: str) -> bool:
    return ":" in host or host.replace(".", "").isdigit()
