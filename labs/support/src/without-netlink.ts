import { needs } from './built-once.ts';

/** Installs the seccomp filter of systemd's `RestrictAddressFamilies`, and executes its arguments. */
const script = `
import ctypes, errno, os, platform, socket, struct, sys
LOAD, IF_EQUAL, RETURN, FAIL, ALLOW = 0x20, 0x15, 0x06, 0x50000, 0x7FFF0000
NO_NEW_PRIVS, SET_SECCOMP, FILTER = 38, 22, 2
steps = [
    (LOAD, 0, 0, 0),
    (IF_EQUAL, 0, 3, {"x86_64": 41, "aarch64": 198}[platform.machine()]),
    (LOAD, 0, 0, 16),
    (IF_EQUAL, 0, 1, socket.AF_NETLINK),
    (RETURN, 0, 0, FAIL | errno.EAFNOSUPPORT),
    (RETURN, 0, 0, ALLOW),
]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
program = struct.pack("HP", len(steps), ctypes.addressof(code))
prctl = ctypes.CDLL(None).prctl
assert prctl(NO_NEW_PRIVS, 1, 0, 0, 0) == 0 and prctl(SET_SECCOMP, FILTER, program, 0, 0) == 0
os.execvp(sys.argv[1], sys.argv[1:])`;

/** The start of a command line whose program can't open netlink sockets. */
export const withoutNetlink = ['python3', '-c', script] as const;

/** The reason for skipping tests that use {@link withoutNetlink}. Empty if they can run. */
export const missingForSeccomp = (): string => (process.platform === 'linux' ? needs('python3') : 'needs Linux');
