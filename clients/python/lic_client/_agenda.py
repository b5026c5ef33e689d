"""Finds what is due without looking at everything that waits."""

from __future__ import annotations

import heapq
import itertools
import math
from typing import Generic, TypeVar

Item = TypeVar("Item")


class Agenda(Generic[Item]):
    """Each item has at most one time. Items with equal times are due in the order in which they got them."""

    def __init__(self) -> None:
        self._entries: dict[Item, tuple[float, int, Item]] = {}
        # It also has entries that were replaced or discarded.
        self._heap: list[tuple[float, int, Item]] = []
        self._orders = itertools.count()

    @property
    def next_at(self) -> float:
        while self._heap and self._entries.get(self._heap[0][2]) is not self._heap[0]:
            heapq.heappop(self._heap)
        return self._heap[0][0] if self._heap else math.inf

    def put(self, item: Item, at: float) -> None:
        """An infinite time discards the item."""
        if at == math.inf:
            self.discard(item)
        elif item not in self._entries or self._entries[item][0] != at:
            entry = (at, next(self._orders), item)
            heapq.heappush(self._heap, entry)
            self._entries[item] = entry
            self._compact()

    def discard(self, item: Item) -> None:
        if self._entries.pop(item, None) is not None:
            self._compact()

    def due(self, now: float) -> list[Item]:
        """The earliest first. They stay due until they get another time, so an exception loses none of them."""
        if self.next_at > now:
            return []
        found, places = [], [0]
        while places:
            place = places.pop()
            if place < len(self._heap) and (entry := self._heap[place])[0] <= now:
                places += (2 * place + 1, 2 * place + 2)
                if self._entries.get(entry[2]) is entry:
                    found.append(entry)
        return [item for _, _, item in sorted(found)]

    def _compact(self) -> None:
        if len(self._heap) > 2 * len(self._entries):
            self._heap = sorted(self._entries.values())
