"""Reads what identifies this machine (docs/reference/license-file.md, Host ids)."""

from __future__ import annotations

import os
import re
import socket
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

from ._encoding import Message
from ._host_ids import host_id_of
from .errors import LicenseError

if sys.platform == "win32":
    import winreg
else:
    import fcntl

PROGRAM_S_MAX = 5
# From netdevice(7).
_GET_FLAGS, _GET_ADDRESS, _GET_HARDWARE_ADDRESS, _UP_AND_RUNNING = 0x8913, 0x8915, 0x8927, 0x41


def host_id() -> str:
    """This machine's host id, which the vendor needs for a single seat. Raises `HOST_ID_UNKNOWN`."""
    return known_host_id(host_facts())


def known_host_id(facts: Message) -> str:
    if "unreadable" in facts:
        raise LicenseError("HOST_ID_UNKNOWN", f"This machine's host id is unknown, because {facts['unreadable']}.")
    if found := host_id_of(facts):
        return found
    advice = "Give it a machine id (systemd-machine-id-setup), or request a license without a host id."
    raise LicenseError("HOST_ID_UNKNOWN", f"This machine has no host id. {advice}")


def host_id_clause(facts: Message) -> str:
    if "unreadable" in facts:
        return f"this machine's host id is unknown, because {facts['unreadable']}"
    return f"this machine's host id is {host_id_of(facts) or 'unknown'}"


def host_facts() -> Message:
    """With the clause `unreadable`, the facts may match a license, but are too unstable for a new host id."""
    return {"win32": _windows_facts, "darwin": _macos_facts}.get(sys.platform, _linux_facts)()


def _linux_facts(system: Path = Path("/sys")) -> Message:
    cards = {one: _permanent_address(one) for one in _entries(system / "class/net") if _entries(one / "device")}
    fixed = [one for one in _entries(system / "block") if _text(one, "removable") != "1"]
    disks = {one: _text(one, "serial", "device/serial", "device/wwid", "wwid") for one in fixed}
    return {
        "machineId": _text(Path("/"), "etc/machine-id", "var/lib/dbus/machine-id"),
        "productUuid": _text(system / "class/dmi/id", "product_uuid"),
        "cards": list(filter(None, cards.values())),
        "disks": list(disks.values()),
        "macs": _linux_macs(),
        "removable": [value for one, value in {**cards, **disks}.items() if value and _is_removable(one)],
    }


def _is_removable(entry: Path) -> bool:
    device = Path(os.path.realpath(entry / "device"))
    return _text(device, "type") == "SD" or any(
        re.fullmatch("usb[0-9]+", one.name) or _text(one, "removable") == "removable"
        for one in (device, *device.parents)
    )


def _permanent_address(card: Path) -> str:
    own = _text(card, "address") if _text(card, "addr_assign_type") == "0" else ""
    return _text(card, "bonding_slave/perm_hwaddr") or own


def _linux_macs() -> list[str]:
    """Of the interfaces that are up and have an IP address."""
    macs, with_ipv6 = [], _text(Path("/proc/net"), "if_inet6").split()
    with suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as handle:
        for name in _interface_names():
            request = os.fsencode(name).ljust(40, b"\0")
            with suppress(OSError):
                flags = int.from_bytes(fcntl.ioctl(handle, _GET_FLAGS, request)[16:18], sys.byteorder)
                has_address = name in with_ipv6 or fcntl.ioctl(handle, _GET_ADDRESS, request)
                if has_address and flags & _UP_AND_RUNNING == _UP_AND_RUNNING:
                    macs.append(fcntl.ioctl(handle, _GET_HARDWARE_ADDRESS, request)[18:24].hex())
    return macs


def _interface_names() -> list[str]:
    try:
        return [name for _, name in socket.if_nameindex()]
    except OSError:  # A sandbox forbids netlink sockets.
        return [one.name for one in _entries(Path("/sys/class/net"))]


def _macos_facts() -> Message:
    platform = _output("/usr/sbin/ioreg", "-rd1", "-c", "IOPlatformExpertDevice")
    interfaces = [one for one in re.split(r"\n(?=\S)", _output("/sbin/ifconfig", "-u")) if "\tinet" in one]
    return {
        "machineId": "".join(re.findall('"IOPlatformUUID" = "([^"]+)"', platform)[:1]),
        "macs": re.findall(r"\tether (\S+)", "\n".join(one for one in interfaces if "RUNNING" in one)),
    }


def _windows_facts() -> Message:
    system = os.path.join(os.environ.get("SystemRoot", r"C:\Windows"), "System32")

    def registry_value(key: str, name: str) -> str:
        output = _output(rf"{system}\reg.exe", "query", rf"HKLM\{key}", "/v", name, "/reg:64")
        return "".join(re.findall(rf"{name}\s+REG_SZ\s+(\S+)", output)[:1]) or _in_registry(key, name)

    facts = {
        "machineId": registry_value(r"SOFTWARE\Microsoft\Cryptography", "MachineGuid"),
        "productUuid": registry_value(r"SYSTEM\HardwareConfig", "LastConfig"),
        "macs": re.findall(r'"([0-9A-F-]{17})","\\Device', _output(rf"{system}\getmac.exe", "/fo", "csv", "/nh")),
    }
    return facts if facts["machineId"] else {**facts, "unreadable": "the Windows registry can't be read"}


def _in_registry(key: str, name: str) -> str:
    """This also works under a policy that forbids reg.exe."""
    if sys.platform == "win32":
        access = winreg.KEY_QUERY_VALUE | winreg.KEY_WOW64_64KEY
        with suppress(OSError), winreg.OpenKey(winreg.HKEY_LOCAL_MACHINE, key, 0, access) as opened:
            return str(winreg.QueryValueEx(opened, name)[0])
    return ""


def _output(*command: str) -> str:
    quiet, flags = subprocess.DEVNULL, getattr(subprocess, "CREATE_NO_WINDOW", 0)
    with suppress(OSError, subprocess.SubprocessError):
        output = subprocess.check_output(command, stdin=quiet, stderr=quiet, timeout=PROGRAM_S_MAX, creationflags=flags)
        return output.decode(errors="replace")
    return ""


def _entries(directory: Path) -> list[Path]:
    with suppress(OSError):
        return list(directory.iterdir())
    return []


def _text(directory: Path, *names: str) -> str:
    """Of the first file that can be read and is not blank."""
    for name in names:
        with suppress(OSError):
            if text := (directory / name).read_text("utf-8", "replace").strip():
                return text
    return ""
