"""Checks the form of messages and borrows. Every field that the client reads is checked: a server may be fake."""

from __future__ import annotations

import json
from typing import Callable, Mapping

from ._arguments import COUNT_MAX
from ._encoding import Message

Check = Callable[[object], bool]

# The one version of the protocol that this client speaks.
PROTOCOL = 3
# The largest whole number that JSON carries exactly.
NUMBER_MAX = 2**53
# Servers refuse a hello with a longer receipt.
RECEIPT_CHARS_MAX = 512


def parse_message(payload: bytes) -> Message:
    """Raises ValueError for a malformed message. Unknown types and fields pass, since newer servers may add some."""
    message: Message = json.loads(payload.decode())
    if not _ANY(message) or not _BY_TYPE.get(message["t"], _ANY)(message):
        raise ValueError("a message is malformed")
    return message


def is_receipt(value: object) -> bool:
    return isinstance(value, str) and len(value) <= RECEIPT_CHARS_MAX


def is_borrow_token(value: object) -> bool:
    texts = dict.fromkeys(("borrow", "user", "host", "instance", "server", "signature"), _text)
    fields = {"licBorrow": _whole(1, 1), "sinceMs": _whole(), "untilMs": _whole(), "licenses": _list(_text)}
    required = {**texts, **fields, **_GIVEN}
    is_typed = _object({"vendorData": _text}, **required)(value)
    return is_typed and isinstance(value, dict) and value.keys() <= {"vendorData", *required}


def is_stored_borrow(value: object) -> bool:
    """Whether it is the content of a borrow's file."""
    if isinstance(value, dict) and "token" in value:
        return _object(token=_text, markMs=_duration)(value)
    if isinstance(value, dict) and "pending" in value:
        return _object(pending=_text)(value)
    return _object({"disabled": _text, "markMs": _duration}, returning=_text)(value)


def is_license_store(value: object, key: str) -> bool:
    """Whether it is the content of a store in which the records of one license are missing or well-formed."""
    seats = _list(_object(feature=_text, version=_text, count=_whole(1)))
    holder = _object({"processId": _text}, user=_text, host=_text, seenMs=_duration, seats=seats)

    def holders(value: object) -> bool:
        return isinstance(value, dict) and all(map(holder, value.values()))

    shared = _object(firstUseMs=_duration, markMs=_duration, floorMs=_duration, holders=holders)
    return _object({key: _object(firstUseMs=_duration, markMs=_duration), f"shared:{key}": shared})(value)


def _whole(least: int = 0, most: int = NUMBER_MAX) -> Check:
    return lambda value: type(value) is int and least <= value <= most


def _integer(value: object) -> bool:
    return type(value) is int


def is_number(value: object) -> bool:
    """False also for NaN."""
    return isinstance(value, (int, float)) and not isinstance(value, bool) and abs(value) <= NUMBER_MAX


def _duration(value: object) -> bool:
    return isinstance(value, (int, float)) and is_number(value) and value >= 0


def _text(value: object) -> bool:
    return isinstance(value, str)


def _flag(value: object) -> bool:
    return isinstance(value, bool)


def _list(check: Check) -> Check:
    return lambda value: isinstance(value, list) and all(map(check, value))


def _or_null(check: Check) -> Check:
    return lambda value: value is None or check(value)


def _object(optional: Mapping[str, Check] | None = None, /, **required: Check) -> Check:
    checks = {**(optional or {}), **required}
    return lambda value: (
        isinstance(value, dict)
        and required.keys() <= value.keys()
        and all(check(value[name]) for name, check in checks.items() if name in value)
    )


_ANY = _object({"id": _whole(), "epoch": _whole(), "leaseExtensionMs": _duration}, t=_text)
_GIVEN = {"feature": _text, "version": _text, "count": _whole(1, COUNT_MAX)}
_TAKES = _object(feature=_text, version=_text)
_GRANT = _object(
    {
        "inGrace": _flag,
        "overdraft": _flag,
        "notOpen": _flag,
        "takes": _TAKES,
        "ending": _object({"note": _text}, reason=_text),
    },
    id=_text,
    leaseMs=_duration,
    state=_text,
    checkoutSeq=_whole(),
    **_GIVEN,
)
_CONSUMPTION = _object({"resetsAtMs": is_number, "takes": _TAKES}, left=is_number, **_GIVEN)
_ENDS = _list(_object({"note": _text}, grant=_text, reason=_text))
_HINT = _object(key=_text, addresses=_list(_text))
_STORM = {"returnOverMs": _duration, "spreadOverMs": _duration}
_TRIED = {"sources": _list(_object(code=_text))}
# Only a denial leaves no session, and so has epoch 0.
_OF_SESSION = {"seq": _whole(), "epoch": _whole(1)}

_BY_TYPE: dict[str, Check] = {
    "welcome": _object(
        protocol=_whole(PROTOCOL, PROTOCOL),
        servers=_list(_HINT),
        control=_or_null(_HINT),
        server=_object(key=_text, name=_text),
        state=_text,
        term=_whole(),
        settings=_object(_STORM, repeatAfterMs=_duration, leaseMs=_duration),
    ),
    "control": _object(state=_text, term=_whole(), control=_or_null(_HINT)),
    "granted": _object({"more": _list(_GRANT)}, grant=_GRANT, licenseHash=_text, **_OF_SESSION),
    "queued": _object(place=_object(position=_whole()), **_OF_SESSION),
    "denied": _object(
        denial=_object({"leftMs": is_number, **_TRIED}, code=_text, message=_text), seq=_whole(), epoch=_whole()
    ),
    "borrowed": _object(token=_text, licenseHash=_text, **_OF_SESSION),
    "consumed": _object(consumption=_CONSUMPTION, licenseHash=_text, **_OF_SESSION),
    "resumed": _object(
        licenseHash=_text,
        epoch=_whole(1),
        grants=_list(_GRANT),
        queue=_list(_object({"position": _whole()}, checkoutSeq=_whole())),
        ended=_ENDS,
    ),
    "heartbeatAnswer": _object(_STORM, number=_whole(), leaseMs=_duration, ending=_ENDS),
    "heartbeatRefused": _object(number=_whole(), code=_text),
    "ending": _object(grants=_ENDS),
    "ended": _object(grants=_ENDS),
    "checkProcesses": _object(number=_integer, ids=_list(_integer)),
    "error": _object({"reason": _text, "details": _object(_TRIED)}, code=_text, message=_text, retryable=_flag),
}
