"""A WSGI application that follows the README. Its worker keeps the only seat of "one" until it ends."""

from __future__ import annotations

import os
from functools import cache
from typing import Callable

from lic_client import Client

from . import BOUND_S, new_client


@cache
def client_of(_pid: int) -> Client:
    return new_client()


# With --preload this is the master's seat.
at_import = client_of(os.getpid()).seat("many")


def application(_request: object, start_response: Callable[[str, list[object]], object]) -> list[bytes]:
    seat = client_of(os.getpid()).seat("one", wait=BOUND_S)
    start_response("200 OK", [])
    return [f"{seat.state} {at_import.ended}".encode()]
