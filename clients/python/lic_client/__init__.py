"""Floating licenses from redundant lic servers.

    from lic_client import Client

    with Client("lic1,lic2,lic3", vendor_key="ed25519:...") as client:
        with client.seat("compare", wait=60):
            compare()
"""

from typing import TYPE_CHECKING

from ._client import Client
from ._features import Feature
from ._health import Health
from ._held import SeatSource
from ._request import Request
from ._seat import Seat, Seats
from ._settings import servers_from
from ._version import __version__
from .errors import Cancelled, Denied, InvalidArgument, LicenseError, NotTrusted, SeatLost, Unavailable

if TYPE_CHECKING:
    from ._activations import Activation
    from ._async_client import AsyncClient
    from ._borrow import Borrow, Borrowed, open_borrow
    from ._consumption import Consumption
    from ._host_facts import host_id
else:
    # A program that only takes seats starts faster without these modules.
    def __getattr__(name):
        if name == "Consumption":
            from . import _consumption as module
        elif name == "Activation":
            from . import _activations as module
        elif name == "AsyncClient":
            from . import _async_client as module
        elif name == "host_id":
            from . import _host_facts as module
        elif name in __all__:
            from . import _borrow as module
        else:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(module, name)

    def __dir__():
        return sorted({*globals(), *__all__})


__all__ = [
    "Activation",
    "AsyncClient",
    "Borrow",
    "Borrowed",
    "Cancelled",
    "Client",
    "Consumption",
    "Denied",
    "Feature",
    "Health",
    "InvalidArgument",
    "LicenseError",
    "NotTrusted",
    "Request",
    "Seat",
    "SeatLost",
    "SeatSource",
    "Seats",
    "Unavailable",
    "__version__",
    "host_id",
    "open_borrow",
    "servers_from",
]
