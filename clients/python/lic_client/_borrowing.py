"""Borrows and returns seats so that a crash at any point costs no second seat.

A request is saved in the file before it is sent, and a borrow is disabled before its return is sent.
"""

from __future__ import annotations

import json
from datetime import datetime
from typing import Callable

from ._arguments import invalid, seconds
from ._borrow import Borrowed, stored_token
from ._borrow_file import BorrowFile
from ._encoding import Message, random_id
from ._lease import Clock
from ._terms import time_text
from ._token import Token, check_token, unusable, verify_token
from ._trust import Trust
from .errors import Denied, LicenseError

BORROW_S_MAX = 366 * 86_400
# A server can't read the id of a longer message, so it would never answer.
TOKEN_BYTES_MAX = 512 * 1024 - 64
NOT_RETURNABLE = "BORROW_NOT_RETURNABLE"


def ends_of(duration: float | None, until: datetime | None) -> Message:
    """The field `ends` of a request."""
    if until is None:
        return {"inMs": round(1000 * seconds("duration", duration, least=0.001, most=BORROW_S_MAX))}
    if duration is not None or not isinstance(until, datetime) or until.year <= 1970:
        raise invalid("until", f"must be a datetime in the future, in place of duration, not {until!r:.60}")
    return {"atMs": round(1000 * until.timestamp())}


class Borrowing:
    """`ask` sends a request to the leader, and returns the answer."""

    def __init__(self, file: BorrowFile, trust: Trust, host: str, ask: Callable[[Message], Message], clock: Clock):
        self._file, self._trust, self._host, self._ask, self._clock = file, trust, host, ask, clock

    def borrow(self, request: Message, ends: Message) -> Borrowed:
        with self._file.transaction:
            try:
                self._empty()
            except LicenseError as error:
                if error.code != NOT_RETURNABLE:
                    raise
                return self._recover(request, error)
            borrow = random_id(16)
            self._file.save({"pending": borrow})
            return self._take({**request, "borrow": borrow, "ends": ends})

    def give_back(self) -> None:
        """Raises `BORROW_NOT_RETURNABLE`, in which case the borrow stays usable."""
        file = self._file
        with file.transaction:
            if not (stored := file.load()):
                return
            borrow, before = self._id_of(stored)
            # A client stops holding before it sends a return (guarantee L5 Ending grants).
            with file.update:
                for stop in list(file.users):
                    stop()
                disabled = {"disabled": before["token"], "markMs": before["markMs"]} if "token" in before else {}
                file.save({"returning": borrow, **disabled})
            try:
                self._ask({"t": "return", "borrow": borrow})
            except LicenseError as error:
                if error.details.get("reason") != NOT_RETURNABLE:
                    raise
                file.save(before)
                raise LicenseError(NOT_RETURNABLE, error.message, error.details) from None
            file.remove()

    def present(self) -> None:
        text = stored_token(self._file)["token"]
        if len(json.dumps(text)) > TOKEN_BYTES_MAX:
            raise LicenseError("REFUSED", "The borrow is too long to be presented. It stays valid until it expires.")
        self._ask({"t": "present", "token": text})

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
        if not token.may_return_early and self._is_valid(token, stored):
            facts = {name: token.fields[name] for name in ("feature", "count", "untilMs")}
            message = f"The license allows no early return. The borrow is valid until {_expiry(token)}."
            raise LicenseError(NOT_RETURNABLE, message, facts)
        return token.fields["borrow"], stored

    def _empty(self) -> None:
        """An unanswered request is returned first, in case it was granted."""
        try:
            stored = self._file.load()
            token = verify_token(stored["token"], self._trust) if "token" in stored else None
        except LicenseError as error:
            if error.code == "STORE_FAILED":
                raise
            # A damaged borrow can't be used or returned, so it may be replaced.
            return
        if token is None:
            self.give_back()
        elif self._is_valid(token, stored):
            raise _exists(token)
        elif token.is_for(self._host):
            # The servers keep the seats for some time after the borrow expires.
            self._give_back_if_allowed()

    def _recover(self, request: Message, refusal: LicenseError) -> Borrowed:
        """Gets an earlier borrow whose answer never arrived, and whose return the license forbids."""
        stored, facts = self._file.load(), refusal.details
        if "token" in stored:
            raise _exists(verify_token(stored["token"], self._trust))
        is_same = all(facts.get(name) == request[name] for name in ("feature", "count"))
        if not is_same or not all(isinstance(facts.get(name), int) for name in ("untilMs", "atMs")):
            raise refusal
        return self._take({**request, "borrow": stored["pending"], "ends": {"atMs": facts["untilMs"]}}, facts["atMs"])

    def _take(self, request: Message, seen_ms: float = 0) -> Borrowed:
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
                raise unusable("BORROW_INVALID", "the server has sent the token of another borrow")
        except LicenseError:
            self._give_back_if_allowed()
            raise
        self._file.save({"token": text, "markMs": max(token.fields["sinceMs"], seen_ms)})
        return Borrowed(token, coverage)

    def _give_back_if_allowed(self) -> None:
        """If the servers refuse, the seats are free when the borrow expires."""
        try:
            self.give_back()
        except LicenseError as error:
            if error.code != NOT_RETURNABLE:
                raise

    def _is_valid(self, token: Token, stored: Message) -> bool:
        return bool(max(stored["markMs"], self._clock().wall_ms) < token.fields["untilMs"])


def _expiry(token: Token) -> str:
    return f"{time_text(token.fields['untilMs'])} UTC"


def _exists(token: Token) -> LicenseError:
    facts = {name: token.fields[name] for name in ("feature", "host", "untilMs")}
    what = f'"{facts["feature"]}" is already borrowed for {facts["host"]} until {_expiry(token)}'
    return LicenseError("BORROW_EXISTS", f"{what}. Return it first, or use another file.", facts)
