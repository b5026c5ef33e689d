"""Runs the sources that need no server: local licenses and borrows."""

from __future__ import annotations

from contextlib import suppress
from typing import Callable, Sequence

from ._call import Call
from ._encoding import Message
from ._file_source import FileSource
from ._held import Held
from ._threads import no_resources
from ._worker import Worker
from .errors import LicenseError

# Runs a job in another thread, or raises OSError.
Post = Callable[[Callable[[], object]], None]


class FileSources:
    """For the client's thread, which `wake` wakes when a call has its result."""

    def __init__(self, wake: Callable[[], None]) -> None:
        self._wake = wake
        self.worker = Worker("lic-files")
        self._used: set[FileSource] = set()

    @property
    def are_in_use(self) -> bool:
        return any(source.is_in_use for source in self._used)

    def ask(self, source: FileSource, call: Call) -> None:
        def answer() -> Message:
            if call.body["t"] == "features":
                return {"features": source.features()}
            if call.body["t"] in ("connect", "health"):
                source.check_unexpired()
            elif not call.is_abandoned:
                call.seats = source.checkout(call.items)
            return {}

        self._used.add(source)
        self.run(answer, call)

    def abandon(self, call: Call) -> None:
        call.is_abandoned = True
        self.run(lambda: self._give_back(call.seats), Call({}))

    def maintain(self, call: Call) -> None:
        if self._used:
            self.run(self._give_back, call)
        else:
            call.report({})

    def end_all(self, reason: str) -> None:
        for source in self._used:
            for seat in source.seats:
                seat.end(reason)

    def run(self, job: Callable[[], Message | None], call: Call, post: Post | None = None) -> None:
        """`post` replaces the worker for a job that waits for the network."""

        def report() -> None:
            try:
                call.report(job() or {})
            except LicenseError as error:
                call.report(error)
            except Exception as error:
                call.report(LicenseError("STORE_FAILED", f"A license or borrow can't be used: {error!r}."))
            self._wake()

        try:
            (post or self.worker.post)(report)
        except OSError as error:
            call.report(no_resources(error))

    def _give_back(self, seats: Sequence[Held] = ()) -> None:
        for seat in seats:
            seat.end("checkedIn")
        for source in self._used.copy():
            # The next round tries again.
            with suppress(LicenseError):
                source.maintain()
