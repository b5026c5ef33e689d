"""Holds a seat until its input ends: python3 hold.py FEATURE [SECONDS_TO_WAIT]

It prints the seat's state for each line of input, and exits with 3 if it ever lost the seat.
"""

import os
import sys

from lic_client import Client, LicenseError, Seat, servers_from


def hold(feature: str, wait: float) -> bool:
    """Returns whether the seat was held all the time."""
    changes: list[Seat] = []
    # A real product has its vendor's key in its code.
    with Client(servers_from("acme"), vendor_key=os.environ.get("LIC_VENDOR_KEY", "")) as client:
        with client.seat(feature, wait=wait, on_queued=report_position, on_change=changes.append) as seat:
            print("granted", seat.id, flush=True)
            for _ in sys.stdin:
                print(seat.state, flush=True)
            return seat.holds and not changes


def report_position(position: int) -> None:
    print("waiting at", position, flush=True)


if len(sys.argv) < 2:
    sys.exit(__doc__)
try:
    sys.exit(0 if hold(sys.argv[1], float(sys.argv[2]) if len(sys.argv) > 2 else 0) else 3)
except LicenseError as error:
    sys.exit(str(error))
except KeyboardInterrupt:
    sys.exit(130)
