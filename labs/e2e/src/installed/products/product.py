import sys

from lic_client import Client, Seat, host_id, servers_from

if sys.argv[1] == "--host-id":
    print(host_id())
    sys.exit()

changes: list[Seat] = []
setting = servers_from("acme", fallback=[])
with Client(setting, "@VENDOR_KEY@", local_licenses=True, trial="@TRIAL@") as client:
    with client.seat(sys.argv[1], on_change=changes.append) as seat:
        print("granted", seat.source.kind, flush=True)
        sys.stdin.read()
        sys.exit(0 if seat.holds and not changes else 3)
