"""Asks the kernel of macOS about its boot and its processes. The functions raise OSError."""

from __future__ import annotations

import ctypes
import struct

# From <sys/sysctl.h> and <sys/proc.h>.
_CTL_KERN, _KERN_PROC, _KERN_PROC_PID, _SZOMB = 1, 14, 1, 5
# `p_stat` and `p_pid` of a `struct kinfo_proc`, which has 648 bytes on x86-64 and on arm64.
_PROCESS_INFO = struct.Struct("=36xb3xi604x")
_UUID_BYTES_MAX = 64

_system = ctypes.CDLL("/usr/lib/libSystem.B.dylib", use_errno=True)


def boot_id() -> str:
    value = ctypes.create_string_buffer(_UUID_BYTES_MAX)
    size = ctypes.c_size_t(len(value))
    if _system.sysctlbyname(b"kern.bootsessionuuid", value, ctypes.byref(size), None, ctypes.c_size_t(0)) != 0:
        raise OSError(ctypes.get_errno(), "sysctlbyname has failed")
    return value.value.decode()


def is_zombie(pid: int) -> bool:
    name = (ctypes.c_int * 4)(_CTL_KERN, _KERN_PROC, _KERN_PROC_PID, pid)
    value = ctypes.create_string_buffer(_PROCESS_INFO.size)
    size = ctypes.c_size_t(len(value))
    if _system.sysctl(name, len(name), value, ctypes.byref(size), None, ctypes.c_size_t(0)) != 0:
        raise OSError(ctypes.get_errno(), "sysctl has failed")
    # The size is 0 for a process that does not exist.
    return size.value == _PROCESS_INFO.size and _PROCESS_INFO.unpack(value.raw) == (_SZOMB, pid)
