"""Uses borrowed seats without a server (guarantee L7 Borrowed seats)."""

from __future__ import annotations

import os
import socket
import threading
import time
from contextlib import suppress
from functools import partial
from typing import Callable, Iterable, Sequence

from . import _arguments as checked
from ._arguments import ShortTraceback
from ._borrow_clock import next_mark_ms
from ._borrow_file import BorrowFile, borrow_file
from ._coverage import Covered
from ._encoding import Message, given
from ._exit_hook import ExitHook
from ._lease import Clock, system_clock
from ._terms import day_text, time_text, utc_time
from ._threads import blocked_signals, no_resources, run_callback, start_thread
from ._token import Token, check_token, unusable, verify_token
from ._trust import Trust
from .errors import LicenseError, SeatLost

# How often the latest time is saved. A clock that is set back after a crash gains at most this.
MARK_EVERY_S = 60
# How long closing waits for the disk.
SAVE_WAIT_S = 2


class Borrowed:
    """The facts of a borrow. `vendor_data`, `licensee` and `license_id` are those of the verified license.

    `left` is how many seconds were left on this machine when the object was made. `clock_ahead` is by how many seconds
    its clock was ahead of the servers' in `Client.borrow`: negative if it was behind, and 0 up to ten minutes.
    """

    def __init__(self, token: Token, coverage: Covered, now_ms: float, ahead_ms: float = 0) -> None:
        self.left: float = max(0, token.fields["untilMs"] - max(now_ms, token.fields["sinceMs"])) / 1000
        self.clock_ahead = ahead_ms / 1000
        self.feature: str = token.fields["feature"]
        self.version: str = token.fields["version"]
        self.count: int = token.fields["count"]
        self.user: str = token.fields["user"]
        self.host: str = token.fields["host"]
        self.until = utc_time(token.fields["untilMs"])
        self.may_return_early = token.may_return_early
        self.vendor_data = coverage.vendor_data
        self.licensee = coverage.licensee
        self.license_id = coverage.license_id

    def __repr__(self) -> str:
        return f"<{type(self).__name__}: {self.count} of {self.feature} {self.version} until {self.until}>"


class Borrow(Borrowed):
    """Borrowed seats in use, from `open_borrow`. At the end of a `with` statement it is closed, but not returned."""

    def __init__(self, token: Token, coverage: Covered, file: BorrowFile, mark_ms: float, clock: Clock) -> None:
        super().__init__(token, coverage, max(mark_ms, clock().wall_ms))
        self._token, self._file, self._clock = token, file, clock
        self._mark_ms: float = max(mark_ms, token.fields["sinceMs"])
        self._marked_at = clock().monotonic
        self._until_ms: float = token.fields["untilMs"]
        # The time to record. Once it has reached the end, it stays there.
        self._seen_ms = self._mark_ms
        self._ended: str | None = None
        self._is_closed = False
        self._has_ended = threading.Event()
        # The process that has a thread which saves the time. The seats are the machine's, so a fork holds them too.
        self._watched_in: int | None = os.getpid()
        self._watcher: threading.Thread | None = None
        # The borrow is not closed, since a later exit handler may still use it.
        self._exit_hook = ExitHook(self._begin_saving)
        file.users.add(self._returned)

    @property
    def ended(self) -> str | None:
        """`expired`, or `checkedIn` once it is returned or closed. It is final, even if the clock is set back."""
        if self._watched_in != os.getpid() and self._ended is None:
            with suppress(OSError):
                self._start_watching(None)
        self._read_clocks()
        return self._ended

    @property
    def holds(self) -> bool:
        """Whether the seats may be used at this moment. It reads clocks only, so ask as often as you like."""
        return self.ended is None

    def check(self) -> None:
        """Raises `SeatLost` unless the seats are held."""
        if reason := self.ended:
            raise SeatLost("ENDED", f'The borrow of "{self.feature}" has ended: {reason}.', {"reason": reason})

    def close(self) -> None:
        """Stops using the seats, which stay borrowed, and saves the time within 2 s. Idempotent; never raises."""
        if self._is_closed:
            return
        self._is_closed = True
        self._exit_hook.cancel()
        self._begin_saving()()
        self._returned()

    def __enter__(self) -> Borrow:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _read_clocks(self) -> float:
        """Returns the seconds that are left, and ends the borrow if there are none."""
        now = self._clock()
        elapsed_ms = self._mark_ms + 1000 * (now.monotonic - self._marked_at)
        mark_ms = next_mark_ms(elapsed_ms, now.wall_ms, self._until_ms)
        if self._seen_ms < self._until_ms:
            self._seen_ms = min(mark_ms, self._until_ms)
        left_s = (self._until_ms - max(elapsed_ms, now.wall_ms)) / 1000
        if left_s <= 0:
            self._end("expired")
        return left_s

    def _end(self, reason: str) -> None:
        if self._ended is None:
            self._ended = reason
            self._has_ended.set()

    def _returned(self) -> None:
        self._end("checkedIn")
        self._file.users.discard(self._returned)

    def _save_time(self) -> None:
        """If another process has returned the borrow, it ends here too. A file that fails is tried again later."""
        self._read_clocks()
        with suppress(LicenseError, MemoryError), self._file.update:
            stored = self._file.load()
            if stored.get("token") != self._token.text:
                self._returned()
            elif self._returned in self._file.users:
                self._file.save({**stored, "markMs": max(stored["markMs"], int(self._seen_ms))})

    def _begin_saving(self) -> Callable[[], None]:
        """Saves the time in another thread, since the disk may hang. Returns a function that waits for it."""
        deadline = time.monotonic() + SAVE_WAIT_S
        try:
            thread = start_thread("lic-borrow", self._save_time)
        except OSError:
            # Python 3.12 starts no thread while it exits. The watcher saves the time when it stops.
            if self._watcher is None or not self._watcher.is_alive() or self._ended is not None:
                return self._save_time
            thread = self._watcher
            self._has_ended.set()
        return lambda: thread.join(max(0, deadline - time.monotonic()))

    def _start_watching(self, on_change: Callable[[Borrow], object] | None) -> None:
        # A fork may have inherited the event's lock from a thread that it lacks.
        self._watched_in, self._has_ended = os.getpid(), threading.Event()
        try:
            self._watcher = start_thread("lic-borrow", partial(self._watch, on_change, blocked_signals()))
        except OSError:
            self._watched_in = None
            raise

    def _watch(self, on_change: Callable[[Borrow], object] | None, blocked: Iterable[int]) -> None:
        while self._ended is None and not self._has_ended.wait(min(MARK_EVERY_S, self._read_clocks())):
            self._save_time()
        self._save_time()
        if on_change is not None and self._ended is not None and not self._is_closed:
            run_callback(partial(on_change, self), blocked)


def open_borrow(
    feature: str,
    file: str | os.PathLike[str],
    vendor_key: str | Sequence[str],
    *,
    host: str | None = None,
    version: str | None = None,
    released_at: str | None = None,
    revoked_licenses: str | Sequence[str] = (),
    revoked_server_keys: str | Sequence[str] = (),
    on_change: Callable[[Borrow], object] | None = None,
) -> Borrow:
    """Opens the borrow in `file`, which `Client.borrow` or `lic borrow` has written. It needs no server.

    The arguments are those of `Client` and `Client.seat`. `on_change` is called in another thread when the borrow
    expires or is returned. Raises `Denied` (`NOT_COVERED`), and a `LicenseError` such as `BORROW_UNKNOWN` (nothing is
    borrowed), `BORROW_OVER` or `BORROW_OTHER_HOST`.
    """
    with ShortTraceback():
        checked.callbacks(on_change=on_change)
        request = given(
            feature=checked.name("feature", feature),
            version=checked.optional_name("version", version),
            releasedAt=checked.optional_name("released_at", released_at),
        )
        host = checked.name("host", socket.gethostname() if host is None else host)
        trust = Trust(vendor_key, revoked_licenses, revoked_server_keys)
        return open_stored(borrow_file(file), trust, host, request, on_change)


def open_stored(
    file: BorrowFile, trust: Trust, host: str, request: Message, on_change: Callable[[Borrow], object] | None
) -> Borrow:
    """An empty request accepts any feature."""
    stored = stored_token(file)
    token = verify_token(stored["token"], trust)
    # A borrow never outlasts its license, so it is checked as of its start.
    coverage = check_token(token, trust, host, request or {"feature": token.fields["feature"]}, token.fields["sinceMs"])
    borrow = Borrow(token, coverage, file, stored["markMs"], system_clock)
    _begin(borrow, on_change)
    return borrow


def stored_token(file: BorrowFile) -> Message:
    """Raises `BORROW_UNKNOWN` unless the file has a token that may be used."""
    stored = file.load()
    if "token" not in stored:
        raise LicenseError("BORROW_UNKNOWN", f"{file.path} has no borrow. Borrow while a license server is reachable.")
    return stored


def _begin(borrow: Borrow, on_change: Callable[[Borrow], object] | None) -> None:
    try:
        borrow._save_time()
        if borrow.ended == "expired":
            raise _over(borrow)
        if not borrow.holds:
            raise unusable("BORROW_UNKNOWN", "it was returned")
        borrow._start_watching(on_change)
    except OSError as error:
        # Without a callback the thread can be started later.
        if on_change is not None:
            borrow.close()
            raise no_resources(error) from None
    except BaseException:
        borrow.close()
        raise


def _over(borrow: Borrow) -> LicenseError:
    end = f"{time_text(borrow._until_ms)} UTC"
    if borrow._seen_ms >= borrow._until_ms:
        return unusable("BORROW_OVER", f"it expired at {end}")
    return LicenseError(
        "BORROW_OVER",
        f'The borrow of "{borrow.feature}" ends at {end}, and this machine\'s date is '
        f"{day_text(borrow._clock().wall_ms)}. Either the borrow has expired, or the clock is wrong. "
        "Correct the clock, or borrow again while a license server is reachable.",
    )
