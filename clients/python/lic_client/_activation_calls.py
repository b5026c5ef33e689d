"""The methods of `Client` for license keys."""

from __future__ import annotations

from abc import abstractmethod
from functools import partial
from typing import TYPE_CHECKING, Callable, TypeVar, cast

from ._arguments import ShortTraceback, invalid
from ._calls import Call
from ._encoding import Message

if TYPE_CHECKING:
    from ._activations import Activation, Activations
    from ._refresher import Refresher

Result = TypeVar("Result")


class ActivationCalls:
    """Each call needs the option `activation`. Ctrl-C ends the wait for a request, but not the request."""

    _refresher: Refresher | None

    def activate(self, key: str) -> Activation:
        """Takes one of the key's places for this machine, and saves its license, which the next checkout uses.

        A key for hosted seats takes no place: the client saves their addresses instead.
        Repeating it takes no further place. Raises `Denied`, `Unavailable`, `HOST_ID_UNKNOWN` or `STORE_FAILED`.
        """
        with ShortTraceback():
            return self._with_activations(lambda calls: calls.activate(key))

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
        """Releases this machine's place, and removes its files. Seats that are held stay.

        Without an id, it also releases the vendor's other products.
        Raises what `refresh` does, or `STORE_FAILED`: a user who can't remove the machine's record releases nothing.
        """
        with ShortTraceback():
            self._with_activations(lambda calls: calls.deactivate(license_id))

    def activation_request(self, key: str) -> str:
        """Returns the text that an offline machine exchanges on the vendor's page for a license to `install`."""
        with ShortTraceback():
            return self._with_activations(lambda calls: calls.request(key))

    @abstractmethod
    def _ask(self, call: Call, result_of: Callable[[Message], Result]) -> Result:
        """Blocks until the client's thread has run the call."""

    def _with_activations(self, job: Callable[[Activations], Result]) -> Result:
        return self._ask(self._activation_call(job), lambda answer: cast(Result, answer["value"]))

    def _activation_call(self, job: Callable[[Activations], object]) -> Call:
        if (refresher := self._refresher) is None:
            raise invalid("activation", "must be given to the client for this call")
        return Call({"t": "activation", "job": partial(job, refresher.activations), "post": refresher.in_thread})
