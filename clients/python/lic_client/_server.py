"""What the client knows of one address: its connections, and their failures."""

from __future__ import annotations

import math
import ssl

from ._addresses import Address
from ._encoding import random_fraction
from ._fetch import Fetch
from ._link import Link
from .errors import LicenseError, Unavailable

# The pause before an address is dialled again doubles.
REDIAL_S_MIN, REDIAL_S_MAX = 0.1, 5


class OtherProtocol(Unavailable):
    """The failure of an address that has answered with something that is not the lic protocol."""


class Server:
    """What is known of one address. Times are monotonic."""

    def __init__(self, address: Address) -> None:
        self.address = address
        # A dial, or an open connection.
        self.link: Link | None = None
        # A later dial beside `link`, which it replaces if its welcome comes first.
        self.second: Link | None = None
        self.fetch: Fetch | None = None
        self.failure: LicenseError | None = None
        self.dialled_at = self.failed_at = -math.inf
        self.pause_s = 0.0
        self.has_other_protocol = False
        # The silent dial beside which a second one has last been answered in another protocol.
        self._outdated_dial: Link | None = None
        # Its last connection was accepted, and the handshake has timed out.
        self._has_stalled = False
        # Its last connection was given up as silent.
        self.may_be_frozen = False
        # The term in which it was the leader when that happened.
        self.silent_term: int | None = None

    @property
    def trusted(self) -> Link | None:
        return self.link if self.link is not None and self.link.welcome else None

    @property
    def is_stalled(self) -> bool:
        """Whether it has accepted a connection, whose handshake is pending or has timed out."""
        is_pending = self.link is not None and self.link.accepted_at is not None and not self.link.welcome
        return self._has_stalled or (is_pending and not self.has_other_protocol)

    def close(self) -> None:
        self.close_second()
        self._close_first()

    def close_second(self) -> None:
        if self.second is not None:
            self.second.close()
        self.second = None

    def _close_first(self) -> None:
        for part in (self.link, self.fetch):
            if part is not None:
                part.close()
        self.link = self.fetch = None

    def review_second(self) -> None:
        """An old connection is not believed if a new one fails, but a dial keeps its place in the server's queue."""
        second = self.second
        if second is not None and (second.welcome or (second.failure and self.trusted)):
            self._close_first()
            self.link, self.second = second, None
        elif second is not None and second.failure:
            self._note_second(second, as_failure(second.failure))
            self.close_second()

    def _note_second(self, second: Link, failure: LicenseError) -> None:
        """The first dial may be from an earlier network, so its silence says less than a login page's answer."""
        self.has_other_protocol = second.accepted_at is not None and isinstance(failure, OtherProtocol)
        self._outdated_dial = self.link if self.has_other_protocol else None
        if self.has_other_protocol:
            self.failure, self._has_stalled = failure, False

    def cancel_swallowed_dials(self, now: float) -> None:
        if self.link is None or not self.link.is_swallowed(now):
            return
        if self.second is not None and self.second.is_swallowed(now):
            self.close_second()
        self._close_first()
        self.link, self.second = self.second, None
        self.pause_s = 0

    def note_answer(self) -> None:
        self.failure, self.pause_s, self.failed_at = None, 0, -math.inf
        self.has_other_protocol = self.may_be_frozen = self._has_stalled = False
        self.silent_term = None

    def fail(self, link: Link, error: Exception, now: float) -> None:
        self._close_first()
        self.link, self.second = self.second, None
        self.failed_at = now
        is_first_answer = link.accepted_at is not None and not link.welcome
        has_stalled = is_first_answer and isinstance(error, TimeoutError)
        if not has_stalled or link is not self._outdated_dial:
            self.failure, self._has_stalled = as_failure(error), has_stalled
            self.has_other_protocol = is_first_answer and isinstance(self.failure, OtherProtocol)
        self.pause_s = min(max(2 * self.pause_s, REDIAL_S_MIN), REDIAL_S_MAX) * (1 - random_fraction() / 4)


def as_failure(error: Exception) -> LicenseError:
    if isinstance(error, LicenseError):
        return error
    if isinstance(error, (EOFError, ConnectionResetError, ssl.SSLEOFError, ssl.SSLZeroReturnError)):
        why = "the connection was closed (do tls:// and tcp:// match the server's address?)"
    elif isinstance(error, ssl.SSLError):
        return OtherProtocol("NO_SERVER", error.strerror or "it does not use TLS")
    elif isinstance(error, OSError):
        why = error.strerror or "no answer"
    elif isinstance(error, MemoryError):
        why = "this process is out of memory"
    else:
        return OtherProtocol("NO_SERVER", "it does not use the lic protocol")
    return Unavailable("NO_SERVER", why)
