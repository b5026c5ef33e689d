"""Runs a command in a private network namespace whose loopback has a round trip time, and may lose packets.

Usage: unshare --net python3 delay.py ROUND_TRIP_MS LOSS_PERCENT COMMAND...

Each packet is held for half of the round trip, as by netem, which not every kernel has. Unlike a proxy, this also delays
the TCP handshake, a refusal and a reset, and keeps the source port, by which servers recognize a direct link.
"""

import collections
import fcntl
import os
import pathlib
import random
import select
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
DEVICE = "delay"


def divert_loopback() -> int:
    """Routes all packets that processes send into a TUN device, and returns its file descriptor."""
    if subprocess.check_output(["ip", "address", "show", "up"]):
        sys.exit("delay.py needs a new network namespace: run it with unshare --net")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
    for setting in ("route_localnet", "accept_local"):
        pathlib.Path("/proc/sys/net/ipv4/conf", DEVICE, setting).write_text("1")
    for command in (
        "link set lo up",
        f"link set {DEVICE} up",
        f"route add default dev {DEVICE} src 127.0.0.1 table 1",
        "rule add priority 1 iif lo ipproto tcp lookup 1",
        "rule add priority 2 lookup local",
        "rule del priority 0",
    ):
        subprocess.run(["ip", *command.split()], check=True)
    return device


def main() -> int:
    delay = float(sys.argv[1]) / 2 / 1000
    loss = float(sys.argv[2]) / 100
    device = divert_loopback()
    child = subprocess.Popen(sys.argv[3:])
    ended = os.pidfd_open(child.pid)
    packets: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        timeout = max(0, packets[0][0] - time.monotonic()) if packets else None
        readable, _, _ = select.select([device, ended], [], [], timeout)
        if ended in readable:
            return child.wait()
        if device in readable:
            packet = os.read(device, 65536)
            if random.random() >= loss:
                packets.append((time.monotonic() + delay, packet))
        while packets and packets[0][0] <= time.monotonic():
            os.write(device, packets.popleft()[1])


sys.exit(main())
