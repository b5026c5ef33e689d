"""Counts a client's seats and units (docs/reference/protocol.md, Coverage). No step looks at all of them."""

from __future__ import annotations

import math
from collections import Counter
from typing import Callable, Mapping, NamedTuple, TypeVar

PoolKey = tuple[object, ...]
Key = TypeVar("Key")


class Share(NamedTuple):
    """Uses of a pool with an equal `Share` share their seats, up to `sharers_max` at a time, or any number for 0."""

    key: tuple[object, ...]
    sharers_max: int


class Use(NamedTuple):
    """The seats, tokens or units that a claim takes. For units, `pool` also identifies the period."""

    pool: PoolKey
    amount: int
    share: Share | None = None
    # As the request of a grant has spelled it.
    user: str | None = None


class Tallied(NamedTuple):
    """A pool with one more use."""

    seats: int
    # How many of those seats the use adds.
    added: int
    # The other uses with the same share and the same spelling of the user.
    sharers: int


class _Packing:
    """The uses that count against one pool. Shared seats count as their best packing, which no server can beat."""

    def __init__(self) -> None:
        self._seats = 0
        self._amounts: dict[Share, Counter[int]] = {}
        self._sharers: Counter[tuple[Share | None, str | None]] = Counter()

    def with_use(self, use: Use) -> Tallied:
        added = self._added_by(use, 1)
        return Tallied(self._seats + added, added, self._sharers[use.share, use.user])

    def count(self, use: Use, times: int) -> None:
        self._seats += self._added_by(use, times)
        if use.share is None:
            return
        _add(self._sharers, (use.share, use.user), times)
        _add(self._amounts.setdefault(use.share, Counter()), use.amount, times)
        if not self._amounts[use.share]:
            del self._amounts[use.share]

    def _added_by(self, use: Use, times: int) -> int:
        if use.share is None:
            return times * use.amount
        before: Mapping[int, int] = self._amounts.get(use.share, {})
        after = {**before, use.amount: before.get(use.amount, 0) + times}
        return _packed(after, use.share.sharers_max) - _packed(before, use.share.sharers_max)


class Tally:
    """Uses with a user count apart from those without, since the servers may know the session under any name."""

    def __init__(self) -> None:
        self._uses: dict[PoolKey, Counter[Use]] = {}
        # By pools that count as one, and whether the uses have a user. Each is made once, and then kept up to date.
        self._packings: dict[tuple[frozenset[PoolKey], bool], _Packing] = {}

    def count(self, use: Use, times: int = 1) -> None:
        """A negative number removes uses."""
        _add(self._uses.setdefault(use.pool, Counter()), use, times)
        for (pools, has_user), packing in self._packings.items():
            if use.pool in pools and has_user == (use.user is not None):
                packing.count(use, times)

    def with_use(self, use: Use, licensed_pool: Callable[[PoolKey], PoolKey]) -> Tallied:
        """`licensed_pool` says against which pool the uses of a pool count."""
        replaced = (pool for pool in self._uses if pool[0] == use.pool[0] and licensed_pool(pool) == use.pool)
        key = (frozenset([use.pool, *replaced]), use.user is not None)
        if key not in self._packings:
            self._packings[key] = self._packing_of(*key)
        return self._packings[key].with_use(use)

    def _packing_of(self, pools: frozenset[PoolKey], has_user: bool) -> _Packing:
        packing = _Packing()
        for pool in pools & self._uses.keys():
            for use, times in self._uses[pool].items():
                if has_user == (use.user is not None):
                    packing.count(use, times)
        return packing


def _add(counts: Counter[Key], key: Key, times: int) -> None:
    counts[key] += times
    if counts[key] == 0:
        del counts[key]


def _packed(amounts: Mapping[int, int], sharers_max: int) -> int:
    """Cuts the uses into groups of `sharers_max`, the largest first. Each group takes the seats of its first use."""

    def groups_of(uses: int) -> int:
        return math.ceil(uses / sharers_max) if sharers_max else min(uses, 1)

    seats = packed = 0
    for amount, uses in sorted(amounts.items(), reverse=True):
        seats += amount * (groups_of(packed + uses) - groups_of(packed))
        packed += uses
    return seats
