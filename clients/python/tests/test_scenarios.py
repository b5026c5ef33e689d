"""Plays the scenarios that all clients share, on virtual time (packages/protocol/scenarios/README.md)."""

from __future__ import annotations

import json
import math
import random
import re
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Callable
from unittest import mock

from lic_client import Borrow, LicenseError, Request, Seat, Seats, open_borrow
from lic_client._call import TIMEOUT_S, Call
from lic_client._encoding import Message, given, random_id
from lic_client._lease import Instant
from lic_client._link import Dialler
from lic_client._request import HOLDER_FIELDS, fields_of, holder_of
from lic_client._router import Router, Routing, closed
from lic_client._session import Session
from lic_client._settings import Setting, Site
from lic_client._sources import Sources
from lic_client._trust import Trust

from .fixtures import DirectOwner
from .virtual_network import VirtualNetwork

SCENARIOS = Path(__file__).parents[3] / "packages/protocol/scenarios"
# Fields whose names are keywords of Python.
ARGUMENTS = {"as": "name", "is": "expected"}


class Player:
    """The methods `do_*` and `call_*` take the fields of a step as arguments, so an unknown one raises."""

    def __init__(self, setup: Message, values: Message, cleanups: ExitStack, process: Message | None = None) -> None:
        self._setup, self._named, self._cleanups = setup, dict(values), cleanups
        self._monotonic_ms: float = 0
        self._offset_ms: float = setup["wallMs"]
        self._due_ms = math.inf
        self._observed: list[Message] = []
        self._answers: dict[tuple[object, str], Message | None] = {}
        self._calls: dict[str, Call] = {}
        self._seats: dict[str, Seat | Borrow] = {}
        self._lost: set[str] = set()
        self._network = VirtualNetwork(setup, self._observe)
        session = Session({"user": setup["user"], "host": setup["host"]}, self._now, random_id, setup["booking"])
        self.logged: list[tuple[int, str]] = []
        trust, nonce = Trust(setup["vendorKey"]), str(setup["nonce"])
        dialler = Dialler(self._network.connect, trust, self._now, lambda _: nonce, self._log)
        dialler = dialler._replace(own_process=lambda: process)
        sources = Sources(Site([Setting(addresses=self._network.addresses)]))
        self._router = Router(dialler, Routing(sources, lambda: session, setup.get("retake", False)))

    def play(self, step: Message) -> None:
        fields = {ARGUMENTS.get(name, _snake_case(name)): value for name, value in step.items()}
        getattr(self, f"do_{fields.pop('do')}")(**fields)
        if step["do"] not in ("jump", "holds"):
            self._settle()

    def do_listen(self, server: int, mode: str) -> None:
        self._network.modes[server] = mode

    def do_answer(self, server: int, t: str, message: Message | None) -> None:
        self._answers[server, t] = message

    def do_send(self, link: object, message: object) -> None:
        self._network.send(self._resolve(link), self._resolve(message))

    def do_reset(self, server: int) -> None:
        self._network.arrivals.extend(one.reset for one in self._network.connections if one.server == server)

    def do_call(self, call: str, **fields: object) -> None:
        getattr(self, f"call_{_snake_case(call)}")(**fields)

    def do_expect(self, pattern: Message, within_ms: int, name: str = "") -> None:
        self._pass_time(within_ms, lambda: self._matching(pattern))
        assert self._matching(pattern), f"observed only {self._observed}"
        self._named[name] = self._matching(pattern)[0]
        self._observed.remove(self._named[name])

    def do_wait(self, ms: int, without: list[Message]) -> None:
        self._pass_time(ms, lambda: False)
        unwanted = [one for pattern in without for one in self._matching(pattern)]
        assert not unwanted, f"observed {unwanted}"
        self._observed.clear()

    def do_jump(self, monotonic_ms: int, wall_ms: int) -> None:
        self._monotonic_ms += monotonic_ms
        self._offset_ms += wall_ms - monotonic_ms

    def do_holds(self, seat: str, expected: bool) -> None:
        assert self._seats[seat].holds is expected

    def do_health(self, state: str, server: str | None = None, code: str | None = None) -> None:
        self._router.source_watch.start()
        health = self._router.source_watch.health()
        assert (health.state, health.server, health.error and health.error.code) == (state, server, code), health

    def do_waited(self, seat: str, ms: int) -> None:
        found = self._seats[seat]
        assert isinstance(found, Seat) and abs(1000 * found.waited - ms) <= 1

    def do_store(self, content: Message) -> None:
        self._file = Path(self._cleanups.enter_context(tempfile.TemporaryDirectory()), "borrow")
        self._file.write_text(json.dumps(self._resolve(content)))

    def call_checkout(self, name: str, wait_ms: int = 0, **wanted: Any) -> None:
        wait_until = (self._monotonic_ms + wait_ms) / 1000 if wait_ms else None
        holder = holder_of(*(wanted.pop(field, None) for field in HOLDER_FIELDS))
        self._calls[name] = Call({"t": "checkout", **fields_of([Request(**wanted)]), **holder}, TIMEOUT_S, wait_until)
        self._router.add(self._calls[name])

    def call_consume(self, name: str, feature: str, count: int, **holder: str) -> None:
        body = given(t="consume", consumption=random_id(16), feature=feature, count=count, **holder_of(**holder))
        self._calls[name] = Call(body, TIMEOUT_S)
        self._router.add(self._calls[name])

    def call_connect(self, name: str) -> None:
        self._calls[name] = Call({"t": "connect"}, TIMEOUT_S)
        self._router.add(self._calls[name])

    def call_features(self, name: str) -> None:
        self._calls[name] = Call({"t": "features"}, TIMEOUT_S)
        self._router.add(self._calls[name])

    def call_checkin(self, seat: str) -> None:
        self._seats[seat].__exit__()

    def call_close(self) -> None:
        goodbye = Call({"t": "goodbye"})
        goodbye.on_update = lambda: self._network.arrivals.append(lambda: self._router.stop(closed))
        self._router.say_goodbye(goodbye)

    def call_open_borrow(self, name: str, feature: str, version: str | None = None) -> None:
        key, host, code = self._setup["vendorKey"], self._setup["host"], "OK"
        try:
            with mock.patch.multiple("lic_client._borrow", system_clock=self._now, start_thread=mock.DEFAULT):
                borrow = open_borrow(feature, self._file, key, host=host, version=version)
            self._seats[name] = self._cleanups.enter_context(borrow)
        except LicenseError as error:
            code = error.code
        self._observe({"t": "result", "call": name, "code": code})

    def _log(self, level: int, message: str) -> None:
        self.logged.append((level, message))

    def _now(self) -> Instant:
        return Instant(self._monotonic_ms / 1000, (self._monotonic_ms + self._offset_ms) / 1000)

    def _pass_time(self, ms: int, is_done: Callable[[], object]) -> None:
        end_ms = self._monotonic_ms + ms
        self._settle()
        while not is_done() and self._due_ms <= end_ms:
            self._monotonic_ms = self._due_ms
            self._settle()
        if not is_done():
            self._monotonic_ms = end_ms

    def _settle(self) -> None:
        arrivals = self._network.arrivals
        while True:
            while arrivals:
                arrivals.popleft()()
            self._due_ms = self._monotonic_ms + 1000 * self._router.step()
            for name, call in self._calls.items():
                while not call.updates.empty():
                    self._report(name, call, call.updates.get())
            if not arrivals:
                return

    def _report(self, name: str, call: Call, update: int | Message | LicenseError) -> None:
        if not isinstance(update, int):
            listed = update.get("features", ()) if isinstance(update, dict) else ()
            features = [f"{one.feature} {one.version}" for one in listed]
            outcome = {"code": getattr(update, "code", "OK"), "message": getattr(update, "message", "")}
            self._observe({"t": "result", "call": name, **outcome, "features": features})
        if isinstance(update, dict) and call.seats:
            seat = self._seats[name] = Seat(call.seats[0], DirectOwner(self._router.release))
            self._router.watchers.add(Seats([seat]), lambda _: self._changed(name, seat))

    def _changed(self, name: str, seat: Seat) -> None:
        if seat.was_lost and name not in self._lost:
            self._observe({"t": "event", "seat": name, "event": "lost"})
        if seat.was_lost and seat.ended == "checkedIn":
            return
        event = "resumed" if seat.holds else seat.state
        if event != "resumed" or name in self._lost:
            self._observe(given(t="event", seat=name, event=event, reason=seat.ended))
        (self._lost.add if event == "lost" else self._lost.discard)(name)
        if event == "ended":
            # As the README advises. This client acknowledges an end only when the program has stopped.
            self._network.arrivals.append(seat.checkin)

    def _observe(self, observation: Message) -> None:
        self._observed.append(observation)
        if answer := self._answers.get((observation.get("server"), observation["t"])):
            self._named["it"] = observation
            self.do_send(observation["link"], answer)

    def _matching(self, pattern: Message) -> list[Message]:
        fields = self._resolve(pattern)
        parts = fields.pop("says", ())
        equal = (one for one in self._observed if all(one.get(name) == value for name, value in fields.items()))
        return [one for one in equal if all(part in one.get("message", "") for part in parts)]

    def _resolve(self, value: object) -> Any:
        if isinstance(value, dict):
            return {name: self._resolve(inner) for name, inner in value.items()}
        if isinstance(value, list):
            return list(map(self._resolve, value))
        if isinstance(value, str) and value.startswith("$"):
            name, _, field = value[1:].partition(".")
            return self._named[name][field] if field else self._named[name]
        return value


def _snake_case(name: str) -> str:
    return re.sub("([A-Z])", r"_\1", name).lower()


class Scenarios(unittest.TestCase):
    def test_sessions(self) -> None:
        self.play_file("sessions")

    def test_borrows(self) -> None:
        self.play_file("borrows")

    def test_calls(self) -> None:
        self.play_file("calls")

    def test_operations(self) -> None:
        self.play_file("operations")

    def test_health(self) -> None:
        self.play_file("health")

    def test_no_file_is_left_out_but_that_for_clients_which_book(self) -> None:
        played = {"sessions", "borrows", "calls", "operations", "health"}
        self.assertEqual({one.stem for one in SCENARIOS.glob("*.json")}, {*played, "scheduler"})

    def play_file(self, name: str, seed: int = 1) -> None:
        file = json.loads((SCENARIOS / f"{name}.json").read_text("utf-8"))
        self.assertTrue(file["scenarios"])
        for scenario in file["scenarios"]:
            with self.subTest(scenario["name"]), ExitStack() as cleanups:
                cleanups.enter_context(mock.patch("os.urandom", random.Random(seed).randbytes))
                player = Player(file["setup"], file["values"], cleanups)
                for at, step in enumerate(scenario["steps"], 1):
                    try:
                        player.play(step)
                    except AssertionError as error:
                        raise AssertionError(f"step {at}, {step}: {error}") from None
