"""A WSGI application for gunicorn's gevent worker. A request holds a seat until its body arrives."""

from __future__ import annotations

import os
import signal
from functools import cache
from typing import Any, Callable, Iterator

from lic_client import Client

from . import BOUND_S, new_client


@cache
def client_of(_pid: int) -> Client:
    return new_client(tls_only=True)


# With --preload the master uses the package before the worker patches the standard library.
if os.environ.get("SEAT_ON_IMPORT"):
    at_import = client_of(os.getpid()).seat("many")


def application(request: dict[str, Any], start_response: Callable[[str, list[object]], object]) -> Iterator[bytes]:
    client = client_of(os.getpid())
    with client.seat("many", wait=BOUND_S, on_change=lambda _: None) as seat:
        start_response("200 OK", [])
        yield f"{seat.state}, {len(signal.pthread_sigmask(signal.SIG_BLOCK, ()))} signals blocked\n".encode()
        request["wsgi.input"].read()
        # Only the exit gives this seat back.
        client.seat("plenty", wait=BOUND_S)
        yield f"{seat.holds}\n".encode()
