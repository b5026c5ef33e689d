"""Why a hosted record is refreshed (clients/README.md, Refreshing hosted seats)."""

from enum import IntEnum, auto


class Cause(IntEnum):
    """A later member overrides an earlier one."""

    DUE = auto()
    # Its servers are of no use. Such a request obeys the pause, and sets the next one.
    OUTDATED = auto()
    # A call has failed after a refusal, and needs a recent answer of the service even during the pause.
    WANTED = auto()
