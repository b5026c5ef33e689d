"""Keeps the package's OS threads from leaking file descriptors under gevent's `patch_all(thread=False)`."""

from __future__ import annotations

import os
import sys


def close_descriptor(descriptor: int) -> None:
    """gevent's `os.close` leaves all but regular files to the thread's event loop, which may never run again."""
    sys.modules[os.name].close(descriptor)


def destroy_own_hub() -> None:
    """gevent gives an event loop to each thread that uses a socket or sleeps, and keeps it after the thread has ended.

    Sockets that this thread has made can't be used or closed afterwards.
    """
    hubs = sys.modules.get("gevent._hub_local")
    hub = None if hubs is None else hubs.get_hub_if_exists()
    if hub is not None and not hub.main_hub:
        hub.destroy()
