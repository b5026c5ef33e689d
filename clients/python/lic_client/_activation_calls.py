"""The methods of `Client` for license keys."""

from __future__ import annotations

from abc import abstractmethod
from functools import partial
from threading import Event
from typing import TYPE_CHECKING, Callable, TypeVar, cast

from ._arguments import ShortTraceback, invalid
from ._call import Call
from ._encoding import Message
from ._retries import Patience

if TYPE_CHECKING:
    from ._activations import Activation, Activations
    from ._refresher import Refresher

Result = TypeVar("Result")


class ActivationCalls:
    """Each call needs the option `activation`. Ctrl-C ends the wait and the repeats, but not a request."""

    _refresher: Refresher | None
    _timeout_s: float

    def activate(self, key: str) -> Activation:
        """Takes one of the key's places for this machine, and saves its license, which the next checkout uses.

        A key for hosted seats takes no place: the client saves their addresses instead.
        Repeating it takes no further place. Raises `Denied`, `Unavailable`, `HOST_ID_UNKNOWN` or `STORE_FAILED`.
        """
        with ShortTraceback():
            return self._with_patience(lambda calls, patience: calls.activate(key, patience))

    def activations(self) -> list[Activation]:
        """Lists this machine's activations by license id, without the network."""
        with ShortTraceback():
            return self._with_activations(lambda calls: calls.current())

    def refresh(self) -> list[Activation]:
        """Fetches a new file for each activation now, as after a renewal. A failure removes nothing.

        Raises `Denied`, `Unavailable` or `NOT_ACTIVATED`.
        """
        with ShortTraceback():
            return self._with_activations(lambda calls: calls.refresh())

    def deactivate(self, license_id: str | None = None) -> None:
        """Releases one activation, and removes its files. Seats that are held stay.

        `license_id` is its license id, or else a feature that only this product uses.
        Raises `ACTIVATION_AMBIGUOUS` without the argument, or if several activations have the feature.
        Also raises what `refresh` does, or `STORE_FAILED`: a user who can't remove the record releases nothing.
        """
        with ShortTraceback():
            self._with_patience(lambda calls, patience: calls.deactivate(license_id, patience))

    def activation_request(self, key: str) -> str:
        """Returns the text that an offline machine exchanges on the vendor's page for a license to `install`."""
        with ShortTraceback():
            return self._with_activations(lambda calls: calls.request(key))

    @abstractmethod
    def _ask(self, call: Call, result_of: Callable[[Message], Result]) -> Result:
        """Blocks until the client's thread has run the call."""

    def _with_activations(self, job: Callable[[Activations], Result]) -> Result:
        return self._with_patience(lambda calls, _: job(calls))

    def _with_patience(self, job: Callable[[Activations, Patience], Result]) -> Result:
        return self._ask(self._activation_call(job), lambda answer: cast(Result, answer["value"]))

    def _activation_call(self, job: Callable[[Activations, Patience], object]) -> Call:
        if (refresher := self._refresher) is None:
            raise invalid("activation", "must be given to the client for this call")
        abandoned = Event()
        run = partial(job, refresher.activations, Patience(self._timeout_s, lambda: not abandoned.is_set()))
        call = Call({"t": "activation", "job": run, "post": refresher.in_thread})
        call.undo = abandoned.set
        return call
