"""Seats that a checkout takes from a borrow while no server can decide."""

from __future__ import annotations

from typing import Sequence

from ._borrow import Borrow, open_stored
from ._borrow_file import BorrowFile
from ._coverage import Covered
from ._encoding import Message, random_id
from ._file_source import FileSource
from ._held import Held, SeatSource
from ._token import check_token
from ._trust import Trust
from .errors import Denied

BORROW = SeatSource("borrow")


class _BorrowedSeat(Held):
    def __init__(self, borrow: Borrow, terms: Covered, count: int) -> None:
        # The borrow's own id is a secret.
        grant = {"id": random_id(9), "feature": borrow.feature, "version": borrow.version, "count": count}
        super().__init__(grant, BORROW, borrow._clock)
        self.borrow, self._terms = borrow, terms

    @property
    def terms(self) -> Covered:
        return self._terms

    @property
    def is_confirmed(self) -> bool:
        return True

    @property
    def ended(self) -> str | None:
        if self._ended is None and (reason := self.borrow.ended):
            # `checkedIn` would get no callback, although another process may have returned the borrow.
            self.end("returned" if reason == "checkedIn" else reason)
        return self._ended


class BorrowSource(FileSource):
    """`peers` are all of a client's, so that a copy of the file adds no seats."""

    seats: Sequence[_BorrowedSeat]

    def __init__(self, file: BorrowFile, trust: Trust, host: str, peers: dict[str, BorrowSource]) -> None:
        super().__init__(BORROW)
        self._file, self._trust, self._host, self._peers = file, trust, host, peers

    def examine(self, request: Message) -> None:
        """Raises unless the borrow could serve the request. It records an expiry, also of another feature."""
        self._take(request).borrow.close()

    def checkout(self, requests: Sequence[Message]) -> Sequence[Held]:
        [request] = requests
        self.seats = [*self.seats, self._take(request)]
        return self.seats[-1:]

    def maintain(self) -> None:
        ended = [seat for seat in self.seats if seat.ended]
        for seat in ended:
            seat.borrow.close()
        self.seats = [seat for seat in self.seats if seat not in ended]

    def _take(self, request: Message) -> _BorrowedSeat:
        borrow = open_stored(self._file, self._trust, self._host, {}, None)
        try:
            token, whole = borrow._token, {**request, "count": borrow.count}
            terms = check_token(token, self._trust, self._host, whole, token.fields["sinceMs"])
            free = borrow.count - self._taken_of(token.fields["borrow"])
            if free < request.get("countMin", request["count"]):
                raise Denied("NO_SEATS", "Too few of the borrowed seats are free.")
            return _BorrowedSeat(borrow, terms, min(free, request["count"]))
        except BaseException:
            borrow.close()
            raise

    def _taken_of(self, borrow_id: str) -> int:
        seats = [seat for peer in self._peers.copy().values() for seat in peer.seats if not seat.ended]
        return sum(int(seat.grant["count"]) for seat in seats if seat.borrow._token.fields["borrow"] == borrow_id)
