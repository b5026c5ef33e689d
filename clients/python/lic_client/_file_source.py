"""What a local license and a borrow have in common: they grant seats from a file, without a server."""

from __future__ import annotations

from abc import ABC, abstractmethod
from typing import Sequence

from ._encoding import Message
from ._features import Feature
from ._held import Held, SeatSource


class FileSource(ABC):
    """Its methods may block, and run in one worker thread. Other threads may read its properties."""

    def __init__(self, name: SeatSource) -> None:
        self.name = name
        # The list is replaced, never changed.
        self.seats: Sequence[Held] = []

    @property
    def is_in_use(self) -> bool:
        return bool(self.seats)

    @abstractmethod
    def checkout(self, requests: Sequence[Message]) -> Sequence[Held]:
        """Takes all or none."""

    def features(self) -> list[Feature]:
        return []

    def check_unexpired(self) -> None:
        """Raises `EXPIRED` if all its features have expired."""

    def has_begun(self) -> bool:
        """Whether it has granted a seat on this machine before."""
        return self.is_in_use

    def maintain(self) -> None:
        """Gives back the seats that have ended, and renews the others if that is due."""
