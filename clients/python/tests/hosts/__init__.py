"""Programs that embed the client, as its users would write them. Each fails or hangs if the client harms it."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Iterator

from lic_client import Client

# Less than the reclaim timeout, after which the servers would reclaim a seat.
BOUND_S = 40
ROOT = Path(__file__).parents[2]


def new_client(**options: Any) -> Client:
    options = {"timeout": BOUND_S, "tls_only": False, **options}
    return Client(os.environ["LIC_SERVERS"], os.environ["LIC_VENDOR_KEY"], **options)


@contextmanager
def started(
    host: str, servers: str, vendor_key: str, python: str = sys.executable, prelude: str = "pass", **variables: str
) -> Iterator[subprocess.Popen[str]]:
    """Runs the function `module.name` of this package as a program. Its warnings and errors are part of its output."""
    module, name = host.split(".")
    watchdog = f"import signal; signal.alarm({2 * BOUND_S})"
    program = f"{watchdog}; {prelude}; from tests.hosts.{module} import {name}; {name}()"
    # From 3.12 on, Python warns of a fork in any process that has threads.
    command = [python, "-u", "-Wdefault", "-Wignore:This process", "-c", program]
    env, pipe = {**os.environ, "LIC_SERVERS": servers, "LIC_VENDOR_KEY": vendor_key, **variables}, subprocess.PIPE
    with subprocess.Popen(
        command, cwd=ROOT, env=env, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, text=True, start_new_session=True
    ) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def next_line(process: subprocess.Popen[str]) -> str:
    assert process.stdout is not None
    return process.stdout.readline().strip()


def outcome(process: subprocess.Popen[str]) -> tuple[str, int]:
    """Ends the program's input, and returns the rest of its output and its exit status."""
    return process.communicate(timeout=BOUND_S)[0], process.returncode
