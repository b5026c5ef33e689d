"""Floating licenses from redundant lic servers.

    from lic_client import Client

    with Client("lic1,lic2,lic3", vendor_key="ed25519:...") as client:
        with client.seat("compare", wait=60):
            compare()
"""

from ._addresses import servers_from
from ._client import Client, Consumption
from ._seat import Seat
from ._version import __version__
from .errors import Denied, InvalidArgument, LicenseError, NotTrusted, SeatLost, Unavailable

__all__ = [
    "Client",
    "Consumption",
    "Denied",
    "InvalidArgument",
    "LicenseError",
    "NotTrusted",
    "Seat",
    "SeatLost",
    "Unavailable",
    "__version__",
    "servers_from",
]
