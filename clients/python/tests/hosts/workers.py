"""A program whose workers end without `close()`. Arguments: start method, servers, vendor key.

The license has one seat of "one". The program fails if a worker keeps it, or gives a seat back too early.
"""

from __future__ import annotations

import multiprocessing
import sys
import threading
from concurrent.futures import ProcessPoolExecutor

from lic_client import Client, Seat

METHOD, SERVERS, VENDOR_KEY = sys.argv[1:]
# Less than the reclaim timeout, after which the servers would reclaim the seat.
BOUND_S = 30


def new_client() -> Client:
    return Client(SERVERS, VENDOR_KEY, timeout=BOUND_S, tls_only=False)


# Each worker that is not a plain fork imports this module, and so has its own.
of_module = new_client()


def returns() -> None:
    new_client().seat("one")


def exits() -> None:
    returns()
    sys.exit(3)


def uses_the_client_of_its_module() -> None:
    if METHOD != "fork":
        of_module.seat("one")


def leaves_a_thread_working() -> None:
    def work(seats: list[Seat]) -> None:
        threading.main_thread().join()
        print("the thread holds", all(seat.holds for seat in seats), flush=True)

    threading.Thread(target=work, args=[[new_client().seat("one"), new_client().seat("many")]]).start()


if __name__ == "__main__":
    context = multiprocessing.get_context(METHOD)
    kept = of_module.seat("many")
    for target in (returns, exits, uses_the_client_of_its_module, leaves_a_thread_working):
        worker = getattr(context, "Process")(target=target)
        worker.start()
        worker.join()
        of_module.seat("one", wait=BOUND_S).checkin()
    with ProcessPoolExecutor(1, context) as pool:
        pool.submit(returns).result()
    of_module.seat("one", wait=BOUND_S).checkin()
    print("the parent holds", kept.holds)
