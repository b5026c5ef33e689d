"""The requests of a session that await their answers (guarantee I5 Exactly once)."""

from __future__ import annotations

from typing import Iterable

from ._call import Call
from ._encoding import Message

# Further calls wait in the client.
IN_FLIGHT_MAX = 512


class Pending:
    """A request, with the fields that all its copies share. `seq` is 0 for one that needs no session."""

    def __init__(self, call: Call, fields: Message, seq: int, since: float) -> None:
        self.call, self.fields, self.seq, self.since = call, fields, seq, since
        self.attempt = 0
        # A copy was sent under the current binding, and has no answer yet.
        self.is_out = False


class Unanswered:
    """Numbers requests without a gap, and keeps them in that order."""

    def __init__(self) -> None:
        self.requests: list[Pending] = []
        self.next_seq = 1

    @property
    def awaited(self) -> int:
        """The lowest number without an answer."""
        return next((request.seq for request in self.requests if request.seq), self.next_seq)

    def next_of(self, unsent: Iterable[Call]) -> Call | None:
        """The first call that may be sent before these requests are answered."""
        if len(self.requests) >= IN_FLIGHT_MAX:
            return None
        for at, call in enumerate(unsent):
            if call.body["t"] == "goodbye":
                # The client stops after its goodbye, and could not repeat a request that no number puts before it.
                return call if at == 0 and all(request.seq for request in self.requests) else None
            if not self._could_overtake(call):
                return call
        return None

    def _could_overtake(self, call: Call) -> bool:
        """A return has no number, so it could take effect before the request that it undoes."""
        return call.body["t"] == "return" and any(one.call.return_id == call.return_id for one in self.requests)

    def add(self, call: Call, fields: Message, now: float) -> Pending:
        request = Pending(call, fields, self.next_seq if call.needs_session else 0, now)
        next_seq = self.next_seq + (len(call.items) if call.needs_session else 0)
        self.requests.append(request)
        self.next_seq = next_seq
        return request

    def remove(self, request: Pending) -> None:
        self.requests.remove(request)

    def withdraw(self, request: Pending) -> None:
        """Removes a request that did not reach the log, so that its numbers are still free.

        Later requests must keep their numbers, so the gap is filled with requests that have no effect.
        """
        at, numbers = self.requests.index(request), range(request.seq, request.seq + len(request.call.items))
        if numbers.stop == self.next_seq:
            self.next_seq, numbers = request.seq, range(0)
        nothing = {"t": "acknowledge", "grants": ["none"]}
        self.requests[at : at + 1] = [Pending(Call(nothing), nothing, seq, request.since) for seq in numbers]
