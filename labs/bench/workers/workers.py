"""As workers.mjs, with a thread for each worker."""

import os
import sys
import threading
import time

from lic_client import Client, LicenseError, servers_from

workers, turns = map(int, sys.argv[1:])
failures: list[LicenseError] = []


def work(client: Client) -> None:
    for _ in range(turns):
        try:
            with client.seat("compare"):
                pass
        except LicenseError as error:
            failures.append(error)


with Client(servers_from("acme"), vendor_key=os.environ["LIC_VENDOR_KEY"]) as shared:
    start = time.monotonic()
    threads = [threading.Thread(target=work, args=[shared]) for _ in range(workers)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(len(failures), round(1000 * (time.monotonic() - start)))
