"""Borrows and returns seats so that a crash at any point costs no second seat.

A request is saved in the file before it is sent, and a borrow is disabled before its return is sent.
"""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import datetime
from typing import Protocol

from ._arguments import invalid, seconds
from ._borrow import Borrowed, stored_token
from ._borrow_clock import check_clock, next_mark_ms
from ._borrow_file import BorrowFile
from ._encoding import Message, random_id
from ._lease import Clock
from ._terms import start_ms, time_text
from ._token import Token, check_token, unusable, verify_token
from ._trust import Trust
from .errors import Denied, LicenseError

BORROW_S_MAX = 366 * 86_400
# A server can't read the id of a longer message, so it would never answer.
TOKEN_BYTES_MAX = 512 * 1024 - 64
NOT_RETURNABLE = "BORROW_NOT_RETURNABLE"


def _fits_message(token: str) -> bool:
    return len(json.dumps(token)) <= TOKEN_BYTES_MAX


def _without_licenses(token: str) -> str:
    """Empties the list of licenses. Only a key and a signature follow that list, so its bracket is the last."""
    head, opening, rest = token.partition('"licenses":[')
    _, closing, tail = rest.rpartition("]")
    return head + opening + closing + tail


def ends_of(duration: float | None, until: datetime | None) -> Message:
    """The field `ends` of a request."""
    if until is None:
        return {"inMs": round(1000 * seconds("duration", duration, least=0.001, most=BORROW_S_MAX))}
    if duration is not None or not isinstance(until, datetime) or until.year <= 1970:
        raise invalid("until", f"must be a datetime in the future, in place of duration, not {until!r:.60}")
    return {"atMs": round(1000 * until.timestamp())}


class Ask(Protocol):
    def __call__(self, body: Message, issuer_key: str | None = None, /) -> Message:
        """Sends a request to the leader, and returns the answer. See `Call.issuer_key`."""


class Borrowing:
    def __init__(self, file: BorrowFile, trust: Trust, host: str, ask: Ask, clock: Clock):
        self._file, self._trust, self._host, self._ask, self._clock = file, trust, host, ask, clock

    def borrow(self, request: Message, ends: Message) -> Borrowed:
        with self._file.transaction:
            expired = self._check_file()
            # Before anything is changed, so that a wrong clock destroys no valid borrow.
            servers_ms = self._servers_ms()
            ahead_ms = 0 if servers_ms is None else check_clock(self._clock().wall_ms, servers_ms, ends)
            try:
                self._empty(expired)
            except LicenseError as error:
                if error.code != NOT_RETURNABLE:
                    raise
                return self._recover(request, error, ahead_ms)
            borrow = random_id(16)
            self._file.save({"pending": borrow})
            return self._take({**request, "borrow": borrow, "ends": ends}, ahead_ms)

    def give_back(self) -> None:
        """Raises `BORROW_NOT_RETURNABLE`, in which case the borrow stays usable."""
        file = self._file
        with file.transaction:
            if not (stored := self._load() or file.aside.load()):
                return
            borrow, before = self._id_of(stored)
            if "returning" not in stored and self._load():
                self._disable(borrow, before)
            for stop in list(file.users):
                stop()
            try:
                self._ask({"t": "return", "borrow": borrow}, _issuer_key_of(before))
            except LicenseError as error:
                if error.details.get("reason") != NOT_RETURNABLE:
                    raise
                self._restore(before)
                raise LicenseError(NOT_RETURNABLE, error.message, error.details) from None
            file.aside.remove()
            file.remove()

    def present(self) -> None:
        text = stored_token(self._file)["token"]
        if not _fits_message(text):
            text = _without_licenses(text)
        if not _fits_message(text):
            raise LicenseError("REFUSED", "The borrow is too long to be presented. It stays valid until it expires.")
        self._ask({"t": "present", "token": text})

    def _servers_ms(self) -> float | None:
        """The servers' time, unless they refuse to tell it. Raises if none can be asked."""
        with suppress(KeyError, TypeError, ValueError):
            return start_ms(self._ask({"t": "status"})["report"]["licenseTime"])
        return None

    def _disable(self, borrow: str, before: Message) -> None:
        """A client stops holding before it sends a return (guarantee L5 Ending grants)."""
        file, returning = self._file, {"returning": borrow}
        if "token" in before:
            returning.update(disabled=before["token"], markMs=before["markMs"])
        try:
            with file.update:
                file.save(returning)
        except LicenseError:
            # A full disk still allows a rename. Other clients don't find that file, so a server must be reachable.
            self._servers_ms()
            with file.update:
                file.move_to(file.aside)

    def _restore(self, before: Message) -> None:
        if self._load():
            self._file.shrink_to(before)
        elif self._file.aside.load():
            self._file.aside.move_to(self._file)
        else:
            self._file.save(before)

    def _id_of(self, stored: Message) -> tuple[str, Message]:
        """The borrow's id, and what the file has if the servers refuse the return."""
        if "token" not in stored:
            borrow = stored["pending" if "pending" in stored else "returning"]
            has_token = "pending" not in stored and "disabled" in stored and "markMs" in stored
            return borrow, {"token": stored["disabled"], "markMs": stored["markMs"]} if has_token else {
                "pending": borrow
            }
        token = verify_token(stored["token"], self._trust)
        # Otherwise the attempt would disable the borrow while no server can be reached.
        until_ms = token.fields["untilMs"]
        if not token.may_return_early and next_mark_ms(stored["markMs"], self._clock().wall_ms, until_ms) < until_ms:
            facts = {name: token.fields[name] for name in ("feature", "count", "untilMs")}
            message = f"The license allows no early return. The borrow is valid until {_expiry(token)}."
            raise LicenseError(NOT_RETURNABLE, message, facts)
        return token.fields["borrow"], stored

    def _check_file(self) -> Token | None:
        """Raises if the file has a borrow whose seats may still be taken. Returns an expired one."""
        stored, wall_ms = {}, self._clock().wall_ms
        try:
            stored = self._load()
            token = verify_token(stored["token"], self._trust) if "token" in stored else None
        except LicenseError as error:
            if error.code == "STORE_FAILED":
                raise
            # The vendor may have retired the key of an old borrow.
            with suppress(KeyError, RecursionError, TypeError, ValueError):
                if json.loads(stored["token"])["untilMs"] <= wall_ms:
                    return None
            raise _damaged(self._file.path) from None
        if token is not None and max(stored["markMs"], wall_ms) < token.fields["untilMs"]:
            raise _exists(token)
        return token

    def _load(self) -> Message:
        return {} if self._file.is_empty else self._file.load()

    def _empty(self, expired: Token | None) -> None:
        """An unanswered request is returned first, in case it was granted."""
        if "token" not in self._load():
            self.give_back()
        elif expired is not None and expired.is_for(self._host):
            # The servers keep the seats for some time after the borrow expires.
            self._give_back_if_allowed()

    def _recover(self, request: Message, refusal: LicenseError, ahead_ms: float) -> Borrowed:
        """Gets an earlier borrow whose answer never arrived, and whose return the license forbids."""
        stored, facts = self._file.load(), refusal.details
        if "token" in stored:
            raise _exists(verify_token(stored["token"], self._trust))
        is_same = all(facts.get(name) == request[name] for name in ("feature", "count"))
        if not is_same or not all(isinstance(facts.get(name), int) for name in ("untilMs", "atMs")):
            raise refusal
        earlier = {**request, "borrow": stored["pending"], "ends": {"atMs": facts["untilMs"]}}
        return self._take(earlier, ahead_ms, facts["atMs"])

    def _take(self, request: Message, ahead_ms: float, seen_ms: float = 0) -> Borrowed:
        try:
            text = self._ask({"t": "borrow", **request})["token"]
        except Denied:
            # After any other error the outcome is unknown.
            self._file.remove()
            raise
        try:
            token = verify_token(text, self._trust)
            coverage = check_token(token, self._trust, self._host, request, self._clock().wall_ms)
            if token.fields["borrow"] != request["borrow"]:
                raise unusable("BORROW_INVALID", "the server sent the wrong borrow token")
        except LicenseError:
            self._give_back_if_allowed()
            raise
        self._file.save({"token": text, "markMs": max(token.fields["sinceMs"], seen_ms)})
        return Borrowed(token, coverage, max(seen_ms, self._clock().wall_ms), ahead_ms)

    def _give_back_if_allowed(self) -> None:
        """If the servers refuse, the seats are free when the borrow expires."""
        try:
            self.give_back()
        except LicenseError as error:
            if error.code != NOT_RETURNABLE:
                raise


def _issuer_key_of(stored: Message) -> str | None:
    """The token need not verify, since the vendor may have retired the key of a borrow whose return is pending."""
    with suppress(KeyError, RecursionError, TypeError, ValueError):
        return str(json.loads(stored["token"])["server"])
    return None


def _damaged(path: str) -> LicenseError:
    message = (
        f"The borrow in {path} is damaged or from another vendor, and its seats may still be in use. "
        "Have an administrator run `lic return ID`. Then delete the file and borrow again."
    )
    return LicenseError("BORROW_INVALID", message, {"file": path})


def _expiry(token: Token) -> str:
    return f"{time_text(token.fields['untilMs'])} UTC"


def _exists(token: Token) -> LicenseError:
    facts = {name: token.fields[name] for name in ("feature", "host", "untilMs")}
    what = f'"{facts["feature"]}" is already borrowed for {facts["host"]} until {_expiry(token)}'
    return LicenseError("BORROW_EXISTS", f"{what}. Return it first, or use another file.", facts)
