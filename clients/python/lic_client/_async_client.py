"""The interface for programs that use asyncio."""

from __future__ import annotations

import asyncio
import inspect
import os
import time
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import TYPE_CHECKING, AsyncIterator, Callable, Sequence, cast

from . import _arguments as checked
from ._call import Call
from ._client import Client, Result
from ._consumption import Consumption, consumption_of
from ._encoding import Message
from ._features import Feature
from ._health import Health
from ._request import Request, holder_of
from ._seat import Seat, Seats
from .errors import LicenseError

if TYPE_CHECKING:
    from ._activations import Activation, Activations
    from ._retries import Patience


class AsyncClient:
    """The calls of a `Client` for asyncio. They neither block the event loop nor occupy a thread.

    A task that is cancelled at any point leaves the queue, and gives back its seats or units. Callbacks are plain
    functions, and run in the event loop. Heartbeats continue while the loop is blocked.
    """

    def __init__(self, client: Client) -> None:
        if not isinstance(client, Client):
            raise checked.invalid("client", f"must be a Client, not {client!r:.40}")
        self._client, self._runner = client, client._runner

    @asynccontextmanager
    async def seat(
        self,
        feature: str,
        *,
        count: int = 1,
        count_min: int | None = None,
        version: str | None = None,
        released_at: str | None = None,
        display: str | None = None,
        share_key: str | None = None,
        user: str | None = None,
        project: str | None = None,
        label: str | None = None,
        wait: float = 0,
        on_queued: Callable[[int], object] | None = None,
        on_change: Callable[[Seat], object] | None = None,
        or_borrowed: str | os.PathLike[str] | None = None,
    ) -> AsyncIterator[Seat]:
        """Holds seats during an `async with` statement. See `Client.seat`."""
        request = Request(
            feature,
            count=count,
            count_min=count_min,
            version=version,
            released_at=released_at,
            display=display,
            share_key=share_key,
        )
        call = self._client._checkout_call([request], holder_of(user, project, label), wait, or_borrowed)
        async with self._holding(call, on_queued, on_change) as seats:
            yield seats[0]

    @asynccontextmanager
    async def seats(
        self,
        requests: Sequence[Request | str],
        *,
        user: str | None = None,
        project: str | None = None,
        label: str | None = None,
        on_change: Callable[[Seat], object] | None = None,
    ) -> AsyncIterator[Seats]:
        """Holds several features during an `async with` statement. See `Client.seats`."""
        call = self._client._checkout_call(requests, holder_of(user, project, label))
        async with self._holding(call, None, on_change) as seats:
            yield seats

    async def consume(
        self,
        feature: str,
        count: int = 1,
        *,
        count_min: int | None = None,
        version: str | None = None,
        released_at: str | None = None,
        user: str | None = None,
        project: str | None = None,
        label: str | None = None,
    ) -> Consumption:
        """See `Client.consume`."""
        request = Request(feature, count=count, count_min=count_min, version=version, released_at=released_at)
        call = self._client._consume_call(request, holder_of(user, project, label))
        return consumption_of(await self._ask(call, None))

    async def connect(self) -> None:
        """See `Client.connect`."""
        await self._ask(self._client._connect_call(), None)

    def health(self) -> Health:
        """See `Client.health`. It returns immediately, so it needs no `await`."""
        return self._client.health()

    async def features(self) -> list[Feature]:
        """See `Client.features`."""
        return list((await self._ask(self._client._features_call(), None))["features"])

    async def install(self, text: str | bytes) -> str:
        """See `Client.install`. A cancelled task does not stop the installation."""
        return str((await self._ask(self._client._install_call(text), None))["path"])

    async def activate(self, key: str) -> Activation:
        """See `Client.activate`. A cancelled task does not stop a request to the vendor's service, only its retries."""
        return await self._with_patience(lambda calls, patience: calls.activate(key, patience))

    async def activations(self) -> list[Activation]:
        """See `Client.activations`."""
        return await self._with_activations(lambda calls: calls.current())

    async def refresh(self) -> list[Activation]:
        """See `Client.refresh`."""
        return await self._with_activations(lambda calls: calls.refresh())

    async def deactivate(self, license_id: str | None = None) -> None:
        """See `Client.deactivate`."""
        await self._with_patience(lambda calls, patience: calls.deactivate(license_id, patience))

    async def activation_request(self, key: str) -> str:
        """See `Client.activation_request`."""
        return await self._with_activations(lambda calls: calls.request(key))

    async def close(self) -> None:
        """Closes the `Client`, as the end of `async with` does."""
        if waits := self._client._say_goodbye():
            try:
                for wait in waits:
                    await self._wait_for(wait.calls, wait.deadline)
            finally:
                self._runner.stop()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    @asynccontextmanager
    async def _holding(
        self, call: Call, on_queued: Callable[[int], object] | None, on_change: Callable[[Seat], object] | None
    ) -> AsyncIterator[Seats]:
        _check_callbacks(on_queued=on_queued, on_change=on_change)
        in_loop = None if on_change is None else partial(_call_in, asyncio.get_running_loop(), on_change)
        await self._ask(call, on_queued)
        while again := self._runner.repeat_if_stale(call):
            call = again
            await self._ask(call, on_queued)
        try:
            yield self._runner.seats_of(call, in_loop)
        finally:
            # The checkins begin before the first suspension, so another cancellation ends only the wait.
            await self._wait_for(self._runner.begin_release(call.seats), self._runner.release_deadline())

    async def _with_activations(self, job: Callable[[Activations], Result]) -> Result:
        return await self._with_patience(lambda calls, _: job(calls))

    async def _with_patience(self, job: Callable[[Activations, Patience], Result]) -> Result:
        return cast(Result, (await self._ask(self._client._activation_call(job), None))["value"])

    async def _ask(self, call: Call, on_queued: Callable[[int], object] | None) -> Message:
        try:
            self._runner.submit(call)
            while isinstance(update := await _next_update(call), int):
                if on_queued is not None:
                    on_queued(update)
        except BaseException:
            self._runner.abandon(call)
            raise
        if isinstance(update, LicenseError):
            raise update
        return update

    async def _wait_for(self, calls: Sequence[Call], deadline: float) -> None:
        for call in calls:
            if (left_s := deadline - time.monotonic()) > 0:
                await _updated(call, left_s)
                if call.updates.empty():
                    self._runner.note_overdue(call)


async def _next_update(call: Call) -> int | Message | LicenseError:
    while call.updates.empty():
        await _updated(call)
    return call.updates.get()


async def _updated(call: Call, timeout_s: float | None = None) -> None:
    """Does not use `asyncio.wait_for`, which can swallow a cancellation before Python 3.12."""
    loop, updated = asyncio.get_running_loop(), asyncio.Event()
    call.on_update = partial(_call_in, loop, updated.set)
    timer = None if timeout_s is None else loop.call_later(timeout_s, updated.set)
    try:
        if call.updates.empty():
            await updated.wait()
    finally:
        if timer is not None:
            timer.cancel()


def _call_in(loop: asyncio.AbstractEventLoop, callback: Callable[..., object], *values: object) -> None:
    # The loop may have been closed meanwhile.
    with suppress(RuntimeError):
        loop.call_soon_threadsafe(callback, *values)


def _check_callbacks(**values: object) -> None:
    checked.callbacks(**values)
    for argument, value in values.items():
        if inspect.iscoroutinefunction(value):
            raise checked.invalid(argument, "must be a plain function, which may start a task or cancel one")
