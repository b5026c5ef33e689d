"""The blocking interface that programs use."""

from __future__ import annotations

import os
import re
import socket
import threading
import time
from contextlib import suppress
from functools import partial
from queue import Empty
from threading import Event
from typing import TYPE_CHECKING, Callable, Literal, Sequence, TypeVar

from . import _arguments as checked
from ._activation_calls import ActivationCalls
from ._arguments import ShortTraceback
from ._call import TIMEOUT_S, Call
from ._encoding import Message, given, random_id
from ._exit_hook import ExitHook
from ._features import Feature
from ._health import Health
from ._lease import system_clock
from ._log import INFO, log
from ._project import environment_project
from ._request import Request, fields_of, holder_of
from ._router import Routing
from ._runner import Runner, Wait
from ._seat import Seat, Seats
from ._session import Session
from ._settings import no_entry, site_of
from ._source_setup import SourceSetup
from ._threads import no_resources
from ._trust import Trust
from ._user import user_name
from .errors import Cancelled, LicenseError

# These are imported at their first use, so that a program that only takes seats starts faster.
if TYPE_CHECKING:
    from datetime import datetime

    from ._borrow import Borrowed
    from ._borrow_source import BorrowSource
    from ._borrowing import Borrowing
    from ._consumption import Consumption
    from ._proxy import Proxy

# A waiting call looks at its `cancel` event this often. On Windows Ctrl-C does not interrupt a wait either.
WAKE_S = 0.25

Result = TypeVar("Result")


class Client(ActivationCalls):
    """A session at the license servers. It connects at the first call, and any thread may use it.

    Args:
        servers: A list of addresses, or one string with commas: `host`, `host:port`, `port@host`, `tls://host:port`.
            Only `tcp://host:port` is without TLS. A path names a license file, or a directory of them.
        vendor_key: The text in `vendor.pub`, or a list of such texts. Put it into the program, not into a setting.
        user, host: Who holds the seats. By default the names of the effective user and of the machine.
        vendor: The `vendor` of the licenses. If `servers` is empty, the client reads that vendor's settings. The
            result of `servers_from` implies it.
        project, product: For rules of the administrator's policy. `project` defaults to the variable `LIC_PROJECT`, or
            else `LM_PROJECT`.
        timeout: For how many seconds a call looks for a server in control. It is tripled while a server has
            accepted the connection and is slow to answer. It also limits repeats at the vendor's service.
        tls_only: False accepts `tcp://` addresses, through which a user's relay can grant any number of seats.
        revoked_licenses, revoked_server_keys: License ids and identity keys of servers that are no longer trusted.
        proxy: An HTTP proxy to connect through, as `http://[user:password@]host:port`.
        booking: The key of a scheduler's booking, from which checkouts take their seats. By default the variable
            `LIC_BOOKING`; False ignores that.
        close_at_exit: False doesn't tell the servers of the program's exit, so only `close` frees the seats promptly.
        local_licenses: Accepts licenses without servers and searches the vendor's license directories. Such licenses
            are easier to abuse.
        trial: The text of a license without servers. It is the last source, unless the vendor has a setting.
        license_store: The file in which such licenses keep their first use, time and seats, in place of the default.
        retake: A seat that was reclaimed, as after a laptop's sleep, is `lost` until the client has taken it again.
        activation: The URL of the vendor's service, for `activate`. It implies `local_licenses`, and needs `vendor`.
            The client then also takes a key for hosted seats from `ACME_LICENSE_KEY`, for the vendor "acme".
        activation_proxy: A proxy for that service and for hosted seats. By default `proxy`, or else `HTTPS_PROXY`.
    """

    def __init__(
        self,
        servers: str | Sequence[str],
        vendor_key: str | Sequence[str],
        user: str | None = None,
        host: str | None = None,
        *,
        vendor: str | None = None,
        project: str | None = None,
        product: str | None = None,
        timeout: float = TIMEOUT_S,
        tls_only: bool = True,
        revoked_licenses: str | Sequence[str] = (),
        revoked_server_keys: str | Sequence[str] = (),
        proxy: str | None = None,
        booking: str | Literal[False] | None = None,
        close_at_exit: bool = True,
        local_licenses: bool = False,
        trial: str | None = None,
        license_store: str | os.PathLike[str] | None = None,
        retake: bool = False,
        activation: str | None = None,
        activation_proxy: str | None = None,
    ) -> None:
        with ShortTraceback():
            identity = given(
                user=checked.name("user", user_name() if user is None else user),
                host=checked.name("host", socket.gethostname() if host is None else host),
                project=checked.optional_name("project", project) or environment_project(),
                product=checked.optional_name("product", product),
            )
            self._timeout_s = checked.seconds("timeout", timeout, least=0.1)
            self._trust = Trust(vendor_key, revoked_licenses, revoked_server_keys)
            self._host: str = identity["host"]
            checked.flag("tls_only", tls_only)
            accepts_local = checked.flag("local_licenses", local_licenses) or activation is not None
            vendor = checked.optional_name("vendor", vendor)
            site = site_of(servers, vendor, tls_only=tls_only, accepts_local=accepts_local)
            self._site = site._replace(activation=activation)
            if activation is not None and self._site.vendor is None:
                raise checked.invalid("vendor", "is needed for activation")
            if not (self._site.settings or self._site.directories or trial):
                raise no_entry(tls_only) if vendor is None else self._site.not_configured()
            store = None if license_store is None else checked.path("license_store", license_store)
            new_session = partial(Session, identity, system_clock, random_id, _booking_key(booking))
            self._setup = SourceSetup(
                site=self._site,
                trust=self._trust,
                user=identity["user"],
                host=self._host,
                tls_only=tls_only,
                accepts_local=accepts_local,
                timeout_s=self._timeout_s,
                proxy=_proxy(activation_proxy, "activation_proxy") or _proxy(proxy),
                clock=system_clock,
                log=lambda message: self._runner.log(message),
            )
            self._refresher = None if activation is None else self._setup.open_activation(activation)
            self._sources = self._setup.open_sources(trial, store, self._refresher)
            routing = Routing(self._sources, new_session, checked.flag("retake", retake), timeout_s=self._timeout_s)
            checked.flag("close_at_exit", close_at_exit)
            try:
                self._runner = Runner(self._trust, _proxy(proxy), routing)
            except OSError as error:
                raise no_resources(error) from None
        self._fallbacks: dict[str, BorrowSource] = {}
        self._exit_hook = ExitHook(self._runner.begin_exit) if close_at_exit else None

    def seat(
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
        cancel: Event | None = None,
        or_borrowed: str | os.PathLike[str] | None = None,
    ) -> Seat:
        """Checks seats out. Raises `Denied`, `Unavailable` or `NotTrusted`.

        Args:
            count, count_min: How many seats. With `count_min`, as many as are free between that and `count`.
            version: The lowest licensed version that is acceptable.
            released_at: The release date of the product, such as "2026-11-24", for licenses that cover releases.
            display, share_key: Values by which a license may share seats.
            user, project: Whom a service takes the seats for. Each defaults to the client's. Servers that don't support
                them cause `UPGRADE_REQUIRED`. Local licenses and borrows ignore them.
            label: Free text of up to 256 characters for finding this operation, such as a trace id.
            wait: For how many seconds to wait in the queue, or for the servers to open. Ctrl-C leaves the queue.
            on_queued: Called in this thread with the position, when the checkout enters the queue and when a
                server reports another.
            on_change: Called in another thread when the seat is lost, is held again, or is ended by the servers.
            cancel: If another thread sets this event, the checkout leaves the queue and raises `Cancelled`.
            or_borrowed: The file of a borrow, which serves the checkout if no server can decide.
        """
        with ShortTraceback():
            checked.callbacks(on_queued=on_queued, on_change=on_change)
            request = Request(
                feature,
                count=count,
                count_min=count_min,
                version=version,
                released_at=released_at,
                display=display,
                share_key=share_key,
            )
            call = self._checkout_call([request], holder_of(user, project, label), wait, or_borrowed)
            return self._take_seats(call, on_change, on_queued, cancel)[0]

    # The name in the protocol and in the other clients.
    checkout = seat

    def seats(
        self,
        requests: Sequence[Request | str],
        *,
        user: str | None = None,
        project: str | None = None,
        label: str | None = None,
        on_change: Callable[[Seat], object] | None = None,
        cancel: Event | None = None,
    ) -> Seats:
        """Checks out several features, all or none, without waiting. A name stands for one seat of that feature.

        `user`, `project` and `label` are those of `seat`, and apply to all features.
        """
        with ShortTraceback():
            checked.callbacks(on_change=on_change)
            call = self._checkout_call(requests, holder_of(user, project, label))
            return self._take_seats(call, on_change, None, cancel)

    def consume(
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
        """Uses up units of a metered feature, exactly once. Arguments and exceptions are those of `seat`."""
        from ._consumption import consumption_of

        with ShortTraceback():
            request = Request(feature, count=count, count_min=count_min, version=version, released_at=released_at)
            return self._ask(self._consume_call(request, holder_of(user, project, label)), consumption_of)

    def connect(self, *, cancel: Event | None = None) -> None:
        """Waits until the client is `available`, and takes no seat. Raises what `seat` would if no source can be used.

        Other calls connect on their own, so use it to find a wrong address at startup.
        """
        with ShortTraceback():
            self._ask(self._connect_call(), lambda _: None, cancel=cancel)

    def health(self) -> Health:
        """Whether the client can ask for seats, for a readiness probe. It returns immediately, and never raises.

        After the first call of `health` or `connect`, the client keeps a connection to the leader even while idle.
        """
        return self._runner.health()

    def features(self) -> list[Feature]:
        """The licensed features of all sources that answer, also expired ones. It takes no seat and starts no trial."""
        with ShortTraceback():
            return self._ask(self._features_call(), lambda answer: list(answer["features"]))

    def install(self, text: str | bytes) -> str:
        """Verifies the licenses in a file's content or a mail, and saves them in the vendor's license directory.

        Returns the path of the first. Running clients use them from their next call on. It needs `local_licenses`
        and `vendor`. Raises the errors of license files, `EXPIRED` and `STORE_FAILED`.
        """
        with ShortTraceback():
            return self._ask(self._install_call(text), lambda answer: str(answer["path"]))

    def borrow(
        self,
        feature: str,
        file: str | os.PathLike[str],
        *,
        duration: float | None = None,
        until: datetime | None = None,
        count: int = 1,
        version: str | None = None,
        released_at: str | None = None,
        display: str | None = None,
    ) -> Borrowed:
        """Borrows seats for `duration` seconds or `until` a time, and saves them in `file` for `open_borrow`.

        It never waits in the queue. Raises what `seat` does, `BORROW_EXISTS` if the file has an unexpired borrow,
        `BORROW_INVALID` if it is damaged, and `CLOCK_AHEAD` if this machine's clock would cost a tenth of the borrow.
        """
        from ._borrowing import ends_of

        with ShortTraceback():
            request = Request(feature, count=count, version=version, released_at=released_at, display=display)
            return self._borrowing(file).borrow(fields_of([request]), ends_of(duration, until))

    def return_borrow(self, file: str | os.PathLike[str]) -> None:
        """Returns the borrow in `file`, if there is one, and removes the file.

        After `BORROW_NOT_RETURNABLE` the borrow can be opened again. After `Unavailable` it is disabled: retry.
        """
        with ShortTraceback():
            self._borrowing(file).give_back()

    def present_borrow(self, file: str | os.PathLike[str]) -> None:
        """Shows the borrow in `file` to servers that were recovered, so that they count its seats again."""
        with ShortTraceback():
            self._borrowing(file).present()

    def close(self) -> None:
        """Gives everything back. Idempotent; never raises.

        It waits at most 2 s, or 5 s if it has to replace a silent connection.
        """
        self._begin_close()()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _say_goodbye(self) -> list[Wait]:
        if self._exit_hook is not None:
            self._exit_hook.cancel()
        return self._runner.begin_close()

    def _begin_close(self) -> Callable[[], None]:
        """Returns a function that waits for the rest."""
        waits = self._say_goodbye()

        def finish() -> None:
            try:
                for wait in waits:
                    self._runner.wait_for(wait.calls, wait.deadline)
            finally:
                self._runner.stop()
            self._runner.join()

        return finish if waits else lambda: None

    def _checkout_call(
        self, requests: Sequence[Request | str], holder: Message, wait: float = 0, or_borrowed: object = None
    ) -> Call:
        wait_until = time.monotonic() + wait if checked.seconds("wait", wait) else None
        call = Call({"t": "checkout", **fields_of(requests), **holder}, self._timeout_s, wait_until)
        if or_borrowed is not None:
            # So that the thread of the files imports nothing, during which a fork would inherit a lock.
            __import__("datetime")
            from ._borrow_file import borrow_file
            from ._borrow_source import BorrowSource

            file = borrow_file(checked.path("or_borrowed", or_borrowed))
            source = BorrowSource(file, self._trust, self._host, self._fallbacks)
            call.fallback = self._fallbacks.setdefault(file.path, source)
        return call

    def _install_call(self, text: str | bytes) -> Call:
        from ._install import install

        job = partial(install, text, self._site, self._setup.license_checks(), system_clock)
        return Call({"t": "install", "job": job})

    def _features_call(self) -> Call:
        return Call({"t": "features"}, self._timeout_s)

    def _connect_call(self) -> Call:
        return Call({"t": "connect"}, self._timeout_s)

    def _consume_call(self, request: Request, holder: Message) -> Call:
        return Call({"t": "consume", "consumption": random_id(16), **fields_of([request]), **holder}, self._timeout_s)

    def _borrowing(self, file: str | os.PathLike[str]) -> Borrowing:
        from ._borrow_file import borrow_file
        from ._borrowing import Borrowing

        def ask(body: Message, issuer_key: str | None = None) -> Message:
            call = Call(body, self._timeout_s)
            call.issuer_key = issuer_key
            return self._ask(call, lambda answer: answer)

        if refusal := self._runner.refusal():
            raise refusal
        if not any(one.has_servers for one in self._sources.current):
            # Unless a new license names servers, this raises before a return disables the borrow.
            ask({"t": "status"})
        return Borrowing(borrow_file(file), self._trust, self._host, ask, system_clock)

    def _take_seats(
        self,
        call: Call,
        on_change: Callable[[Seat], object] | None,
        on_queued: Callable[[int], object] | None,
        cancel: Event | None,
    ) -> Seats:
        def seats_or_repeat(_: Message) -> Seats | Call:
            return self._runner.repeat_if_stale(call) or self._runner.seats_of(call, on_change)

        while isinstance(result := self._ask(call, seats_or_repeat, on_queued, cancel), Call):
            call = result
        return result

    def _ask(
        self,
        call: Call,
        result_of: Callable[[Message], Result],
        on_queued: Callable[[int], object] | None = None,
        cancel: Event | None = None,
    ) -> Result:
        """Any exception, such as a KeyboardInterrupt, gives back what the call has obtained."""
        if cancel is not None and not callable(getattr(cancel, "is_set", None)):
            raise checked.invalid("cancel", f"must be a threading.Event, not {cancel!r:.40}")
        try:
            self._runner.submit(call)
            while isinstance(update := self._next_update(call, cancel), int):
                if on_queued is not None:
                    on_queued(update)
            if not isinstance(update, LicenseError):
                return result_of(update)
        except BaseException:
            self._runner.abandon(call)
            raise
        raise update

    def _next_update(self, call: Call, cancel: Event | None) -> int | Message | LicenseError:
        # Hundreds of threads that wake up for nothing would compete with the client's thread for the GIL.
        wake_s = WAKE_S if cancel is not None or threading.get_ident() == threading.main_thread().ident else None
        while cancel is None or not cancel.is_set():
            with suppress(Empty):
                return call.updates.get(timeout=wake_s)
            if self._runner.is_forked and (refusal := self._runner.refusal()):
                return refusal
        raise Cancelled("CANCELLED", "The call was cancelled.")


def _booking_key(given_key: object) -> str | None:
    """The key is a secret, so no message contains it."""
    key = (os.environ.get("LIC_BOOKING") or False) if given_key is None else given_key
    if key is False:
        return None
    if isinstance(key, str) and re.fullmatch("[A-Za-z0-9_-]{22}", key):
        return key
    if given_key is not None:
        raise checked.invalid("booking", "must be the 22 characters of a booking's key, or False")
    log(INFO, "LIC_BOOKING is ignored, because it is not the key of a booking")
    return None


def _proxy(proxy: object, option: str = "proxy") -> Proxy | None:
    if proxy is None or proxy == "":
        return None
    from ._proxy import parse_proxy

    return parse_proxy(proxy, option)
