"""A call of the program, or a request that the client makes for itself."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Callable, Sequence

from ._encoding import Message
from ._held import Held
from ._issuer import Origin
from ._mailbox import Mailbox
from ._request import HOLDER_FIELDS
from ._seat import Holding
from ._tally import Use
from .errors import LicenseError

if TYPE_CHECKING:
    from ._borrow_source import BorrowSource

# For how long a call looks for a server, unless the program says otherwise.
TIMEOUT_S = 10
# The servers remember a consumption for 5 minutes. A later repeat would use the units twice.
CONSUME_S_MAX = 120


class Call:
    """A request, and its result. Only the program's own calls have a timeout. Times are monotonic."""

    def __init__(self, body: Message, timeout_s: float = math.inf, wait_until: float | None = None) -> None:
        self.body, self.timeout_s, self.wait_until = body, timeout_s, wait_until
        # When it was first sent, and how many calls were sent before it.
        self.sent_at = self.order = math.inf
        self.began_at = self.deadline = math.inf
        # For the caller's thread: positions in the queue, then the result.
        self.updates: Mailbox[int | Message | LicenseError] = Mailbox()
        # Wakes a caller that can't block on `updates`. It must neither block nor raise.
        self.on_update: Callable[[], None] = lambda: None
        self.position: int | None = None
        # When the program was first told that it has to wait.
        self.waiting_since = math.inf
        # The sequence number of its entry in the servers' queue.
        self.queue_seq: int | None = None
        # It waits for the servers to open, and is repeated at its deadline.
        self.is_postponed = False
        # One for each feature that the servers have granted.
        self.holdings: list[Holding] = []
        # The result of a checkout, from whichever source, and the borrow that it may fall back to.
        self.seats: Sequence[Held] = []
        self.fallback: BorrowSource | None = None
        # Gives back the units or the borrow, if the caller stops waiting just as they arrive.
        self.undo: Callable[[], None] = lambda: None
        # A `consumed` answer that awaits its check, and the units once the check has passed.
        self.consumed: tuple[Origin, Message] | None = None
        self.units: Use | None = None
        self.repeats = 0
        self.ended_grants = 0
        self.is_abandoned = self.is_retake = False
        # How many abandoned checkouts had got seats when this request began. A further one may cause its denial.
        self.displacements = 0
        # For a return: the key of the server that has signed the borrow, if the file has a token.
        self.issuer_key: str | None = None

    @property
    def was_sent(self) -> bool:
        return self.sent_at < math.inf

    @property
    def takes(self) -> bool:
        """Whether it takes seats or units. Only such a request can begin a session."""
        return self.body["t"] in ("checkout", "consume", "borrow")

    @property
    def gives_back(self) -> bool:
        return self.body["t"] in ("checkin", "acknowledge", "goodbye")

    @property
    def needs_session(self) -> bool:
        return self.body["t"] not in ("return", "present", "status")

    @property
    def items(self) -> list[Message]:
        """The request for each feature, with the holder of the call. Each uses one sequence number."""
        holder = {name: self.body[name] for name in HOLDER_FIELDS if name in self.body}
        return [self.body, *({**item, **holder} for item in self.body.get("more", ()))]

    @property
    def repeatable_until(self) -> float:
        return self.sent_at + CONSUME_S_MAX if self.body["t"] == "consume" else math.inf

    @property
    def return_id(self) -> str | None:
        """The id of its borrow or consumption, which a `return` names."""
        return self.body.get("consumption") or self.body.get("borrow")

    def report(self, update: int | Message | LicenseError) -> None:
        self.updates.put(update)
        self.on_update()

    def report_position(self, position: int | None) -> None:
        if position is not None and position != self.position:
            self.position = position
            self.report(position)
