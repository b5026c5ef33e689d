"""Asks Windows about its boot and its processes. The functions raise OSError."""

from __future__ import annotations

import _winapi
import ctypes
import struct
import sys
import winreg

# Type checkers skip the rest on other systems.
assert sys.platform == "win32"

_SYSTEM_TIME_OF_DAY_INFORMATION, _TOKEN_IS_APP_CONTAINER = 3, 29
# `BootTime` and `BootTimeBias` of a SYSTEM_TIMEOFDAY_INFORMATION.
_TIME_OF_DAY = struct.Struct("=q24xq8x")
# What GetCurrentProcessToken returns.
_OWN_TOKEN = -4


def boot_id() -> str:
    """Clones share the machine's GUID, but not the boot time, which counts in units of 100 ns."""
    guid = _registry_value(r"SOFTWARE\Microsoft\Cryptography", "MachineGuid")
    value = ctypes.create_string_buffer(_TIME_OF_DAY.size)
    status = ctypes.WinDLL("ntdll").NtQuerySystemInformation(_SYSTEM_TIME_OF_DAY_INFORMATION, value, len(value), None)
    # Setting the clock changes the boot time and the bias alike.
    boot_time, bias = _TIME_OF_DAY.unpack(value.raw)
    if status != 0 or not guid or boot_time == 0:
        raise OSError("the boot has no id")
    return f"{guid} {boot_time - bias}"


def is_in_container() -> bool:
    """A container may not see the other processes of its machine."""
    try:
        _registry_value(r"SYSTEM\CurrentControlSet\Control", "ContainerType")
    except FileNotFoundError:
        return _is_in_app_container()
    return True


def has_exited(pid: int) -> bool:
    """A process that has exited keeps its id while any other has a handle of it."""
    handle = _winapi.OpenProcess(_winapi.SYNCHRONIZE, False, pid)
    try:
        return _winapi.WaitForSingleObject(handle, 0) == _winapi.WAIT_OBJECT_0
    finally:
        _winapi.CloseHandle(handle)


def _registry_value(key: str, name: str) -> str:
    """Reads from HKEY_LOCAL_MACHINE, as a 64-bit program sees it."""
    with winreg.OpenKey(winreg.HKEY_LOCAL_MACHINE, key, 0, winreg.KEY_QUERY_VALUE | winreg.KEY_WOW64_64KEY) as opened:
        return str(winreg.QueryValueEx(opened, name)[0])


def _is_in_app_container() -> bool:
    answer, size = ctypes.c_uint32(), ctypes.c_uint32()
    ask = ctypes.WinDLL("advapi32").GetTokenInformation
    token = ctypes.c_void_p(_OWN_TOKEN)
    if not ask(token, _TOKEN_IS_APP_CONTAINER, ctypes.byref(answer), ctypes.sizeof(answer), ctypes.byref(size)):
        raise OSError("the token of this process can't be read")
    return answer.value != 0
