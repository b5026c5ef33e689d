"""Derives and compares host ids. Defined by packages/core/vectors/host-ids.json."""

from __future__ import annotations

import re
from hashlib import sha256
from typing import Iterable

from ._encoding import Message

DEVICES_MAX = 4
# Emulated disks of many machines share shorter serial numbers.
SERIAL_DIGITS_MIN = 6
# Values that many machines share.
_PLACEHOLDER = "0*|f+|uninitialized|03000200040005000006000700080009"


def built_in(facts: Message) -> Message:
    """The facts without removable devices. The addresses in `macs` may be spelled differently."""
    removable = {_bare(one) for one in facts.get("removable", ())}
    kinds = ("cards", "disks", "macs")
    return {**facts, **{kind: [one for one in facts.get(kind, ()) if _bare(one) not in removable] for kind in kinds}}


def host_id_of(facts: Message) -> str | None:
    parts = [part for parts in _parts_of(built_in(facts)).values() for part in parts[:DEVICES_MAX]]
    return f"host:{'.'.join(parts)}" if parts else None


def is_host(host_id: str, facts: Message) -> bool:
    """The interfaces that are up never count against a machine: a laptop changes them with its dock."""
    views = (facts, built_in(facts))
    if not host_id.startswith("host:"):
        return any(host_id in _single_fact_ids(one) for one in views)
    named = set(host_id.removeprefix("host:").split("."))
    return any(_has_majority(named, one) or _has_majority(named, {**one, "macs": []}) for one in views)


def _has_majority(named: set[str], facts: Message) -> bool:
    letters = {part[:1] for part in named}
    votes = [not named.isdisjoint(parts) for letter, parts in _parts_of(facts).items() if parts and letter in letters]
    return 2 * sum(votes) > len(votes)


def _parts_of(facts: Message) -> dict[str, list[str]]:
    serials = [re.sub(r"\s+", " ", one.strip().removeprefix("t10.")) for one in facts.get("disks", ())]
    values = {
        **_ids(facts),
        "cards": _addresses(facts["cards"]) if facts.get("cards") else _of_manufacturers(facts.get("macs", ())),
        "disks": [one for one in serials if len(re.findall("[0-9]", one)) >= SERIAL_DIGITS_MIN],
    }
    return {
        kind[0]: sorted({kind[0] + _hash(f"lic-host-fact {kind} {one}")[:16] for one in ones})
        for kind, ones in values.items()
    }


def _single_fact_ids(facts: Message) -> list[str]:
    values = {**_ids(facts), "mac": [" ".join(_of_manufacturers(facts.get(one, ()))) for one in ("macs", "cards")]}
    return [f"{kind}:{_hash(f'lic-host-id {kind} {one}')[:32]}" for kind in values for one in values[kind] if one]


def _ids(facts: Message) -> dict[str, list[str]]:
    fields = {"machine": "machineId", "product": "productUuid"}
    bare = {kind: re.sub("[-{}]", "", facts.get(field, "").strip().lower()) for kind, field in fields.items()}
    return {kind: [] if re.fullmatch(_PLACEHOLDER, one) else [one] for kind, one in bare.items()}


def _bare(text: str) -> str:
    return re.sub("[:.-]", "", text.strip().lower())


def _addresses(texts: Iterable[str]) -> list[str]:
    return sorted(one for one in set(map(_bare, texts)) if re.fullmatch("(?!0+$|f+$)[0-9a-f]{12}", one))


def _of_manufacturers(texts: Iterable[str]) -> list[str]:
    """Leaves out multicast addresses, and those that software has assigned."""
    return [one for one in _addresses(texts) if int(one[:2], 16) & 3 == 0]


def _hash(text: str) -> str:
    return sha256(text.encode()).hexdigest()
